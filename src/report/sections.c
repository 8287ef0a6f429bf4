/* The sections shared by all reports.  They use the same text as the dashboard for incidents,
 * commands and metrics. */
#include "report/sections.h"

#include <inttypes.h>

#include "core/base/calendar.h"
#include "core/base/error.h"
#include "core/base/text.h"
#include "core/election/rules.h"
#include "core/checker/unchecked.h"
#include "core/checker/verdict.h"
#include "core/scenario/setting.h"
#include "core/describe/event_text.h"
#include "core/describe/incident.h"
#include "core/describe/incident_text.h"
#include "core/describe/compact.h"
#include "core/trace/command.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/property.h"
#include "core/trace/subject.h"
#include "core/trace/summary.h"
#include "report/captions.h"
#include "report/command_line.h"
#include "report/document.h"
#include "report/phrases.h"
#include "report/run_record.h"
#include "report/subject_report.h"
#include "report/timeline.h"
#include "runtime/io/version.h"
#include "runtime/threads/sys.h"

/* ---- title and verdict ---- */

void sections_add_broken_rules(struct document *document, struct rule_set broken) {
    for (enum rule rule = 0; rule < RULE_COUNT; rule++) {
        if (rule_is_broken(broken, rule))
            document_add(document, BLOCK_PARAGRAPH,
                         "The rule %s was switched off on purpose, so %s. This is not how the "
                         "election normally works. A test that passes may only have missed the "
                         "situation that the rule is for.",
                         rule_table[rule].name, rule_table[rule].change);
    }
}

void sections_add_title(struct document *document, const char *title, const char *description) {
    struct text date = text_local(32);
    calendar_append_date(&date, sys_wall_clock_us(), DATE_WITH_YEAR);
    document_add(document, BLOCK_TITLE, "%s", title);
    document_add(document, BLOCK_NOTE,
                 "%s%sThe report was written on %s by %s, a test bench for leader elections.",
                 description, description[0] != '\0' ? " " : "", date.data, program_version);
}

void sections_add_run_title(struct document *document, const struct trace_header *header) {
    const struct report_phrases phrases = phrases_of(header);
    struct text title = text_local(2 * PROGRAM_BYTES);
    if (header->scenario[0] != '\0')
        text_appendf(&title, "%s: a test of ", header->scenario);
    else
        text_append(&title, "A test of ");

    text_appendf(&title, "%s", phrases.name);
    sections_add_title(document, title.data, phrases.description);
    sections_add_broken_rules(document, header->cluster.broken_rules);
}

enum tone sections_verdict_tone(int exit_code) {
    if (exit_code == EXIT_VIOLATED)
        return TONE_BAD;

    return exit_code == EXIT_PASS ? TONE_GOOD : TONE_WARNING;
}

void sections_add_verdict(struct document *document, int exit_code, const char *reason) {
    document_add_with_tone(document, BLOCK_VERDICT, sections_verdict_tone(exit_code), "%s\t%s",
                           verdict_label(exit_code), reason);

    if (exit_code == EXIT_INCONCLUSIVE)
        document_add(document, BLOCK_PARAGRAPH,
                     "This result is incomplete: no failure was confirmed, but not everything "
                     "could be checked, so the metrics may be inaccurate.");
}

void sections_add_unchecked(struct document *document, const struct unchecked *unchecked) {
    for (enum property property = 0; property < PROPERTY_COUNT; property++) {
        const enum unchecked_reason reason = unchecked->reason[property];
        if (reason == UNCHECKED_NONE)
            continue;

        /* An unset limit leaves no gap in the result, since all metrics are there. */
        if (reason == UNCHECKED_NEEDS_STABLE)
            document_add(document, BLOCK_NOTE,
                         "This test did not check that a leader keeps leadership while it reaches "
                         "a majority (--stable does).");
        else if (reason != UNCHECKED_NEEDS_RECOVER && reason != UNCHECKED_NEEDS_OVERLAP)
            document_add(document, BLOCK_NOTE, "This test could not check that %s (%s).",
                         property_info(property)->help,
                         reason == UNCHECKED_CUSTOM && unchecked->custom->report_text != NULL
                             ? unchecked->custom->report_text
                             : unchecked_text(unchecked, reason));
    }
}

/* ---- metrics ---- */

static const char *metric_title(enum summary_metric metric) {
    static const char *const titles[SUMMARY_METRIC_COUNT] = { "Failover time", "Downtime",
                                                              "Split brain", "Lost writes" };
    return titles[metric];
}

static bool is_above_zero(const struct summary *summary, enum summary_metric metric) {
    return summary_value(summary, metric) > 0 ||
           (metric < SUMMARY_TIME_METRIC_COUNT && summary->is_ongoing[metric]);
}

void sections_add_overlap_note(struct document *document, const struct summary *summary,
                               const struct trace_header *header) {
    if (summary->is_split_instantaneous) {
        document_add_with_tone(document, BLOCK_PARAGRAPH, TONE_STRONG,
                               "Two nodes claimed to lead concurrently, but the time in which both "
                               "acted as the leader is 0.");
        return;
    }

    const bool is_split = is_above_zero(summary, SUMMARY_SPLIT_BRAIN);
    if (summary->claim_overlap_us == 0 || (is_split && !summary_has_excess_claims(summary)))
        return;

    const char *meaning = phrases_of(header).harmless_overlap;
    if (summary->split_brain_us == SUMMARY_UNMEASURED)
        meaning = "It is unknown whether both could commit.";
    else if (is_split)
        meaning = "Only the time in which both acted as the leader counts as split brain.";
    document_add_with_tone(document, BLOCK_PARAGRAPH, TONE_STRONG, "%s for %s. %s",
                           summary->is_multi_primary ? "Two sides claimed to lead"
                                                     : "Two nodes claimed to lead",
                           summary_time(summary->claim_overlap_us).data, meaning);
}

void sections_add_busy_note(struct document *document, enum block_kind kind,
                            const struct summary *summary) {
    struct text busy = text_local(300);
    summary_describe_busy(summary, &busy);
    if (busy.length == 0 || document->has_busy_note)
        return;

    document_add_with_tone(document, kind, TONE_WARNING, "%s", busy.data);
    document->has_busy_note = true;
}

static void add_metric(struct document *document, const struct summary *summary,
                       enum summary_metric metric, const char *title, const char *meaning) {
    struct text value = text_local(100);
    const struct short_text cell = summary_cell(summary, metric);
    const bool is_damage = metric >= SUMMARY_SPLIT_BRAIN && is_above_zero(summary, metric);
    enum tone tone = is_damage ? TONE_BAD : TONE_PLAIN;
    const bool is_measured = summary_value(summary, metric) != SUMMARY_UNMEASURED;

    if (!is_measured && metric == SUMMARY_FAILOVER && summary_needed_no_failover(summary)) {
        summary_describe_metric(summary, metric, &value);
    } else if (!is_measured && metric == SUMMARY_FAILOVER &&
               summary->leadership == LEADERSHIP_VACANT) {
        text_append(&value, cell.data);
    } else if (!is_measured) {
        text_append(&value, "not measured");
        tone = TONE_WARNING;
    } else if (metric == SUMMARY_LOST_WRITES) {
        text_appendf(&value, "%s of %s", cell.data, short_count(summary->acknowledged_writes).data);
    } else if (summary->is_busy[metric]) {
        text_appendf(&value, "%s" SUMMARY_BUSY_MARK,
                     summary_time(summary_value(summary, metric)).data);
        tone = is_damage ? TONE_BAD : TONE_WARNING;
    } else if (summary->is_ongoing[metric]) {
        text_append(&value, summary_time(summary_value(summary, metric)).data);
    } else if (metric == SUMMARY_SPLIT_BRAIN && summary->is_split_instantaneous) {
        text_append(&value, "0 s"); /* explained by sections_add_overlap_note() */
    } else {
        text_append(&value, summary_value(summary, metric) == 0 ? "none" : cell.data);
    }

    if (metric < SUMMARY_TIME_METRIC_COUNT && summary->is_ongoing[metric])
        text_append(&value, " (" SUMMARY_ONGOING ")");

    if (metric == SUMMARY_DOWNTIME && summary_downtime_is_provisional(summary)) {
        text_append(&value, " so far");
        tone = TONE_WARNING;
    }

    document_add_with_tone(document, BLOCK_METRIC, tone, "%s\t%s\t%s", title, value.data, meaning);
}

void sections_add_metrics(struct document *document, const struct summary *summary,
                          const struct trace_header *header) {
    const struct subject_report *report = subject_report_of(header->subject);
    const struct report_phrases phrases = phrases_of(header);
    const enum summary_metric end =
        phrases.omits_lost_writes ? SUMMARY_TIME_METRIC_COUNT : SUMMARY_METRIC_COUNT;
    for (enum summary_metric metric = 0; metric < end; metric++)
        add_metric(document, summary, metric, metric_title(metric), phrases.definition[metric]);

    const struct summary app_summary = summary_of_app(summary);
    if (summary->app.is_measured)
        add_metric(
            document, &app_summary, SUMMARY_DOWNTIME, "App downtime",
            "The total time in which the application was not served, or was below its baseline.");

    struct text jobs = text_local(100);
    summary_describe_jobs(summary, " and ", &jobs);
    if (summary->app.has_jobs)
        document_add(document, BLOCK_PARAGRAPH, "The application had %s.", jobs.data);

    sections_add_busy_note(document, BLOCK_PARAGRAPH, summary);
    if (report->add_notes != NULL)
        report->add_notes(document, summary, header);
    else
        sections_add_overlap_note(document, summary, header);
}

void sections_add_store_metrics(struct document *document, const struct summary *store,
                                const struct trace_header *header) {
    const struct report_phrases phrases = phrases_of(header);

    document_add(document, BLOCK_HEADING, "The store itself");
    for (enum summary_metric metric = 0; metric < SUMMARY_METRIC_COUNT; metric++)
        add_metric(document, store, metric, metric_title(metric), phrases.store_definition[metric]);

    if (store->lost_writes == SUMMARY_UNMEASURED)
        document_add(document, BLOCK_PARAGRAPH, "Whether the store lost writes was not checked.");
}

void sections_add_metrics_line(struct document *document, const struct summary *summary,
                               const struct trace_header *header) {
    struct text line = text_local(300);
    summary_describe(summary, SUMMARY_WITH_LOST, &line);
    document_add_with_tone(document, BLOCK_PARAGRAPH, TONE_STRONG, "%s", line.data);
    sections_add_busy_note(document, BLOCK_PARAGRAPH, summary);
    sections_add_overlap_note(document, summary, header);
}

void sections_add_metric_definitions(struct document *document, const struct trace_header *header) {
    const struct report_phrases phrases = phrases_of(header);
    for (enum summary_metric metric = 0; metric < SUMMARY_METRIC_COUNT; metric++)
        document_add(document, BLOCK_TERM, "%s\t%s", metric_title(metric),
                     phrases.definition[metric]);

    if (phrases.precision != NULL)
        document_add(document, BLOCK_NOTE, "%s", phrases.precision);
}

/* ---- history of a run ---- */

void sections_add_timeline(struct document *document, const struct run_record *record,
                           int64_t until_us) {
    if (record->state.event_count == 0) {
        document_add(document, BLOCK_PARAGRAPH, "The run ended before anything happened.");
        return;
    }

    document_add_plots(document,
                       (struct timeline_window){ &record->timeline, record->from_us, until_us });
    if (record->from_us > 0)
        document_add(document, BLOCK_NOTE,
                     "The beginning of the run exceeded the memory limit (--set memory). The "
                     "metrics include it, but the timeline and the incident summary do not.");
}

/* Adds a placeholder row if the list has dropped items just before item `index`. */
static void add_gap(struct document *document, const struct record_list *list, int index) {
    if (index == RECORD_LIST_MAX / 2 && list->dropped_count > 0)
        document_add(document, BLOCK_ROW, "…\t%s rows are left out here.",
                     short_count(list->dropped_count).data);
}

static bool is_failure(const struct event *action) {
    return (action->kind == EVENT_EXPECT && !action->met) ||
           (action->kind == EVENT_VIOLATION && !action->expected);
}

void sections_add_actions(struct document *document, const struct run_record *record) {
    int count;
    const struct event *action = run_record_actions(record, &count);
    if (count == 0) {
        document_add(document, BLOCK_PARAGRAPH, "Nothing was done to the cluster.");
        return;
    }

    document_add(document, BLOCK_LOG, ">Time\tCommand or check\t~What it did");
    for (int i = 0; i < count; i++) {
        const struct command *command = &action[i].command;
        struct text description = text_local(600), effect = text_local(600);
        enum tone tone = is_failure(&action[i]) ? TONE_BAD : TONE_PLAIN;

        if (action[i].kind == EVENT_COMMAND) {
            caption_append_command(command, &record->header, &description);
            tone = command_disturbs(command) ? TONE_STRONG : TONE_PLAIN;
            caption_describe_command(command, run_record_context(record, i), &record->header,
                                     &effect);
        } else {
            event_describe(&action[i], &record->header.cluster, &description);
        }

        if (action[i].kind == EVENT_VIOLATION && action[i].property < PROPERTY_COUNT)
            text_appendf(&effect, "This is the check that %s.",
                         phrases_of(&record->header).check[action[i].property]);

        add_gap(document, &record->actions, i);
        document_add_with_tone(document, BLOCK_ROW, tone, "%s\t%s\t%s",
                               compact_timestamp(action[i].t_us).data, description.data,
                               effect.data);
    }
}

static enum tone step_tone(const struct incident_step *step) {
    if (incident_step_has_flag(step, IS_HIGHLIGHTED))
        return TONE_BAD;
    return incident_step_is_cause(step) ? TONE_STRONG : TONE_PLAIN;
}

static void add_incident(struct document *document, const struct run_record *record) {
    int count;
    const struct incident_step *step = run_record_steps(record, &count);
    if (count == 0) {
        document_add(document, BLOCK_PARAGRAPH, "There were no incidents.");
        return;
    }

    document_add_text(document, BLOCK_LOG, TONE_PLAIN, ">Time\tWhat happened");
    for (int i = 0; i < count; i++) {
        struct text description = text_local(INCIDENT_SENTENCE_BYTES);
        add_gap(document, &record->steps, i);
        incident_step_describe(&step[i], INCIDENT_FULL, &description);
        if (step[i].kind == INCIDENT_WRITE_REFUSED)
            text_append(&description,
                        " (the resource is a simulated store to which each leader writes)");
        document_add_with_tone(document, BLOCK_ROW, step_tone(&step[i]), "%s\t%s",
                               compact_timestamp(step[i].t_us).data, description.data);
    }
}

void sections_add_history(struct document *document, const struct run_record *record) {
    document_add(document, BLOCK_HEADING, "Timeline");
    sections_add_timeline(document, record, record->timeline.end_us);

    document_add(document, BLOCK_HEADING, "What was done");
    sections_add_actions(document, record);

    document_add(document, BLOCK_HEADING, "Incident summary");
    add_incident(document, record);
}

void sections_add_collapsed_history(struct document *document, const struct run_record *record) {
    document_add(document, BLOCK_FOLD, "What was done, and the incident summary");
    sections_add_actions(document, record);
    add_incident(document, record);
    document_add(document, BLOCK_FOLD_END, "%s", "");
}

/* ---- settings ---- */

void sections_add_setting_rows(struct document *document, const struct trace_header *header) {
    const struct report_phrases phrases = phrases_of(header);
    struct settings settings;
    settings_from_header(header, &settings);

    for (enum setting setting = 0; setting < settings_count(); setting++) {
        if (!settings_have(&settings, setting) || phrases.setting[setting] == NULL)
            continue;

        struct text value = text_local(COMMAND_LINE_BYTES);
        setting_describe_value(&settings, setting, &value);
        document_add(document, BLOCK_ROW, "%s\t%s\t%s", setting_name(setting), value.data,
                     phrases.setting[setting]);
    }
}

void sections_add_settings_table(struct document *document, const struct run_record *record) {
    const struct trace_header *header = &record->header;
    const struct subject_report *report = subject_report_of(header->subject);
    document_add(document, BLOCK_TABLE, "Name\tValue\t~Meaning");
    document_add(document, BLOCK_ROW, "test bench\t%s", header->tool_version);

    if (report->add_settings != NULL)
        report->add_settings(document, record);
    else
        sections_add_setting_rows(document, header);
}
