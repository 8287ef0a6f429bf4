/* Formats the text and the JSON members of a run's entry. */
#include "campaign/run_entry.h"

#include <inttypes.h>
#include <stdlib.h>

#include "campaign/campaign.h"
#include "campaign/results.h"
#include "campaign/results_json.h"
#include "campaign/run.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/election/quorum.h"
#include "core/checker/unchecked.h"
#include "core/checker/verdict.h"
#include "core/scenario/scenario.h"
#include "core/describe/incident_text.h"
#include "core/describe/compact.h"
#include "core/trace/availability.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/property.h"
#include "core/trace/summary.h"
#include "report/subject_report.h"
#include "report/incident_summary.h"
#include "runtime/io/writer.h"
#include "runtime/session/session.h"
#include "runtime/threads/memory.h"

enum { TEXT_BYTES = 32768 };

static int stored_failure_count(const struct run_result *result) {
    return result->failure_count < RUN_FAILURES_MAX ? result->failure_count : RUN_FAILURES_MAX;
}

/* Returns true if an error or a signal left the run without a verdict. */
static bool is_aborted(const struct run_result *result) {
    return result->cause == CAUSE_ERROR || result->cause == CAUSE_INTERRUPTED ||
           (result->cause == CAUSE_BUSY_MACHINE && result->err != ERR_NONE);
}

static struct finished_run finished_run_of(const struct campaign_run *run) {
    const struct run_result *result = &run->result;

    return (struct finished_run){
        .header = &run->spec.header,
        .summary = &result->verdict.summary,
        .store = &result->verdict.store,
        .private_state = result->details.private_data,
        .end_us = result->end_us,
        .exit_code = result->verdict.exit,
        .violated = result->leader_wait_timed_out ? PROPERTY_COUNT : result->property,
    };
}

static void end_line(struct text *out) {
    if (out->length > 0 && out->data[out->length - 1] != '\n')
        text_append_char(out, '\n');
}

static void append_line(struct text *out, const char *line) {
    end_line(out);
    text_appendf(out, "%s", line);
    end_line(out);
}

/* ---- failures ---- */

void run_failure_describe(const struct run_failure *failure, const struct run_spec *spec,
                          struct text *out) {
    const struct event *event = &failure->event;
    if (spec->recording != NULL)
        text_appendf(out, "%s:%" PRIu64 ":1: ", text_excerpt(spec->source_name, 120),
                     failure->trace_line);
    else if (event->kind == EVENT_EXPECT && spec->source_name != NULL)
        text_appendf(out, "%s:%" PRIu32 ":%" PRIu32 ": ", text_excerpt(spec->source_name, 100),
                     event->scenario_line, failure->column);

    if (event->kind == EVENT_EXPECT) {
        if (spec->recording != NULL)
            text_append(out, "failed in the recorded run: ");
        else
            text_appendf(out, "failed at %s: ", compact_timestamp(event->t_us).data);

        struct text statement = text_local(RUN_LINE_BYTES);
        event_append_statement(event->statement, &spec->header.cluster.timers, &statement);
        text_appendf(out, "%s", statement.data);
        return;
    }

    text_appendf(out, "violated at %s: %s", compact_timestamp(event_violation_start_us(event)).data,
                 event->detail);
    if (spec->recording == NULL)
        text_appendf(out, " (trace line %" PRIu64 ")", failure->trace_line);
}

int64_t run_failure_replay_time_us(const struct run_result *result) {
    if (result->failure_count == 0)
        return result->end_us;

    return (result->failures[0].event.t_us / US_PER_MS + 1) * US_PER_MS;
}

/* Returns true for a violation that means data loss.  The reason or a note already reports lost
 * writes, so such failures are listed only in the details. */
static bool is_data_loss(const struct run_failure *failure) {
    return failure->cause == CAUSE_VIOLATION &&
           (property_info(failure->event.property)->traits & GUARDS_DATA) != 0;
}

/* Appends the scenario's requirements beyond a correct election. */
static void describe_requirements(const struct campaign_run *run, struct text *out) {
    const struct scenario *scenario = run->spec.scenario;
    if (scenario == NULL || run->result.verdict.exit != EXIT_VIOLATED)
        return;

    if (run->result.cause != CAUSE_EXTRA_REQUIREMENT &&
        run->spec.header.subject->speaks_node_protocol && scenario->intended_for[0] != '\0')
        text_appendf(out, "%s applies to %s\n", scenario->settings.name, scenario->intended_for);

    for (int i = 0; i < scenario->extra_count; i++) {
        if ((run->result.unmet_requirements >> i & 1) != 0)
            text_appendf(out, "this scenario also requires %s\n", scenario->extras[i].text);
    }
}

static void describe_incident(const struct campaign_run *run, struct text *out) {
    const struct run_result *result = &run->result;

    for (int i = 0; i < stored_failure_count(result); i++) {
        if (!is_data_loss(&result->failures[i]))
            run_failure_describe(&result->failures[i], &run->spec, out);
        end_line(out);
    }
    if (result->failure_count > RUN_FAILURES_MAX)
        text_appendf(out, "... and %d more\n", result->failure_count - RUN_FAILURES_MAX);

    describe_requirements(run, out);
    text_append(out, result->info.text);
    end_line(out);

    for (int i = 0;; i++) {
        struct text line = text_local(INCIDENT_SENTENCE_BYTES);
        if (!incident_summary_append_line(&result->details.incident, i, &line))
            return;
        append_line(out, line.data);
    }
}

/* ---- reason, notes and details ---- */

static void describe_reason(const struct campaign_run *run, struct text *out) {
    const struct run_result *result = &run->result;
    const char *file = run->spec.recording == NULL ? run->spec.source_name : NULL;

    if (result->cause == CAUSE_TRUNCATED_TRACE)
        text_append(out, "the trace is incomplete; no violation up to its end");
    else if (result->cause == CAUSE_EXTRA_REQUIREMENT)
        text_append(out, ONLY_EXTRAS_FAILED);
    else if (!is_aborted(result))
        text_append(out, verdict_reason(&result->verdict, file).data);
    else if (result->verdict.exit > EXIT_SIGNAL_BASE)
        text_appendf(out, "ended by signal %d", result->verdict.exit - EXIT_SIGNAL_BASE);
    else if (result->err != ERR_NONE)
        text_append(out, result->info.text);
    else
        text_append(out, "the run was stopped");

    const bool is_rejected = result->verdict.exit == EXIT_USAGE && !result->has_started;
    if (is_aborted(result) && !is_rejected && result->verdict.counts.expectations_unreached > 0) {
        text_append(out, "; ");
        verdict_describe_expectations(&result->verdict.counts, out);
    }
}

static void describe_unchecked(const struct unchecked *unchecked, struct text *out) {
    for (enum unchecked_reason reason = UNCHECKED_NONE + 1; reason < UNCHECKED_COUNT; reason++) {
        struct text line = text_local(RUN_LINE_BYTES);
        unchecked_describe_reason(unchecked, reason, &line);
        if (line.length > 0)
            text_appendf(out, "not checked: %s\n", line.data);
    }
}

/* Appends the subject's own notes and details.  `details` may be NULL. */
static void append_subject_notes(const struct campaign_run *run, struct text *notes,
                                 struct text *details) {
    const struct subject_report *report = subject_report_of(run->spec.header.subject);
    const struct finished_run finished = finished_run_of(run);

    end_line(notes);
    if (report->describe_result != NULL && run->spec.collects_details)
        report->describe_result(&finished, notes, details);
    end_line(notes);
}

static void describe_notes(const struct campaign_run *run, struct text *out) {
    const struct run_result *result = &run->result;
    const struct verdict *verdict = &result->verdict;

    if (summary_has_excess_claims(&verdict->summary))
        summary_describe_claims(&verdict->summary, out);
    end_line(out);
    if (!verdict_reason_includes_writes(verdict) || result->cause == CAUSE_TRUNCATED_TRACE)
        summary_describe_writes(&verdict->summary, out);

    append_subject_notes(run, out, NULL);
    if (result->cause == CAUSE_NOT_CHECKED)
        describe_unchecked(&verdict->unchecked, out);
}

void run_describe_advice(const struct campaign_run *run, struct text *out) {
    const struct subject_report *report = subject_report_of(run->spec.header.subject);
    const struct finished_run finished = finished_run_of(run);
    if (report->append_advice != NULL && run->spec.collects_details)
        report->append_advice(
            &finished, run->result.cause == CAUSE_VIOLATION ? run->result.property : PROPERTY_COUNT,
            out);
}

void run_describe_explanation(const struct campaign_run *run, struct text *out,
                              struct text *advice) {
    const struct subject_report *report = subject_report_of(run->spec.header.subject);
    const struct finished_run finished = finished_run_of(run);
    if (report->explain != NULL && run->spec.collects_details)
        report->explain(&finished, out, advice);
}

static void describe_advice(const struct campaign_run *run, struct text *out) {
    struct text advice = text_local(RUN_LINE_BYTES);
    run_describe_advice(run, &advice);
    if (advice.length > 0)
        text_appendf(out, "advice: %s\n", advice.data);

    run_describe_explanation(run, out, out);
    if (run->result.verdict.counts.ended_early && run->result.verdict.exit != EXIT_VIOLATED)
        append_line(
            out, "`end` stopped the run early: the last fault may not have had its full effect.");
    append_line(out, verdict_caveat(&run->result.verdict));
    append_line(out, run->result.details.hint);
    append_line(out, run->result.details.ineffective_faults);
}

static void describe_counts(const struct trace_verdict *counts, uint64_t seed, struct text *out) {
    verdict_describe_expectations(counts, out);
    text_appendf(out, ", %" PRIu64 " violation%s", counts->violations, plural(counts->violations));
    text_appendf(out, ", %" PRIu64 " election%s", counts->elections, plural(counts->elections));
    text_appendf(out, ", %" PRIu64 " event%s", counts->events, plural(counts->events));
    text_appendf(out, ", seed %" PRIu64 "\n", seed);
}

static void describe_details(const struct campaign_run *run, struct text *out) {
    const struct run_result *result = &run->result;
    const struct summary *summary = &result->verdict.summary;

    describe_counts(&result->verdict.counts, run->spec.header.seed, out);
    if (summary->failover_count > 1)
        text_appendf(out, "%" PRIu64 " failovers; the longest after a fault is shown\n",
                     summary->failover_count);
    if (summary->longest_outage.length_us > 0) {
        text_appendf(out, "longest outage %s", summary_longest_outage(summary).data);
        outage_describe(&summary->longest_outage, out);
        end_line(out);
    }

    summary_describe_claims(summary, out);
    append_subject_notes(run, out, out);
    describe_unchecked(&result->verdict.unchecked, out);

    for (int i = 0; i < stored_failure_count(result); i++) {
        if (is_data_loss(&result->failures[i]))
            run_failure_describe(&result->failures[i], &run->spec, out);
        end_line(out);
    }
}

/* ---- JSON members ---- */

static void write_setup(const struct run_spec *spec, struct writer *out) {
    const struct trace_header *header = &spec->header;

    writer_put(out, "file", spec->source_name);
    writer_put(out, "engine", engine_name(header->engine));
    writer_put(out, "nodes", header->cluster.node_count);
    writer_put(out, "quorum", quorum_table[header->cluster.policy].name);
    if (header->subject->runs_command)
        writer_put(out, "program", header->programs.command);
}

static void write_counts(const struct trace_verdict *counts, struct writer *out) {
    writer_begin(out, "expectations", '{');
    writer_put(out, "met", counts->expectations_met);
    writer_put(out, "failed", counts->expectations_failed);
    if (counts->expectations_unreached > 0) {
        writer_put(out, "not_reached", counts->expectations_unreached);
        writer_put(out, "total", verdict_expectation_count(counts));
    }
    writer_end(out);

    writer_put(out, "violations", counts->violations);
    writer_put(out, "elections", counts->elections);
    writer_put(out, "events", counts->events);
    if (counts->ended_early)
        writer_put(out, "cut_short", counts->ended_early);
}

static void write_unchecked(const struct unchecked *unchecked, struct writer *out) {
    writer_begin(out, "not_checked", '[');

    for (enum property property = 0; property < PROPERTY_COUNT; property++) {
        if (unchecked->reason[property] == UNCHECKED_NONE)
            continue;
        writer_begin(out, NULL, '{');
        writer_put(out, "property", property_name(property));
        writer_put(out, "reason", unchecked_text(unchecked, unchecked->reason[property]));
        writer_end(out);
    }

    writer_end(out);
}

static void write_failures(const struct campaign_run *run, struct writer *out) {
    const struct incident_summary *incident = &run->result.details.incident;

    writer_begin(out, "failures", '[');
    for (int i = 0; i < stored_failure_count(&run->result); i++) {
        struct text line = text_local(2 * RUN_LINE_BYTES);
        run_failure_describe(&run->result.failures[i], &run->spec, &line);
        writer_put(out, NULL, line.data);
    }
    writer_end(out);
    if (incident->count == 0)
        return;

    writer_begin(out, "incident", '[');
    for (int i = 0; i < incident->count; i++)
        incident_step_write_json(&incident->steps[i], out);
    writer_end(out);
    writer_put(out, "incident_omitted", incident->omitted_count);
}

static void write_extra_json(const void *context, struct writer *out) {
    const struct campaign_run *run = context;
    const struct run_result *result = &run->result;
    const struct subject_report *report = subject_report_of(run->spec.header.subject);
    const struct finished_run finished = finished_run_of(run);

    write_setup(&run->spec, out);
    write_counts(&result->verdict.counts, out);

    /* Unlike the summary, these metrics include every leadership claim and the first election. */
    if (!report->omits_role_outages) {
        writer_put(out, "longest_leaderless_us", result->availability.longest_leaderless.length_us);
        writer_put(out, "longest_leaderless_from_us",
                   result->availability.longest_leaderless.from_us);
        writer_put(out, "claim_overlap_us", result->availability.overlap_us);
    }

    if (report->write_result != NULL && run->spec.collects_details)
        report->write_result(&finished, out);
    write_unchecked(&result->verdict.unchecked, out);
    if (result->details.hint[0] != '\0')
        writer_put(out, "hint", result->details.hint);
    if (result->details.ineffective_faults[0] != '\0')
        writer_put(out, "idle_faults", result->details.ineffective_faults);
    write_failures(run, out);
}

/* ---- the entry ---- */

typedef void run_describer(const struct campaign_run *run, struct text *out);

static const char *format_text(struct results *results, const struct campaign_run *run,
                               run_describer *describe) {
    struct text text = text_local(TEXT_BYTES);

    describe(run, &text);
    return results_copy_string(results, text.data);
}

static void add_descriptions(struct results *results, const struct campaign_run *run,
                             struct entry *entry) {
    results_add_lines(results, &entry->notes, format_text(results, run, describe_notes));
    results_add_other_lines(results, &entry->details, format_text(results, run, describe_details),
                            entry->notes);

    entry->advice = format_text(results, run, describe_advice);
    if (entry->exit_code != EXIT_PASS)
        entry->incident = format_text(results, run, describe_incident);
}

static void add_quotes(struct results *results, const struct campaign_run *run,
                       struct entry *entry) {
    const struct subject_report *report = subject_report_of(run->spec.header.subject);
    if (report->quote_logs == NULL || !run->spec.collects_details)
        return;

    const struct finished_run finished = finished_run_of(run);
    struct text quotes = text_local(ENTRY_QUOTES_BYTES), advice = text_local(ENTRY_QUOTES_BYTES);
    report->quote_logs(&finished, &quotes, &advice);
    entry->log_excerpts = results_copy_string(results, quotes.data);
    entry->log_advice = results_copy_string(results, advice.data);
}

void run_entry_add_setup(struct results *results, const struct campaign_run *run,
                         struct entry *entry) {
    const struct subject_report *report = subject_report_of(run->spec.header.subject);
    if (report->describe_setup == NULL || !run->spec.collects_details)
        return;

    const struct finished_run finished = finished_run_of(run);
    struct text lines = text_local(TEXT_BYTES), altered = text_local(TEXT_BYTES);
    report->describe_setup(&finished, &lines, &altered);
    results_add_lines(results, &results->setup, lines.data);
    results_add_lines(results, &results->altered_settings, altered.data);
    if (entry != NULL) {
        results_add_lines(results, &entry->setup, lines.data);
        entry->altered_settings = results_copy_string(results, altered.data);
    }
}

struct entry *run_entry_add(struct results *results, const struct campaign_run *run,
                            const char *group) {
    const struct run_result *result = &run->result;
    struct entry *entry = results_add(results, run->name, group);

    entry->order = run->order;
    entry->seed = run->spec.header.seed;
    entry->scenario = run->spec.scenario;
    entry->exit_code = result->verdict.exit;
    entry->cause = result->cause;
    entry->duration_us = result->end_us;
    entry->summary = result->verdict.summary;
    entry->has_store_summary = result->verdict.has_store;
    entry->store_summary = result->verdict.store;
    entry->unchecked = result->verdict.unchecked;
    entry->is_measured = !is_aborted(result);

    entry->reason = format_text(results, run, describe_reason);
    add_quotes(results, run, entry);
    run_entry_add_setup(results, run, entry);
    results_json_add_members(results, entry, write_extra_json, run);
    if (entry->is_measured) {
        add_descriptions(results, run, entry);
        results_add_checked(results, &entry->unchecked);
    }

    return entry;
}

struct entry *run_entry_add_session(struct results *results, struct session *session,
                                    int64_t now_us, const char *name) {
    struct campaign_run *run = xcalloc(1, sizeof *run);
    run->spec = (struct run_spec){ .header = session->header, .collects_details = true };
    text_copy(run->name, sizeof run->name, name);
    session_count_unreached(session);
    run_result_from_monitor(&session->monitor, now_us, &run->result);

    struct entry *entry = run_entry_add(results, run, name);
    free(run);
    return entry;
}
