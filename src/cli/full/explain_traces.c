/* Turns each trace into the same results entry that its run produced, but with an incident summary
 * of the whole run, or the answer to a query. */
#include "cli/full/explain_traces.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "campaign/campaign.h"
#include "campaign/entry_blocks.h"
#include "campaign/reporter.h"
#include "campaign/results.h"
#include "campaign/results_json.h"
#include "campaign/run.h"
#include "campaign/run_entry.h"
#include "campaign/scenario_results.h"
#include "cli/full/explain_input.h"
#include "cli/full/explain_incident.h"
#include "cli/full/explain_query.h"
#include "cli/event_printer.h"
#include "core/base/error.h"
#include "core/base/text.h"
#include "core/checker/monitor.h"
#include "core/scenario/setting.h"
#include "core/describe/compact.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "report/document.h"
#include "report/phrases.h"
#include "report/run_record.h"
#include "report/terminal.h"
#include "runtime/session/diagnostics.h"
#include "runtime/session/history.h"
#include "runtime/session/run_header.h"
#include "runtime/session/subject_builtin.h"
#include "runtime/session/trace_source.h"
#include "runtime/threads/memory.h"

enum { TOLERATED_MAX = 3, INCIDENT_LINES_MIN = 10 };

/* State while one trace is checked. */
struct trace_check {
    const struct traces_request *request;
    struct results *results;
    struct campaign_run run;
    struct event_printer printer;

    struct run_record *record; /* owned; NULL unless an incident summary or a report is needed */
    struct history history;    /* open only for a query */
    const char *tolerated;     /* the first violations that do not fail the run, one per line */
    int tolerated_count;       /* lines in `tolerated` */
};

static bool wants_incident(const struct traces_request *request) {
    return request->query == NULL && request->output.audience != FOR_QUIET;
}

static bool wants_timeline(const struct traces_request *request) {
    return request->query == NULL && request->output.report.path_count > 0;
}

/* ---- checking ---- */

static void record_tolerated_violation(struct trace_check *self, const struct run *run,
                                       const struct event *event) {
    if (self->tolerated_count >= TOLERATED_MAX) {
        results_add_lines(self->results, &self->tolerated, "... and more: -vv prints every event");
        self->tolerated_count = TOLERATED_MAX + 1;
        return;
    }

    const struct run_failure tolerated = { .event = *event,
                                           .trace_line = run_trace_line(run, event) };
    struct text line = text_local(2 * RUN_LINE_BYTES);
    run_failure_describe(&tolerated, &self->run.spec, &line);
    text_append(&line, event->expected ? " (expected)" : " (a failure only with --require)");

    results_add_lines(self->results, &self->tolerated, line.data);
    self->tolerated_count++;
}

static void on_event(void *context, const struct run *run, const struct event *event) {
    struct trace_check *self = context;

    event_printer_handle_event(&self->printer, event);
    run_record_handle_event(self->record, event);
    if (self->request->query != NULL)
        history_add(&self->history, event);
    if (event->kind == EVENT_VIOLATION &&
        !monitor_violation_fails_run(&run_session(run)->monitor, event))
        record_tolerated_violation(self, run, event);
}

static void replace_limits(struct trace_header *header, const struct settings *limits) {
    header->programs.checks_stability |= limits->programs.checks_stability;
    if (settings_have(limits, SETTING_OVERLAP))
        header->programs.overlap_us = limits->programs.overlap_us;
    if (settings_have(limits, SETTING_RECOVER)) {
        header->programs.recover_us = limits->programs.recover_us;
        header->programs.is_recover_assumed = false;
    }
    if (settings_have(limits, SETTING_MAX_DOWNTIME))
        header->max_downtime_us = limits->max_downtime_us;
}

/* Sets up the run record or the history, as needed. */
static void begin_recording(struct trace_check *self, const struct trace_header *header) {
    if (wants_incident(self->request) || wants_timeline(self->request)) {
        self->record = run_record_new(header);
    } else if (self->request->query != NULL) {
        history_open(&self->history, header);
        self->history.bytes_max = SIZE_MAX;
    }
}

static void check_trace(struct trace_check *self, struct trace_source *trace) {
    const struct traces_request *request = self->request;
    struct run_spec *spec = &self->run.spec;
    spec->recording = trace;
    spec->required_properties = request->required;
    spec->collects_details = true;
    spec->header = trace->header;
    replace_limits(&spec->header, request->limits);

    begin_recording(self, &spec->header);

    event_printer_begin(&self->printer, request->output.out, request->print_level, &spec->header);
    run_execute(spec, &(struct run_observer){ self, .before_event = on_event }, &self->run.result);
    run_record_finish(self->record, self->run.result.end_us);
}

/* ---- reporting ---- */

static void describe_setup(const struct campaign_run *run, struct text *out) {
    const struct trace_header *header = &run->spec.header;

    text_append(out, "trace of ");
    if (header->scenario[0] != '\0')
        text_appendf(out, "%s on ", header->scenario);
    text_appendf(out, "%s", text_excerpt(phrases_of(header).name, 300));

    /* The seed reproduces only simulated runs. */
    if (header->engine == ENGINE_SIM)
        text_appendf(out, ", seed %" PRIu64, header->seed);
    text_appendf(out, ": %d node%s, %s\n", header->cluster.node_count,
                 plural(header->cluster.node_count), compact_timestamp(run->result.end_us).data);
}

/* Returns the time of the first failure, if any.  Otherwise returns the end of the run if an outage
 * is ongoing, or else the start of the longest outage. */
static int64_t find_focus_us(const struct run_result *result) {
    const struct summary *summary = &result->verdict.summary;
    if (result->failure_count > 0)
        return result->failures[0].event.t_us;
    return summary->is_ongoing[SUMMARY_DOWNTIME] ? result->end_us : summary->longest_outage.from_us;
}

/* Returns how many lines of the brief output remain for the incident summary. */
static int count_free_lines(struct trace_check *self, const struct entry *entry) {
    enum { SETUP_AND_BUSY_LINES = 2 };
    struct document document = {};
    entry_blocks_add(&document, entry, FOR_TERMINAL);

    const int lines = SHORT_REPORT_LINES_MAX - SETUP_AND_BUSY_LINES - self->tolerated_count -
                      terminal_count_lines(&document);
    document_free(&document);
    return lines > INCIDENT_LINES_MIN ? lines : INCIDENT_LINES_MIN;
}

static void append_incident(struct trace_check *self, struct entry *entry, struct text *out) {
    text_append(out, self->tolerated);
    describe_setup(&self->run, out);

    if (self->request->output.audience == FOR_VERBOSE)
        explain_incident_append_all(self->record, out);
    else
        explain_incident_append_around(self->record, find_focus_us(&self->run.result),
                                       count_free_lines(self, entry), out);

    results_json_add_members(self->results, entry, explain_incident_write_json, self->record);
}

/* Appends the incident summary, or the answer to the query, to the entry's failures. */
static enum err add_details(struct trace_check *self, struct entry *entry, struct err_info *info) {
    const size_t bytes = strlen(entry->incident) + EXPLAIN_INCIDENT_BYTES + EXPLAIN_QUERY_BYTES;
    char *memory = xmalloc(bytes);

    struct text lines = text_init(memory, bytes);
    text_append(&lines, entry->incident);

    enum err err = ERR_NONE;
    if (self->request->query != NULL)
        err = explain_query_execute(&self->history, entry->duration_us, self->request->query,
                                    &lines, info);
    else
        append_incident(self, entry, &lines);

    entry->incident = results_copy_string(self->results, lines.data);
    free(memory);
    return err;
}

/* Returns true if the trace can be described.  A trace with missing lines cannot pass, but can be
 * described. */
static bool is_reportable(const struct campaign_run *run) {
    const struct trace_source *trace = run->spec.recording;
    return run->result.cause != CAUSE_ERROR ||
           (run->result.err == ERR_TRACE && trace != NULL && trace->has_verdict);
}

/* Adds the trace's results entry.  An error in the trace is recorded in the entry.  A returned
 * error aborts the command. */
static enum err report_trace(struct trace_check *self, struct reporter *reporter,
                             struct err_info *info) {
    const struct traces_request *request = self->request;
    struct run_result *result = &self->run.result;
    const bool is_read = is_reportable(&self->run);
    const bool has_details = is_read && (wants_incident(request) || request->query != NULL);

    if (result->cause == CAUSE_ERROR)
        (void)diagnostics_report(result->err, &result->info);
    if (has_details)
        result->details.incident = (struct incident_summary){};

    struct entry *entry = run_entry_add(self->results, &self->run, self->run.name);

    entry->is_measured = is_read; /* even if the run was interrupted */
    const enum err err = has_details ? add_details(self, entry, info) : ERR_NONE;
    if (err != ERR_NONE)
        return err;

    if (is_read && wants_timeline(request)) {
        entry->record = self->record;
        self->record = NULL;
    }

    reporter_add(reporter, entry, NULL);
    return ERR_NONE;
}

/* ---- all traces ---- */

static enum err explain_next(struct explain_input *input, const struct traces_request *request,
                             struct reporter *reporter, struct err_info *info) {
    struct trace_check *self = xcalloc(1, sizeof *self);
    struct campaign_run *run = &self->run;
    self->request = request;
    self->results = &reporter->results;
    self->tolerated = "";
    run->order.position = self->results->runs_executed++;
    run->spec.header.subject = &subject_builtin; /* fallback if the header is unreadable */

    struct trace_source trace;
    struct err_info open_error = {};
    enum err err =
        explain_input_open_next_trace(input, &trace, &run->spec.source_name, &open_error);
    text_copy(run->name, sizeof run->name, run->spec.source_name);
    if (err == ERR_NONE && !run_header_check_limits(request->limits, &trace.header, info)) {
        err = ERR_USAGE;
    } else {
        if (err == ERR_NONE)
            check_trace(self, &trace);
        else
            run_result_from_error(err, &open_error, &run->result);

        err = report_trace(self, reporter, info);
    }

    trace_source_close(&trace);
    history_close(&self->history);
    run_record_free(self->record);
    free(self);
    return err;
}

int explain_traces(struct explain_input *input, const struct traces_request *request) {
    struct reporter reporter;
    const int code = reporter_open(&reporter, &scenario_results, &request->output);
    if (code != EXIT_PASS)
        return code;

    struct err_info info = {};
    enum err err = ERR_NONE;
    while (err == ERR_NONE && explain_input_has_trace(input))
        err = explain_next(input, request, &reporter, &info);
    if (err == ERR_NONE)
        return reporter_close(&reporter);

    results_free(&reporter.results);
    return diagnostics_report(err, &info);
}
