/* Drives a session or a recording to its end and computes the result.  Both feed the same monitor,
 * so a trace gets the same verdict as its run. */
#include "campaign/run.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "campaign/recheck.h"
#include "campaign/scratch.h"
#include "core/base/error.h"
#include "core/base/require.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/checker/monitor.h"
#include "core/checker/subject_checker.h"
#include "core/checker/verdict.h"
#include "core/scenario/runner.h"
#include "core/scenario/scenario.h"
#include "core/trace/availability.h"
#include "core/trace/busy.h"
#include "core/trace/command.h"
#include "core/trace/event.h"
#include "core/trace/property.h"
#include "core/trace/state.h"
#include "core/trace/summary.h"
#include "report/incident_summary.h"
#include "runtime/io/interrupt.h"
#include "runtime/io/output.h"
#include "runtime/io/output_file.h"
#include "runtime/program/response.h"
#include "runtime/session/engine.h"
#include "runtime/session/session.h"
#include "runtime/session/trace_file.h"
#include "runtime/threads/memory.h"
#include "runtime/threads/sys.h"

enum { SIMULATED_STEPS_PER_POLL = 64 }; /* steps between calls of run_must_stop() */

struct run {
    struct event_sink before_sink; /* must be first: on_event() casts it to the run */
    struct event_sink after_sink;
    const struct run_spec *spec;
    struct run_observer observer;
    struct run_result *result;

    struct recheck recheck;
    struct incident_collector incident_collector;
    struct trace_file scratch;
    bool has_plain_failure; /* a violation, or a failed ordinary expectation */
    bool is_interrupted;

    /* These are large, so run_execute() does not zero them. */
    struct session session;
    struct output_file trace_output; /* set only if spec->trace_path is */
};

/* ---- failures ---- */

static const struct scenario_line *find_line(const struct runner *runner, uint32_t number) {
    for (int i = 0; i < runner->line_count; i++) {
        if (runner->lines[i].line == number)
            return &runner->lines[i];
    }

    return NULL;
}

static void classify_expectation(struct run *self, struct run_failure *failure) {
    const struct scenario_line *line =
        find_line(&self->session.runner, failure->event.scenario_line);
    failure->cause = CAUSE_EXPECTATION;
    if (line == NULL)
        return;

    failure->column = line->column;
    if (!statement_is_expectation(&line->statement)) {
        failure->cause = CAUSE_UNEXECUTABLE;
    } else if (line->extra_index > 0 && !self->spec->header.subject->has_known_rules) {
        failure->cause = CAUSE_EXTRA_REQUIREMENT;
        self->result->unmet_requirements |= 1u << (line->extra_index - 1);
    }
}

static void add_failure(struct run *self, const struct event *event) {
    struct run_result *result = self->result;
    struct run_failure failure = { CAUSE_VIOLATION, *event, run_trace_line(self, event),
                                   .column = 1 };
    if (event->kind == EVENT_EXPECT)
        classify_expectation(self, &failure);
    self->has_plain_failure |=
        failure.cause == CAUSE_EXPECTATION || failure.cause == CAUSE_VIOLATION;

    if (result->failure_count < RUN_FAILURES_MAX)
        result->failures[result->failure_count] = failure;
    result->failure_count++;
    incident_collector_mark_failure(&self->incident_collector);
}

static void write_scratch(struct run *self, const struct event *event) {
    const long bytes_max = self->spec->scratch_bytes_max;
    FILE *file = self->scratch.file;

    if (bytes_max > 0 && ftell(file) > bytes_max) {
        self->result->is_trace_too_large = true;
        self->scratch.file = NULL;
        (void)remove(self->spec->scratch_trace_path);
    }

    trace_file_write_event(&self->scratch, event);
}

static void on_event(struct event_sink *sink, const struct event *event) {
    struct run *self = (struct run *)sink;
    const struct monitor *monitor = &self->session.monitor;

    if (self->scratch.file != NULL)
        write_scratch(self, event);
    if (self->spec->collects_details)
        incident_collector_handle_event(&self->incident_collector, &monitor->state, event);
    if ((event->kind == EVENT_EXPECT && !event->met) ||
        (event->kind == EVENT_VIOLATION && monitor_violation_fails_run(monitor, event)))
        add_failure(self, event);

    if (self->observer.before_event != NULL)
        self->observer.before_event(self->observer.context, self, event);
}

static void after_event(struct event_sink *sink, const struct event *event) {
    struct run *self = (struct run *)((char *)sink - offsetof(struct run, after_sink));
    if (self->observer.after_event != NULL)
        self->observer.after_event(self->observer.context, self, event);
}

/* ---- the result ---- */

static enum run_cause cause_of_failure(const struct run *self) {
    const struct run_result *result = self->result;
    if (result->property != PROPERTY_COUNT)
        return CAUSE_VIOLATION;
    if (self->has_plain_failure)
        return CAUSE_EXPECTATION;

    return result->unmet_requirements != 0 ? CAUSE_EXTRA_REQUIREMENT : CAUSE_UNEXECUTABLE;
}

static enum run_cause cause_of_error(enum err err) {
    if (err == ERR_TRUNCATED)
        return CAUSE_TRUNCATED_TRACE;

    return err == ERR_BUSY ? CAUSE_BUSY_MACHINE : CAUSE_ERROR;
}

static enum run_cause find_cause(const struct run *self) {
    const struct run_result *result = self->result;
    const struct monitor *monitor = &self->session.monitor;

    if (result->verdict.exit == EXIT_PASS)
        return CAUSE_PASSED;
    if (result->verdict.exit == EXIT_VIOLATED)
        return result->has_started ? cause_of_failure(self) : CAUSE_NOT_STARTED;
    if (self->is_interrupted || result->verdict.exit > EXIT_SIGNAL_BASE)
        return CAUSE_INTERRUPTED;
    if (result->err != ERR_NONE)
        return cause_of_error(result->err);
    if (monitor->is_failure_uncertain)
        return CAUSE_BUSY_MACHINE;
    if (!result->has_started)
        return CAUSE_NOT_STARTED;

    return result->verdict.cause;
}

static void add_error(struct run_result *result, enum err err, const struct err_info *info) {
    result->err = err;
    if (info->text[0] != '\0')
        result->info = *info;
    else
        err_info_set(&result->info, "%s", err_text(err));
    result->verdict.exit = exit_code_most_severe(result->verdict.exit, err_exit_code(err));
    result->verdict.summary.machine_busy |= err == ERR_BUSY;
}

bool run_has_result(const struct run_result *result) {
    return result->has_started && result->cause != CAUSE_ERROR &&
           result->cause != CAUSE_INTERRUPTED &&
           (result->err == ERR_NONE || result->verdict.exit == EXIT_VIOLATED);
}

void run_result_from_error(enum err err, const struct err_info *info, struct run_result *out) {
    *out =
        (struct run_result){ .verdict.summary = summary_unmeasured(), .property = PROPERTY_COUNT };
    out->cause = err == ERR_PIPE_CLOSED ? CAUSE_INTERRUPTED : cause_of_error(err);
    add_error(out, err, info);
}

static void fill_verdict(const struct monitor *monitor, int64_t now_us, uint64_t required,
                         struct run_result *out) {
    out->end_us = now_us;
    out->verdict = verdict_of(monitor, now_us, required);
    out->cause = out->verdict.cause;
    out->availability = state_availability(&monitor->state, now_us);
    out->has_started = out->verdict.has_started;
    out->is_uncertain = monitor->is_failure_uncertain;
    out->leader_wait_timed_out = monitor->gave_up_reason[0] != '\0';
    if (monitor->main_failure.is_violation)
        out->property = (enum property)monitor->main_failure.property;
    for (enum property i = 0; i < PROPERTY_COUNT; i++)
        out->violated_properties |= (uint32_t)(monitor->state.violation_counts[i] > 0) << i;
}

static void fill_details(const struct monitor *monitor, int64_t now_us, struct run_details *out) {
    const struct subject_checker *checker = subject_checker_of(monitor->state.subject);
    struct text hint = text_init(out->hint, sizeof out->hint);
    struct text idle_faults = text_init(out->ineffective_faults, sizeof out->ineffective_faults);

    memcpy(out->private_data, monitor->state.private_data, sizeof out->private_data);
    (void)monitor_hint(monitor, &hint);
    if (checker->describe_ineffective_faults != NULL)
        checker->describe_ineffective_faults(monitor, now_us, &idle_faults);
}

void run_result_from_monitor(const struct monitor *monitor, int64_t now_us,
                             struct run_result *out) {
    *out = (struct run_result){ .property = PROPERTY_COUNT };
    fill_verdict(monitor, now_us, 0, out);
    fill_details(monitor, now_us, &out->details);
}

/* Returns true if machine load explains a failed start.  A real cluster starts up after time 0,
 * whereas node programs start before time 0. */
static bool was_too_busy_to_start(const struct run *self) {
    const struct missed_limit miss = {
        .from_us = self->spec->header.subject->has_startup ? 0 : -RESPONSE_INIT_TIMEOUT_NS / 1000,
        .until_us = self->session.now_us,
    };

    return busy_explains_overrun(&self->session.monitor.state.busy, &miss);
}

static void close_trace(struct run *self) {
    struct run_result *result = self->result;
    struct err_info info = {};
    if (self->spec->trace_path == NULL || self->spec->recording != NULL)
        return;

    /* The session has made a failed write its own error. */
    const int write_errno = self->session.trace.write_errno;
    const enum err err =
        output_close_stream(&self->trace_output, run_has_result(result), write_errno, &info);
    if (err == ERR_NONE || result->err != ERR_NONE || write_errno != 0)
        return;

    add_error(result, err, &info);
    result->cause = find_cause(self);
}

static void conclude(struct run *self, enum err err, const struct err_info *info) {
    const struct run_spec *spec = self->spec;
    const struct monitor *monitor = &self->session.monitor;
    struct run_result *result = self->result;

    fill_verdict(monitor, self->session.now_us, spec->required_properties, result);
    result->has_started &= err != ERR_START_FAILED;
    if (err == ERR_PIPE_CLOSED)
        self->is_interrupted = true;
    else if (err == ERR_START_FAILED && was_too_busy_to_start(self))
        add_error(result, ERR_BUSY, info);
    else if (err != ERR_NONE)
        add_error(result, err, info);
    if (self->is_interrupted)
        result->verdict.exit = exit_code_most_severe(result->verdict.exit, EXIT_INCONCLUSIVE);
    result->cause = find_cause(self);
    close_trace(self);

    if (spec->collects_details) {
        incident_collector_finish(&self->incident_collector, &monitor->state);
        fill_details(monitor, result->end_us, &result->details);
    }

    if (self->observer.on_end != NULL)
        self->observer.on_end(self->observer.context, self, result);
}

/* ---- execution ---- */

static bool requires_liveness(uint64_t required) {
    for (enum property property = 0; property < property_count_in_use(); property++) {
        if ((required >> property & 1) != 0 && property_is_liveness(property))
            return true;
    }

    return (required >> PROPERTY_COUNT & 1) != 0;
}

/* After an error, the trace is closed. */
static enum err open_session(struct run *self) {
    const struct run_spec *spec = self->spec;
    struct session *session = &self->session;
    const struct session_options options = { .header = &spec->header,
                                             .scenario = spec->scenario,
                                             .min_duration_us = spec->min_duration_us,
                                             .waits_for_leader = spec->waits_for_leader,
                                             .skips_member_check = spec->skips_member_check,
                                             .observes_last_fault = spec->observes_last_fault,
                                             .control = { .is_enabled =
                                                              spec->header.engine == ENGINE_THREADS,
                                                          .required_id = spec->control_id } };
    if (session_open(session, &options) != ERR_NONE)
        return session->err;

    session->monitor.strict_liveness = requires_liveness(spec->required_properties);
    session->monitor.expected_violations |= spec->allowed_violations;
    session->monitor.state.skips_messages = spec->skips_messages;
    if (spec->trace_path == NULL)
        return ERR_NONE;

    struct output_file *file = &self->trace_output;
    if (output_open(file, spec->overwrite, spec->trace_path, OUTPUT_TRACE, &session->info) !=
        ERR_NONE)
        return ERR_WRITE;

    session_write_trace(session, file->stream);
    if (session->err != ERR_NONE)
        output_file_discard(file);
    return session->err;
}

bool run_must_stop(const struct run_spec *spec) {
    return signals_pending() != 0 || ferror(stdout) ||
           (spec->is_cancelled != NULL && *spec->is_cancelled) ||
           (spec->deadline_us != 0 && clock_now_us() >= spec->deadline_us);
}

static void step(struct run *self) {
    const struct run_observer *observer = &self->observer;
    struct session *session = &self->session;

    if (observer->before_step != NULL && !session->engine.stopped)
        session->until_us = observer->before_step(observer->context, self);
    if (session->engine.stopped)
        session->until_us = TIME_NEVER;

    if (observer->allows_streaming && session_stream_step(session, &self->after_sink))
        return;

    struct event event;
    if (session_next(session, ENGINE_BLOCK, &event) != ENGINE_EVENT)
        return;

    if (event.kind == EVENT_READY && self->spec->on_phase != NULL)
        self->spec->on_phase("running");
    after_event(&self->after_sink, &event);
}

static void step_to_end(struct run *self) {
    const struct run_spec *spec = self->spec;
    struct session *session = &self->session;
    if (!spec->header.subject->has_startup && spec->on_phase != NULL)
        spec->on_phase("running");

    for (unsigned steps = 0; !session->ended; steps++) {
        const bool polls =
            spec->header.engine != ENGINE_SIM || steps % SIMULATED_STEPS_PER_POLL == 0;
        const bool may_stop = !spec->is_known_to_fail || self->result->failure_count > 0;
        session->defers_signals = !may_stop;

        if (polls && may_stop && !session->engine.stopped && run_must_stop(spec)) {
            self->is_interrupted = true;
            session_end_by_signal(session, signals_pending());
        }

        step(self);
    }
}

static void execute_session(struct run *self) {
    const struct run_spec *spec = self->spec;
    struct session *session = &self->session;

    const enum err err = open_session(self);
    if (err != ERR_NONE) {
        run_result_from_error(err, &session->info, self->result);
        (void)session_close(session);
        return;
    }

    FILE *scratch = spec->scratch_trace_path != NULL ? fopen(spec->scratch_trace_path, "we") : NULL;
    trace_file_begin(&self->scratch, &session->header, scratch);
    session->observer = &self->before_sink;
    step_to_end(self);
    scratch_save_logs(spec, &session->engine);

    trace_file_end(&self->scratch, &session->monitor.verdict);
    self->result->has_scratch_trace =
        scratch != NULL && fclose(scratch) == 0 && self->scratch.file != NULL;
    conclude(self, session_close(session), &session->info);
}

static void recheck_recording(struct run *self) {
    const struct run_spec *spec = self->spec;
    struct monitor *monitor = &self->session.monitor;
    struct err_info info = {};

    memset(&self->session, 0, sizeof self->session);
    monitor_init(monitor, &spec->header, &self->before_sink);
    monitor->strict_liveness = requires_liveness(spec->required_properties);
    monitor->expected_violations = spec->allowed_violations;
    self->recheck = (struct recheck){ .source = spec->recording, .monitor = monitor };

    const enum err err = recheck_all(&self->recheck, &info);
    self->session.now_us = time_max(spec->recording->last_t_us, spec->recording->verdict.end_us);

    /* No event records a signal or an error that ended the run; only the exit code does. */
    self->is_interrupted = err == ERR_NONE && spec->recording->verdict.exit > EXIT_INCONCLUSIVE;
    conclude(self, err, &info);
}

void run_execute(const struct run_spec *spec, const struct run_observer *observer,
                 struct run_result *out) {
    struct run *self = xmalloc(sizeof *self);
    *out = (struct run_result){ .property = PROPERTY_COUNT };
    memset(self, 0, offsetof(struct run, session));
    self->before_sink.put = on_event;
    self->after_sink.put = after_event;
    self->spec = spec;
    self->result = out;
    if (observer != NULL)
        self->observer = *observer;
    if (spec->collects_details)
        incident_collector_init(&self->incident_collector, &out->details.incident);

    if (spec->recording != NULL)
        recheck_recording(self);
    else
        execute_session(self);
    free(self);
}

/* ---- functions for observers ---- */

const struct session *run_session(const struct run *self) {
    return &self->session;
}

uint64_t run_trace_line(const struct run *self, const struct event *event) {
    if (self->spec->recording != NULL)
        return self->recheck.line;

    /* The header is on the first line. */
    return 1 +
           (event->kind == EVENT_VIOLATION && event->cause_seq > 0 ? event->cause_seq : event->seq);
}

const char *run_next_narration(struct run *self) {
    return runner_next_text(&self->session.runner);
}

void run_switch_scenario(struct run *self, const struct scenario *scenario) {
    ENSURE(session_set_scenario(&self->session, scenario, &self->session.info));
}

void run_submit(struct run *self, const struct command *command) {
    struct session *session = &self->session;
    const int failures = self->result->failure_count;

    if (session->now_us > session->monitor.state.now_us)
        (void)monitor_check_deadlines(&session->monitor, session->now_us);
    if (self->result->failure_count == failures)
        engine_submit(&session->engine, command, 1);
}

void run_add_expectation(struct run *self, const char *text, bool is_met) {
    session_add_expectation(&self->session, text, is_met);
}

void run_set_min_duration(struct run *self, int64_t min_duration_us) {
    self->session.min_duration_us = min_duration_us;
}

void run_report_wait(struct run *self, const char *description, int64_t since_us,
                     int64_t until_us) {
    self->session.caller_wait.description = description;
    self->session.caller_wait.since_us = since_us;
    self->session.caller_wait.until_us = until_us;
}

void run_end(struct run *self) {
    session_end(&self->session);
}
