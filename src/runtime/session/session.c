/* One whole run.  The engine produces events, the monitor numbers and judges them, and players
 * answer with the scenario's commands.
 *
 * One player plays the scenario.  Each expectation that is judged in the background has another, in
 * self->expect.  Judged events wait in self->pending until session_next() hands them out. */
#include "runtime/session/session.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "core/base/error.h"
#include "core/base/macros.h"
#include "core/base/node.h"
#include "core/base/reader.h"
#include "core/base/require.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/checker/monitor.h"
#include "core/checker/observation.h"
#include "core/network/make_event.h"
#include "core/scenario/condition.h"
#include "core/scenario/runner.h"
#include "core/scenario/scenario.h"
#include "core/scenario/statement.h"
#include "core/trace/command.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/property.h"
#include "core/trace/state.h"
#include "core/trace/subject.h"
#include "runtime/io/interrupt.h"
#include "runtime/session/engine.h"
#include "runtime/session/session_wait.h"
#include "runtime/session/trace_file.h"
#include "runtime/session/trace_source.h"
#include "runtime/threads/cluster.h"
#include "runtime/threads/sys.h"
#include "runtime/threads/waiting.h"

/* ---- events ----------------------------------------------------------------------------- */

/* Turns a failed write of the trace into the session's error, unless it has one.  A closed pipe
 * ends the run quietly; a full disk is an error. */
static void check_trace(struct session *self) {
    const int failure = self->trace.failure;
    if (failure == 0 || self->err != ERR_NONE)
        return;
    self->err = err_describe(&self->info, failure == EPIPE ? ERR_PIPE_CLOSED : ERR_WRITE,
                             "cannot write the trace: %s", strerror(failure));
}

/* The monitor's sink: writes a judged event to the trace, queues it for session_next(), and passes
 * it to self->to. */
static void on_event(struct event_sink *sink, const struct event *event) {
    struct session *self = (struct session *)sink; /* its first member */
    if (self->trace.file != NULL) {
        trace_file_event(&self->trace, event);
        check_trace(self);
    }

    if (!self->is_streaming) {
        ENSURE((size_t)self->pending_count < COUNT_OF(self->pending));
        self->pending[self->pending_count++] = *event;
    }

    if (self->to != NULL)
        self->to->put(self->to, event);
}

/* Notes what a command that is carried out now means for the end of the run. */
static void note_command(struct session *self, const struct command *command) {
    if (command_disturbs(command))
        self->faulted_us = self->now_us;
    if (command->kind == COMMAND_OWN && command->own_info == self->awaited_command)
        self->awaited_command = NULL;
}

/* Applies the event to the monitor's state.  A recorded event has been checked already, so the
 * monitor does not pass it on, and it is queued here. */
static inline void check_event(struct session *self, const struct event *event) {
    ENSURE(event->t_us >= self->now_us);
    self->now_us = event->t_us;

    if (self->recorded) {
        on_event(&self->sink, event);
        monitor_replay(&self->monitor, event);
    } else {
        monitor_event(&self->monitor, event);
    }

    if (event->kind == EVENT_COMMAND)
        note_command(self, &event->command);
    if (self->observes_last_fault)
        observation_event(&self->observation, &self->monitor.state, event);
}

/* Like check_event(); the players see the state before and after. */
static void fold(struct session *self, const struct event *event) {
    player_time(&self->player, event->t_us);
    for (int i = 0; i < self->expect_count; i++)
        player_time(&self->expect[i].player, event->t_us);

    check_event(self, event);

    player_event(&self->player, event);
    for (int i = 0; i < self->expect_count; i++)
        player_event(&self->expect[i].player, event);
}

/* ---- playing a scenario ----------------------------------------------------------------- */

/* Starts the main player on this scenario, or on none if it is NULL.  The monitor learns which
 * violations and exits the scenario expects. */
static void begin_playing(struct session *self, const struct scenario *scenario) {
    /* With no lines, the player is done at once. */
    player_begin(&self->player, NULL, 0, &self->monitor.state, self->now_us);
    if (scenario == NULL)
        return;

    player_begin(&self->player, scenario->line, scenario->count, &self->monitor.state,
                 self->now_us);
    self->monitor.expected |= scenario_expected(scenario, self->header.subject);
    self->monitor.may_end = set_or(self->monitor.may_end, scenario_may_end(scenario));
}

/* Makes an EXPECT event of a player's result, and feeds it into the run. */
static void report_expectation(struct session *self, const struct player_action *result) {
    struct event event;
    make_event(&event, self->now_us, EVENT_EXPECT, NODE_NONE);
    event.met = result->met;
    event.unplayed = result->unplayed;
    event.scenario_line = result->line;
    memcpy(event.statement, result->text, sizeof event.statement);

    /* Only in real time can a busy machine be to blame. */
    if (!result->met && self->header.engine == ENGINE_THREADS) {
        event.span_from_us = result->span.from_us;
        event.span_until_us = result->span.until_us;
        event.lacks_leader = result->span.lacks_leader;
    }

    fold(self, &event);
}

/* Gives a copy of this `expect` line a background player, which starts now.  Returns that
 * player, or NULL if all slots are in use. */
static struct player *open_expect(struct session *self, const struct scenario_line *line) {
    int slot = 0;
    while (slot < self->expect_count && self->expect[slot].player.count > 0)
        slot++;
    if (slot == SESSION_EXPECTS_MAX)
        return NULL;
    if (slot == self->expect_count)
        self->expect_count++;

    struct session_expect *expect = &self->expect[slot];
    expect->line = *line;

    /* Its time becomes "+0", so that it is due at once. */
    expect->line.relative = true;
    expect->line.time = (struct duration){ .amount = 0 };
    player_begin(&expect->player, &expect->line, 1, &self->monitor.state, self->now_us);

    /* Otherwise it would ask for yet another player for the same line. */
    expect->player.in_background = true;

    /* In a line of the scenario, `others` and the like mean what they mean in the lines around it.
     */
    if (line->line > 0)
        expect->player.watch.anchor = self->player.watch.anchor;
    return &expect->player;
}

/* Does what the player asks for now, until it waits or has a result.  Lowers *until_us to when
 * it must be asked again.  Returns false if it has played all its lines. */
static bool run_player(struct session *self, struct player *player, int64_t *until_us) {
    struct player_action action;
    for (;;) {
        player_next(player, self->now_us, &action);
        if (action.kind == PLAYER_SUBMIT)
            engine_submit(&self->engine, action.command, action.command_count);
        /* Go on after a submission, and after a line has got its background player. */
        else if (action.kind != PLAYER_BACKGROUND || open_expect(self, action.background) == NULL)
            break;
    }

    if (action.kind == PLAYER_DONE)
        return false;
    if (action.kind == PLAYER_WAIT) {
        *until_us = time_min(*until_us, action.until_us);
        return true;
    }

    /* There was no slot for the expectation, so it counts as failed. */
    if (action.kind == PLAYER_BACKGROUND) {
        struct text text = text_in(action.text, sizeof action.text);
        statement_print(&action.background->statement, &text);
        text_add(&text, " (too many expectations are open)");
        action.line = action.background->line;
        action.met = action.unplayed = false;
        action.span = (struct condition_span){ 0 };
    }

    report_expectation(self, &action);
    /* Ask the player again before time moves on. */
    *until_us = self->now_us;
    return true;
}

/* ---- giving up -------------------------------------------------------------------------- */

/* May the run give up in the line that is being played?  A limit that the user has written is
 * honoured.  A built-in scenario counts in P, which for slow nodes makes half an hour; its
 * `within` is kept only if it is short, and has yet to decide whether the run fails. */
static bool line_may_give_up(const struct session *self) {
    const bool is_built_in = self->scenario != NULL && self->scenario->is_built_in;
    switch (player_limit(&self->player)) {
    case LIMIT_FIXED:
        return false;
    case LIMIT_PATIENCE:
        return true;
    case LIMIT_WITHIN:
        return is_built_in && self->monitor.verdict.exit != EXIT_HOLDS;
    case LIMIT_LONG_WITHIN:
        return is_built_in;
    }

    UNREACHABLE();
}

/* Does a run whose scenario is over still need a leader, for a result or because it settles? */
static bool end_needs_leader(const struct session *self) {
    const struct state *state = &self->monitor.state;
    const struct unfinished unfinished = session_unfinished(self);
    const bool lacks_result = unfinished.result != NULL && unfinished.needs_leader;
    return !set_is_empty(state_awake(state)) && (lacks_result || self->settles);
}

/* Returns when the run stops waiting for a single leader, or TIME_NEVER. */
static int64_t leader_deadline_us(const struct session *self) {
    const int64_t since_us = session_unsettled_us(self);
    if (since_us == TIME_NEVER)
        return TIME_NEVER;

    const int64_t patience_us = self->monitor.state.patience_us;
    if (self->over_us == TIME_NEVER)
        return line_may_give_up(self) ? since_us + patience_us : TIME_NEVER;
    if (!end_needs_leader(self))
        return TIME_NEVER;

    /* Leaders that come and go must not keep the run going. */
    const int64_t last_us = session_unfinished(self).needs_leader
                                ? monitor_open_us(&self->monitor, self->over_us)
                                : self->over_us + patience_us;
    return time_min(since_us + patience_us, last_us);
}

int64_t session_give_up_us(const struct session *self) {
    if (self->interactive || self->recorded || self->gives_up)
        return TIME_NEVER;
    return time_min(leader_deadline_us(self), session_command_deadline_us(self));
}

int64_t session_end_us(const struct session *self) {
    const int64_t give_up_us = session_give_up_us(self);
    return give_up_us != TIME_NEVER ? give_up_us : monitor_open_us(&self->monitor, self->over_us);
}

/* Drops the rest of the scenario, and says why in a note, which the verdict repeats. */
static void give_up(struct session *self) {
    struct command note = { .kind = COMMAND_NOTE, .note_kind = NOTE_GAVE_UP };
    struct text text = text_in(note.note, sizeof note.note);
    session_describe_timeout(self, &text);

    engine_submit(&self->engine, &note, 1);
    self->gives_up = true;

    /* What was to hold for longer has neither held nor failed. */
    self->expect_count = 0;
}

/* ---- the end ---------------------------------------------------------------------------- */

int64_t session_observed_us(const struct session *self) {
    return observation_end_us(&self->observation, self->monitor.verdict.exit == EXIT_VIOLATED);
}

static bool has_explicit_end(const struct session *self) {
    return self->scenario != NULL && scenario_has_end(self->scenario, self->header.subject);
}

static void submit_own(struct session *self, const struct command_info *info, struct node_set who) {
    const struct command command = { .kind = COMMAND_OWN, .own_info = info, .who = who };
    self->awaited_command = info;
    engine_submit(&self->engine, &command, 1);
}

static void submit_last_commands(struct session *self) {
    const struct state *state = &self->monitor.state;
    const struct unfinished unfinished = session_unfinished(self);
    const struct node_set members = set_minus(
        set_all(state->elect.nodes), condition_in_expected_role(&self->player.watch, state));

    if (unfinished.member_check != NULL && !self->skips_member_check && !self->gives_up &&
        !set_is_empty(members))
        submit_own(self, unfinished.member_check, members);
    if (unfinished.last_command != NULL)
        submit_own(self, unfinished.last_command, SET_EMPTY);
}

/* Ends a run whose scenario is over, one step for each call: the subject gets its last
 * command, the monitor decides what is open, endless expectations are reported, and the engine
 * stops.  Returns until when the engine may run before the next call. */
static int64_t wind_down(struct session *self) {
    /* On the first call, note when the scenario was over. */
    if (self->over_us == TIME_NEVER) {
        self->over_us = self->now_us;
        self->monitor.verdict.is_cut_short =
            !self->gives_up && self->now_us < session_observed_us(self);
        if (!self->recorded)
            submit_last_commands(self);
    }

    if (self->awaited_command != NULL)
        return TIME_NEVER; /* that command's event comes next */

    if (self->now_us >= session_give_up_us(self))
        give_up(self);
    if (self->gives_up && self->monitor.gave_up[0] == '\0')
        return TIME_NEVER; /* that note's event comes next */
    if (session_give_up_us(self) != TIME_NEVER)
        return session_give_up_us(self);

    /* The run must go on until this time to decide what was open at over_us, such as two nodes
     * that had just begun to lead. */
    const int64_t open_us = monitor_open_us(&self->monitor, self->over_us);
    if (self->now_us <= open_us)
        return open_us + 1;

    /* What had to hold to the end has held. */
    for (int i = 0; i < self->expect_count; i++) {
        struct player *expect = &self->expect[i].player;
        struct player_action result;
        if (expect->count == 0)
            continue;

        player_end(expect, self->over_us, self->now_us, &result);
        expect->count = 0;
        expect->index = 0;
        report_expectation(self, &result);
        return self->now_us;
    }

    engine_stop(&self->engine, ENGINE_FINISHED);
    return TIME_NEVER;
}

/* Runs all players, and winds the run down once they are done, self->for_us is over and the last
 * fault has been observed.  Returns until when the engine may run. */
static int64_t play(struct session *self) {
    const struct state *state = &self->monitor.state;
    int64_t until_us = TIME_NEVER;

    if (!self->interactive && !state_is_ready(state) && state->broken[PROPERTY_N1] > 0)
        session_end(self); /* a node has failed (N1), so the cluster will never be ready */
    if (self->engine.stopped)
        return TIME_NEVER;

    if (self->gives_up)
        return wind_down(self);

    /* A player with a reader waits for Enter between the pages of a lesson. */
    self->player.reader = self->interactive;
    bool plays = run_player(self, &self->player, &until_us);

    /* Stop at the first result, so that it is handed out before any other player acts. */
    for (int i = 0; i < self->expect_count && self->pending_count == 0; i++) {
        struct player *expect = &self->expect[i].player;
        if (!run_player(self, expect, &until_us)) {
            expect->count = 0;
            expect->index = 0;
        }

        /* The run goes on while a result is to be handed out, or an expectation with an end is
         * open. */
        plays |= self->pending_count > 0 ||
                 (expect->count > 0 && !condition_is_endless(&expect->line->statement.condition));
    }

    /* What nodes still carry out belongs to the scenario. */
    if (!plays && !self->recorded)
        plays = !set_is_empty(session_unfinished(self).busy);

    if (plays && self->pending_count == 0 && self->now_us >= session_give_up_us(self)) {
        give_up(self);
        return wind_down(self);
    }

    if (plays || self->interactive)
        return time_min(until_us, time_max(session_give_up_us(self), self->now_us));

    int64_t end_us = self->for_us;
    if (self->over_us == TIME_NEVER && !has_explicit_end(self))
        end_us = time_max(end_us, session_observed_us(self));
    return self->now_us < end_us ? end_us : wind_down(self);
}

bool session_play(struct session *self, const struct scenario *scenario, struct err_info *why) {
    struct statement_error error;
    REQUIRE(scenario == NULL || !self->recorded);

    if (scenario != NULL && scenario_suits(scenario, &self->header, &error, 1) > 0)
        return err_describe(why, false, "%s:%u:%u: %s", scenario->header.name, error.line,
                            error.column, error.message);

    begin_playing(self, scenario);
    return true;
}

bool session_expect(struct session *self, const struct statement *statement, struct err_info *why) {
    REQUIRE(statement->kind == STATEMENT_EXPECT && !self->recorded);

    struct player *expect = open_expect(self, &(struct scenario_line){ .statement = *statement });
    if (expect == NULL)
        return err_describe(why, false, "too many expectations are open: wait for one of them");

    /* Asked by hand, it is about the whole run: outages count from time 0, and the longest so far
     * is taken over.  Then the monitor learns which violations and exits are asked for. */
    condition_forget_outages(&expect->watch, 0);
    expect->watch.outage = self->monitor.state.availability.longest_down;
    self->monitor.expected |= condition_expected(&statement->condition);
    self->monitor.may_end = set_or(self->monitor.may_end, condition_may_end(&statement->condition));
    return true;
}

void session_add_expectation(struct session *self, const char *text, bool is_met) {
    REQUIRE(self->pending_next == self->pending_count);
    self->pending_next = self->pending_count = 0;

    struct player_action result = { .met = is_met };
    text_copy(result.text, sizeof result.text, text);
    report_expectation(self, &result);
}

/* ---- open, next, close ------------------------------------------------------------------ */

enum err session_open(struct session *self, const struct session_options *options) {
    memset(self, 0, offsetof(struct session, monitor));
    self->sink.put = on_event;
    self->scenario = options->scenario;
    self->until_us = TIME_NEVER;
    self->over_us = TIME_NEVER;
    self->for_us = options->for_us;
    self->settles = options->settles;
    self->skips_member_check = options->skips_member_check;
    self->observes_last_fault = options->observes_last_fault;
    self->interactive = options->interactive;
    self->recorded = options->trace_path != NULL;

    if (self->recorded) {
        self->err = engine_open_trace(&self->engine, options->trace_path, &self->header);
    } else {
        self->header = *options->header;
        self->err = engine_open(&self->engine, &self->header, options->clock);
    }

    if (self->err != ERR_NONE) {
        self->info = self->engine.info;
        self->ended = true;
        memset(&self->monitor, 0, sizeof self->monitor);
        return session_close(self);
    }

    monitor_init(&self->monitor, &self->header, &self->sink);
    begin_playing(self, self->scenario);
    return ERR_NONE;
}

void session_write(struct session *self, FILE *file) {
    self->file = file;
    trace_file_begin(&self->trace, &self->header, file);
    check_trace(self);
}

void session_count_unreached(struct session *self) {
    uint64_t *unreached = &self->monitor.verdict.expectations_unreached;
    const struct trace_source *source = self->engine.trace_source;
    if (source != NULL) {
        *unreached = source->has_verdict ? source->verdict.expectations_unreached : 0;
        return;
    }

    int count = player_undecided(&self->player);

    /* When a person ends a run whose scenario is over, what had to hold to the end has held. */
    const bool is_over = self->interactive && count == 0;
    for (int i = 0; i < self->expect_count; i++) {
        const struct session_expect *expect = &self->expect[i];
        if (!is_over || !condition_is_endless(&expect->line.statement.condition))
            count += player_undecided(&expect->player);
    }

    *unreached = (uint64_t)count;
}

/* Ends the session after the engine's last answer, END or FAILED, and returns that answer.  The
 * verdict is written; an error sets its exit code only if nothing else has. */
static enum engine_answer finish(struct session *self, enum engine_answer answer) {
    struct trace_verdict *verdict = &self->monitor.verdict;
    self->ended = true;
    session_count_unreached(self);
    if (self->err == ERR_NONE) {
        if (answer == ENGINE_FAILED)
            self->err = self->engine.err;
        self->info = self->engine.info;
    }

    if (verdict->exit == EXIT_HOLDS || verdict->exit == EXIT_INCONCLUSIVE)
        verdict->exit = exit_code_worse(verdict->exit, err_exit_code(self->err));
    if (self->now_us > self->monitor.state.now_us)
        verdict->end_us = self->now_us;

    trace_file_end(&self->trace, verdict);
    check_trace(self);
    return answer;
}

/* Keeps the words about the current wait fresh, for the line on stderr that tells of a long one. */
static void renew_waiting(struct session *self) {
    struct session_wait wait;
    if (self->interactive || self->engine.cluster == NULL ||
        sys_real_ns() - self->waiting_seen_ns < 100 * NS_PER_MS)
        return;

    self->waiting_seen_ns = sys_real_ns();
    const bool waits = session_wait(self, &wait);
    if (!waits || wait.since_us != self->waiting_since_us)
        waiting_end(&self->waiting);
    if (!waits)
        return;

    /* That line speaks of real time, which differs from the cluster's with --speed. */
    const int64_t permille = self->engine.permille != 0 ? self->engine.permille : 1000;
    const int64_t span_us = time_max(wait.until_us, wait.since_us) - wait.since_us;
    const int64_t limit_us = wait.until_us == TIME_NEVER ? TIME_NEVER : span_us / permille * 1000;
    if (self->waiting.slot == 0)
        self->waiting = waiting_begin(wait.what, limit_us);
    waiting_update(self->waiting, wait.what, limit_us, wait.is_urgent);
    self->waiting_since_us = wait.since_us;
}

enum engine_answer session_next(struct session *self, enum engine_wait wait, struct event *out) {
    while (self->pending_next == self->pending_count) {
        self->pending_next = 0;
        self->pending_count = 0;
        if (self->ended)
            return self->err == ERR_NONE ? ENGINE_END : ENGINE_FAILED;
        if (self->err != ERR_NONE)
            return finish(self, ENGINE_FAILED);

        if (!self->interactive && !self->defers_signals && signals_pending() != 0)
            session_end_by_signal(self, signals_pending());

        /* A missed deadline is told when it passes, even if nothing else happens then. */
        const int64_t due_us =
            self->recorded ? TIME_NEVER : monitor_time(&self->monitor, self->now_us);
        if (self->pending_count > 0)
            continue;

        const int64_t played_us = time_min(play(self), due_us);
        const int64_t until_us = time_min(played_us, self->until_us);
        if (self->pending_count > 0)
            continue;

        renew_waiting(self);

        /* Read first: if no event is left afterwards, time has come at least this far. */
        const int64_t present_us = self->interactive ? engine_now_us(&self->engine) : 0;
        const enum engine_answer answer = engine_next(&self->engine, until_us, wait, out);

        switch (answer) {
        case ENGINE_EVENT:
            fold(self, out);
            break;
        case ENGINE_TIME:
            self->now_us = time_max(self->now_us, until_us);

            /* The caller's limit is reported.  That of a player or of the monitor only means that
             * it must be asked again. */
            if (until_us < played_us)
                return ENGINE_TIME;
            break;
        case ENGINE_IDLE:
            /* A simulator, unlike threads, makes no events between our calls, so its clock can be
             * read now. */
            if (self->interactive && self->engine.sim != NULL)
                self->now_us = engine_now_us(&self->engine);
            else
                self->now_us = time_max(self->now_us, present_us);
            return ENGINE_IDLE;
        case ENGINE_END:
        case ENGINE_FAILED:
            return finish(self, answer);
        }
    }

    *out = self->pending[self->pending_next++];

    /* No line must say that we still wait for an expectation whose result has been told. */
    if (out->kind == EVENT_EXPECT && !self->ended) {
        self->waiting_seen_ns = 0;
        renew_waiting(self);
    }

    return ENGINE_EVENT;
}

/* Receives the events of session_stream_step(). */
struct stream {
    struct event_sink sink;
    struct session *session;
    struct event_sink *after;
};

static void on_streamed(struct event_sink *sink, const struct event *event) {
    const struct stream *stream = (struct stream *)sink; /* its first member */
    check_event(stream->session, event);
    stream->after->put(stream->after, event);
}

/* Is it a simulation in which play() has nothing to do before for_us? */
static bool can_stream(const struct session *self) {
    return self->engine.sim != NULL && !self->engine.paced && self->err == ERR_NONE &&
           self->player.count == 0 && self->expect_count == 0 &&
           !self->header.subject->has_start_up;
}

bool session_stream_step(struct session *self, struct event_sink *after) {
    if (!can_stream(self) || self->pending_next < self->pending_count || signals_pending() != 0)
        return false;

    self->pending_next = self->pending_count = 0;
    const int64_t due_us = monitor_time(&self->monitor, self->now_us);
    if (self->pending_count > 0)
        return false;

    const int64_t before_us = time_min(due_us, time_min(self->until_us, self->for_us));
    struct stream stream = { { on_streamed }, self, after };
    self->is_streaming = true;
    const bool has_stepped = engine_stream_step(&self->engine, before_us, &stream.sink);
    self->is_streaming = false;
    return has_stepped;
}

void session_end_by_signal(struct session *self, int signal) {
    struct trace_verdict *verdict = &self->monitor.verdict;
    if (signal != 0 && (verdict->exit == EXIT_HOLDS || verdict->exit == EXIT_INCONCLUSIVE))
        verdict->exit = EXIT_SIGNAL_BASE + signal;

    engine_stop(&self->engine, ENGINE_CUT_SHORT);
}

void session_end(struct session *self) {
    session_end_by_signal(self, 0);
}

enum err session_close(struct session *self) {
    struct event event;

    /* It is closed already, or was never opened. */
    if (self->sink.put == NULL)
        return self->err;

    while (self->engine.stopped && !self->ended)
        (void)session_next(self, ENGINE_BLOCK, &event);
    waiting_end(&self->waiting);

    /* After a signal, the results so far are printed only when the nodes have gone. */
    const bool is_slow = !self->recorded && self->header.subject->runs_in_real_time;
    if (is_slow)
        signals_renew_grace(true);
    engine_close(&self->engine);
    if (is_slow)
        signals_renew_grace(false);

    self->sink.put = NULL;

    /* The session owns the trace's file, unless that is stdout. */
    if (self->file != NULL && self->file != stdout && fclose(self->file) != 0 &&
        self->err == ERR_NONE)
        self->err =
            err_describe(&self->info, ERR_WRITE, "cannot write the trace: %s", strerror(errno));

    return self->err;
}
