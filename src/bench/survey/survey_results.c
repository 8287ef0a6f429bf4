/* Tells a survey: its table, a line for each row that needs one, and the worst with its remedy. */
#include "bench/survey/survey_results.h"

#include <ctype.h>
#include <string.h>

#include "campaign/entry_blocks.h"
#include "campaign/table.h"
#include "core/base/error.h"
#include "core/base/text.h"
#include "core/judge/verdict.h"
#include "core/trace/summary.h"
#include "report/document.h"
#include "report/repeat.h"
#include "report/run_record.h"
#include "report/sections.h"
#include "systems/subject/scenario/faults.h"

enum { ROW_BYTES = 4000, SAID_BYTES = 16000 };

/* ---- the conclusion ---- */

static bool is_worse(const struct entry *entry, const struct entry *other) {
    if (entry->exit != other->exit)
        return exit_code_worse(other->exit, entry->exit) != other->exit;

    const int64_t number = entry->figure[SURVEY_FAILED_BY];
    if (number != other->figure[SURVEY_FAILED_BY])
        return number > other->figure[SURVEY_FAILED_BY];
    if (number == SUMMARY_LOST_WRITES)
        return entry->summary.lost_writes > other->summary.lost_writes;
    if (number == SURVEY_BY_APP ||
        (entry->exit == EXIT_HOLDS &&
         entry->summary.app.downtime_us != other->summary.app.downtime_us))
        return entry->summary.app.downtime_us > other->summary.app.downtime_us;

    /* The length of an outage that nothing can ride out says nothing about the subject. */
    if (entry->exit == EXIT_HOLDS && entry->summary.is_lower_bound != other->summary.is_lower_bound)
        return other->summary.is_lower_bound;

    const bool goes_by_split =
        entry->exit == EXIT_VIOLATED &&
        table_rank(entry, SUMMARY_SPLIT_BRAIN) != table_rank(other, SUMMARY_SPLIT_BRAIN);
    const enum summary_number time = goes_by_split ? SUMMARY_SPLIT_BRAIN : SUMMARY_DOWNTIME;
    return table_rank(entry, time) > table_rank(other, time);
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

static void describe_worst(const struct entry *worst, struct text *out) {
    const struct summary *summary = &worst->summary;
    const bool is_baseline = text_equal(worst->group, SURVEY_NO_FAULT) ||
                             worst->figure[SURVEY_FAILED_BY] == SURVEY_BEFORE_FAULT;
    const char *fault =
        text_temp("%s %s", strspn(worst->group, "aeiou") > 0 ? "an" : "a", worst->group);

    if (worst->figure[SURVEY_FAILED_BY] == SUMMARY_LOST_WRITES)
        text_addf(out, "%s lost %s acknowledged write%s", fault,
                  summary_cell(summary, SUMMARY_LOST_WRITES).data,
                  plural((uint64_t)summary->lost_writes));
    else if (worst->figure[SURVEY_FAILED_BY] == SUMMARY_SPLIT_BRAIN)
        text_addf(out, "%s caused %s of split brain", fault,
                  summary_cell(summary, SUMMARY_SPLIT_BRAIN).data);
    else if (worst->figure[SURVEY_FAILED_BY] == SURVEY_BY_APP ||
             (worst->exit == EXIT_HOLDS && summary->app.downtime_us > 0))
        text_addf(out, "%s caused the longest downtime of your application, %s%s%s", fault,
                  summary->app.goes_on ? "at least " : "",
                  summary_time(summary->app.downtime_us).data,
                  summary->app.is_busy ? SUMMARY_BUSY_MARK : "");
    else if (worst->cause == CAUSE_NOT_STARTED || worst->exit == EXIT_USAGE)
        text_add(out, worst->reason);
    else if (worst->exit != EXIT_HOLDS && is_baseline)
        text_addf(out, "%s, %s",
                  worst->figure[SURVEY_FAILED_BY] == SURVEY_BEFORE_FAULT
                      ? "without any fault"
                      : "after the restart of a waiting copy",
                  worst->reason);
    else if (worst->exit != EXIT_HOLDS)
        text_addf(out, "with %s, %s", fault, worst->reason);
    else if (summary->downtime_us > 0 && is_baseline)
        text_addf(out, "the longest downtime, %s, came without any fault",
                  summary_cell(summary, SUMMARY_DOWNTIME).data);
    else if (summary->downtime_us > 0)
        text_addf(out, "%s caused the longest downtime, %s", fault,
                  summary_cell(summary, SUMMARY_DOWNTIME).data);
    else
        text_add(out, "no downtime was seen");
}

/* That a service passes must not hide what its store has lost. */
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
    summary_describe_number(&worst->store, SUMMARY_LOST_WRITES, out);
    text_addf(out, " in the row %s", worst->group);
}

static int conclude(const struct results *results, struct text *reason) {
    const struct entry *worst = survey_worst_entry(results);
    if (worst == NULL) {
        text_add(reason, "nothing was tested");
        return EXIT_INCONCLUSIVE;
    }

    struct text remedy = text_local(ROW_BYTES);
    const char *advice = worst->advice;
    describe_worst(worst, reason);
    if (worst->exit == EXIT_HOLDS)
        add_worst_of_store(results, reason);
    if (worst->exit != EXIT_HOLDS && worst->figure[SURVEY_FAILED_BY] != SURVEY_BY_APP &&
        results_next_line(&advice, &remedy))
        text_addf(reason, "; %s", remedy.data);

    return EXIT_HOLDS;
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

/* Likewise, but only those that *said does not have yet. */
static void add_new_sentences(const char *lines, struct text *said, struct text *out) {
    struct text line = text_local(ROW_BYTES);
    while (results_next_line(&lines, &line)) {
        if (strstr(said->data, line.data) != NULL)
            continue;

        text_addf(said, "\n%s", line.data);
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

/* Does the reason say more than the table and the conclusion do? */
static bool needs_reason(const struct results *results, const struct entry *entry) {
    const struct entry *worst = survey_worst_entry(results);
    if (entry->exit == EXIT_USAGE && worst != NULL && text_equal(entry->reason, worst->reason))
        return false;
    if (entry->is_skipped && !entry->is_measured) /* one note speaks for all of these */
        return false;

    const int64_t failed_by = entry->figure[SURVEY_FAILED_BY];
    if (failed_by == SURVEY_BEFORE_FAULT)
        return worst != NULL && !text_equal(entry->reason, worst->reason);

    return (entry->is_skipped || entry->exit != EXIT_HOLDS) && entry->cause != CAUSE_INTERRUPTED &&
           failed_by == SUMMARY_UNMEASURED && entry != worst;
}

static void add_row_lines(const struct results *results, enum audience audience,
                          struct document *out) {
    struct text said = text_local(SAID_BYTES);
    text_add(&said, results->reason);

    for (struct entry_group group = { 0 }; table_next_group(results, &group);) {
        const struct entry *entry = group.shown;
        struct text words = text_local(ROW_BYTES);

        describe_failed_runs(&group, &words);
        if (needs_reason(results, entry)) {
            add_sentences(entry->reason, &words);
            text_addf(&said, "\n%s", entry->reason);
        }

        /* Rows that fail alike are explained once.  Other remarks qualify a row's own numbers. */
        if (entry->exit == EXIT_VIOLATED && entry->figure[SURVEY_FAILED_BY] == SUMMARY_UNMEASURED)
            add_new_sentences(entry->remarks, &said, &words);
        else
            add_sentences(entry->remarks, &words);

        if (entry->figure[SURVEY_FAILED_BY] != SURVEY_BY_APP)
            add_new_sentences(entry->advice, &said, &words);
        if (audience >= FOR_VERBOSE)
            add_sentences(entry->details, &words);

        if (words.length > 0)
            document_add(out, BLOCK_ITEM, "%s:%s", entry->group, words.data);
    }
}

/* Gives each row in which the application has failed its own verdict, with the reason below. */
static void add_app_failures(const struct results *results, struct document *out) {
    for (struct entry_group group = { 0 }; table_next_group(results, &group);) {
        const struct entry *entry = group.shown;
        if (entry->figure[SURVEY_FAILED_BY] != SURVEY_BY_APP)
            continue;

        document_add_toned(out, BLOCK_RESULT, TONE_BAD, "%s\t%s: %s", entry_verdict_word(entry),
                           entry->group, entry->reason);
        document_add_text(out, BLOCK_LINES, TONE_PLAIN, entry->advice);
    }
}

static bool has_last_step(const struct results *results) {
    for (size_t i = 0; i < results->count; i++) {
        if (results->entry[i]->figure[SURVEY_LAST_STEP_US] != SUMMARY_UNMEASURED)
            return true;
    }

    return false;
}

static void add_rows(const struct results *results, enum audience audience, struct document *out) {
    const struct table_style style = { .heading = "fault",
                                       .has_verdicts = true,
                                       .figure_heading = "last step",
                                       .figure = SURVEY_LAST_STEP_US,
                                       .figure_cell = summary_time };
    table_add(out, results, &style);
    if (has_last_step(results))
        document_add(out, BLOCK_REMARK,
                     "last step: The takeover after a final crash of the leader. The other columns "
                     "leave it out, but `explain` of a trace counts it.");

    add_row_lines(results, audience, out);

    struct text note = text_local(ROW_BYTES);
    for (const char *at = results->notes; results_next_line(&at, &note);)
        document_add(out, BLOCK_ITEM, "%s", note.data);
    entry_blocks_add_setup(out, results);

    add_app_failures(results, out);
}

/* ---- the whole ---- */

static void describe_setup(const struct results *results, struct text *out) {
    text_addf(out, "%s nodes", short_count((uint64_t)results->total[SURVEY_NODES]).data);
    if (results->total[SURVEY_FAULT_US] > 0)
        text_addf(out, ", faults of at least %s",
                  short_seconds(results->total[SURVEY_FAULT_US]).data);
}

static void add_runs(const struct results *results, struct document *out) {
    bool has_definitions = false;
    for (struct entry_group group = { 0 }; table_next_group(results, &group);) {
        if (group.shown->record == NULL)
            continue;

        if (!has_definitions)
            sections_define_numbers(out, &group.shown->record->header);
        has_definitions = true;
        entry_blocks_add_section(out, results, group.shown);
    }
}

static void describe(const struct results *results, enum audience audience, struct document *out) {
    struct text setup = text_local(ROW_BYTES);
    describe_setup(results, &setup);

    if (audience != FOR_REPORT) {
        document_add(out, BLOCK_TITLE, "%s, %s", results->subject, setup.data);
        add_rows(results, audience, out);
        document_add(out, BLOCK_RESULT, "%s\tsurvey: %s", verdict_word(results->exit),
                     results->reason);
        return;
    }

    sections_add_title(out, text_temp("What faults cost %s", results->subject),
                       text_temp("Each run had a fresh cluster: %s.", setup.data));
    sections_add_verdict(out, results->exit, results->reason);
    add_rows(results, audience, out);
    add_runs(results, out);

    document_add(out, BLOCK_HEADING, "How to repeat the survey");
    repeat_add_command(out, results->command, NULL);
}

const struct results_kind survey_results = {
    .name = "survey",
    .figure[SURVEY_FAILED_BY] = "failed_by",
    .figure[SURVEY_LAST_STEP_US] = "last_step_us",
    .total[SURVEY_NODES] = { "nodes", TOTAL_IS_MAXIMUM },
    .total[SURVEY_FAULT_US] = { "fault_us", TOTAL_IS_MAXIMUM },
    .conclude = conclude,
    .describe = describe,
};
