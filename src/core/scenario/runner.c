/* Plays a scenario line by line, and judges its expectations.
 *
 * The player does nothing itself: player_next() hands its caller one action at a time in *out.  The
 * static functions that advance it return true when they have set *out, and false when the line is
 * done and the next one can be tried.
 */
#include "core/scenario/runner.h"

#include <string.h>

#include "core/base/node.h"
#include "core/base/require.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/election/config.h"
#include "core/election/timers.h"
#include "core/scenario/anchor.h"
#include "core/scenario/condition.h"
#include "core/scenario/scenario.h"
#include "core/scenario/statement.h"
#include "core/scenario/subject_scenario.h"
#include "core/trace/command.h"
#include "core/trace/cuts.h"
#include "core/trace/event.h"
#include "core/trace/state.h"
#include "core/trace/state_faults.h"
#include "core/trace/subject.h"

/* Returns the statement of the line that is being played. */
static const struct statement *current(const struct player *self) {
    return &self->line[self->index].statement;
}

/* Converts a duration, which may be counted in timers (`2P`), to microseconds. */
static int64_t length_us(const struct player *self, struct duration duration) {
    return timers_duration_us(&self->state->elect.timers, duration);
}

/* Returns when the current line is to begin: its time counts from the end of the previous line
 * if it is relative, and otherwise from the start of the scenario. */
static int64_t due_us(const struct player *self) {
    const struct scenario_line *line = &self->line[self->index];
    return (line->relative ? self->done_us : self->began_us) + length_us(self, line->time);
}

/* Returns what the words of the current line's command stand for, with this node as `leader`. */
static struct who_context context_of(const struct player *self, uint8_t leader) {
    struct who_context context = who_context_now(self->state, leader);
    anchor_apply(&self->watch.anchor, &current(self)->command, &current(self)->words, &context);
    return context;
}

/* Resolves the current statement into commands, with this node as `leader`.  Returns how many; 0
 * if it cannot be resolved yet. */
static int commands_of(const struct player *self, uint8_t leader,
                       struct command out[STATEMENT_COMMANDS_MAX]) {
    const struct who_context context = context_of(self, leader);
    return statement_commands(current(self), &context, out);
}

/* Does the current line's command speak of a `minority` although there is none? */
static bool lacks_minority(const struct player *self, uint8_t leader) {
    const struct who_context context = context_of(self, leader);
    return who_lacks_minority(&context, &current(self)->words);
}

/* Moves the anchor as the current line's command asks, with this node as `leader`. */
static void aim(struct player *self, uint8_t leader) {
    const struct statement *statement = current(self);
    const struct who_context now = who_context_now(self->state, leader);
    anchor_aim(&self->watch.anchor, &statement->command, &statement->words, self->state, &now);
}

/* Returns the kind of event with which a node obeys such a command, or EVENT_COUNT if the
 * command takes effect at once. */
static enum event_kind effect_of(enum command_kind kind) {
    switch (kind) {
    case COMMAND_KILL:
    case COMMAND_CRASH:
    case COMMAND_SHUTDOWN:
        return EVENT_STOP;
    case COMMAND_REVIVE:
        return EVENT_START;
    case COMMAND_PAUSE:
        return EVENT_PAUSE;
    case COMMAND_RESUME:
        return EVENT_RESUME;
    case COMMAND_RESIGN:
        return EVENT_ROLE;
    default:
        return EVENT_COUNT;
    }
}

/* Do the two commands have the same canonical text? */
static bool is_same(const struct command *a, const struct command *b) {
    struct text text_a = text_local(EVENT_TEXT_BYTES), text_b = text_local(EVENT_TEXT_BYTES);
    command_print(a, &text_a);
    command_print(b, &text_b);
    return text_equal(text_a.data, text_b.data);
}

/* Is the player waiting for the reader to solve a riddle? */
static bool is_riddle(const struct player *self) {
    return self->stage == STAGE_WATCH && current(self)->kind == STATEMENT_RIDDLE;
}

/* Does no other page follow the current line? */
static bool is_last_page(const struct player *self) {
    for (int i = self->index; i < self->count; i++) {
        if (self->line[i].statement.kind == STATEMENT_SAY)
            return false;
    }
    return true;
}

/* Does the player ignore the run?  Once interrupted it does, unless it watches a riddle. */
static bool is_suspended(const struct player *self) {
    return self->interrupted && !is_riddle(self);
}

void player_begin(struct player *self, const struct scenario_line *lines, int count,
                  const struct state *state, int64_t now_us) {
    *self = (struct player){
        .line = lines, .count = count, .state = state, .began_us = now_us, .done_us = now_us
    };
    condition_watch(&self->watch, state);
}

void player_interrupt(struct player *self) {
    self->interrupted = true;
}

/* ---- following the run ----------------------------------------------------------------------- */

/* Returns the last instant at which the current condition may come true.  "No deadline" is
 * TIME_NEVER - 1, so that callers can add 1. */
static int64_t deadline_us(const struct player *self) {
    const struct condition *condition = &current(self)->condition;
    const int64_t patience_us = self->state->patience_us;
    const int64_t lag_us = condition_info_of(condition)->lag_us;
    const int64_t end_us = self->start_us + lag_us + condition_span_us(condition, self->state);

    /* An `outage below D` has its D in `limit`.  It needs no deadline, unless it has requested
     * a measurement, which may never come. */
    if (condition->kind == CONDITION_OUTAGE && self->watch.has_requested)
        return end_us + length_us(self, condition->limit) + patience_us;
    if (condition->kind == CONDITION_OUTAGE || condition_is_endless(condition))
        return TIME_NEVER - 1;
    if (current(self)->kind == STATEMENT_EXPECT)
        return end_us;

    /* A `wait` or a riddle: a reader can skip it, so it needs a limit only without one. */
    return self->reader ? TIME_NEVER - 1 : end_us + patience_us;
}

/* Checks the current line's condition, if it is still waited for, and sets self->held_us once it
 * has come true.  After the deadline, only what was true at the deadline counts. */
static void watch(struct player *self, int64_t now_us) {
    if (self->stage != STAGE_WATCH || self->held_us != TIME_NEVER)
        return;

    const int64_t end_us = deadline_us(self);
    if (self->state->now_us > end_us)
        return;

    self->held_us = condition_look(&self->watch, &current(self)->condition, self->state,
                                   time_min(now_us, end_us));
}

/* Has the reader done all that the current `ask` asks for?  It counts if the result is in place,
 * however it came about.  The very command counts too, unless a node will soon obey it with an
 * event of its own.  `event` is what has just happened, or NULL. */
static bool reader_has_acted(const struct player *self, const struct event *event) {
    struct command asked[STATEMENT_COMMANDS_MAX];
    const int count = player_asked(self, asked);
    for (int i = 0; i < count; i++) {
        const bool given =
            event != NULL && event->kind == EVENT_COMMAND &&
            (effect_of(asked[i].kind) == EVENT_COUNT || command_is_midway(&asked[i])) &&
            is_same(&event->command, &asked[i]);
        if (!given && !state_reflects(self->state, &asked[i]))
            return false;
    }

    return count > 0;
}

void player_time(struct player *self, int64_t now_us) {
    if (is_suspended(self))
        return;

    watch(self, now_us);
    if (self->stage != STAGE_ASK || self->held_us != TIME_NEVER)
        return;

    /* In an `ask`, `leader` means who led before the event, which may be that node's kill. */
    const uint8_t leader = state_leader(self->state, now_us);
    if (leader == NODE_NONE || leader == self->asked_leader)
        return;

    /* The sides of a partition stay what they are while the reader cuts one link after another. */
    if (self->asked_leader == NODE_NONE || current(self)->command.kind != COMMAND_PARTITION)
        aim(self, leader);
    self->asked_leader = leader;
}

/* Does the event show that its node has obeyed the command that was submitted? */
static bool obeys(const struct player *self, const struct event *event) {
    const enum command_kind kind = self->submitted.kind;

    /* An event before the command is no answer to it, unless it makes a repair needless. */
    if (set_has(self->answering, event->node))
        return (self->pending <= 0 || command_has(&self->submitted, ENDS_FAULT)) &&
               subject_scenario_of(self->state->subject)->is_answer(&self->submitted, event);

    /* Each part of a node that is paused resumes with an event of its own. */
    if (kind == COMMAND_RESUME)
        return (event->kind == EVENT_RESUME || event->kind == EVENT_OWN) &&
               !set_has(state_resumable(self->state), event->node);
    return event->kind == effect_of(kind);
}

void player_event(struct player *self, const struct event *event) {
    const struct state *state = self->state;
    if (is_suspended(self))
        return;

    /* The start-up is over; the scenario's time counts from here. */
    if (event->kind == EVENT_READY) {
        self->began_us = event->t_us;
        self->done_us = event->t_us;
        condition_forget_outages(&self->watch, event->t_us);
    }

    condition_event(&self->watch, state);
    watch(self, event->t_us);
    if (self->stage == STAGE_ASK && self->held_us == TIME_NEVER && reader_has_acted(self, event))
        self->held_us = event->t_us;
    if (self->stage != STAGE_EFFECT)
        return;

    if (event->kind == EVENT_COMMAND &&
        command_info_of(&event->command) == command_info_of(&self->submitted)) {
        self->pending--;

        /* Only now is it known who will resign.  A program is free to ignore the request. */
        if (self->submitted.kind == COMMAND_RESIGN && state->subject->has_known_rules) {
            /* Claimants are the nodes with the role of leader, whether or not their lease runs.
             * One that is paused cannot obey. */
            const struct node_set leaders = set_and(state_claimants(state), state_awake(state));
            self->awaited = set_or(self->awaited, set_and(event->command.who, leaders));
        }
    }

    /* A node that has stopped, for whatever reason, will have no more events. */
    if (obeys(self, event) ||
        (event->kind == EVENT_STOP && !state->node[event->node].is_restarting))
        self->awaited = set_without(self->awaited, event->node);
}

/* ---- playing a line -------------------------------------------------------------------------- */

/* Ends the current line at done_us and moves on.  Always returns false: there is no action yet. */
static bool next_line(struct player *self, int64_t done_us) {
    self->stage = STAGE_NEXT;
    self->index++;
    self->done_us = done_us;
    while (self->index < self->count &&
           !scenario_line_exists(&self->line[self->index], self->state->elect.nodes))
        self->index++;
    return false;
}

/* Sets *out to a wait until until_us.  Always returns true: there is an action. */
static bool wait_until(int64_t until_us, struct player_action *out) {
    out->kind = PLAYER_WAIT;
    out->until_us = until_us;
    return true;
}

/* Sets the remark that is shown with the current page to prefix + text; `failed` marks it as bad
 * news. */
static void remark(struct player *self, bool failed, const char *prefix, const char *text) {
    self->this_page.failed = failed;
    text_format(self->this_page.remark, sizeof self->this_page.remark, "%s%s", prefix, text);
}

/* Adds one more reason to the parentheses that end the text of a failure. */
static void add_reason(struct player_action *failure, const char *reason) {
    char before[EVENT_TEXT_BYTES];
    text_copy(before, sizeof before, failure->text);
    text_format(failure->text, sizeof failure->text, "%.*s; %s)", (int)strlen(before) - 1, before,
                reason);
}

/* Adds the current statement.  Readers convert `2P` by the header's timers, so it is converted here
 * if those no longer hold. */
static void print_statement(const struct player *self, struct text *out) {
    struct text written = text_local(EVENT_TEXT_BYTES);
    statement_print(current(self), &written);
    if (self->state->has_new_timers)
        event_add_statement(written.data, &self->state->elect.timers, out);
    else
        text_add(out, written.data);
}

/* Sets *out to the result of the current line, explained by the state at now_us, and ends the
 * line as of done_us.  Always returns true. */
static bool report(struct player *self, bool met, int64_t now_us, int64_t done_us,
                   struct player_action *out) {
    const struct condition *condition = &current(self)->condition;
    struct text text = text_in(out->text, sizeof out->text);
    met = met && !condition_is_vacuous(condition, &self->watch, self->state, now_us);
    out->kind = PLAYER_EXPECT;
    out->met = met;
    out->unplayed = !met && current(self)->kind != STATEMENT_EXPECT;
    out->line = self->line[self->index].line;
    print_statement(self, &text);
    if (!met && condition->has_within && condition->has_default_span)
        text_addf(&text, " within %s", short_time(condition_span_us(condition, self->state)).data);
    condition_explain(condition, &self->watch, met, self->state, now_us, &text);

    const char *no_store = who_lacks_store(&condition->words, self->state);
    if (!met && no_store != NULL)
        add_reason(out, no_store);

    /* This is part of the text, so that it reaches the trace and all that is made of it. */
    if (!met && self->line[self->index].demand > 0 && !self->state->subject->has_known_rules)
        add_reason(out, EXTRA_DEMAND);

    if (!met) {
        out->span =
            condition_failed_span(condition, &self->watch, self->state, self->start_us, now_us);

        struct text told = text_local(EVENT_TEXT_BYTES);
        event_add_statement(out->text, &self->state->elect.timers, &told);
        remark(self, true, "not so: ", told.data);
        self->stays = true;
    }

    condition_decided(&self->watch, condition, self->state, now_us);
    (void)next_line(self, done_us);
    return true;
}

void player_end(struct player *self, int64_t over_us, int64_t now_us, struct player_action *out) {
    REQUIRE(self->stage == STAGE_WATCH);

    const bool was_watched = over_us > self->start_us;
    (void)report(self, was_watched, now_us, now_us, out);
    if (was_watched)
        return;

    add_reason(out, "the run ended as soon as this line began: add `for` and a time");
    out->span = (struct condition_span){ .lacks_leader = false }; /* no machine is to blame */
}

/* Is waiting pointless, because all programs have ended and there is no reader to start them
 * again?  An `outage below` is waited for even then, since the outage grows until it fails, and
 * so is a condition with `for`, which may well hold. */
static bool is_hopeless(const struct player *self) {
    const struct state *state = self->state;
    if (!state->subject->runs_command || self->reader ||
        condition_has(&current(self)->condition, OUTLASTS_NODES) ||
        current(self)->condition.lasting)
        return false;

    bool started = false;
    for (uint8_t node = 0; node < state->elect.nodes; node++)
        started |= state->node[node].started;
    return started && set_is_empty(state_live(state));
}

/* Sets *out to a note that the current `wait` ends although its condition is not true.  The line
 * ends with the event of that note.  Always returns true. */
static bool note_vain_wait(struct player *self, int64_t now_us, struct player_action *out) {
    out->kind = PLAYER_SUBMIT;
    out->command_count = 1;
    out->command[0] = (struct command){ .kind = COMMAND_NOTE };
    struct text text = text_in(out->command[0].note, sizeof out->command[0].note);
    text_addf(&text, "line %u has waited in vain, and the scenario goes on",
              (unsigned)self->line[self->index].line);
    condition_explain(&current(self)->condition, &self->watch, false, self->state, now_us, &text);

    self->stage = STAGE_EFFECT;
    self->start_us = now_us;
    self->pending = 1;
    self->submitted.kind = COMMAND_NOTE;
    self->awaited = SET_EMPTY;
    self->answering = SET_EMPTY;
    return true;
}

/* Advances a line that watches a condition: waits on, or ends the line.  Events at the deadline
 * still count, so an `expect` fails only after it; but one with `for` fails as soon as it is
 * interrupted.  A `wait` or a riddle never fails, and the reader can skip it with Enter. */
static bool judge(struct player *self, int64_t now_us, struct player_action *out) {
    watch(self, now_us);
    const struct condition *condition = &current(self)->condition;
    const bool expects = current(self)->kind == STATEMENT_EXPECT, met = self->held_us != TIME_NEVER;
    /* A condition with `for` must have held without a break since the line began. */
    const bool lost = (expects && condition->lasting && self->watch.since_us != self->start_us) ||
                      condition_is_lost(&self->watch, condition, self->state, now_us);
    const int64_t end_us = deadline_us(self);

    if (!met && !lost && !self->pressed && !is_hopeless(self) && now_us <= end_us) {
        /* Wake when time alone may change the answer (TIME_NEVER if it cannot), or just after
         * the deadline. */
        const int64_t again_us = condition_again_us(&self->watch, self->state, now_us);
        return wait_until(time_min(again_us, end_us + 1), out);
    }

    const int64_t done_us = met ? self->held_us : time_min(now_us, end_us);

    /* If the wait took time, the last page must not close while the reader watches. */
    self->stays =
        !self->pressed && (self->stays || (done_us > self->start_us && is_last_page(self)));
    if (met && is_riddle(self)) { /* skip its solution */
        remark(self, false, "✓ solved, well done!", "");
        self->this_page.pauses = true;
        self->stays = true;

        /* scenario_solution() is the index of the `expect` that ends the solution, which
         * next_line() then passes.  The parser has made sure that there is one. */
        self->index = scenario_solution(self->line, self->count, self->index);
        self->interrupted = false;
    }

    if (!met && !self->reader && current(self)->kind == STATEMENT_WAIT)
        return note_vain_wait(self, now_us, out);
    return expects ? report(self, met, now_us, done_us, out) : next_line(self, done_us);
}

/* Starts to watch the current line's condition.  It may need a command first. */
static bool begin_watch(struct player *self, int64_t now_us, struct player_action *out) {
    self->stage = STAGE_WATCH;
    condition_next(&self->watch);
    if (!condition_prepare(&self->watch, &current(self)->condition, self->state, now_us,
                           out->command))
        return judge(self, now_us, out);

    out->kind = PLAYER_SUBMIT;
    out->command_count = 1;
    return true;
}

/* Returns the nodes that will soon obey the command with an event: those that are not yet in the
 * state it asks for.  A midway command acts only during some later write or answer, so nobody is
 * waited for. */
static struct node_set affected_by(const struct command *command, const struct state *state) {
    struct node_set affected = SET_EMPTY;
    for (uint8_t node = 0; node < state->elect.nodes && !command_is_midway(command); node++) {
        const struct state_node *node_state = &state->node[node];
        const bool live =
            node_state->live || !node_state->started; /* all start before the clock leaves 0 */
        if ((command_kills(command->kind) && live) || (command->kind == COMMAND_REVIVE && !live) ||
            (command->kind == COMMAND_PAUSE && live && !node_state->frozen) ||
            (command->kind == COMMAND_RESUME && set_has(state_resumable(state), node)))
            affected = set_with(affected, node);
    }

    return set_and(affected, command->who);
}

/* Returns until when a line waits for the leader that its words need.  The bound of the built-in
 * election is for an old lease and its votes to run out, and for the next pre-vote and election,
 * which get four trips round the ring (ring_us each).  It does not hold for programs. */
static int64_t leader_deadline_us(const struct player *self) {
    const struct timers *timers = &self->state->elect.timers;
    if (!self->state->subject->has_known_rules)
        return self->start_us + self->state->patience_us;

    return self->start_us + timers->lease_us + timers->vote_timeout_us +
           timers->pre_vote_interval_us + 4 * timers->ring_us;
}

/* Is the command a fault whose words, such as `next`, stand only for nodes that are down?  What is
 * expected after it would then test nothing.  `all` and names may be down on purpose. */
static bool strikes_nobody(const struct player *self, const struct command *command) {
    const uint16_t words = current(self)->words.who[0];
    return command_has(command, NEEDS_LIVE_NODE) && (words & ~(1u << WHO_ALL)) != 0 &&
           set_is_empty(set_and(command->who, state_live(self->state)));
}

/* Sets *out to the commands of the current line, and notes which events will show their effect.
 * If they need a leader and there is none, it waits for one as long as an election may take, and
 * then reports a failure. */
static bool submit(struct player *self, int64_t now_us, struct player_action *out) {
    const struct state *state = self->state;
    const struct subject_scenario *own = subject_scenario_of(state->subject);
    const uint8_t leader = anchor_leader(&self->watch.anchor, state, now_us);
    aim(self, leader);
    out->command_count = commands_of(self, leader, out->command);
    if (out->command_count == 0) {
        const int64_t end_us = leader_deadline_us(self);
        self->stage = STAGE_LEADER;
        if (now_us <= end_us && !is_hopeless(self))
            return wait_until(end_us + 1, out);

        const char *no_store = who_lacks_store(&current(self)->words, state);
        (void)report(self, false, now_us, time_min(now_us, end_us), out);
        if (no_store != NULL)
            add_reason(out, no_store);
        else if (leader != NODE_NONE && lacks_minority(self, leader))
            add_reason(out, "its words stand for no node" WHO_NO_MINORITY);
        else if (leader != NODE_NONE)
            add_reason(out, "its words stand for no node or link");
        return true;
    }

    if (strikes_nobody(self, &out->command[0])) {
        const struct node_set meant = out->command[0].who;
        (void)report(self, false, now_us, now_us, out);
        add_reason(out, text_temp("it strikes nobody: %s %s down already", short_names(meant).data,
                                  set_count(meant) == 1 ? "is" : "are"));
        return true;
    }

    out->kind = PLAYER_SUBMIT;
    self->stage = STAGE_EFFECT;
    self->start_us = now_us;
    self->pending = out->command_count;
    /* The commands of one line are all of one kind.  There are several only for links, and those
     * await no node, so the first stands for all. */
    self->submitted = out->command[0];
    self->answering = own->answering != NULL ? own->answering(&self->submitted, state) : SET_EMPTY;
    self->awaited = set_or(self->answering, affected_by(&self->submitted, state));
    self->watch.refused = state->refused;
    return true;
}

/* Advances an `ask`, a `wait key` or a question: waits until the reader has acted or pressed a
 * key. */
static bool await_reader(struct player *self, int64_t now_us, struct player_action *out) {
    const bool done = self->held_us != TIME_NEVER;
    if (!done && !self->pressed)
        return wait_until(TIME_NEVER, out);

    self->read = true;
    /* What was asked for has effects to watch, so its page stays; a key or a guess has none. */
    self->stays = self->stage == STAGE_ASK;
    if (self->stage == STAGE_ASK && !done)
        return submit(self, now_us, out); /* the reader pressed Enter to have it done */

    /* A question is several `choice` lines in a row; go to the last of them. */
    if (self->stage == STAGE_CHOICE)
        self->index += scenario_choices(self->line, self->count, self->index) - 1;

    return next_line(self, now_us);
}

/* Starts the current line, whose time has come.  Without a reader, an `ask` is carried out, and
 * riddles, keys and questions are passed over. */
static bool begin_line(struct player *self, int64_t now_us, struct player_action *out) {
    const struct statement *statement = current(self);
    self->start_us = now_us;
    self->held_us = TIME_NEVER;
    self->pressed = false;

    switch (statement->kind) {
    case STATEMENT_COMMAND:
        return submit(self, now_us, out);
    case STATEMENT_WAIT:
        return begin_watch(self, now_us, out);
    case STATEMENT_RIDDLE:
        if (self->reader)
            return begin_watch(self, now_us, out);
        break;
    case STATEMENT_EXPECT:
        /* `never leader` gets a player of its own, so that the lines below go on meanwhile.  The
         * caller makes that one, with `in_background` set, for the line in out->background. */
        if (self->in_background || !condition_has(&statement->condition, SAYS_NEVER))
            return begin_watch(self, now_us, out);
        out->kind = PLAYER_BACKGROUND;
        out->background = &self->line[self->index];
        (void)next_line(self, now_us);
        return true;
    case STATEMENT_ASK:
        if (!self->reader)
            return submit(self, now_us, out);
        self->stage = STAGE_ASK;
        self->asked_leader = NODE_NONE;
        /* Find out who `leader` is, and pass over an `ask` whose result is in place already. */
        player_time(self, now_us);
        if (reader_has_acted(self, NULL))
            break;
        self->watch.refused = self->state->refused;
        return wait_until(TIME_NEVER, out);
    case STATEMENT_SAY:
        self->page = self->index;
        /* The page is this `say` and those that directly follow it; go to its last line. */
        self->page_lines = scenario_page_lines(self->line, self->count, self->index);
        self->index += self->page_lines - 1;
        self->read = false;
        self->stays = false;
        memset(&self->this_page, 0, sizeof self->this_page);
        break;
    case STATEMENT_CHOICE:
        self->question = self->index;
        self->guess = 0; /* fall through */
    case STATEMENT_KEY:
        self->stage = statement->kind == STATEMENT_KEY ? STAGE_KEY : STAGE_CHOICE;
        if (!self->reader)
            self->held_us = now_us;
        return await_reader(self, now_us, out);
    case STATEMENT_ANSWER: {
        const char *right = self->line[self->question + statement->right_choice - 1].statement.text;
        if (self->guess == statement->right_choice)
            remark(self, false, "✓ you were right: ", right);
        else if (self->guess == 0)
            remark(self, false, "the answer: ", right);
        else
            remark(self, true, "✗ no; the answer: ", right);
        self->stays = true;
        break;
    }
    case STATEMENT_STOP_CLOCK:
        /* The dashboard reads these: it stops its clock while it waits for the reader, or slows
         * it down. */
        self->this_page.pauses = true;
        self->stays = true;
        break;
    case STATEMENT_SLOW:
        self->this_page.slower = statement->slow_factor;
        break;
    case STATEMENT_END:
    case STATEMENT_KIND_COUNT:
        break;
    }

    return next_line(self, now_us);
}

/* Does the line follow the previous one without a delay? */
static bool is_immediate(const struct scenario_line *line) {
    return line->relative && line->time.amount == 0;
}

/* Does the next line replace the text on display? */
static bool page_ends(const struct player *self) {
    return self->index == self->count || current(self)->kind == STATEMENT_SAY ||
           current(self)->kind == STATEMENT_END;
}

bool player_waits_for_turning(const struct player *self) {
    if (self->stage != STAGE_NEXT || !self->reader || self->page_lines == 0)
        return false;
    if (page_ends(self))
        return !self->read || self->stays;

    /* Lines that are shown below the page may begin while it is still being read. */
    const enum statement_kind kind = current(self)->kind;
    const bool shown_below = kind == STATEMENT_STOP_CLOCK || kind == STATEMENT_SLOW ||
                             (kind != STATEMENT_COMMAND && is_immediate(&self->line[self->index]));
    return !self->read && !shown_below;
}

/* Waits until the page is turned and the current line is due, and then begins it.  A line that
 * is marked `built-in` is skipped if the nodes are not the built-in election. */
static bool await_line(struct player *self, int64_t now_us, struct player_action *out) {
    const struct elect_config *elect = &self->state->elect;
    if (player_waits_for_turning(self))
        return wait_until(TIME_NEVER, out);
    if (self->turned)
        self->done_us = now_us; /* reading takes none of the scenario's time */
    self->turned = false;

    if (self->index == self->count) {
        out->kind = PLAYER_DONE;
        return true;
    }

    if (self->line[self->index].built_in && !self->state->subject->has_known_rules) {
        /* Its delay gives a fault time to act, and real processes take a failover to notice one. */
        if (self->state->subject->runs_in_real_time && !is_immediate(&self->line[self->index])) {
            const int64_t over_us = due_us(self) + elect->timers.vote_timeout_us;
            if (now_us < over_us)
                return wait_until(over_us, out);
            self->done_us = now_us;
        }

        return next_line(self, self->done_us);
    }

    if (now_us >= due_us(self))
        return begin_line(self, now_us, out);

    /* A delay lets the run go on, which the reader is to see before the last page closes. */
    self->stays |= !page_ends(self) && is_last_page(self);
    return wait_until(due_us(self), out);
}

void player_next(struct player *self, int64_t now_us, struct player_action *out) {
    bool decided = false;
    if (!state_is_ready(self->state) || is_suspended(self))
        decided = wait_until(TIME_NEVER, out);

    while (!decided) {
        switch (self->stage) {
        case STAGE_NEXT:
            decided = await_line(self, now_us, out);
            break;
        case STAGE_LEADER:
            decided = submit(self, now_us, out);
            break;
        case STAGE_WATCH:
            decided = judge(self, now_us, out);
            break;
        case STAGE_ASK:
        case STAGE_CHOICE:
        case STAGE_KEY:
            decided = await_reader(self, now_us, out);
            break;
        case STAGE_EFFECT:
            if (self->pending <= 0 && set_is_empty(self->awaited))
                decided = next_line(self, now_us);
            else
                decided = wait_until(TIME_NEVER, out);
        }
    }
}

int player_undecided(const struct player *self) {
    if (self->count == 0)
        return 0;
    return scenario_count_expectations(self->line + self->index, self->count - self->index,
                                       self->state->subject, self->state->elect.nodes);
}

const char *player_next_text(struct player *self) {
    while (self->printed < self->index) {
        const struct statement *statement = &self->line[self->printed++].statement;
        if (statement->kind == STATEMENT_SAY)
            return statement->text;
    }
    return NULL;
}

/* ---- long waits ------------------------------------------------------------------------------ */

bool player_wait(const struct player *self, int64_t now_us, int64_t *since_us, int64_t *until_us,
                 struct text *what) {
    if (self->index >= self->count || player_waits_for_turning(self))
        return false;

    struct text written = text_local(EVENT_TEXT_BYTES), statement = text_local(EVENT_TEXT_BYTES);
    statement_print(current(self), &written);
    event_add_statement(written.data, &self->state->elect.timers, &statement);
    *since_us = self->start_us;
    *until_us = TIME_NEVER;

    switch (self->stage) {
    case STAGE_NEXT:
        *since_us = self->done_us;
        *until_us = due_us(self);
        if (self->line[self->index].built_in && self->state->subject->runs_in_real_time)
            *until_us += self->state->elect.timers.vote_timeout_us; /* see await_line() */
        if (current(self)->kind == STATEMENT_END)
            text_add(what, "the end of the scenario");
        else
            text_addf(what, "the scenario's next line, `%s`", statement.data);
        return true;
    case STAGE_LEADER:
        *until_us = leader_deadline_us(self);
        text_addf(what, "a leader, which `%s` needs", statement.data);
        return true;
    case STAGE_EFFECT:
        text_addf(what, "`%s` to take effect", statement.data);
        return true;
    case STAGE_WATCH:
        if (deadline_us(self) < TIME_NEVER - 1)
            *until_us = deadline_us(self);
        text_addf(what, "`%s`", statement.data);
        condition_explain(&current(self)->condition, &self->watch, false, self->state, now_us,
                          what);
        return true;
    case STAGE_ASK:
    case STAGE_KEY:
    case STAGE_CHOICE:
        break;
    }

    return false;
}

enum player_limit player_limit(const struct player *self) {
    if (self->stage == STAGE_LEADER)
        return LIMIT_PATIENCE;
    if (self->stage != STAGE_WATCH || current(self)->condition.lasting)
        return LIMIT_FIXED;

    const struct condition *condition = &current(self)->condition;
    if (current(self)->kind != STATEMENT_EXPECT ||
        (condition->has_default_span && !condition->has_within))
        return LIMIT_PATIENCE;
    if (condition->kind == CONDITION_OUTAGE)
        return LIMIT_FIXED;

    return condition_span_us(condition, self->state) > self->state->patience_us ? LIMIT_LONG_WITHIN
                                                                                : LIMIT_WITHIN;
}

/* ---- the reader ------------------------------------------------------------------------------ */

bool player_page(const struct player *self, int64_t now_us, struct player_page *out) {
    const bool turning = player_waits_for_turning(self);
    if (self->index == self->count && !turning)
        return false;

    *out = (struct player_page){ .due_us = TIME_NEVER };

    /* Count the pages, which *out calls steps, and find the current one.  scenario_page_lines()
     * is 1 for any line but a `say`.  A scenario without pages counts its lines. */
    for (int i = 0; i < self->count; i += scenario_page_lines(self->line, self->count, i)) {
        if (self->line[i].statement.kind != STATEMENT_SAY)
            continue;
        out->steps++;
        if (i < self->index || out->step == 0)
            out->step = out->steps;
    }

    if (out->steps == 0) {
        for (int i = 0; i < self->count; i++) {
            out->steps += scenario_line_exists(&self->line[i], self->state->elect.nodes);
            if (i <= self->index)
                out->step = out->steps;
        }
    }

    for (; out->line_count < self->page_lines; out->line_count++)
        out->line[out->line_count] = self->line[self->page + out->line_count].statement.text;

    struct text text = text_in(out->text, sizeof out->text);
    struct command asked[STATEMENT_COMMANDS_MAX];
    if (turning || self->stage == STAGE_KEY) {
        out->wants = PAGE_KEY;
        text_add(&text, turning ? "Enter" : current(self)->text);
    } else if (self->stage == STAGE_NEXT) {
        out->due_us = due_us(self);
    } else if (self->stage == STAGE_ASK) {
        out->wants = PAGE_COMMAND;

        /* Show a partition with the names that the reader is going to see. */
        if (current(self)->command.kind == COMMAND_PARTITION && player_asked(self, asked) == 1)
            command_print(&asked[0], &text);
        else
            command_print_unresolved(&current(self)->command, &current(self)->words, &text);
    } else if (self->stage == STAGE_CHOICE) {
        out->wants = PAGE_GUESS;
        out->choice_count = scenario_choices(self->line, self->count, self->index);
        for (int i = 0; i < out->choice_count; i++)
            out->choice[i] = self->line[self->index + i].statement.text;
    } else if (self->stage != STAGE_EFFECT) {
        const struct condition *condition = &current(self)->condition;
        out->wants = is_riddle(self) ? PAGE_RIDDLE : PAGE_EVENT;

        out->by_itself = current(self)->kind == STATEMENT_EXPECT;
        if (self->stage == STAGE_LEADER)
            text_add(&text, "leader");
        else
            condition_print(condition, &text);
        /* Add the state of the run in brackets, as for a condition that is not met (false). */
        if (!self->interrupted)
            condition_explain(condition, &self->watch, false, self->state, now_us, &text);
    }

    return true;
}

bool player_page_has_key(const struct player *self, const char *name) {
    for (int i = self->page + self->page_lines; i < self->count; i++) {
        const struct statement *statement = &self->line[i].statement;
        if (statement->kind == STATEMENT_SAY)
            break;
        if (statement->kind == STATEMENT_KEY && text_equal(statement->text, name))
            return true;
    }

    return false;
}

bool player_key(struct player *self, const char *name) {
    const bool enter = text_equal(name, "Enter");
    const int digit = name[0] - '0';
    if (self->interrupted)
        return false;

    switch (self->stage) {
    case STAGE_NEXT:
        if (!enter || !player_waits_for_turning(self))
            return false;
        self->turned = true;
        self->read = true;
        self->stays = false;
        return true;
    case STAGE_WATCH:
        if (!enter || current(self)->kind == STATEMENT_EXPECT)
            return false;
        self->pressed = true;
        self->read = true;
        break;
    case STAGE_ASK:
        self->pressed = enter;
        break;
    case STAGE_KEY:
        self->pressed = enter || text_equal(name, current(self)->text);
        break;
    case STAGE_CHOICE:
        self->pressed =
            digit >= 1 && digit <= scenario_choices(self->line, self->count, self->index);
        if (self->pressed)
            self->guess = digit;
        self->pressed |= enter;
        break;
    default:
        return false;
    }

    return self->pressed;
}

int player_asked(const struct player *self, struct command out[STATEMENT_COMMANDS_MAX]) {
    return self->stage == STAGE_ASK ? commands_of(self, self->asked_leader, out) : 0;
}

bool player_allows(const struct player *self, const struct command *command) {
    if (!command_disturbs(command))
        return true;
    if (self->stage == STAGE_WATCH)
        return current(self)->kind == STATEMENT_WAIT;

    struct command asked[STATEMENT_COMMANDS_MAX];
    const int count = player_asked(self, asked);

    /* The cut links as they would be after the reader's command, and after those asked for. */
    struct cuts given = self->state->cuts, wanted = given;

    for (int i = 0; i < count; i++) {
        struct command part = asked[i]; /* what is asked, for only some of its nodes */
        part.who = set_and(part.who, command->who);
        /* A command that is not about cuts must be the one asked for, for some of its nodes. */
        if (!cuts_command(&wanted, &asked[i]) && is_same(&part, command))
            return true;
    }

    if (count == 0 || !cuts_command(&wanted, &asked[0]) || !cuts_command(&given, command))
        return false;

    /* The command may change only links that the `ask` would change. */
    for (uint8_t i = 0; i < given.nodes; i++) {
        const unsigned now = self->state->cuts.blocked[i].bits;
        if (((given.blocked[i].bits ^ now) & ~(wanted.blocked[i].bits ^ now)) != 0)
            return false;
    }

    return true;
}
