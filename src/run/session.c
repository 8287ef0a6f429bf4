#include "run.h"

#include <errno.h>
#include <string.h>

/* ---- what comes out of the monitor ----------------------------------------------- */

/* A reader that went away ends the run quietly; a full disk is an error. */
static void check_trace(struct session *self) {
    const int failure = self->trace.failure;
    if (failure == 0 || self->err != ERR_NONE) return;
    self->err = failure == EPIPE ? ERR_PIPE_CLOSED : ERR_WRITE;
    err_info_say(&self->info, "cannot write the trace: %s", strerror(failure));
}

static void hear(struct event_sink *sink, const struct event *event) {
    struct session *self = (struct session *)sink; /* its first member */
    trace_file_event(&self->trace, event);
    if (self->to != NULL) self->to->put(self->to, event);
    check_trace(self);
    ENSURE(self->pending_count < 1 + VIOLATIONS_MAX);
    self->pending[self->pending_count++] = *event;
}
_Static_assert(offsetof(struct session, sink) == 0, "hear() finds the session from its sink");

/* Players look at the ring before an event and after it. */
static void before(struct session *self, int64_t t_us) {
    self->now_us = t_us;
    player_time(&self->player, t_us);
    for (int i = 0; i < self->expect_count; i++) player_time(&self->expect[i].player, t_us);
}

static void after(struct session *self, const struct event *event) {
    player_event(&self->player, event);
    for (int i = 0; i < self->expect_count; i++) player_event(&self->expect[i].player, event);
}

static void take(struct session *self, const struct event *event) {
    ENSURE(event->t_us >= self->now_us);
    before(self, event->t_us);
    if (self->recorded) {
        hear(&self->sink, event);
        monitor_replay(&self->monitor, event);
    } else {
        monitor_event(&self->monitor, event);
    }
    after(self, event);
}

static bool hand_out(struct session *self, struct event *out) {
    if (self->pending_next < self->pending_count) {
        *out = self->pending[self->pending_next++];
        return true;
    }
    self->pending_next = self->pending_count = 0;
    return false;
}

/* ---- what plays --------------------------------------------------------------------- */

static void on_expectation(struct session *self, const struct player_action *action) {
    struct event event;
    memset(&event, 0, sizeof event);
    event.kind = EVENT_EXPECT;
    event.t_us = self->now_us;
    event.node = NODE_NONE;
    event.met = action->met;
    event.line = action->line;
    memcpy(event.text, action->text, sizeof event.text);
    take(self, &event);
}

/* NULL: too many are open. */
static struct player *open_expect(struct session *self, const struct scenario_line *line) {
    int free = 0;
    while (free < self->expect_count && self->expect[free].player.count > 0) free++;
    if (free == SESSION_EXPECTS_MAX) return NULL;
    if (free == self->expect_count) self->expect_count++;
    struct open_expect *expect = &self->expect[free];
    expect->line = *line;
    expect->line.relative = true;
    expect->line.time = (struct duration){ .amount = 0 };
    player_begin(&expect->player, &expect->line, 1, &self->monitor.state, self->now_us);
    expect->player.beside = true;
    return &expect->player;
}

static void refuse_expect(struct session *self, const struct scenario_line *line) {
    struct player_action action = { .line = line->line };
    struct text text = text_in(action.text, sizeof action.text);
    statement_print(&line->statement, &text);
    text_add(&text, " (too many expectations are open)");
    on_expectation(self, &action);
}

/* Carries out what a player says for now.  False: it is over; else the engine may run until
 * *until_us, if that is not later already. */
static bool play_one(struct session *self, struct player *player, int64_t *until_us) {
    struct player_action action;
    for (;;) {
        player_next(player, self->now_us, &action);
        switch (action.kind) {
        case PLAYER_SUBMIT:
            self->engine->ops->submit(self->engine, action.command, action.command_count);
            continue;
        case PLAYER_EXPECT:
            on_expectation(self, &action);
            *until_us = self->now_us;
            return true;
        case PLAYER_BESIDE:
            if (open_expect(self, action.beside) != NULL) continue;
            refuse_expect(self, action.beside);
            *until_us = self->now_us;
            return true;
        case PLAYER_WAIT:
            if (action.until_us < *until_us) *until_us = action.until_us;
            return true;
        case PLAYER_DONE: return false;
        }
    }
}

/* What must be so to the end of the run has been.  False: nothing is left to say. */
static bool end_expect(struct session *self) {
    struct player_action action;
    for (int i = 0; i < self->expect_count; i++) {
        struct player *expect = &self->expect[i].player;
        if (expect->count == 0) continue;
        player_end(expect, self->now_us, &action);
        expect->count = expect->index = 0;
        on_expectation(self, &action);
        return true;
    }
    return false;
}

static bool reads_at_end(const struct session *self) {
    return self->header.elect.clients && !self->recorded;
}

/* Returns until when the engine may run; sets `ending` when the scenario and --for are over. */
static int64_t play(struct session *self) {
    int64_t until_us = TIME_NEVER;
    if (self->ending) return TIME_NEVER;
    const struct state *state = &self->monitor.state;
    if (!writes_ready(&state->writes) && state->broken[PROPERTY_N1] > 0 && !self->interactive) {
        session_end(self, 0); /* a real system that will never start */
        return TIME_NEVER;
    }
    self->player.reader = self->interactive;
    bool plays = play_one(self, &self->player, &until_us);
    for (int i = 0; i < self->expect_count && self->pending_count == 0; i++) {
        struct player *expect = &self->expect[i].player;
        if (!play_one(self, expect, &until_us)) expect->count = expect->index = 0;
        plays |= self->pending_count > 0 || /* it has just failed: that is told first */
                 (expect->count > 0 && !condition_is_endless(&expect->line->statement.condition));
    }
    if (plays || self->interactive) return until_us;
    if (self->now_us < self->for_us) return self->for_us;
    if (self->over_us == TIME_NEVER) {
        self->over_us = self->now_us;
        if (reads_at_end(self)) session_submit(self, &(struct command){ .kind = COMMAND_READ }, 1);
    }
    if (reads_at_end(self) &&
        (state->writes.asked_us < self->over_us || state->writes.asked_us == TIME_NEVER))
        return TIME_NEVER; /* that command's event comes next */
    const int64_t open_us = monitor_open_us(&self->monitor, self->over_us);
    if (self->now_us <= open_us) return open_us + 1;
    if (end_expect(self)) return self->now_us;
    if (!self->recorded) self->engine->ops->rest(self->engine);
    session_end(self, 0);
    return TIME_NEVER;
}

/* What the scenario asked for has happened already: it is in what is retold. */
static void pass_over(struct session *self, const struct event *event) {
    const bool answers = event->kind == EVENT_COMMAND || event->kind == EVENT_EXPECT;
    struct player_action action;
    int64_t now_us = self->now_us;
    for (int i = 0; i < self->expect_count; i++) {
        struct player *expect = &self->expect[i].player;
        player_next(expect, now_us, &action);
        if (action.kind == PLAYER_EXPECT) expect->count = expect->index = 0;
    }
    for (;;) {
        player_next(&self->player, now_us, &action);
        if (action.kind == PLAYER_DONE) return;
        if (action.kind == PLAYER_BESIDE) (void)open_expect(self, action.beside);
        if (action.kind != PLAYER_WAIT) continue;
        if (action.until_us <= now_us || action.until_us > event->t_us) return;
        if (action.until_us == event->t_us && !answers) return;
        now_us = action.until_us;
    }
}

void session_retell(struct session *self, const struct event *event) {
    pass_over(self, event);
    before(self, event->t_us);
    monitor_replay(&self->monitor, event);
    after(self, event);
}

static bool refuse(struct text *why_not, const char *why) {
    text_add(why_not, why);
    return false;
}

bool session_play(struct session *self, const struct scenario *scenario, struct text *why_not) {
    struct scenario_error error;
    if (self->recorded) return refuse(why_not, "nothing can be played onto a recording");
    if (scenario_check(scenario, self->header.elect.nodes, &error, 1) > 0 ||
        scenario_suits(scenario, &self->header.elect, &error, 1) > 0) {
        text_addf(why_not, "%s:%u:%u: ", scenario->header.name, error.line, error.column);
        return refuse(why_not, error.message);
    }
    session_stop_playing(self);
    player_begin(&self->player, scenario->line, scenario->count, &self->monitor.state,
                 self->now_us);
    self->monitor.expected |= scenario_expected(scenario);
    self->monitor.may_end = set_or(self->monitor.may_end, scenario_may_end(scenario));
    return true;
}

void session_detour(struct session *self, const struct session *from) {
    player_detour(&self->player, &from->player, &self->monitor.state, self->now_us);
    self->scenario = from->scenario;
    self->replaced_us = 0;
    self->monitor.expected = from->monitor.expected;
    self->monitor.may_end = from->monitor.may_end;
}

void session_stop_playing(struct session *self) {
    if (self->replaced_us == TIME_NEVER) self->replaced_us = self->now_us;
    player_begin(&self->player, NULL, 0, &self->monitor.state, self->now_us);
}

bool session_expect(struct session *self, const struct statement *statement, struct text *why_not) {
    REQUIRE(statement->kind == STATEMENT_EXPECT);
    if (self->recorded) return refuse(why_not, "a recording has no future to expect something of");
    struct player *expect = open_expect(self, &(struct scenario_line){ .statement = *statement });
    if (expect == NULL)
        return refuse(why_not, "too many expectations are open: wait for one of them");
    condition_forget_outages(&expect->watch, 0); /* who asks by hand means the whole run */
    expect->watch.outage = self->monitor.state.availability.longest;
    self->monitor.expected |= condition_expected(&statement->condition);
    self->monitor.may_end = set_or(self->monitor.may_end, condition_may_end(&statement->condition));
    return true;
}

const struct scenario *session_branches_with(const struct session *self, int64_t t_us) {
    if (self->scenario == NULL || t_us >= self->replaced_us) return NULL;
    for (int i = 0; i < self->scenario->count; i++) {
        const enum statement_kind kind = self->scenario->line[i].statement.kind;
        if (kind >= STATEMENT_SAY && kind != STATEMENT_END) return NULL;
    }
    return self->scenario;
}

/* ---- the outside ---------------------------------------------------------------------- */

static enum err open_engine(struct session *self, const struct session_options *options) {
    if (options->recording != NULL && options_has(options->recording, "follow"))
        return engine_follow_open(options->recording, &self->header, &self->engine, &self->info);
    if (options->recording != NULL)
        return engine_replay_open(options->recording, &self->header, &self->engine, &self->info);
    self->header = *options->header;
    if (self->header.engine == ENGINE_SIM)
        return engine_sim_open(&self->header, options->clock, &self->engine, &self->info);
    return engine_threads_open(&self->header, &self->engine, &self->info);
}

enum err session_open(struct session *self, const struct session_options *options) {
    const struct scenario *scenario = options->scenario;
    memset(self, 0, sizeof *self);
    self->err = open_engine(self, options);
    self->ended = self->err != ERR_NONE;
    if (self->ended) return self->err;
    self->sink.put = hear;
    self->scenario = scenario;
    self->replaced_us = self->until_us = self->over_us = TIME_NEVER;
    self->for_us = options->for_us;
    self->interactive = options->interactive;
    self->recorded = options->recording != NULL;
    monitor_init(&self->monitor, &self->header, &self->sink);
    player_begin(&self->player, scenario != NULL ? scenario->line : NULL,
                 scenario != NULL ? scenario->count : 0, &self->monitor.state, 0);
    if (scenario != NULL) {
        self->monitor.expected = scenario_expected(scenario);
        self->monitor.may_end = scenario_may_end(scenario);
    }
    return ERR_NONE;
}

bool session_renew(struct session *self) {
    if (!self->engine->ops->renew(self->engine, &self->header)) return false;
    self->now_us = 0;
    self->pending_next = self->pending_count = 0;
    monitor_init(&self->monitor, &self->header, &self->sink);
    player_begin(&self->player, NULL, 0, &self->monitor.state, 0);
    return true;
}

void session_write(struct session *self, FILE *file) {
    self->file = file;
    trace_file_begin(&self->trace, &self->header, file);
    check_trace(self);
}

static enum engine_answer finish(struct session *self, enum engine_answer answer) {
    if (self->ended) return answer;
    self->ended = true;
    if (self->err == ERR_NONE) {
        if (answer == ENGINE_FAILED) self->err = self->engine->err;
        self->info = self->engine->info;
    }
    struct trace_verdict *verdict = &self->monitor.verdict;
    if (self->err != ERR_NONE && verdict->exit == EXIT_HOLDS) {
        verdict->exit = err_exit_code(self->err);
    }
    trace_file_end(&self->trace, verdict);
    check_trace(self);
    return answer;
}

enum engine_answer session_next(struct session *self, bool wait, struct event *out) {
    for (;;) {
        if (hand_out(self, out)) return ENGINE_EVENT;
        if (self->ended) return self->err == ERR_NONE ? ENGINE_END : ENGINE_FAILED;
        if (self->err != ERR_NONE) return finish(self, ENGINE_FAILED);
        if (!self->interactive && signals_pending() != 0) session_end(self, signals_pending());
        int64_t until_us = play(self);
        const bool halts = self->until_us < until_us;
        if (halts) until_us = self->until_us;
        if (self->pending_count > 0) continue;
        /* with nothing left to take, time has come at least that far */
        const int64_t present_us = self->interactive ? self->engine->ops->now_us(self->engine) : 0;
        const enum engine_answer answer =
            self->engine->ops->next(self->engine, until_us, wait, out);
        switch (answer) {
        case ENGINE_EVENT: take(self, out); continue;
        case ENGINE_TIME:
            if (until_us > self->now_us) self->now_us = until_us;
            if (halts) return ENGINE_TIME;
            if (!self->recorded) monitor_time(&self->monitor, self->now_us);
            continue;
        case ENGINE_IDLE:
            if (self->interactive && !self->recorded && self->header.engine == ENGINE_SIM)
                self->now_us = self->engine->ops->now_us(self->engine); /* it has not run on */
            else if (present_us > self->now_us) self->now_us = present_us;
            return ENGINE_IDLE;
        case ENGINE_END:
        case ENGINE_FAILED: return finish(self, answer);
        }
    }
}

void session_submit(struct session *self, const struct command *commands, int count) {
    if (!self->ending) self->engine->ops->submit(self->engine, commands, count);
}

void session_words(const struct session *self, uint8_t node, struct text *last, struct text *path) {
    struct ring *ring = self->engine->ring;
    if (ring != NULL && ring->kind->last_stderr != NULL)
        ring->kind->last_stderr(ring, node, last, path);
}

void session_end(struct session *self, int signal) {
    struct trace_verdict *verdict = &self->monitor.verdict;
    if (signal != 0 && verdict->exit == EXIT_HOLDS) verdict->exit = EXIT_SIGNAL_BASE + signal;
    if (self->ending) return;
    self->ending = true;
    self->engine->ops->stop(self->engine);
}

enum err session_close(struct session *self) {
    static struct event event;
    if (self->engine == NULL) return self->err;
    while (self->ending && !self->ended) (void)session_next(self, true, &event);
    self->engine->ops->close(self->engine);
    self->engine = NULL;
    if (self->file != NULL && self->file != stdout && fclose(self->file) != 0 &&
        self->err == ERR_NONE) {
        self->err = err_say(&self->info, ERR_WRITE, "cannot write the trace: %s", strerror(errno));
    }
    self->file = NULL;
    return self->err;
}
