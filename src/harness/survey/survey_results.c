/* Formats a survey: its table, a note for each row that did not pass, and the worst result. */
#include "harness/survey/survey_results.h"

#include <ctype.h>
#include <string.h>

#include "campaign/entry_blocks.h"
#include "campaign/table.h"
#include "core/base/error.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/checker/verdict.h"
#include "core/trace/summary.h"
#include "report/document.h"
#include "report/reproduce.h"
#include "report/run_record.h"
#include "report/sections.h"
#include "report/subject_report.h"
#include "systems/subject/scenario/faults.h"

#define OUTAGE_MIN_US (100 * US_PER_MS) /* a smaller difference does not show in the table */
enum { ROW_BYTES = 4000, PRINTED_BYTES = 16000, NAME_COLS_MAX = 80 };

/* ---- the conclusion ---- */

/* Returns true if the result is independent of any fault.  Such a failure may explain those of the
 * other rows. */
static bool is_without_fault(const struct entry *entry) {
    return text_equal(entry->group, SURVEY_NO_FAULT) ||
           entry->metrics[SURVEY_FAILED_BY] == SURVEY_FAILED_BEFORE_FAULT;
}

static bool has_app_downtime(const struct entry *entry) {
    return summary_app_observed_us(&entry->summary.app) > 0;
}

/* Passing rows are compared by their longest outage, since some have several faults.  An outage
 * that no subject could avoid says nothing about this subject. */
static bool is_worse_pass(const struct entry *entry, const struct entry *other) {
    if (entry->summary.is_lower_bound != other->summary.is_lower_bound)
        return other->summary.is_lower_bound;
    if (has_app_downtime(entry) != has_app_downtime(other))
        return has_app_downtime(entry);
    return entry->metrics[SURVEY_OUTAGE_US] > other->metrics[SURVEY_OUTAGE_US];
}

static bool is_worse(const struct entry *entry, const struct entry *other) {
    if (entry->exit_code != other->exit_code)
        return exit_code_most_severe(other->exit_code, entry->exit_code) != other->exit_code;
    if (entry->exit_code != EXIT_PASS && is_without_fault(entry) != is_without_fault(other))
        return is_without_fault(entry);

    const int64_t failed_by = entry->metrics[SURVEY_FAILED_BY];
    if (failed_by != other->metrics[SURVEY_FAILED_BY])
        return failed_by > other->metrics[SURVEY_FAILED_BY];
    if (failed_by == SUMMARY_LOST_WRITES)
        return entry->summary.lost_writes > other->summary.lost_writes;
    if (failed_by == SURVEY_FAILED_BY_APP)
        return summary_app_observed_us(&entry->summary.app) >
               summary_app_observed_us(&other->summary.app);
    if (entry->exit_code == EXIT_PASS)
        return is_worse_pass(entry, other);

    const bool compares_split_brain =
        entry->exit_code == EXIT_VIOLATED &&
        table_rank(entry, SUMMARY_SPLIT_BRAIN) != table_rank(other, SUMMARY_SPLIT_BRAIN);
    const enum summary_metric metric =
        compares_split_brain ? SUMMARY_SPLIT_BRAIN : SUMMARY_DOWNTIME;
    return table_rank(entry, metric) > table_rank(other, metric);
}

const struct entry *survey_worst_entry(const struct results *results) {
    const struct entry *worst = NULL;
    for (size_t i = 0; i < results->count; i++) {
        const struct entry *entry = results->entries[i];
        if (!entry->is_skipped && entry->cause != CAUSE_INTERRUPTED &&
            (worst == NULL || is_worse(entry, worst)))
            worst = entry;
    }

    return worst;
}

/* Returns true if the downtime (the application's, if it had any) is a sum of several outages. */
static bool has_several_outages(const struct entry *entry) {
    const struct summary *summary = &entry->summary;
    const int64_t total_us =
        has_app_downtime(entry) ? summary_app_observed_us(&summary->app) : summary->downtime_us;
    const int64_t longest_us = entry->metrics[SURVEY_OUTAGE_US];
    return longest_us > 0 && total_us - longest_us >= OUTAGE_MIN_US;
}

static void describe_outage(const struct entry *entry, const char *fault, struct text *out) {
    const struct summary *summary = &entry->summary;
    const bool is_app = has_app_downtime(entry);
    const bool is_busy = is_app ? summary->app.is_busy : summary->is_busy[SUMMARY_DOWNTIME];
    const bool is_ongoing =
        is_app ? summary->app.is_ongoing : summary->is_ongoing[SUMMARY_DOWNTIME];

    text_appendf(
        out, "%s caused the longest outage%s, %s%s%s", fault, is_app ? " of your application" : "",
        is_ongoing || summary->is_lower_bound ? "at least " : "",
        summary_time(entry->metrics[SURVEY_OUTAGE_US]).data, is_busy ? SUMMARY_BUSY_MARK : "");
}

static void describe_lost_writes(const struct entry *entry, const char *fault, struct text *out) {
    text_append(out, fault);
    if (entry->fault_duration_us > 0)
        text_appendf(out, " of %s", table_format_fault_duration(entry->fault_duration_us).data);
    text_appendf(out, " lost %s acknowledged write%s",
                 summary_cell(&entry->summary, SUMMARY_LOST_WRITES).data,
                 plural((uint64_t)entry->summary.lost_writes));
}

static void describe_worst(const struct entry *worst, struct text *out) {
    const struct summary *summary = &worst->summary;
    const bool is_baseline = is_without_fault(worst);
    const char *fault =
        text_temp("%s %s", strspn(worst->group, "aeiou") > 0 ? "an" : "a", worst->group);

    if (worst->metrics[SURVEY_FAILED_BY] == SUMMARY_LOST_WRITES)
        describe_lost_writes(worst, fault, out);
    else if (worst->metrics[SURVEY_FAILED_BY] == SUMMARY_SPLIT_BRAIN)
        text_appendf(out, "%s caused %s of split brain", fault,
                     summary_cell(summary, SUMMARY_SPLIT_BRAIN).data);
    else if (worst->exit_code == EXIT_PASS && worst->metrics[SURVEY_OUTAGE_US] > 0)
        describe_outage(worst, is_baseline ? "the run without any fault" : fault, out);
    else if (worst->cause == CAUSE_NOT_STARTED || worst->exit_code == EXIT_USAGE)
        text_append(out, worst->reason);
    else if (worst->exit_code != EXIT_PASS && is_baseline)
        text_appendf(out, "without any fault, %s", worst->reason);
    else if (worst->exit_code != EXIT_PASS)
        text_appendf(out, "with %s, %s", fault, worst->reason);
    else if (summary->is_upper_bound)
        text_append(out, "no outage was longer than the usual gaps in the output");
    else
        text_append(out, "no downtime was seen");
}

/* Reports lost writes of the store even if the service passes. */
static void append_worst_of_store(const struct results *results, struct text *out) {
    const struct entry *worst = NULL;
    for (size_t i = 0; i < results->count; i++) {
        const struct entry *entry = results->entries[i];
        if (entry->has_store_summary && entry->store_summary.lost_writes >
                                            (worst != NULL ? worst->store_summary.lost_writes : 0))
            worst = entry;
    }

    if (worst == NULL)
        return;

    text_append(out, "; the store itself had ");
    summary_describe_metric(&worst->store_summary, SUMMARY_LOST_WRITES, out);
    text_appendf(out, " in the row %s", worst->group);
}

static int64_t app_rank(const struct entry *entry) {
    const struct app_summary *app = &entry->summary.app;
    return 2 * app->is_ongoing + (app->lost_jobs > 0 || app->duplicate_jobs > 0);
}

/* Reports the application's worst result even if the cluster caused the overall worst. */
static void append_worst_of_app(const struct results *results, const struct entry *worst,
                                struct text *out) {
    const struct entry *found = NULL;
    for (size_t i = 0; i < results->count; i++) {
        const struct entry *entry = results->entries[i];
        if (entry->summary.app.is_measured && (found == NULL || app_rank(entry) > app_rank(found) ||
                                               (app_rank(entry) == app_rank(found) &&
                                                summary_app_observed_us(&entry->summary.app) >
                                                    summary_app_observed_us(&found->summary.app))))
            found = entry;
    }

    if (found == NULL || worst->metrics[SURVEY_FAILED_BY] == SURVEY_FAILED_BY_APP ||
        (worst->exit_code == EXIT_PASS && summary_app_observed_us(&worst->summary.app) > 0 &&
         app_rank(found) == 0))
        return;

    text_append(out, "; ");
    if (found != worst && (summary_app_observed_us(&found->summary.app) > 0 || app_rank(found) > 0))
        text_appendf(out, "in the row %s, ", found->group);
    summary_describe_app(&found->summary.app, out);
}

/* Returns true if `worst` passed, and is_worse_pass() has ranked an unavoidable outage below it. */
static bool omits_total_outage(const struct results *results, const struct entry *worst) {
    for (size_t i = 0; i < results->count; i++) {
        if (results->entries[i]->summary.is_lower_bound)
            return worst->exit_code == EXIT_PASS && !worst->summary.is_lower_bound;
    }

    return false;
}

static int conclude(const struct results *results, struct text *reason) {
    const struct entry *worst = survey_worst_entry(results);
    if (worst == NULL) {
        text_append(reason, "nothing was tested");
        return EXIT_INCONCLUSIVE;
    }

    struct text first_advice = text_local(ROW_BYTES);
    const char *advice = worst->advice;
    if (omits_total_outage(results, worst))
        text_append(reason, "where a failover was possible, ");
    describe_worst(worst, reason);
    if (worst->exit_code == EXIT_PASS)
        append_worst_of_store(results, reason);
    if (worst->exit_code != EXIT_PASS && worst->metrics[SURVEY_FAILED_BY] != SURVEY_FAILED_BY_APP &&
        results_next_line(&advice, &first_advice))
        text_appendf(reason, "; %s", first_advice.data);
    append_worst_of_app(results, worst, reason);

    return EXIT_PASS;
}

/* ---- the rows ---- */

static void append_sentence(const struct text *clause, struct text *out) {
    if (clause->length == 0)
        return;

    text_append_char(out, ' ');
    text_append_char(out, (char)toupper((unsigned char)clause->data[0]));
    text_append(out, clause->data + 1);
    if (clause->data[clause->length - 1] != '.')
        text_append_char(out, '.');
}

static void append_sentences(const char *lines, struct text *out) {
    struct text line = text_local(ROW_BYTES);
    while (results_next_line(&lines, &line))
        append_sentence(&line, out);
}

/* Like append_sentences(), but skips the lines that are already in *printed. */
static void append_new_sentences(const char *lines, struct text *printed, struct text *out) {
    struct text line = text_local(ROW_BYTES);
    while (results_next_line(&lines, &line)) {
        if (strstr(printed->data, line.data) != NULL)
            continue;

        text_appendf(printed, "\n%s", line.data);
        append_sentence(&line, out);
    }
}

static void describe_failed_runs(const struct entry_group *group, struct text *out) {
    size_t failed = 0;
    for (size_t i = 0; i < group->count; i++)
        failed += group->entries[i]->exit_code == EXIT_VIOLATED;

    if (failed > 0 && failed < group->count)
        text_appendf(out, " %zu of %zu runs failed.", failed, group->count);
}

/* Returns true if the reason adds to the table and the conclusion. */
static bool needs_reason(const struct results *results, const struct entry *entry) {
    const struct entry *worst = survey_worst_entry(results);
    if (entry->exit_code == EXIT_USAGE && worst != NULL && text_equal(entry->reason, worst->reason))
        return false;

    const int64_t failed_by = entry->metrics[SURVEY_FAILED_BY];
    if (failed_by == SURVEY_FAILED_BEFORE_FAULT)
        return worst != NULL && !text_equal(entry->reason, worst->reason);

    return (entry->is_skipped || entry->exit_code != EXIT_PASS) &&
           entry->cause != CAUSE_INTERRUPTED && failed_by == SUMMARY_UNMEASURED && entry != worst;
}

/* Rows that end before their fault all test the same thing, so the worst represents them. */
static bool repeats_worst(const struct results *results, const struct entry *entry) {
    const struct entry *worst = survey_worst_entry(results);
    return worst != NULL && entry->metrics[SURVEY_FAILED_BY] == SURVEY_FAILED_BEFORE_FAULT &&
           worst->metrics[SURVEY_FAILED_BY] == SURVEY_FAILED_BEFORE_FAULT &&
           !text_equal(entry->group, worst->group);
}

/* Returns true if the row gets a separate verdict, followed by the application's diagnosis or log
 * lines. */
static bool has_separate_verdict(const struct results *results, const struct entry *entry) {
    return entry->metrics[SURVEY_FAILED_BY] == SURVEY_FAILED_BY_APP ||
           (entry->log_excerpts[0] != '\0' && entry->cause != CAUSE_INTERRUPTED &&
            !repeats_worst(results, entry));
}

static void add_row_lines(const struct results *results, enum audience audience,
                          struct document *out) {
    struct text printed = text_local(PRINTED_BYTES);
    text_append(&printed, results->reason);

    for (struct entry_group group = { 0 }; table_next_group(results, &group);) {
        const struct entry *entry = group.worst;
        struct text text = text_local(ROW_BYTES);
        if (audience < FOR_VERBOSE &&
            (entry->exit_code == EXIT_PASS || repeats_worst(results, entry))) {
            if (entry->exit_code == EXIT_PASS && entry->summary.app.is_measured)
                append_new_sentences(entry->advice, &printed, &text);
            if (text.length > 0)
                document_add(out, BLOCK_ITEM, "%s:%s", entry->group, text.data);
            continue;
        }

        describe_failed_runs(&group, &text);
        if (needs_reason(results, entry) && !has_separate_verdict(results, entry)) {
            append_sentences(entry->reason, &text);
            text_appendf(&printed, "\n%s", entry->reason);
        }

        /* Rows with the same failure are explained once.  Other notes qualify a row's own
         * metrics. */
        if (entry->exit_code == EXIT_VIOLATED &&
            entry->metrics[SURVEY_FAILED_BY] == SUMMARY_UNMEASURED)
            append_new_sentences(entry->notes, &printed, &text);
        else
            append_sentences(entry->notes, &text);

        if (entry->metrics[SURVEY_FAILED_BY] != SURVEY_FAILED_BY_APP)
            append_new_sentences(entry->advice, &printed, &text);
        if (audience >= FOR_VERBOSE)
            append_sentences(entry->details, &text);

        if (text.length > 0)
            document_add(out, BLOCK_ITEM, "%s:%s", entry->group, text.data);
    }
}

static void add_separate_verdicts(const struct results *results, enum audience audience,
                                  struct document *out) {
    for (struct entry_group group = { 0 }; table_next_group(results, &group);) {
        const struct entry *entry = group.worst;
        if (!has_separate_verdict(results, entry))
            continue;

        document_add_with_tone(out, BLOCK_RESULT, sections_verdict_tone(entry->exit_code),
                               "%s\t%s: %s", entry_verdict_word(entry), entry->group,
                               entry->reason);
        struct text lines = text_local(PRINTED_BYTES);
        if (entry->metrics[SURVEY_FAILED_BY] == SURVEY_FAILED_BY_APP)
            text_append(&lines, entry->advice);

        if (audience >= FOR_VERBOSE)
            entry_describe_quotes(entry, &lines);
        else
            text_append(&lines, entry->log_excerpts);
        document_add_text(out, BLOCK_LINES, TONE_PLAIN, lines.data);
    }
}

static void add_legend(const struct results *results, struct document *out) {
    bool has_sum = false, has_skip = false;
    struct text early = text_local(ROW_BYTES), interrupted = text_local(ROW_BYTES);
    for (struct entry_group group = { 0 }; table_next_group(results, &group);) {
        has_sum |= has_several_outages(group.worst);
        has_skip |= group.worst->is_skipped;
        if (repeats_worst(results, group.worst))
            text_appendf(&early, ", %s", group.worst->group);
        if (table_group_is_interrupted(&group))
            text_appendf(&interrupted, "%s%s", interrupted.length > 0 ? ", " : "",
                         group.worst->group);
    }

    if (has_sum)
        document_add(out, BLOCK_NOTE, "downtime: The sum of all outages of a run.");
    if (has_skip)
        document_add(out, BLOCK_NOTE, "SKIP: The fault had no effect, or could be evaded.");
    if (early.length > 0)
        document_add(out, BLOCK_ITEM, "These rows ended before their fault: %s%s.",
                     survey_worst_entry(results)->group, early.data);
    if (interrupted.length > 0)
        document_add(out, BLOCK_ITEM, "Interrupted before their verdict: %s.", interrupted.data);
}

static void add_notes(const struct results *results, enum audience audience, struct document *out) {
    add_legend(results, out);
    add_row_lines(results, audience, out);

    struct text note = text_local(ROW_BYTES);
    for (const char *at = results->notes; results_next_line(&at, &note);)
        document_add(out, BLOCK_ITEM, "%s", note.data);
    entry_blocks_add_setup(out, results);

    add_separate_verdicts(results, audience, out);
}

/* ---- the document ---- */

static void describe_setup(const struct results *results, struct text *out) {
    text_appendf(out, "%s nodes", short_count((uint64_t)results->totals[SURVEY_NODES]).data);
    if (results->totals[SURVEY_FAULT_US] > 0)
        text_appendf(out, ", faults of at least %s",
                     short_seconds(results->totals[SURVEY_FAULT_US]).data);
}

static void add_runs(const struct results *results, struct document *out) {
    bool has_definitions = false;
    for (struct entry_group group = { 0 }; table_next_group(results, &group);) {
        if (group.worst->record == NULL)
            continue;

        if (!has_definitions)
            sections_add_metric_definitions(out, &group.worst->record->header);
        has_definitions = true;
        entry_blocks_add_section(out, results, group.worst);
    }
}

/* The totals may come from a file, so they are clamped. */
static struct table_style terminal_style(const struct results *results) {
    const int64_t name_cols = results->totals[SURVEY_NAME_WIDTH];
    return (struct table_style){
        .heading = SURVEY_HEADING,
        .has_verdicts = true,
        .omits_interrupted = true,
        .visible_columns = (unsigned)(results->totals[SURVEY_COLUMNS] & ((1 << EXTRA_COLUMN) - 1)),
        .name_width = name_cols > 0 && name_cols < NAME_COLS_MAX ? (int)name_cols : NAME_COLS_MAX,
    };
}

static void describe_header(const struct results *results, struct document *out) {
    const struct table_style style = terminal_style(results);
    struct text setup = text_local(ROW_BYTES);
    describe_setup(results, &setup);

    document_add(out, BLOCK_TITLE, "%s, %s", results->subject, setup.data);
    table_stream_header(out, &style);
}

static void describe_entry(const struct results *results, const struct entry *entry,
                           enum audience audience, struct document *out) {
    const struct table_style style = terminal_style(results);
    (void)audience;
    table_stream_entry(out, results, &style, entry, (size_t)results->totals[SURVEY_REPEATS]);
}

static void describe_results(const struct results *results, enum audience audience,
                             struct document *out) {
    if (audience != FOR_REPORT) {
        const struct table_style style = terminal_style(results);
        table_stream_end(out, results, &style, (size_t)results->totals[SURVEY_REPEATS]);
        add_notes(results, audience, out);
        document_add(out, BLOCK_RESULT, "%s\tsurvey: %s", verdict_label(results->exit_code),
                     results->reason);
        return;
    }

    struct text setup = text_local(ROW_BYTES);
    describe_setup(results, &setup);
    sections_add_title(out, text_temp("The impact of faults on %s", results->subject),
                       text_temp("Each run had a fresh cluster: %s.", setup.data));
    sections_add_verdict(out, results->exit_code, results->reason);
    table_add(out, results,
              &(struct table_style){ .heading = SURVEY_HEADING, .has_verdicts = true });
    add_notes(results, audience, out);
    add_runs(results, out);

    document_add(out, BLOCK_HEADING, "How to repeat the survey");
    reproduce_add_command(out, results->command, NULL);
}

const struct results_kind survey_results = {
    .name = "survey",
    .metric_keys[SURVEY_FAILED_BY] = "failed_by",
    .metric_keys[SURVEY_LAST_STEP_US] = "last_step_us",
    .metric_keys[SURVEY_OUTAGE_US] = "longest_outage_us",
    .totals[SURVEY_NODES] = { "nodes", TOTAL_IS_MAXIMUM },
    .totals[SURVEY_FAULT_US] = { "fault_us", TOTAL_IS_MAXIMUM },
    .totals[SURVEY_REPEATS] = { "repeats", TOTAL_IS_MAXIMUM },
    .totals[SURVEY_COLUMNS] = { "table_columns", TOTAL_IS_BITS },
    .totals[SURVEY_NAME_WIDTH] = { "table_name_width", TOTAL_IS_MAXIMUM },
    .conclude = conclude,
    .describe_header = describe_header,
    .describe_entry = describe_entry,
    .describe = describe_results,
};
