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
           entry->metric[SURVEY_FAILED_BY] == SURVEY_BEFORE_FAULT;
}

static bool is_worse(const struct entry *entry, const struct entry *other) {
    if (entry->exit != other->exit)
        return exit_code_worse(other->exit, entry->exit) != other->exit;
    if (entry->exit != EXIT_PASS && is_without_fault(entry) != is_without_fault(other))
        return is_without_fault(entry);

    const int64_t failed_by = entry->metric[SURVEY_FAILED_BY];
    if (failed_by != other->metric[SURVEY_FAILED_BY])
        return failed_by > other->metric[SURVEY_FAILED_BY];
    if (failed_by == SUMMARY_LOST_WRITES)
        return entry->summary.lost_writes > other->summary.lost_writes;
    if (failed_by == SURVEY_BY_APP ||
        (entry->exit == EXIT_PASS &&
         entry->summary.app.downtime_us != other->summary.app.downtime_us))
        return entry->summary.app.downtime_us > other->summary.app.downtime_us;

    /* An outage that no subject could avoid says nothing about this subject. */
    if (entry->exit == EXIT_PASS && entry->summary.is_lower_bound != other->summary.is_lower_bound)
        return other->summary.is_lower_bound;

    const bool compares_split_brain =
        entry->exit == EXIT_VIOLATED &&
        table_rank(entry, SUMMARY_SPLIT_BRAIN) != table_rank(other, SUMMARY_SPLIT_BRAIN);
    const enum summary_metric metric =
        compares_split_brain ? SUMMARY_SPLIT_BRAIN : SUMMARY_DOWNTIME;
    return table_rank(entry, metric) > table_rank(other, metric);
}

const struct entry *survey_worst_entry(const struct results *results) {
    const struct entry *worst = NULL;
    for (size_t i = 0; i < results->count; i++) {
        const struct entry *entry = results->entry[i];
        if (!entry->is_skipped && entry->cause != CAUSE_INTERRUPTED &&
            (worst == NULL || is_worse(entry, worst)))
            worst = entry;
    }

    return worst;
}

/* Returns true if the downtime (the application's, if there is one) is a sum of several outages. */
static bool is_sum(const struct entry *entry) {
    const struct summary *summary = &entry->summary;
    const int64_t total_us =
        summary->app.is_measured ? summary->app.downtime_us : summary->downtime_us;
    const int64_t longest_us = entry->metric[SURVEY_OUTAGE_US];
    return longest_us > 0 && total_us - longest_us >= OUTAGE_MIN_US;
}

static void describe_downtime(const struct entry *entry, const char *fault, struct text *out) {
    const struct app_summary *app = &entry->summary.app;
    text_addf(out, "%s caused the most downtime", fault);
    if (app->downtime_us > 0)
        text_addf(out, " of your application, %s%s%s", app->is_ongoing ? "at least " : "",
                  summary_time(app->downtime_us).data, app->is_busy ? SUMMARY_BUSY_MARK : "");
    else
        text_addf(out, ", %s", summary_cell(&entry->summary, SUMMARY_DOWNTIME).data);

    if (is_sum(entry))
        text_addf(out, ", a sum of outages of up to %s",
                  summary_time(entry->metric[SURVEY_OUTAGE_US]).data);
}

static void describe_loss(const struct entry *entry, const char *fault, struct text *out) {
    text_add(out, fault);
    if (entry->fault_us > 0)
        text_addf(out, " of %s", table_format_fault_duration(entry->fault_us).data);
    text_addf(out, " lost %s acknowledged write%s",
              summary_cell(&entry->summary, SUMMARY_LOST_WRITES).data,
              plural((uint64_t)entry->summary.lost_writes));
}

static void describe_worst(const struct entry *worst, struct text *out) {
    const struct summary *summary = &worst->summary;
    const bool is_baseline = is_without_fault(worst);
    const char *fault =
        text_temp("%s %s", strspn(worst->group, "aeiou") > 0 ? "an" : "a", worst->group);

    if (worst->metric[SURVEY_FAILED_BY] == SUMMARY_LOST_WRITES)
        describe_loss(worst, fault, out);
    else if (worst->metric[SURVEY_FAILED_BY] == SUMMARY_SPLIT_BRAIN)
        text_addf(out, "%s caused %s of split brain", fault,
                  summary_cell(summary, SUMMARY_SPLIT_BRAIN).data);
    else if (worst->exit == EXIT_PASS && (summary->app.downtime_us > 0 || summary->downtime_us > 0))
        describe_downtime(worst, is_baseline ? "the run without any fault" : fault, out);
    else if (worst->cause == CAUSE_NOT_STARTED || worst->exit == EXIT_USAGE)
        text_add(out, worst->reason);
    else if (worst->exit != EXIT_PASS && is_baseline)
        text_addf(out, "%s, %s",
                  worst->metric[SURVEY_FAILED_BY] == SURVEY_BEFORE_FAULT
                      ? "without any fault"
                      : "after the restart of a waiting instance",
                  worst->reason);
    else if (worst->exit != EXIT_PASS)
        text_addf(out, "with %s, %s", fault, worst->reason);
    else
        text_add(out, "no downtime was seen");
}

/* Reports lost writes of the store even if the service passes. */
static void add_worst_of_store(const struct results *results, struct text *out) {
    const struct entry *worst = NULL;
    for (size_t i = 0; i < results->count; i++) {
        const struct entry *entry = results->entry[i];
        if (entry->has_store &&
            entry->store.lost_writes > (worst != NULL ? worst->store.lost_writes : 0))
            worst = entry;
    }

    if (worst == NULL)
        return;

    text_add(out, "; the store itself had ");
    summary_describe_metric(&worst->store, SUMMARY_LOST_WRITES, out);
    text_addf(out, " in the row %s", worst->group);
}

static int64_t app_rank(const struct entry *entry) {
    const struct app_summary *app = &entry->summary.app;
    return 2 * app->is_ongoing + (app->lost_jobs > 0 || app->duplicate_jobs > 0);
}

/* Reports the application's worst result even if the cluster caused the overall worst. */
static void add_worst_of_app(const struct results *results, const struct entry *worst,
                             struct text *out) {
    const struct entry *found = NULL;
    for (size_t i = 0; i < results->count; i++) {
        const struct entry *entry = results->entry[i];
        if (entry->summary.app.is_measured &&
            (found == NULL || app_rank(entry) > app_rank(found) ||
             (app_rank(entry) == app_rank(found) &&
              entry->summary.app.downtime_us > found->summary.app.downtime_us)))
            found = entry;
    }

    if (found == NULL || worst->metric[SURVEY_FAILED_BY] == SURVEY_BY_APP ||
        (worst->exit == EXIT_PASS && worst->summary.app.downtime_us > 0 && app_rank(found) == 0))
        return;

    text_add(out, "; ");
    if (found != worst && (found->summary.app.downtime_us > 0 || app_rank(found) > 0))
        text_addf(out, "in the row %s, ", found->group);
    summary_describe_app(&found->summary.app, out);
}

static int conclude(const struct results *results, struct text *reason) {
    const struct entry *worst = survey_worst_entry(results);
    if (worst == NULL) {
        text_add(reason, "nothing was tested");
        return EXIT_INCONCLUSIVE;
    }

    struct text first_advice = text_local(ROW_BYTES);
    const char *advice = worst->advice;
    describe_worst(worst, reason);
    if (worst->exit == EXIT_PASS)
        add_worst_of_store(results, reason);
    if (worst->exit != EXIT_PASS && worst->metric[SURVEY_FAILED_BY] != SURVEY_BY_APP &&
        results_next_line(&advice, &first_advice))
        text_addf(reason, "; %s", first_advice.data);
    add_worst_of_app(results, worst, reason);

    return EXIT_PASS;
}

/* ---- the rows ---- */

static void add_sentence(const struct text *clause, struct text *out) {
    if (clause->length == 0)
        return;

    text_add_char(out, ' ');
    text_add_char(out, (char)toupper((unsigned char)clause->data[0]));
    text_add(out, clause->data + 1);
    if (clause->data[clause->length - 1] != '.')
        text_add_char(out, '.');
}

static void add_sentences(const char *lines, struct text *out) {
    struct text line = text_local(ROW_BYTES);
    while (results_next_line(&lines, &line))
        add_sentence(&line, out);
}

/* Like add_sentences(), but skips the lines that are already in *printed. */
static void add_new_sentences(const char *lines, struct text *printed, struct text *out) {
    struct text line = text_local(ROW_BYTES);
    while (results_next_line(&lines, &line)) {
        if (strstr(printed->data, line.data) != NULL)
            continue;

        text_addf(printed, "\n%s", line.data);
        add_sentence(&line, out);
    }
}

static void describe_failed_runs(const struct entry_group *group, struct text *out) {
    size_t failed = 0;
    for (size_t i = 0; i < group->count; i++)
        failed += group->entry[i]->exit == EXIT_VIOLATED;

    if (failed > 0 && failed < group->count)
        text_addf(out, " %zu of %zu runs failed.", failed, group->count);
}

/* Returns true if the reason adds to the table and the conclusion. */
static bool needs_reason(const struct results *results, const struct entry *entry) {
    const struct entry *worst = survey_worst_entry(results);
    if (entry->exit == EXIT_USAGE && worst != NULL && text_equal(entry->reason, worst->reason))
        return false;

    const int64_t failed_by = entry->metric[SURVEY_FAILED_BY];
    if (failed_by == SURVEY_BEFORE_FAULT)
        return worst != NULL && !text_equal(entry->reason, worst->reason);

    return (entry->is_skipped || entry->exit != EXIT_PASS) && entry->cause != CAUSE_INTERRUPTED &&
           failed_by == SUMMARY_UNMEASURED && entry != worst;
}

/* Rows that end before their fault all test the same thing, so the worst represents them. */
static bool repeats_worst(const struct results *results, const struct entry *entry) {
    const struct entry *worst = survey_worst_entry(results);
    return worst != NULL && entry->metric[SURVEY_FAILED_BY] == SURVEY_BEFORE_FAULT &&
           worst->metric[SURVEY_FAILED_BY] == SURVEY_BEFORE_FAULT &&
           !text_equal(entry->group, worst->group);
}

/* Returns true if the row gets a separate verdict, followed by the application's diagnosis or log
 * lines. */
static bool has_separate_verdict(const struct results *results, const struct entry *entry) {
    return entry->metric[SURVEY_FAILED_BY] == SURVEY_BY_APP ||
           (entry->log_excerpts[0] != '\0' && entry->cause != CAUSE_INTERRUPTED &&
            !repeats_worst(results, entry));
}

static void add_row_lines(const struct results *results, enum audience audience,
                          struct document *out) {
    struct text printed = text_local(PRINTED_BYTES);
    text_add(&printed, results->reason);

    for (struct entry_group group = { 0 }; table_next_group(results, &group);) {
        const struct entry *entry = group.worst;
        struct text text = text_local(ROW_BYTES);
        if (audience < FOR_VERBOSE && (entry->exit == EXIT_PASS || repeats_worst(results, entry))) {
            if (entry->exit == EXIT_PASS && entry->summary.app.is_measured)
                add_new_sentences(entry->advice, &printed, &text);
            if (text.length > 0)
                document_add(out, BLOCK_ITEM, "%s:%s", entry->group, text.data);
            continue;
        }

        describe_failed_runs(&group, &text);
        if (needs_reason(results, entry) && !has_separate_verdict(results, entry)) {
            add_sentences(entry->reason, &text);
            text_addf(&printed, "\n%s", entry->reason);
        }

        /* Rows with the same failure are explained once.  Other notes qualify a row's own
         * metrics. */
        if (entry->exit == EXIT_VIOLATED && entry->metric[SURVEY_FAILED_BY] == SUMMARY_UNMEASURED)
            add_new_sentences(entry->notes, &printed, &text);
        else
            add_sentences(entry->notes, &text);

        if (entry->metric[SURVEY_FAILED_BY] != SURVEY_BY_APP)
            add_new_sentences(entry->advice, &printed, &text);
        if (audience >= FOR_VERBOSE)
            add_sentences(entry->details, &text);

        if (text.length > 0)
            document_add(out, BLOCK_ITEM, "%s:%s", entry->group, text.data);
    }
}

/* Adds the separate verdicts, without repeating advice. */
static void add_separate_verdicts(const struct results *results, struct document *out) {
    struct text printed = text_local(PRINTED_BYTES), line = text_local(ROW_BYTES);
    for (struct entry_group group = { 0 }; table_next_group(results, &group);) {
        const struct entry *entry = group.worst;
        if (!has_separate_verdict(results, entry))
            continue;

        document_add_with_tone(out, BLOCK_RESULT, sections_verdict_tone(entry->exit), "%s\t%s: %s",
                               entry_verdict_word(entry), entry->group, entry->reason);
        struct text lines = text_local(PRINTED_BYTES);
        if (entry->metric[SURVEY_FAILED_BY] == SURVEY_BY_APP)
            text_add(&lines, entry->advice);

        for (const char *at = entry->log_excerpts; results_next_line(&at, &line);) {
            const bool is_advice = text_starts_with(line.data, QUOTE_ADVICE_INDENT);
            if (is_advice && strstr(printed.data, line.data) != NULL)
                continue;

            text_add(&printed, is_advice ? line.data : "");
            text_addf(&lines, "%s\n", line.data);
        }
        document_add_text(out, BLOCK_LINES, TONE_PLAIN, lines.data);
    }
}

static void add_legend(const struct results *results, struct document *out) {
    bool has_sum = false, has_skip = false;
    struct text early = text_local(ROW_BYTES), interrupted = text_local(ROW_BYTES);
    for (struct entry_group group = { 0 }; table_next_group(results, &group);) {
        has_sum |= is_sum(group.worst);
        has_skip |= group.worst->is_skipped;
        if (repeats_worst(results, group.worst))
            text_addf(&early, ", %s", group.worst->group);
        if (table_is_interrupted(&group))
            text_addf(&interrupted, "%s%s", interrupted.length > 0 ? ", " : "", group.worst->group);
    }

    if (has_sum)
        document_add(out, BLOCK_NOTE, "downtime: The sum of all outages of a run.");
    if (has_skip)
        document_add(out, BLOCK_NOTE, "SKIP: The fault had no effect.");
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

    add_separate_verdicts(results, out);
}

/* ---- the document ---- */

static void describe_setup(const struct results *results, struct text *out) {
    text_addf(out, "%s nodes", short_count((uint64_t)results->total[SURVEY_NODES]).data);
    if (results->total[SURVEY_FAULT_US] > 0)
        text_addf(out, ", faults of at least %s",
                  short_seconds(results->total[SURVEY_FAULT_US]).data);
}

static void add_runs(const struct results *results, struct document *out) {
    bool has_definitions = false;
    for (struct entry_group group = { 0 }; table_next_group(results, &group);) {
        if (group.worst->record == NULL)
            continue;

        if (!has_definitions)
            sections_define_metrics(out, &group.worst->record->header);
        has_definitions = true;
        entry_blocks_add_section(out, results, group.worst);
    }
}

/* The totals may come from a file, so they are clamped. */
static struct table_style terminal_style(const struct results *results) {
    const int64_t name_cols = results->total[SURVEY_NAME_COLS];
    return (struct table_style){
        .heading = SURVEY_HEADING,
        .has_verdicts = true,
        .omits_interrupted = true,
        .columns = (unsigned)(results->total[SURVEY_COLUMNS] & ((1 << EXTRA_COLUMN) - 1)),
        .name_cols = name_cols > 0 && name_cols < NAME_COLS_MAX ? (int)name_cols : NAME_COLS_MAX,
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
    table_stream_entry(out, results, &style, entry, (size_t)results->total[SURVEY_REPEATS]);
}

static void describe(const struct results *results, enum audience audience, struct document *out) {
    if (audience != FOR_REPORT) {
        const struct table_style style = terminal_style(results);
        table_stream_end(out, results, &style, (size_t)results->total[SURVEY_REPEATS]);
        add_notes(results, audience, out);
        document_add(out, BLOCK_RESULT, "%s\tsurvey: %s", verdict_label(results->exit),
                     results->reason);
        return;
    }

    struct text setup = text_local(ROW_BYTES);
    describe_setup(results, &setup);
    sections_add_title(out, text_temp("What faults cost %s", results->subject),
                       text_temp("Each run had a fresh cluster: %s.", setup.data));
    sections_add_verdict(out, results->exit, results->reason);
    table_add(out, results,
              &(struct table_style){ .heading = SURVEY_HEADING, .has_verdicts = true });
    add_notes(results, audience, out);
    add_runs(results, out);

    document_add(out, BLOCK_HEADING, "How to repeat the survey");
    reproduce_add_command(out, results->command, NULL);
}

const struct results_kind survey_results = {
    .name = "survey",
    .metric[SURVEY_FAILED_BY] = "failed_by",
    .metric[SURVEY_LAST_STEP_US] = "last_step_us",
    .metric[SURVEY_OUTAGE_US] = "longest_outage_us",
    .total[SURVEY_NODES] = { "nodes", TOTAL_IS_MAXIMUM },
    .total[SURVEY_FAULT_US] = { "fault_us", TOTAL_IS_MAXIMUM },
    .total[SURVEY_REPEATS] = { "repeats", TOTAL_IS_MAXIMUM },
    .total[SURVEY_COLUMNS] = { "table_columns", TOTAL_IS_BITS },
    .total[SURVEY_NAME_COLS] = { "table_name_width", TOTAL_IS_MAXIMUM },
    .conclude = conclude,
    .describe_header = describe_header,
    .describe_entry = describe_entry,
    .describe = describe,
};
