/* Formats a survey: its table, an explanation for each way in which rows failed, and the overall
 * verdict. */
#include "harness/survey/survey_results.h"

#include <ctype.h>
#include <limits.h>

#include "harness/survey/survey_checks.h"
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
#include "report/terminal.h"

#define OUTAGE_MIN_US (100 * US_PER_MS) /* a smaller difference does not show in the table */
enum {
    ROW_BYTES = 4000,
    NAME_COLS_MAX = 80,
    QUOTES_MAX = 3,             /* per explanation */
    EXPLANATION_LINES_MAX = 14, /* of all explanations: with the rest, they fit on one screen */
};

static bool is_problem(const struct entry *entry) {
    return entry->exit_code != EXIT_PASS && !entry->is_skipped && entry->cause != CAUSE_INTERRUPTED;
}

/* Such a problem may explain those of the other rows. */
static bool is_without_fault(const struct entry *entry) {
    return is_problem(entry) && entry->is_measured && entry->cause != CAUSE_NOT_STARTED &&
           entry->metrics[SURVEY_FAULT_BEGAN_US] == SUMMARY_UNMEASURED;
}

static bool precedes(const struct entry *entry, const struct entry *other) {
    if (entry->exit_code != other->exit_code)
        return exit_code_most_severe(other->exit_code, entry->exit_code) != other->exit_code;
    if (is_without_fault(entry) != is_without_fault(other))
        return is_without_fault(entry);
    return entry->order.position < other->order.position;
}

const struct entry *survey_first_problem(const struct results *results) {
    const struct entry *first = NULL;
    for (size_t i = 0; i < results->count; i++) {
        const struct entry *entry = results->entries[i];
        if (is_problem(entry) && (first == NULL || precedes(entry, first)))
            first = entry;
    }

    return first;
}

/* ---- the conclusion ---- */

static bool has_app_downtime(const struct entry *entry) {
    return summary_app_observed_us(&entry->summary.app) > 0;
}

/* An outage that no subject could avoid says nothing about this subject, and that of the
 * application matters more than that of the cluster. */
static bool has_worse_outage(const struct entry *entry, const struct entry *other) {
    if (entry->summary.is_lower_bound != other->summary.is_lower_bound)
        return other->summary.is_lower_bound;
    if (has_app_downtime(entry) != has_app_downtime(other))
        return has_app_downtime(entry);
    return entry->metrics[SURVEY_OUTAGE_US] > other->metrics[SURVEY_OUTAGE_US];
}

/* Names no row, since several usually differ only by noise. */
static void describe_longest_outage(const struct results *results, struct text *out) {
    const struct entry *worst = NULL;
    bool has_total_outage = false;
    for (size_t i = 0; i < results->count; i++) {
        const struct entry *entry = results->entries[i];
        has_total_outage |= entry->summary.is_lower_bound;
        if (entry->is_measured && !entry->is_skipped &&
            (worst == NULL || has_worse_outage(entry, worst)))
            worst = entry;
    }
    if (worst == NULL)
        return;

    const bool is_app = has_app_downtime(worst);
    const struct summary summary = is_app ? summary_of_app(&worst->summary) : worst->summary;
    const bool is_minimum = summary.is_ongoing[SUMMARY_DOWNTIME] || worst->summary.is_lower_bound;
    text_append(out, has_total_outage && !worst->summary.is_lower_bound
                         ? "; where a failover was possible, "
                         : "; ");
    if (worst->metrics[SURVEY_OUTAGE_US] > 0)
        text_appendf(out, "the longest outage%s was %s%s%s", is_app ? " of your application" : "",
                     is_minimum ? "at least " : "",
                     summary_time(worst->metrics[SURVEY_OUTAGE_US]).data,
                     summary.is_busy[SUMMARY_DOWNTIME] ? SUMMARY_BUSY_MARK : "");
    else
        text_append(out, summary.is_upper_bound
                             ? "no outage was longer than the usual gaps in the output"
                             : "no downtime was seen");

    if (worst->summary.app.is_measured && !is_app) {
        text_append(out, "; ");
        summary_describe_app(&worst->summary.app, out);
    }
}

/* Appends "2 of 9 rows failed: kill, pause" for the rows with this exit code, if there are any. */
static void describe_rows(const struct results *results, int exit_code, const char *outcome,
                          size_t total, struct text *out) {
    struct text names = text_local(ROW_BYTES);
    size_t count = 0;
    for (struct entry_group group = {}; table_next_group(results, &group);) {
        if (is_problem(group.worst) && group.worst->exit_code == exit_code)
            text_appendf(&names, "%s%s", count++ > 0 ? ", " : "", group.worst->group);
    }

    if (count > 0 && out->length > 0)
        text_appendf(out, "; %zu %s: %s", count, outcome, names.data);
    else if (count > 0)
        text_appendf(out, "%zu of %zu row%s %s: %s", count, total, plural(total), outcome,
                     names.data);
}

static int conclude(const struct results *results, struct text *reason) {
    size_t tested = 0, xfailed = 0;
    for (struct entry_group group = {}; table_next_group(results, &group);) {
        tested += !group.worst->is_skipped && !table_group_is_interrupted(&group);
        xfailed += group.worst->expectation == EXPECTATION_XFAIL;
    }
    if (tested == 0) {
        text_append(reason, "nothing was tested");
        return EXIT_INCONCLUSIVE;
    }

    struct text problems = text_local(ROW_BYTES);
    describe_rows(results, EXIT_VIOLATED, "failed", tested, &problems);
    describe_rows(results, EXIT_ENVIRONMENT, "could not be executed", tested, &problems);
    describe_rows(results, EXIT_USAGE, "ended with an error", tested, &problems);
    describe_rows(results, EXIT_INCONCLUSIVE, "remained inconclusive", tested, &problems);
    text_append(reason, problems.data);
    if (problems.length == 0)
        text_appendf(reason, "%zu row%s passed", tested - xfailed, plural(tested - xfailed));
    if (xfailed > 0)
        text_appendf(reason, "; %zu failed as expected", xfailed);
    else if (problems.length == 0)
        describe_longest_outage(results, reason);

    return EXIT_PASS;
}

/* ---- the explanations ---- */

/* What delays an application is worth explaining even if the row passes. */
static bool needs_explanation(const struct entry *entry) {
    return is_problem(entry) || (entry->exit_code == EXIT_PASS &&
                                 entry->metrics[SURVEY_FINGERPRINT] != SUMMARY_UNMEASURED);
}

/* Without a fingerprint, as after an error, only the reason is known about a problem. */
static bool is_alike(const struct entry *entry, const struct entry *other) {
    const int64_t fingerprint = entry->metrics[SURVEY_FINGERPRINT];
    return needs_explanation(other) && entry->exit_code == other->exit_code &&
           fingerprint == other->metrics[SURVEY_FINGERPRINT] &&
           (fingerprint != SUMMARY_UNMEASURED || text_equal(entry->reason, other->reason));
}

/* Appends the name of a row, and how many of its runs have its verdict unless all do. */
static void append_row_name(const struct entry_group *group, struct text *out) {
    size_t count = 0;
    for (size_t i = 0; i < group->count; i++)
        count += group->entries[i]->exit_code == group->worst->exit_code;

    text_appendf(out, "%s", group->worst->group);
    if (count < group->count)
        text_appendf(out, " (%zu of %zu runs)", count, group->count);
}

/* Appends the names of the later rows that are like `row`.  Returns false if an earlier one is. */
static bool list_alike_rows(const struct results *results, const struct entry_group *row,
                            struct text *out) {
    for (struct entry_group other = {}; table_next_group(results, &other);) {
        if (other.entries == row->entries || !is_alike(row->worst, other.worst))
            continue;
        if (other.entries < row->entries)
            return false;

        text_append(out, out->length > 0 ? ", " : "");
        append_row_name(&other, out);
    }

    return true;
}

/* Adds a block for each of the first `limit` of `lines`. */
static void add_each(struct document *out, enum block_kind kind, const char *prefix,
                     const char *lines, int limit) {
    struct text line = text_local(ROW_BYTES);
    for (int i = 0; i < limit && results_next_line(&lines, &line); i++)
        document_add(out, kind, "%s%s", prefix, line.data);
}

/* Explains each row together with those that are like it.  -v explains each by itself, in full. */
static void add_explanations(const struct results *results, enum audience audience, int quotes_max,
                             struct document *out) {
    for (struct entry_group row = {}; table_next_group(results, &row);) {
        const struct entry *entry = row.worst;
        struct text name = text_local(ROW_BYTES), alike = text_local(ROW_BYTES);
        if (!needs_explanation(entry) ||
            (audience != FOR_VERBOSE && !list_alike_rows(results, &row, &alike)))
            continue;

        append_row_name(&row, &name);
        document_add_with_tone(out, BLOCK_RESULT, sections_verdict_tone(entry->exit_code),
                               "%s\t%s: %s%s", entry_verdict_word(entry), name.data,
                               is_without_fault(entry) ? "without any fault, " : "", entry->reason);
        add_each(out, BLOCK_DETAIL, "", entry->notes, INT_MAX);
        if (audience == FOR_VERBOSE)
            entry_blocks_add_quotes(out, entry);
        else if (audience != FOR_REPORT) /* which has a section for each row */
            add_each(out, BLOCK_LINES, "", entry->log_excerpts,
                     quotes_max == 0 && entry->advice[0] == '\0' ? 1 : quotes_max);
        add_each(out, BLOCK_DETAIL, "advice: ", entry->advice,
                 audience == FOR_VERBOSE ? INT_MAX : 1);
        add_each(out, BLOCK_DETAIL, "likewise: ", alike.data, 1);
    }
}

/* Returns how many quotes each explanation has room for.  One without advice always gets a quote,
 * since nothing else hints at its cause. */
static int fitting_quote_count(const struct results *results) {
    for (int count = QUOTES_MAX;; count--) {
        struct document draft = {};
        add_explanations(results, FOR_TERMINAL, count, &draft);
        const bool fits = terminal_count_lines(&draft) <= EXPLANATION_LINES_MAX;
        document_free(&draft);
        if (fits || count == 0)
            return count;
    }
}

/* ---- the notes ---- */

static void append_sentences(const char *lines, struct text *out) {
    struct text line = text_local(ROW_BYTES);
    while (results_next_line(&lines, &line)) {
        if (line.length > 0)
            text_appendf(out, " %c%s%s", toupper((unsigned char)line.data[0]), line.data + 1,
                         line.data[line.length - 1] != '.' ? "." : "");
    }
}

/* Adds what the explanations leave out, for every row. */
static void add_details(const struct results *results, enum audience audience,
                        struct document *out) {
    for (struct entry_group group = {}; table_next_group(results, &group);) {
        const struct entry *entry = group.worst;
        struct text text = text_local(ROW_BYTES);
        if (entry->is_skipped || entry->expectation != EXPECTATION_NONE)
            append_sentences(entry->reason, &text);
        if (!needs_explanation(entry) || audience == FOR_REPORT) {
            append_sentences(entry->notes, &text);
            append_sentences(entry->advice, &text);
        }

        append_sentences(entry->details, &text);
        if (text.length > 0)
            document_add(out, BLOCK_ITEM, "%s:%s", entry->group, text.data);
    }
}

/* Returns true if the downtime (the application's, if it had any) is a sum of several outages. */
static bool has_several_outages(const struct entry *entry) {
    const struct summary *summary = &entry->summary;
    const int64_t total_us =
        has_app_downtime(entry) ? summary_app_observed_us(&summary->app) : summary->downtime_us;
    const int64_t longest_us = entry->metrics[SURVEY_OUTAGE_US];
    return longest_us > 0 && total_us - longest_us >= OUTAGE_MIN_US;
}

static void add_legend(const struct results *results, struct document *out) {
    bool has_sum = false, has_skip = false, has_unexecuted = false;
    struct text interrupted = text_local(ROW_BYTES);
    for (struct entry_group group = {}; table_next_group(results, &group);) {
        has_sum |= has_several_outages(group.worst);
        has_skip |= group.worst->is_skipped && group.worst->is_measured;
        has_unexecuted |= group.worst->is_skipped && !group.worst->is_measured;
        if (table_group_is_interrupted(&group))
            text_appendf(&interrupted, "%s%s", interrupted.length > 0 ? ", " : "",
                         group.worst->group);
    }

    /* Only the verdict line of a pass has a single outage, which seems to contradict the table. */
    if (has_sum && survey_first_problem(results) == NULL)
        document_add(out, BLOCK_NOTE, "downtime: The sum of all outages of a run.");
    if (has_skip)
        document_add(out, BLOCK_NOTE, "SKIP: The fault had no effect, or could be evaded%s.",
                     has_unexecuted ? ", or --expected skips it" : "");
    else if (has_unexecuted)
        document_add(out, BLOCK_NOTE, "SKIP: The file of --expected skips this row.");
    if (interrupted.length > 0)
        document_add(out, BLOCK_ITEM, "Interrupted before their verdict: %s.", interrupted.data);
}

/* Names the accepted failures that no run of their row has had. */
static void add_unexpected_passes(const struct results *results, struct document *out) {
    struct text rows = text_local(ROW_BYTES);
    for (struct entry_group group = {}; table_next_group(results, &group);) {
        uint32_t absent = group.worst->exit_code == EXIT_PASS
                              ? survey_checks_parse(group.worst->expected_kinds)
                              : 0;
        for (size_t i = 0; i < group.count; i++)
            absent &= ~survey_checks_failed_in(group.entries[i]);

        for (enum survey_check check = 0; check < SURVEY_CHECK_COUNT; check++) {
            if ((absent & CHECK_BIT(check)) != 0)
                text_appendf(&rows, "%s%s in %s", rows.length > 0 ? ", " : "",
                             survey_checks[check].name, group.worst->group);
        }
    }

    if (rows.length > 0)
        document_add(out, BLOCK_RESULT, "XPASS\taccepted, but did not occur: %s", rows.data);
}

/* All rows start the same cluster, so one describes it.  Their union would repeat a line for each
 * value that a setting happened to have. */
static const char *setup_lines(const struct results *results) {
    for (size_t i = 0; i < results->count; i++) {
        if (results->entries[i]->metrics[SURVEY_FAULT_BEGAN_US] != SUMMARY_UNMEASURED)
            return results->entries[i]->setup;
    }

    return results->count > 0 ? results->entries[0]->setup : "";
}

static void add_notes(const struct results *results, enum audience audience, struct document *out) {
    add_legend(results, out);
    add_explanations(results, audience, fitting_quote_count(results), out);
    add_unexpected_passes(results, out);
    if (audience >= FOR_VERBOSE)
        add_details(results, audience, out);
    add_each(out, BLOCK_ITEM, "", results->notes, INT_MAX);
    add_each(out, BLOCK_ITEM, "", setup_lines(results), INT_MAX);
}

/* ---- the document ---- */

static void describe_setup(const struct results *results, struct text *out) {
    text_appendf(out, "%s nodes", short_count((uint64_t)results->totals[SURVEY_NODES]).data);
    if (results->totals[SURVEY_FAULT_US] > 0)
        text_appendf(out, ", faults of at least %s",
                     short_seconds(results->totals[SURVEY_FAULT_US]).data);
}

/* Adds a section for each row that tested something.  The rows share their settings, so only one
 * section has them: that of the first problem, if there is one. */
static void add_runs(const struct results *results, struct document *out) {
    const struct entry *full = survey_first_problem(results);
    if (full != NULL && full->record == NULL)
        full = NULL;

    bool has_definitions = false;
    for (struct entry_group group = {}; table_next_group(results, &group);) {
        if (group.worst->record == NULL || group.worst->is_skipped)
            continue;

        if (!has_definitions)
            sections_add_metric_definitions(out, &group.worst->record->header);
        has_definitions = true;
        full = full != NULL ? full : group.worst;
        entry_blocks_add_section(out, results, group.worst, group.worst != full);
    }
}

/* The totals may come from a file, so they are clamped. */
static struct table_style terminal_style(const struct results *results) {
    const int64_t name_cols = results->totals[SURVEY_NAME_WIDTH];
    return (struct table_style){
        .heading = SURVEY_HEADING,
        .has_verdicts = true,
        .omits_interrupted = true,
        .visible_columns =
            (unsigned)(results->totals[SURVEY_COLUMNS] & ((1 << TABLE_COLUMN_COUNT) - 1)),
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
    .metric_keys[SURVEY_FINGERPRINT] = "fingerprint",
    .metric_keys[SURVEY_FAULT_BEGAN_US] = "fault_began_us",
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
