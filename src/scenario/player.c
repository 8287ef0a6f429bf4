#include "scenario.h"

#include <string.h>

enum { WAIT_PROMISES = 20 }; /* so long a `wait` that nobody reads takes at most */

static const struct scenario_line *current(const struct player *self) {
    return &self->line[self->index];
}

static int64_t length_of(const struct player *self, struct duration duration) {
    return timers_duration_us(&self->state->elect.timers, duration);
}

/* ---- who is meant ----------------------------------------------------------------------- */

static int commands_of(const struct player *self, uint8_t leader,
                       struct command out[STATEMENT_COMMANDS_MAX]) {
    const struct whom whom = { .elect = &self->state->elect,
                               .leader = leader,
                               .first = self->watch.first };
    return statement_commands(&current(self)->statement, &whom, out);
}

/* ---- watching the line at hand ---------------------------------------------------------- */

/* The last instant that counts. */
static int64_t deadline(const struct player *self) {
    const struct statement *statement = &current(self)->statement;
    const int64_t end_us = self->start_us + length_of(self, statement->condition.span);
    if (statement->condition.kind == CONDITION_OUTAGE && self->state->elect.clients)
        return end_us + length_of(self, statement->condition.limit) +
               WAIT_PROMISES * self->state->elect.timers.promise_us;
    if (condition_is_endless(&statement->condition) ||
        statement->condition.kind == CONDITION_OUTAGE)
        return TIME_NEVER - 1;
    if (statement->kind == STATEMENT_EXPECT) return end_us;
    if (self->reader) return TIME_NEVER - 1;
    return end_us + WAIT_PROMISES * self->state->elect.timers.promise_us;
}

static bool is_riddle(const struct player *self) {
    return self->stage == STAGE_WATCH && current(self)->statement.kind == STATEMENT_RIDDLE;
}

static bool stands_aside(const struct player *self) {
    return self->detour && !is_riddle(self);
}

static void watch(struct player *self, int64_t now_us) {
    /* after the deadline only what was already so at the deadline counts */
    if (self->stage != STAGE_WATCH || self->held_us != TIME_NEVER ||
        self->state->now_us > deadline(self))
        return;
    const int64_t at_us = now_us < deadline(self) ? now_us : deadline(self);
    self->held_us =
        condition_look(&self->watch, &current(self)->statement.condition, self->state, at_us);
}

/* Who will step down for it: only now is known who leads.  A program may do so, or not. */
static struct node_set resigning(const struct player *self, const struct command *command) {
    if (self->state->elect.programs) return SET_EMPTY;
    const struct node_set leaders = set_and(state_claimants(self->state), state_awake(self->state));
    return command->kind == COMMAND_RESIGN ? set_and(command->who, leaders) : SET_EMPTY;
}

static void watch_effect(struct player *self, const struct event *event) {
    if (self->stage != STAGE_EFFECT) return;
    if (event->kind == EVENT_COMMAND && event->command.kind == self->submitted) {
        self->untold--;
        self->awaited = set_or(self->awaited, resigning(self, &event->command));
    }
    const bool effect = (self->submitted == COMMAND_KILL && event->kind == EVENT_STOP) ||
                        (self->submitted == COMMAND_REVIVE && event->kind == EVENT_START) ||
                        (self->submitted == COMMAND_STALL && event->kind == EVENT_STALL) ||
                        (self->submitted == COMMAND_WAKE && event->kind == EVENT_WAKE) ||
                        (self->submitted == COMMAND_RESIGN && event->kind == EVENT_ROLE);
    const bool stopped = event->kind == EVENT_STOP; /* whoever did that: no more will come */
    if (effect || stopped) self->awaited = set_without(self->awaited, event->node);
}

/* ---- what the reader is asked to do ------------------------------------------------------ */

/* Of whom `leader` speaks: who led before the event, so that a kill is of the one who led. */
static void watch_leader(struct player *self, int64_t now_us) {
    if (self->stage != STAGE_ASK) return;
    const uint8_t leader = state_leader(self->state, now_us);
    if (leader != NODE_NONE) self->asked_leader = leader;
    condition_fix(&self->watch, &current(self)->statement.said, self->state, now_us);
}

static bool is_same(const struct command *a, const struct command *b) {
    char text_a[EVENT_TEXT_BYTES], text_b[EVENT_TEXT_BYTES];
    struct text out = text_in(text_a, sizeof text_a);
    command_print(a, &out);
    out = text_in(text_b, sizeof text_b);
    command_print(b, &out);
    return text_equal(text_a, text_b);
}

/* What counts is what has come of it, however it was brought about; of some commands nothing
 * shows, so there the very command counts.  event: that has just happened, or NULL. */
static bool is_done(const struct player *self, const struct event *event) {
    struct command command[STATEMENT_COMMANDS_MAX];
    const int count = commands_of(self, self->asked_leader, command);
    for (int i = 0; i < count; i++) {
        const bool given = event != NULL && event->kind == EVENT_COMMAND &&
                           (!command_disturbs(command[i].kind) || command[i].kind == COMMAND_TELL ||
                            command[i].kind == COMMAND_DISK || command[i].midway) &&
                           is_same(&event->command, &command[i]);
        if (!given && !state_reflects(self->state, &command[i])) return false;
    }
    return count > 0;
}

int player_asked(const struct player *self, struct command out[STATEMENT_COMMANDS_MAX]) {
    return self->stage == STAGE_ASK ? commands_of(self, self->asked_leader, out) : 0;
}

bool player_allows(const struct player *self, const struct command *command) {
    struct command asked[STATEMENT_COMMANDS_MAX];
    if (command->kind == COMMAND_NOTE || command->kind == COMMAND_READ) return true;
    if (self->stage == STAGE_WATCH) return current(self)->statement.kind == STATEMENT_WAIT;
    const int count = player_asked(self, asked);
    struct cuts given = self->state->cuts, wanted = given;
    for (int i = 0; i < count; i++) {
        struct command part = asked[i]; /* for some of the nodes */
        part.who = set_and(part.who, command->who);
        if (!cuts_command(&wanted, &asked[i]) && is_same(&part, command)) return true;
    }
    return count > 0 && cuts_command(&wanted, &asked[0]) && cuts_command(&given, command) &&
           cuts_are_between(&given, &self->state->cuts, &wanted);
}

static void watch_reader(struct player *self, const struct event *event) {
    if (self->stage != STAGE_ASK || self->held_us != TIME_NEVER || !is_done(self, event)) return;
    self->held_us = event->t_us;
}

void player_time(struct player *self, int64_t now_us) {
    if (stands_aside(self)) return;
    watch(self, now_us);
    watch_leader(self, now_us);
}

void player_event(struct player *self, const struct event *event) {
    if (stands_aside(self)) return;
    if (event->kind == EVENT_READY) {
        self->began_us = self->done_us = event->t_us;
        condition_forget_outages(&self->watch, event->t_us);
    }
    condition_event(&self->watch, self->state);
    watch(self, event->t_us);
    watch_effect(self, event);
    watch_reader(self, event);
}

/* ---- playing ---------------------------------------------------------------------------- */

/* Nodes whose own event the command will bring about. */
static struct node_set effects_of(const struct player *self, const struct command *command) {
    struct node_set live = SET_EMPTY, stalled = SET_EMPTY;
    for (uint8_t node = 0; node < self->state->elect.nodes; node++) {
        const struct state_node *n = &self->state->node[node];
        /* the common start: everybody is there before the clock leaves 0 */
        if (n->live || !n->started) live = set_with(live, node);
        if (n->frozen) stalled = set_with(stalled, node);
    }
    switch ((int)command->kind) {
    case COMMAND_KILL:
        if (command->midway) return SET_EMPTY; /* that may take its time */
        return set_and(command->who, live);
    case COMMAND_REVIVE: return set_minus(command->who, live);
    case COMMAND_STALL:
        if (command->midway) return SET_EMPTY; /* that, too */
        return set_minus(set_and(command->who, live), stalled);
    case COMMAND_WAKE: return set_and(command->who, stalled);
    default: return SET_EMPTY;
    }
}

static void line_done(struct player *self, int64_t now_us) {
    self->stage = STAGE_NEXT;
    self->index++;
    self->done_us = now_us;
    if (self->index < self->count && current(self)->begins_step) self->watch.first = NODE_NONE;
}

static struct text remark(struct player *self, bool amiss) {
    self->here.amiss = amiss;
    return text_in(self->here.remark, sizeof self->here.remark);
}

static void report(struct player *self, bool met, int64_t now_us, int64_t done_us,
                   struct player_action *out) {
    const struct scenario_line *line = current(self);
    out->kind = PLAYER_EXPECT;
    out->met = met;
    out->line = line->line;
    struct text text = text_in(out->text, sizeof out->text);
    statement_print(&line->statement, &text);
    (met ? condition_remark : condition_explain)(&line->statement.condition, &self->watch,
                                                 self->state, now_us, &text);
    if (!met) {
        text = remark(self, true);
        text_addf(&text, "not so: %s", out->text);
        self->watched = true;
    }
    self->watch.refused = self->state->refused;
    if (line->statement.condition.kind == CONDITION_OUTAGE)
        condition_forget_outages(&self->watch, now_us);
    line_done(self, done_us);
}

static bool wait_until(int64_t until_us, struct player_action *out) {
    out->kind = PLAYER_WAIT;
    out->until_us = until_us;
    return true;
}

/* All programs have ended, and no line but this one will start any: time brings nothing more than a
 * longer outage. */
static bool is_hopeless(const struct player *self) {
    bool started = false;
    if (current(self)->statement.condition.kind == CONDITION_OUTAGE) return false;
    for (uint8_t i = 0; i < self->state->elect.nodes; i++) started |= self->state->node[i].started;
    return started && self->state->elect.programs && !self->reader &&
           set_is_empty(state_live(self->state));
}

static void pass_over_solution(struct player *self) {
    struct text text = remark(self, false);
    text_add(&text, "✓ solved, well done!");
    self->here.pauses = true; /* at the moment of success */
    self->index = scenario_solution(self->line, self->count, self->index);
    self->detour = false;
    self->watched = true;
}

/* Events at the very deadline still count, so a line fails only after it; but what is to be so all
 * the time fails at once.  A `wait` ends without a word. */
static bool judge(struct player *self, int64_t now_us, struct player_action *out) {
    watch(self, now_us);
    const struct statement *statement = &current(self)->statement;
    const bool expects = statement->kind == STATEMENT_EXPECT, met = self->held_us != TIME_NEVER;
    const bool broken =
        (expects && statement->condition.lasting && self->watch.since_us != self->start_us) ||
        condition_is_lost(&self->watch, &statement->condition, self->state, now_us);
    const int64_t end_us = deadline(self);
    if (!met && !broken && !self->pressed && !is_hopeless(self) && now_us <= end_us) {
        const int64_t again_us = condition_again_us(&self->watch, self->state, now_us);
        return wait_until(again_us <= end_us ? again_us : end_us + 1, out);
    }
    const int64_t done_us = met ? self->held_us : now_us <= end_us ? now_us : end_us;
    self->watched = !self->pressed && (self->watched || done_us > self->start_us);
    if (met && is_riddle(self)) pass_over_solution(self);
    if (expects) report(self, met, now_us, done_us, out);
    else line_done(self, done_us);
    return expects;
}

/* Until when somebody must lead where a command needs a leader.  What holds of our election says
 * nothing about that of programs. */
static int64_t leader_due(const struct player *self) {
    const struct timers *timers = &self->state->elect.timers;
    if (self->state->elect.programs) return self->start_us + WAIT_PROMISES * timers->promise_us;
    return self->start_us + timers->lease_us + timers->promise_us + timers->stand_us +
           4 * timers->ring_us;
}

static void submit(struct player *self, int64_t now_us, struct player_action *out) {
    condition_fix(&self->watch, &current(self)->statement.said, self->state, now_us);
    out->command_count = commands_of(self, state_leader(self->state, now_us), out->command);
    if (out->command_count == 0) {
        const int64_t end_us = leader_due(self);
        self->stage = STAGE_LEADER;
        if (now_us > end_us || is_hopeless(self))
            report(self, false, now_us, now_us <= end_us ? now_us : end_us, out);
        else wait_until(end_us + 1, out); /* only an event makes a leader */
        return;
    }
    out->kind = PLAYER_SUBMIT;
    self->stage = STAGE_EFFECT;
    self->untold = out->command_count;
    self->submitted = out->command[0].kind;
    self->awaited = effects_of(self, &out->command[0]);
    self->watch.refused = self->state->refused;
}

static bool begin_watch(struct player *self, int64_t now_us, struct player_action *out) {
    self->stage = STAGE_WATCH;
    self->pressed = false;
    self->held_us = TIME_NEVER;
    condition_next(&self->watch);
    if (!condition_needs_read(&current(self)->statement.condition, self->state))
        return judge(self, now_us, out);
    out->kind = PLAYER_SUBMIT;
    out->command_count = 1;
    out->command[0] = (struct command){ .kind = COMMAND_READ };
    return true;
}

static bool begin_expect(struct player *self, int64_t now_us, struct player_action *out) {
    if (self->beside || current(self)->statement.condition.kind != CONDITION_NEVER)
        return begin_watch(self, now_us, out);
    out->kind = PLAYER_BESIDE;
    out->beside = current(self);
    line_done(self, now_us);
    return true;
}

void player_end(struct player *self, int64_t now_us, struct player_action *out) {
    REQUIRE(self->stage == STAGE_WATCH);
    report(self, true, now_us, now_us, out);
}

/* ---- for the reader ------------------------------------------------------------------------ */

static bool is_at_once(const struct scenario_line *line) {
    return line->relative && line->time.amount == 0;
}

/* What is asked for and what is to come true stands below the page before it: only then may the
 * scenario go on while somebody still reads. */
static bool is_of_page(const struct player *self) {
    if (self->index == self->count) return false;
    const enum statement_kind kind = current(self)->statement.kind;
    if (!is_at_once(current(self))) return kind == STATEMENT_PAUSE || kind == STATEMENT_SLOW;
    return kind != STATEMENT_COMMAND && kind != STATEMENT_SAY && kind != STATEMENT_END;
}

/* Is the text at hand the last thing before another takes its place? */
static bool ends_the_page(const struct player *self) {
    if (self->index == self->count) return true;
    const enum statement_kind kind = current(self)->statement.kind;
    return kind == STATEMENT_SAY || kind == STATEMENT_END;
}

bool player_waits_for_turning(const struct player *self) {
    if (self->stage != STAGE_NEXT || !self->reader || self->page_lines == 0) return false;
    return (!self->read && !is_of_page(self)) || (self->watched && ends_the_page(self));
}

/* The scenario goes on behind a page: from now on, if it had to wait for the reader.  The text
 * stays until there is another. */
static void leave_page(struct player *self, int64_t now_us) {
    if (self->turned) self->done_us = now_us;
    self->turned = false;
}

static bool ask(struct player *self, int64_t now_us, struct player_action *out) {
    if (!self->reader) {
        submit(self, now_us, out);
        return true;
    }
    self->stage = STAGE_ASK;
    self->held_us = TIME_NEVER;
    self->pressed = false;
    self->asked_leader = NODE_NONE;
    watch_leader(self, now_us);
    if (is_done(self, NULL)) {
        line_done(self, now_us);
        return false;
    }
    self->watch.refused = self->state->refused;
    return wait_until(TIME_NEVER, out);
}

static bool judge_reader(struct player *self, int64_t now_us, struct player_action *out) {
    const bool done = self->held_us != TIME_NEVER;
    if (!done && !self->pressed) return wait_until(TIME_NEVER, out);
    self->read = true;
    self->watched = self->stage == STAGE_ASK;
    if (!done && self->stage == STAGE_ASK) { /* it is left to us */
        submit(self, now_us, out);
        return true;
    }
    if (self->stage == STAGE_CHOICE)
        self->index += scenario_choices(self->line, self->count, self->index) - 1;
    line_done(self, now_us);
    return false;
}

static void judge_guess(struct player *self, int right) {
    const bool wrong = self->guess != 0 && self->guess != right;
    const char *answer = self->line[self->question + right - 1].statement.command.note;
    struct text text = remark(self, wrong);
    if (self->guess == right) text_add(&text, "✓ you were right");
    else text_addf(&text, "%sthe answer: %s", wrong ? "✗ no; " : "", answer);
}

/* A line that is for the reader, and takes no time of the ring's. */
static void tell_reader(struct player *self, int64_t now_us) {
    const struct statement *statement = &current(self)->statement;
    switch ((int)statement->kind) {
    case STATEMENT_SAY:
        self->page = self->index;
        self->page_lines = scenario_page_lines(self->line, self->count, self->index);
        self->read = self->watched = false;
        self->index += self->page_lines - 1;
        memset(&self->here, 0, sizeof self->here);
        break;
    case STATEMENT_CHOICE: self->question = self->index; self->guess = 0; /* fall through */
    case STATEMENT_KEY:
        self->stage = statement->kind == STATEMENT_KEY ? STAGE_KEY : STAGE_CHOICE;
        self->held_us = self->reader ? TIME_NEVER : now_us;
        self->pressed = false;
        return;
    case STATEMENT_ANSWER: judge_guess(self, statement->number); break;
    case STATEMENT_PAUSE: self->here.pauses = true; break;
    case STATEMENT_SLOW: self->here.slower = statement->number; break;
    default: break;
    }
    line_done(self, now_us);
}

/* ---- line by line ------------------------------------------------------------------------- */

int64_t player_due_us(const struct player *self) {
    const struct scenario_line *line = current(self);
    return (line->relative ? self->done_us : self->began_us) + length_of(self, line->time);
}

/* Reach the line at hand, if its time has come. */
static bool reach(struct player *self, int64_t now_us, struct player_action *out) {
    if (player_waits_for_turning(self)) return wait_until(TIME_NEVER, out);
    leave_page(self, now_us);
    if (self->index == self->count) {
        out->kind = PLAYER_DONE;
        return true;
    }
    if (current(self)->built_in && self->state->elect.programs) {
        if (self->state->elect.system && !is_at_once(current(self))) {
            /* It gives a fault its time, and a real system takes a failover to notice one. */
            const int64_t over_us = player_due_us(self) + self->state->elect.timers.promise_us;
            if (now_us < over_us) return wait_until(over_us, out);
            self->done_us = now_us;
        }
        self->index++;
        return false;
    }
    if (now_us < player_due_us(self)) {
        self->watched = self->watched || !ends_the_page(self);
        return wait_until(player_due_us(self), out);
    }
    self->start_us = now_us;
    const enum statement_kind kind = current(self)->statement.kind;
    if (kind == STATEMENT_EXPECT) return begin_expect(self, now_us, out);
    if (kind == STATEMENT_ASK) return ask(self, now_us, out);
    if (kind == STATEMENT_WAIT || (kind == STATEMENT_RIDDLE && self->reader))
        return begin_watch(self, now_us, out);
    if (kind == STATEMENT_COMMAND) submit(self, now_us, out);
    else tell_reader(self, now_us);
    return kind == STATEMENT_COMMAND;
}

/* True when *out is set; false: the line was done without a word, ask again. */
static bool step(struct player *self, int64_t now_us, struct player_action *out) {
    switch (self->stage) {
    case STAGE_NEXT: return reach(self, now_us, out);
    case STAGE_LEADER: submit(self, now_us, out); return true;
    case STAGE_WATCH: return judge(self, now_us, out);
    case STAGE_ASK:
    case STAGE_CHOICE:
    case STAGE_KEY: return judge_reader(self, now_us, out);
    case STAGE_EFFECT:
        if (self->untold > 0 || !set_is_empty(self->awaited)) return wait_until(TIME_NEVER, out);
        line_done(self, now_us);
        return false;
    }
    UNREACHABLE();
}

void player_next(struct player *self, int64_t now_us, struct player_action *out) {
    if (!writes_ready(&self->state->writes) || stands_aside(self))
        (void)wait_until(TIME_NEVER, out);
    else
        while (!step(self, now_us, out)) continue;
}

void player_begin(struct player *self, const struct scenario_line *lines, int count,
                  const struct state *state, int64_t now_us) {
    memset(self, 0, sizeof *self);
    self->line = lines;
    self->count = count;
    self->state = state;
    self->began_us = self->done_us = now_us;
    condition_watch(&self->watch, state);
}

void player_detour(struct player *self, const struct player *from, const struct state *state,
                   int64_t now_us) {
    *self = *from;
    self->state = state;
    self->detour = true;
    self->start_us = now_us;
    condition_next(&self->watch);
}

const char *player_said(struct player *self) {
    while (self->said < self->index) {
        const struct statement *statement = &self->line[self->said++].statement;
        if (statement->kind == STATEMENT_SAY) return statement->command.note;
    }
    return NULL;
}
