/* Describes a survey that has not run. */
#include "harness/survey/survey_preview.h"

#include <stdlib.h>

#include "harness/survey/survey_faults.h"
#include "harness/survey/survey_links.h"
#include "harness/survey/survey_results.h"
#include "harness/survey/survey_row.h"
#include "campaign/executor.h"
#include "campaign/results.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/checker/monitor.h"
#include "core/trace/header.h"
#include "report/document.h"
#include "report/phrases.h"
#include "report/terminal.h"
#include "runtime/session/diagnostics.h"
#include "runtime/session/session_wait.h"
#include "runtime/session/subject_session.h"
#include "runtime/threads/memory.h"
#include "systems/subject/scenario/steady.h"
#include "systems/subject/trace/app.h"
#include "systems/subject/trace/app_jobs.h"
#include "systems/subject/trace/system_setup.h"
#include "systems/subject/trace/system_state.h"

enum { LINE_BYTES = 4000 };

struct preview {
    const struct survey_request *request;
    const struct trace_header *header;
    const struct executor *executor;
    const struct expected_file *expected;
    struct document document;

    struct short_text skipped_names[EXPECTED_ROWS_MAX]; /* by the --expected file */
    int skipped_count;

    int row_count;
    bool may_have_fewer_rows;
    int64_t total_s, longest_run_s; /* microseconds could overflow */

    struct monitor monitor; /* of a cluster that has not started */
};

/* ---- time ---- */

/* The cluster, the instances of a service and an application start one after the other. */
static int64_t max_startup_us(const struct preview *self) {
    const bool has_app = system_setup(self->header)->has_app;
    const int stages = 1 + programs_print_work(&self->header->programs) + has_app;
    return stages * header_startup_timeout_us(self->header) + (has_app ? APP_DEFAULT_LIMIT_US : 0);
}

/* After the row, a run reads the writes back, and waits for the application and its jobs. */
static int64_t max_final_check_us(const struct preview *self) {
    const struct state *state = &self->monitor.state;
    const struct app *app = &system_state(state)->app;
    const int64_t jobs_us =
        app->has_jobs ? app->recovery_limit_us + JOB_TIMEOUTS_MAX * app->jobs.timeout_us : 0;
    return session_command_timeout_us(state) +
           (app->is_present ? jobs_us + app_max_wait_us(app) + app->recovery_limit_us : 0);
}

static int64_t max_run_us(const struct preview *self, const struct fault_template *fault) {
    const struct survey_plan plan = { .fault = fault, .fault_time_us = self->request->fault_us };
    const int64_t us = max_startup_us(self) + max_final_check_us(self) +
                       survey_row_max_duration_us(plan, &self->monitor, max_startup_us(self));

    /* An application may need a control, which is as long as the row (survey_control.h). */
    return system_setup(self->header)->has_app ? 2 * us : us;
}

/* No worker is idle before the last run has begun (Graham's bound for list scheduling), except that
 * starts are staggered, and that the rows of `link-cut` wait for the first cluster. */
static int64_t max_survey_s(const struct preview *self, int runs, int jobs) {
    const int64_t idle_us = runs * self->executor->stagger_max_us +
                            (self->may_have_fewer_rows ? max_startup_us(self) : 0);
    return time_min(self->total_s, (self->total_s - self->longest_run_s) / jobs +
                                       self->longest_run_s + idle_us / US_PER_S);
}

static void add_time(struct preview *self) {
    const struct state *state = &self->monitor.state;
    const uint64_t repeats = self->request->limits.repeats;
    const int runs = self->row_count * (int)repeats;
    const int jobs = self->executor->count_parallel(&self->request->limits, self->header, runs);
    const long long minutes = max_survey_s(self, runs, jobs) / 60 + 1;

    document_add(&self->document, BLOCK_PARAGRAPH,
                 "%s%d row%s%s, %d cluster%s at a time: at most %s%lld min.",
                 self->may_have_fewer_rows ? "Up to " : "", self->row_count,
                 plural((uint64_t)self->row_count),
                 repeats > 1 ? text_temp(" of %s runs", short_count(repeats).data) : "", jobs,
                 plural((uint64_t)jobs), minutes >= 60 ? text_temp("%lld h ", minutes / 60) : "",
                 minutes % 60);
    document_add(&self->document, BLOCK_PARAGRAPH,
                 "That is if every wait lasts until its deadline; most end far sooner. It assumes "
                 "a machine that is not busy, a failover time of %s, a window of %s and a start "
                 "within %s (ringleader help deadline).",
                 short_seconds(state_failover_us(state)).data,
                 short_seconds(steady_window_us(state, self->header->programs.overlap_us)).data,
                 short_seconds(max_startup_us(self)).data);
}

/* ---- rows ---- */

/* Returns true, and adds the row to the note, if the --expected file skips it. */
static bool skip_row(struct preview *self, const struct fault_template *fault, int part) {
    const struct expected_row row =
        expected_file_find(self->expected, survey_row_name(fault, part).data);
    if (row.is_skipped)
        self->skipped_names[self->skipped_count++] = row.name;
    return row.is_skipped;
}

static void add_row(struct preview *self, const struct fault_template *fault) {
    const struct survey_request *request = self->request;
    const int parts =
        fault->survey->sequence == SEQUENCE_EACH_LINK ? survey_links_max_rows(self->header) : 1;
    if (skip_row(self, fault, 0))
        return; /* the other links are added only by the first */

    int rows = 1;
    for (int part = 1; part < parts; part++)
        rows += !skip_row(self, fault, part);
    if (self->row_count == 0)
        document_add(&self->document, BLOCK_TABLE, SURVEY_HEADING "\twhat happens");

    const int64_t run_s = max_run_us(self, fault) / US_PER_S + 1;
    self->row_count += rows;
    self->may_have_fewer_rows |= rows > 1;
    self->total_s += run_s * rows * (int64_t)request->limits.repeats;
    self->longest_run_s = time_max(self->longest_run_s, run_s);

    document_add(&self->document, BLOCK_ROW, "%s%s\t%s", fault->name,
                 rows > 1 ? text_temp(" (up to %d)", rows) : "", fault->survey->legend);
}

static void add_items(struct preview *self, const char *lines) {
    struct text line = text_local(LINE_BYTES);
    while (results_next_line(&lines, &line))
        document_add(&self->document, BLOCK_ITEM, "%s", line.data);
}

static void add_rows(struct preview *self, const struct survey_selection *selection) {
    for (int i = 0; i < self->request->fault_count; i++) {
        if (survey_selection_runs(selection, i))
            add_row(self, self->request->faults[i]);
    }

    struct text skipped = text_local(SURVEY_SKIPPED_BYTES);
    for (int i = 0; i < self->skipped_count; i++) {
        text_append_separator(&skipped, i, self->skipped_count, " and ");
        text_append(&skipped, self->skipped_names[i].data);
    }
    if (self->skipped_count > 0)
        document_add(&self->document, BLOCK_ITEM, "%s skips %s.", self->expected->path,
                     skipped.data);

    skipped = text_local(SURVEY_SKIPPED_BYTES);
    survey_selection_describe_skipped(selection, &skipped);
    add_items(self, skipped.data);
}

int survey_preview(const struct survey_selection *selection, const struct expected_file *expected,
                   FILE *out) {
    const struct trace_header *header = &selection->request->spec.header;
    struct text changes = text_local(8 * PROGRAM_BYTES);
    const char *unchecked = "";
    struct err_info info;
    const enum err err =
        subject_session_of(header->subject)->dry_run(header, &changes, &unchecked, &info);
    if (err != ERR_NONE)
        return diagnostics_report(err, &info);

    struct preview *self = xcalloc(1, sizeof *self);

    self->request = selection->request;
    self->header = header;
    self->expected = expected;
    self->executor = self->request->limits.executors[CAMPAIGN_WORKERS];
    monitor_init(&self->monitor, header, NULL);

    document_add(&self->document, BLOCK_TITLE, "%s, %d nodes", phrases_of(header).name,
                 header->cluster.node_count);
    add_rows(self, selection);
    add_items(self, changes.data);
    if (self->row_count > 0)
        add_time(self);
    else
        document_add(&self->document, BLOCK_PARAGRAPH, "No row would run.");
    document_add(&self->document, BLOCK_PARAGRAPH, "Nothing was run, so %s are not checked.",
                 unchecked);

    terminal_write(&self->document, out);
    document_free(&self->document);
    free(self);
    return EXIT_PASS;
}
