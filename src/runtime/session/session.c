/* Drives one run.  The engine produces events, the monitor numbers and checks them, and runners
 * submit the scenario's commands.
 *
 * One runner executes the scenario, and each background expectation has its own runner in
 * self->expects.  Checked events wait in self->pending until session_next() returns them.
 */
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
#include "runtime/session/control.h"
#include "runtime/session/engine.h"
#include "runtime/session/session_wait.h"
#include "runtime/session/trace_file.h"
#include "runtime/session/trace_source.h"
#include "runtime/threads/cluster.h"
#include "runtime/threads/sys.h"
#include "runtime/threads/waiting.h"

/* ---- events ----------------------------------------------------------------------------- */

/* Makes a failed trace write the session's error, unless the session already has one.  A closed
 * pipe ends the run silently. */
static void check_trace(struct session *self) {
    const int failure = self->trace.write_errno;
    if (failure == 0 || self->err != ERR_NONE)
        return;
    self->err = err_describe(&self->info, failure == EPIPE ? ERR_PIPE_CLOSED : ERR_WRITE,
                             "cannot write the trace: %s", strerror(failure));
}

/* The monitor's sink: writes a checked event to the trace, queues it for session_next(), and passes
 * it to self->observer. */
static void on_event(struct event_sink *sink, const struct event *event) {
    struct session *self = (struct session *)sink; /* its first member */
    if (self->trace.file != NULL) {
        trace_file_write_event(&self->trace, event);
        check_trace(self);
    }

    if (!self->is_streaming) {
        ENSURE((size_t)self->pending_count < COUNT_OF(self->pending));
        self->pending[self->pending_count++] = *event;
    }

    if (self->observer != NULL)
        self->observer->put(self->observer, event);
}

static void record_command(struct session *self, const struct command *command) {
    if (command_disturbs(command))
        self->last_fault_us = self->now_us;
    if (command->kind == COMMAND_CUSTOM && command->custom_info == self->awaited_command)
        self->awaited_command = NULL;
}

/* Applies the event to the monitor's state.  A recorded event has been checked already, so the
 * monitor does not pass it on, and it is queued here. */
static inline void check_event(struct session *self, const struct event *event) {
    ENSURE(event->t_us >= self->now_us);
    self->now_us = event->t_us;

    if (self->reads_trace) {
        on_event(&self->sink, event);
        monitor_replay_event(&self->monitor, event);
    } else {
        monitor_handle_event(&self->monitor, event);
    }

    if (event->kind == EVENT_COMMAND)
        record_command(self, &event->command);
    if (self->observes_last_fault)
        observation_handle_event(&self->observation, &self->monitor.state, event);
}

/* Calls check_event(), and lets the runners see the state before and after. */
static void process_event(struct session *self, const struct event *event) {
    runner_handle_time(&self->runner, event->t_us);
    for (int i = 0; i < self->expect_count; i++)
        runner_handle_time(&self->expects[i].runner, event->t_us);
    if (self->control != NULL)
        control_handle_time(self->control, event->t_us);

    check_event(self, event);

    runner_handle_event(&self->runner, event);
    for (int i = 0; i < self->expect_count; i++)
        runner_handle_event(&self->expects[i].runner, event);
    if (self->control != NULL)
        control_handle_event(self->control, event);
}

/* ---- running a scenario ---- */

/* Starts the main runner on `scenario`, which may be NULL, and registers the expected violations
 * and exits with the monitor. */
static void start_scenario(struct session *self, const struct scenario *scenario) {
    runner_start(&self->runner, NULL, 0, &self->monitor.state, self->now_us);
    if (scenario == NULL)
        return;

    runner_start(&self->runner, scenario->line, scenario->count, &self->monitor.state,
                 self->now_us);
    self->monitor.expected_violations |=
        scenario_expected_violations(scenario, self->header.subject);
    self->monitor.may_exit = set_union(self->monitor.may_exit, scenario_expected_exits(scenario));
}

static void report_expectation(struct session *self, const struct runner_action *result) {
    struct event event;
    make_event(&event, self->now_us, EVENT_EXPECT, NODE_NONE);
    event.met = result->is_met;
    event.is_unexecuted = result->is_unexecutable;
    event.scenario_line = result->line;
    memcpy(event.statement, result->text, sizeof event.statement);

    /* A busy machine can explain a failure only in real time. */
    if (!result->is_met && self->header.engine == ENGINE_THREADS &&
        condition_interval_is_timed(&result->interval, monitor_viable_nodes(&self->monitor))) {
        event.span_from_us = result->interval.from_us;
        event.span_until_us = result->interval.until_us;
        event.is_leaderless = result->interval.needs_leader;
        /* What the expectation waited for may have been the effect of the fault. */
        event.is_unexecuted |= self->monitor.faults == FAULTS_ALL_MISSED;
    }

    process_event(self, &event);
}

/* Starts a background runner for a copy of an `expect` line.  Returns the runner, or NULL if all
 * slots are in use. */
static struct runner *open_expect(struct session *self, const struct scenario_line *line) {
    int slot = 0;
    while (slot < self->expect_count && self->expects[slot].runner.line_count > 0)
        slot++;
    if (slot == SESSION_EXPECTS_MAX)
        return NULL;
    if (slot == self->expect_count)
        self->expect_count++;

    struct session_expect *expect = &self->expects[slot];
    runner_start_background(&expect->runner, &expect->line, line, &self->runner, self->now_us);
    return &expect->runner;
}

/* Executes the runner's actions until it waits or has a result.  Lowers *until_us to the time of
 * its next action.  Returns false if it has finished. */
static bool advance_runner(struct session *self, struct runner *runner, int64_t *until_us) {
    struct runner_action action;
    for (;;) {
        runner_next(runner, self->now_us, &action);
        if (action.kind == RUNNER_SUBMIT)
            engine_submit(&self->engine, action.commands, action.command_count);
        /* Continue after a submission, and after starting a background runner. */
        else if (action.kind != RUNNER_BACKGROUND || open_expect(self, action.background) == NULL)
            break;
    }

    if (action.kind == RUNNER_DONE)
        return false;
    if (action.kind == RUNNER_WAIT) {
        *until_us = time_min(*until_us, action.until_us);
        return true;
    }

    if (action.kind == RUNNER_BACKGROUND) {
        struct text text = text_init(action.text, sizeof action.text);
        statement_print(&action.background->statement, &text);
        text_appendf(&text, " (%d other expectations are pending, the maximum)",
                     SESSION_EXPECTS_MAX);
        action.line = action.background->line;
        action.is_met = action.is_unexecutable = false;
        action.interval = (struct condition_interval){};
    }

    report_expectation(self, &action);
    /* Call the runner again before time advances. */
    *until_us = self->now_us;
    return true;
}

/* Serves the control socket, and executes the actions of its callers until they all wait or one has
 * a result.  Returns the time of the next action. */
static int64_t advance_callers(struct session *self) {
    struct runner_action action;
    if (self->control == NULL || self->engine.stopped)
        return TIME_NEVER;

    control_receive(self->control, &self->engine);
    if (self->engine.cluster != NULL)
        self->engine.cluster->owner_wake_fds = control_wake_fds(self->control);

    for (;;) {
        control_next(self->control, self->now_us, session_command_timeout_us(&self->monitor.state),
                     &action);
        if (action.kind != RUNNER_SUBMIT)
            break;
        engine_submit(&self->engine, action.commands, action.command_count);
    }

    if (action.kind == RUNNER_WAIT)
        return action.until_us;

    report_expectation(self, &action);
    return self->now_us;
}

/* ---- timeouts ---- */

/* Returns true if the wait timeout applies to the current line.  A limit written by the user is
 * always honored.  Built-in scenarios give limits in multiples of the failover time (unit P), which
 * can be half an hour for slow nodes.  Their `within` is therefore honored only if it is short and
 * the run has not failed yet. */
static bool line_may_time_out(const struct session *self) {
    const bool is_built_in = self->scenario != NULL && self->scenario->is_built_in;
    switch (runner_wait_limit(&self->runner)) {
    case LIMIT_FIXED:
        return false;
    case LIMIT_WAIT_TIMEOUT:
        return true;
    case LIMIT_WITHIN:
        return is_built_in && self->monitor.verdict.exit != EXIT_PASS;
    case LIMIT_LONG_WITHIN:
        return is_built_in;
    }

    UNREACHABLE();
}

/* Returns true if a run whose scenario has ended still needs a leader, for a pending result or
 * because of waits_for_leader. */
static bool end_needs_leader(const struct session *self) {
    const struct state *state = &self->monitor.state;
    const struct pending_work unfinished = session_pending_work(self);
    const bool is_result_missing = unfinished.result_description != NULL && unfinished.needs_leader;
    return !set_is_empty(state_running(state)) && (is_result_missing || self->waits_for_leader);
}

/* Returns when the run stops waiting for a single leader, or TIME_NEVER. */
static int64_t leader_deadline_us(const struct session *self) {
    const int64_t since_us = session_unstable_since_us(self);
    if (since_us == TIME_NEVER)
        return TIME_NEVER;

    const int64_t timeout_us = self->monitor.state.wait_timeout_us;
    if (self->scenario_end_us == TIME_NEVER)
        return line_may_time_out(self) ? since_us + timeout_us : TIME_NEVER;
    if (!end_needs_leader(self))
        return TIME_NEVER;

    /* Flapping leaders must not extend the run indefinitely. */
    const int64_t last_us = session_pending_work(self).needs_leader
                                ? monitor_pending_until_us(&self->monitor, self->scenario_end_us)
                                : self->scenario_end_us + timeout_us;
    return time_min(since_us + timeout_us, last_us);
}

int64_t session_deadline_us(const struct session *self) {
    if (self->interactive || self->reads_trace || self->has_timed_out)
        return TIME_NEVER;
    return time_min(leader_deadline_us(self), session_command_deadline_us(self));
}

int64_t session_latest_end_us(const struct session *self) {
    const int64_t deadline_us = session_deadline_us(self);
    return deadline_us != TIME_NEVER
               ? deadline_us
               : monitor_pending_until_us(&self->monitor, self->scenario_end_us);
}

/* Abandons the rest of the scenario, and records the reason in a note for the verdict. */
static void handle_timeout(struct session *self) {
    struct command note = { .kind = COMMAND_NOTE, .note_kind = NOTE_GAVE_UP };
    struct text text = text_init(note.note, sizeof note.note);
    session_describe_timeout(self, &text);

    engine_submit(&self->engine, &note, 1);
    self->has_timed_out = true;

    /* Pending expectations stay undecided. */
    self->expect_count = 0;
}

/* ---- the end ---------------------------------------------------------------------------- */

int64_t session_observation_end_us(const struct session *self) {
    return observation_end_us(&self->observation, self->monitor.verdict.exit == EXIT_VIOLATED);
}

static bool has_explicit_end(const struct session *self) {
    return self->scenario != NULL && scenario_has_end(self->scenario, self->header.subject);
}

static void submit_subject_command(struct session *self, const struct command_info *info,
                                   struct node_set nodes) {
    const struct command command = { .kind = COMMAND_CUSTOM, .custom_info = info, .nodes = nodes };
    self->awaited_command = info;
    engine_submit(&self->engine, &command, 1);
}

static void submit_last_commands(struct session *self) {
    const struct state *state = &self->monitor.state;
    const struct pending_work unfinished = session_pending_work(self);
    const struct node_set members =
        set_minus(set_all(state->cluster.node_count),
                  condition_nodes_in_expected_role(&self->runner.watch, state));

    if (unfinished.member_check != NULL && !self->skips_member_check && !self->has_timed_out &&
        !set_is_empty(members))
        submit_subject_command(self, unfinished.member_check, members);
    if (unfinished.last_command != NULL)
        submit_subject_command(self, unfinished.last_command, SET_EMPTY);
}

/* Performs one step of ending a run whose scenario has ended: submit the subject's last command,
 * let the monitor decide pending properties, report unbounded expectations, and stop the engine.
 * Returns the time until which the engine may run before the next call. */
static int64_t advance_shutdown(struct session *self) {
    if (self->scenario_end_us == TIME_NEVER) {
        self->scenario_end_us = self->now_us;
        self->monitor.verdict.ended_early =
            !self->has_timed_out && self->now_us < session_observation_end_us(self);
        if (!self->reads_trace)
            submit_last_commands(self);
    }

    if (self->awaited_command != NULL)
        return TIME_NEVER; /* that command's event comes next */

    if (self->now_us >= session_deadline_us(self))
        handle_timeout(self);
    if (self->has_timed_out && self->monitor.gave_up_reason[0] == '\0')
        return TIME_NEVER; /* that note's event comes next */
    if (session_deadline_us(self) != TIME_NEVER)
        return session_deadline_us(self);

    /* Continue until everything pending at scenario_end_us is decided, such as two nodes that had
     * just started to lead. */
    const int64_t undecided_until_us =
        monitor_pending_until_us(&self->monitor, self->scenario_end_us);
    if (self->now_us <= undecided_until_us)
        return undecided_until_us + 1;

    /* Expectations that had to hold until the end have passed. */
    for (int i = 0; i < self->expect_count; i++) {
        struct runner *expect = &self->expects[i].runner;
        struct runner_action result;
        if (expect->line_count == 0)
            continue;

        runner_finish(expect, self->scenario_end_us, self->now_us, &result);
        expect->line_count = 0;
        expect->line_index = 0;
        report_expectation(self, &result);
        return self->now_us;
    }

    engine_stop(&self->engine, ENGINE_FINISHED);
    return TIME_NEVER;
}

/* Advances all runners, and winds the run down once they have finished, the minimum duration has
 * passed and the last fault has been observed.  Returns the time until which the engine may run. */
static int64_t advance_scenario(struct session *self) {
    const struct state *state = &self->monitor.state;
    int64_t until_us = TIME_NEVER;

    if (!self->interactive && !state_is_ready(state) &&
        state->violation_counts[PROPERTY_NODE_PROTOCOL] > 0)
        session_end(self); /* a node has failed, so the cluster will never be ready */
    if (self->engine.stopped)
        return TIME_NEVER;

    if (self->has_timed_out)
        return advance_shutdown(self);

    /* An interactive runner waits for Enter between the pages of a lesson. */
    self->runner.is_interactive = self->interactive;
    bool is_running = advance_runner(self, &self->runner, &until_us);

    /* Stop at the first result, so that it is returned before another runner acts. */
    for (int i = 0; i < self->expect_count && self->pending_count == 0; i++) {
        struct runner *expect = &self->expects[i].runner;
        if (!advance_runner(self, expect, &until_us)) {
            expect->line_count = 0;
            expect->line_index = 0;
        }

        /* The run continues while a result is queued or a bounded expectation is pending. */
        is_running |=
            self->pending_count > 0 ||
            (expect->line_count > 0 && !condition_is_endless(&expect->lines->statement.condition));
    }

    /* Commands that nodes are still executing belong to the scenario. */
    if (!is_running && !self->reads_trace)
        is_running = !set_is_empty(session_pending_work(self).busy_nodes);

    if (is_running && self->pending_count == 0 && self->now_us >= session_deadline_us(self)) {
        handle_timeout(self);
        return advance_shutdown(self);
    }

    if (is_running || self->interactive)
        return time_min(until_us, time_max(session_deadline_us(self), self->now_us));

    int64_t end_us = self->min_duration_us;
    if (self->scenario_end_us == TIME_NEVER && !has_explicit_end(self))
        end_us = time_max(end_us, session_observation_end_us(self));
    return self->now_us < end_us ? end_us : advance_shutdown(self);
}

bool session_set_scenario(struct session *self, const struct scenario *scenario,
                          struct err_info *info) {
    struct statement_error error;
    REQUIRE(scenario == NULL || !self->reads_trace);

    if (scenario != NULL && scenario_validate(scenario, &self->header, &error, 1) > 0)
        return err_describe(info, false, "%s:%u:%u: %s", scenario->settings.name, error.line,
                            error.column, error.message);

    start_scenario(self, scenario);
    return true;
}

bool session_start_expectation(struct session *self, const struct statement *statement,
                               struct err_info *info) {
    REQUIRE(statement_is_expectation(statement) && !self->reads_trace);

    struct runner *expect = open_expect(self, &(struct scenario_line){ .statement = *statement });
    if (expect == NULL)
        return err_describe(info, false,
                            "too many expectations are pending (%d): wait for one to finish",
                            SESSION_EXPECTS_MAX);

    /* An interactive expectation is not part of the scenario.  It covers the whole run: outages
     * count from time 0, including the longest so far.  Then register its expected violations and
     * exits with the monitor. */
    expect->watch.anchor = (struct anchor){};
    condition_reset_outages(&expect->watch, 0);
    expect->watch.outage = self->monitor.state.availability.longest_outage;
    self->monitor.expected_violations |= condition_expected_violations(&statement->condition);
    self->monitor.may_exit =
        set_union(self->monitor.may_exit, condition_expected_exits(&statement->condition));
    return true;
}

void session_add_expectation(struct session *self, const char *text, bool is_met) {
    REQUIRE(self->pending_next == self->pending_count);
    self->pending_next = self->pending_count = 0;

    struct runner_action result = { .is_met = is_met };
    text_copy(result.text, sizeof result.text, text);
    report_expectation(self, &result);
}

/* ---- open, next, close ------------------------------------------------------------------ */

enum err session_open(struct session *self, const struct session_options *options) {
    memset(self, 0, offsetof(struct session, monitor));
    self->sink.put = on_event;
    self->scenario = options->scenario;
    self->until_us = TIME_NEVER;
    self->scenario_end_us = TIME_NEVER;
    self->min_duration_us = options->min_duration_us;
    self->waits_for_leader = options->waits_for_leader;
    self->skips_member_check = options->skips_member_check;
    self->observes_last_fault = options->observes_last_fault;
    self->interactive = options->interactive;
    self->reads_trace = options->trace_path != NULL;

    if (self->reads_trace) {
        self->err = engine_open_trace(&self->engine, options->trace_path, &self->header);
    } else {
        self->header = *options->header;
        self->err = control_open(&options->control, &self->control, &self->engine.info);
        if (self->err == ERR_NONE)
            self->err = engine_open(&self->engine, &self->header, options->clock);
    }

    if (self->err != ERR_NONE) {
        self->info = self->engine.info;
        self->ended = true;
        memset(&self->monitor, 0, sizeof self->monitor);
        return session_close(self);
    }

    monitor_init(&self->monitor, &self->header, &self->sink);
    start_scenario(self, self->scenario);
    if (self->control != NULL)
        control_attach(self->control, &self->monitor);
    return ERR_NONE;
}

void session_write_trace(struct session *self, FILE *file) {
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

    int count = runner_pending_expectations(&self->runner);

    /* If the user ends a run after its scenario, the unbounded expectations have passed. */
    const bool has_scenario_ended = self->interactive && count == 0;
    for (int i = 0; i < self->expect_count; i++) {
        const struct session_expect *expect = &self->expects[i];
        if (!has_scenario_ended || !condition_is_endless(&expect->line.statement.condition))
            count += runner_pending_expectations(&expect->runner);
    }

    *unreached = (uint64_t)count;
}

static enum engine_status finish(struct session *self, enum engine_status status) {
    struct trace_verdict *verdict = &self->monitor.verdict;
    self->ended = true;
    control_close(&self->control);
    session_count_unreached(self);
    if (self->err == ERR_NONE) {
        if (status == ENGINE_FAILED)
            self->err = self->engine.err;
        self->info = self->engine.info;
    }

    if (verdict->exit == EXIT_PASS || verdict->exit == EXIT_INCONCLUSIVE)
        verdict->exit = exit_code_most_severe(verdict->exit, err_exit_code(self->err));
    if (self->now_us > self->monitor.state.now_us)
        verdict->end_us = self->now_us;

    trace_file_end(&self->trace, verdict);
    check_trace(self);
    return status;
}

static void update_progress(struct session *self) {
    struct session_wait wait;
    if (self->interactive || self->engine.cluster == NULL ||
        sys_real_ns() - self->waiting_updated_ns < 100 * NS_PER_MS)
        return;

    self->waiting_updated_ns = sys_real_ns();
    const bool waits = session_current_wait(self, &wait);
    if (!waits || wait.since_us != self->waiting_since_us)
        waiting_end(&self->waiting);
    if (!waits)
        return;

    /* The progress line shows real time, which differs from cluster time at another speed. */
    const int64_t permille = self->engine.speed_permille != 0 ? self->engine.speed_permille : 1000;
    const int64_t span_us = time_max(wait.until_us, wait.since_us) - wait.since_us;
    const int64_t limit_us = wait.until_us == TIME_NEVER ? TIME_NEVER : span_us / permille * 1000;
    if (self->waiting.slot == 0)
        self->waiting = waiting_begin(wait.description, limit_us);
    waiting_update(self->waiting, wait.description, limit_us, wait.is_urgent);
    self->waiting_since_us = wait.since_us;
}

enum engine_status session_next(struct session *self, enum engine_wait wait, struct event *out) {
    while (self->pending_next == self->pending_count) {
        self->pending_next = 0;
        self->pending_count = 0;
        if (self->ended)
            return self->err == ERR_NONE ? ENGINE_END : ENGINE_FAILED;
        if (self->err != ERR_NONE)
            return finish(self, ENGINE_FAILED);

        if (!self->interactive && !self->defers_signals && signals_pending() != 0)
            session_end_by_signal(self, signals_pending());

        /* Report a missed deadline when it passes, even if no event occurs then. */
        const int64_t due_us =
            self->reads_trace ? TIME_NEVER : monitor_check_deadlines(&self->monitor, self->now_us);
        if (self->pending_count > 0)
            continue;

        const int64_t callers_until_us = advance_callers(self);
        if (self->pending_count > 0)
            continue;

        const int64_t scenario_until_us =
            time_min(advance_scenario(self), time_min(due_us, callers_until_us));
        const int64_t until_us = time_min(scenario_until_us, self->until_us);
        if (self->pending_count > 0)
            continue;

        update_progress(self);

        /* Read the clock first: if no event remains afterwards, all events up to this time have
         * been processed. */
        const int64_t present_us = self->interactive ? engine_now_us(&self->engine) : 0;
        const enum engine_status status = engine_next(&self->engine, until_us, wait, out);

        switch (status) {
        case ENGINE_EVENT:
            process_event(self, out);
            break;
        case ENGINE_TIME:
            self->now_us = time_max(self->now_us, until_us);

            /* Report only the caller's time limit.  Reaching a limit of a runner or the monitor
             * just means that it must be called again. */
            if (until_us < scenario_until_us)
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
            return finish(self, status);
        }
    }

    *out = self->pending[self->pending_next++];

    /* Do not show a wait for an expectation that has just been decided. */
    if (out->kind == EVENT_EXPECT && !self->ended) {
        self->waiting_updated_ns = 0;
        update_progress(self);
    }

    return ENGINE_EVENT;
}

struct stream_context {
    struct event_sink sink;
    struct session *session;
    struct event_sink *after;
};

static void on_streamed_event(struct event_sink *sink, const struct event *event) {
    const struct stream_context *stream = (struct stream_context *)sink; /* its first member */
    check_event(stream->session, event);
    stream->after->put(stream->after, event);
}

/* Returns true for a simulation in which advance_scenario() has nothing to do before
 * min_duration_us. */
static bool can_stream(const struct session *self) {
    return self->engine.sim != NULL && !self->engine.paced && self->err == ERR_NONE &&
           self->runner.line_count == 0 && self->expect_count == 0 &&
           !self->header.subject->has_startup;
}

bool session_stream_step(struct session *self, struct event_sink *after) {
    if (!can_stream(self) || self->pending_next < self->pending_count || signals_pending() != 0)
        return false;

    self->pending_next = self->pending_count = 0;
    const int64_t due_us = monitor_check_deadlines(&self->monitor, self->now_us);
    if (self->pending_count > 0)
        return false;

    const int64_t before_us = time_min(due_us, time_min(self->until_us, self->min_duration_us));
    struct stream_context stream = { { on_streamed_event }, self, after };
    self->is_streaming = true;
    const bool has_stepped = engine_stream_step(&self->engine, before_us, &stream.sink);
    self->is_streaming = false;
    return has_stepped;
}

void session_end_by_signal(struct session *self, int signal) {
    struct trace_verdict *verdict = &self->monitor.verdict;
    if (signal != 0 && (verdict->exit == EXIT_PASS || verdict->exit == EXIT_INCONCLUSIVE))
        verdict->exit = EXIT_SIGNAL_BASE + signal;

    engine_stop(&self->engine, ENGINE_CUT_SHORT);
}

void session_end(struct session *self) {
    session_end_by_signal(self, 0);
}

enum err session_close(struct session *self) {
    struct event event;

    if (self->sink.put == NULL)
        return self->err;

    while (self->engine.stopped && !self->ended)
        (void)session_next(self, ENGINE_BLOCK, &event);
    waiting_end(&self->waiting);
    control_close(&self->control);

    /* After a signal, the partial results are printed only once the nodes have exited, which can
     * take long. */
    const bool is_slow = !self->reads_trace && self->header.subject->runs_in_real_time;
    if (is_slow)
        signals_restart_grace_period(true);
    engine_close(&self->engine);
    if (is_slow)
        signals_restart_grace_period(false);

    self->sink.put = NULL;
    return self->err;
}
