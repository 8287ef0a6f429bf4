/* Runs a control, and checks the row's trace against it. */
#include "harness/survey/survey_control.h"

#include <stdio.h>
#include <stdlib.h>

#include "campaign/run.h"
#include "core/base/time.h"
#include "core/trace/state.h"
#include "runtime/io/output.h"
#include "runtime/io/output_file.h"
#include "runtime/session/session.h"
#include "runtime/session/trace_file.h"
#include "runtime/session/trace_source.h"
#include "runtime/threads/memory.h"
#include "systems/subject/trace/app.h"
#include "systems/subject/trace/app_baseline.h"
#include "systems/subject/trace/events.h"
#include "systems/subject/trace/system_setup.h"
#include "systems/subject/trace/system_state.h"

struct control {
    int64_t length_us; /* from the end of the baseline */
    int64_t window_us;
    struct app_window window, slowest;
    int64_t longest_gap_us;

    struct run_spec spec;
    struct run_result result;
    struct trace_source old_trace;
    struct trace_file new_trace;
    struct output_file output; /* of new_trace */
    uint64_t event_count;      /* of new_trace */
};

/* ---- measuring ---- */

static void on_control_event(void *context, struct run *run, const struct event *event) {
    struct control *self = context;
    const struct app *app = &system_state(&run_session(run)->monitor.state)->app;
    struct app_window *window = &self->window;
    if (system_event_kind(event) != SYSTEM_EVENT_APP_SERVED || app->condition == APP_STARTING)
        return;

    if (window->from_us > 0) {
        const int64_t gap_us = app->served_us - window->until_us;
        self->longest_gap_us = time_max(self->longest_gap_us, gap_us);
        app_window_skip_pause(window, &app->baseline, gap_us);
        app_window_count_event(window, event);
        window->until_us = app->served_us;
        if (window->until_us - window->from_us < self->window_us)
            return;

        if (self->slowest.successes == 0 ||
            app_window_throughput(window) < app_window_throughput(&self->slowest))
            self->slowest = *window;
    }

    *window = (struct app_window){ .from_us = app->served_us, .until_us = app->served_us };
}

static int64_t on_control_poll(void *context, struct run *run) {
    struct control *self = context;
    const struct session *session = run_session(run);
    if (!state_is_ready(&session->monitor.state))
        return TIME_NEVER;

    const int64_t end_us = session->monitor.state.ready_us + self->length_us;
    run_report_wait(run, "the end of the run without the fault", session->monitor.state.ready_us,
                    end_us);
    if (session->now_us >= end_us)
        run_end(run);
    return end_us;
}

/* Returns true if the control ran to its end on an undisturbed cluster. */
static bool measure(struct control *self, const struct run_spec *row_spec) {
    const struct run_observer observer = { self, .after_event = on_control_event,
                                           .before_step = on_control_poll };
    self->spec = *row_spec;
    self->spec.min_duration_us = TIME_NEVER;
    self->spec.skips_member_check = true;
    self->spec.trace_path = self->spec.scratch_trace_path = self->spec.scratch_log_dir = NULL;
    system_setup(&self->spec.header)->log_dir[0] = '\0';
    self->spec.on_phase = NULL;
    if (row_spec->on_phase != NULL)
        row_spec->on_phase("control");
    run_execute(&self->spec, &observer, &self->result);

    const struct app *app = &system_state(&self->result.details)->app;
    return self->result.err == ERR_NONE && self->result.cause != CAUSE_INTERRUPTED &&
           self->slowest.successes > 0 && app->condition != APP_CRASHED &&
           self->result.verdict.summary.failover_count == 0;
}

/* ---- checking again ---- */

static void copy_event(void *context, const struct run *run, const struct event *event) {
    struct control *self = context;
    (void)run;
    self->event_count++;
    trace_file_write_event(&self->new_trace, event);
}

/* Replaces the scratch trace with one that has the control, and the violations that follow from
 * it.  Returns false if self->result is not valid.  A full disk loses only the trace. */
static bool recheck(struct control *self, const struct run_spec *row_spec,
                    struct app_control control) {
    const struct run_observer observer = { self, .before_event = copy_event };
    const char *path = row_spec->scratch_trace_path;
    struct err_info ignored;
    if (trace_source_open(&self->old_trace, path, &ignored) != ERR_NONE)
        return false;

    self->spec = *row_spec;
    self->spec.recording = &self->old_trace;
    system_setup(&self->spec.header)->control = control;

    const bool is_open = output_file_open(&self->output, path, OUTPUT_STREAM, &ignored) == ERR_NONE;
    trace_file_begin(&self->new_trace, &self->spec.header, self->output.stream);
    run_execute(&self->spec, &observer, &self->result);
    trace_source_close(&self->old_trace);

    struct trace_verdict verdict = self->result.verdict.counts;
    verdict.events = self->event_count;
    verdict.end_us = self->old_trace.verdict.end_us;
    trace_file_end(&self->new_trace, &verdict);
    if (self->result.err != ERR_NONE) {
        output_file_discard(&self->output);
        return false;
    }

    self->result.has_scratch_trace =
        is_open &&
        output_close_stream(&self->output, true, self->new_trace.write_errno, &ignored) == ERR_NONE;
    return true;
}

void survey_control_execute(struct campaign_run *run) {
    const struct app *app = &system_state(&run->result.details)->app;
    if (!run->result.has_scratch_trace || run->result.err != ERR_NONE ||
        run->result.cause == CAUSE_INTERRUPTED || !app_needs_control(app))
        return;

    struct control *self = xcalloc(1, sizeof *self);

    /* If the control slows down for as long as the row did, one of its windows lies within that
     * time.  Shorter windows would only measure noise. */
    self->window_us = time_max(app->longest_quiet_us / 2, app_baseline_window_us(&app->baseline));
    self->length_us = run->result.end_us - app->baseline.all.last_us;
    if (measure(self, &run->spec)) {
        const struct app_control control = {
            (int64_t)self->slowest.successes, self->slowest.until_us - self->slowest.from_us,
            self->longest_gap_us, app_ended_works(&system_state(&self->result.details)->app)
        };
        if (recheck(self, &run->spec, control)) {
            system_setup(&run->spec.header)->control = control;
            run->result = self->result;
        }
    }

    free(self);
}
