/* Finds what changed in the rows of two surveys, and formats the whole comparison. */
#include "harness/survey/survey_comparison.h"

#include <stdlib.h>

#include "harness/survey/survey_checks.h"
#include "harness/survey/survey_inputs.h"
#include "harness/survey/survey_results.h"
#include "campaign/table.h"
#include "core/base/error.h"
#include "core/base/text.h"
#include "core/checker/verdict.h"
#include "core/trace/summary.h"
#include "report/document.h"
#include "report/report_files.h"
#include "report/sections.h"
#include "report/terminal.h"
#include "runtime/io/output.h"
#include "runtime/io/writer.h"
#include "runtime/session/diagnostics.h"
#include "runtime/threads/buffer.h"
#include "systems/subject/scenario/system_faults.h"

enum { LINE_BYTES = 4000, NAME_SHOWN_BYTES = 48, FILE_SETTINGS_SHOWN_MAX = 12 };

/* A row as a whole has the highest trend of its changes. */
enum trend { TREND_SAME, TREND_CHANGED, TREND_BETTER, TREND_WORSE, TREND_COUNT };
static const char *const trend_names[TREND_COUNT] = { "same", "changed", "better", "worse" };

static const char *const side_names[SIDE_COUNT] = { "before", "after" };

/* The worst result of one check over the runs of a row. */
struct check_result {
    bool has_failed;
    int64_t value; /* may be SUMMARY_UNMEASURED */
    bool is_lower_bound, is_upper_bound, is_busy;
    struct short_text cell;
};

struct row_change {
    const char *row, *check; /* `check` is the name of a check, or "verdict" */
    struct check_result side[SIDE_COUNT];
    enum trend trend;
};

struct survey_comparison {
    const struct compared_survey *surveys;
    struct buffer inputs; /* of struct input_change */
    struct buffer rows;   /* of struct row_change */
    size_t row_counts[TREND_COUNT];
};

/* ---- the rows ---- */

/* Returns true if the run shows what its fault does. */
static bool is_comparable(const struct entry *entry) {
    const bool ended_before_fault = entry->metrics[SURVEY_FAULT_BEGAN_US] == SUMMARY_UNMEASURED &&
                                    !text_equal(entry->group, SURVEY_NO_FAULT);
    return entry->is_measured && !entry->is_skipped &&
           (entry->exit_code == EXIT_PASS ||
            (entry->exit_code == EXIT_VIOLATED && !ended_before_fault));
}

/* Sets the value of *out, with the marks that it has in the survey's table. */
static void observe_value(enum survey_check check, const struct entry *entry,
                          struct check_result *out) {
    out->value = survey_check_value(check, entry);
    out->cell = survey_check_format(check, out->value);
    if (survey_checks[check].type != CHECK_IS_TIME)
        return;

    const struct summary summary =
        check == CHECK_APP_DOWNTIME ? summary_of_app(&entry->summary) : entry->summary;
    const enum summary_metric metric = check == CHECK_FAILOVER      ? SUMMARY_FAILOVER
                                       : check == CHECK_SPLIT_BRAIN ? SUMMARY_SPLIT_BRAIN
                                                                    : SUMMARY_DOWNTIME;
    out->cell = summary_cell(&summary, metric);
    out->is_busy = summary.is_busy[metric];
    out->is_upper_bound = metric == SUMMARY_DOWNTIME && summary.is_upper_bound;
    out->is_lower_bound =
        summary.is_ongoing[metric] || (metric == SUMMARY_DOWNTIME && summary.is_lower_bound);
}

/* Returns false if the row has no run that can be compared. */
static bool observe(enum survey_check check, const struct entry_group *row,
                    struct check_result *out) {
    const struct entry *worst = NULL;
    bool has_unmeasured = false;
    *out = (struct check_result){ .value = SUMMARY_UNMEASURED };
    for (size_t i = 0; i < row->count; i++) {
        const struct entry *entry = row->entries[i];
        if (!is_comparable(entry))
            continue;

        const int64_t value = survey_check_value(check, entry);
        out->has_failed |= (survey_checks_failed_in(entry) & CHECK_BIT(check)) != 0;
        has_unmeasured |= value == SUMMARY_UNMEASURED;
        if (worst == NULL || value > survey_check_value(check, worst))
            worst = entry;
    }

    if (worst != NULL && survey_check_value(check, worst) != SUMMARY_UNMEASURED)
        observe_value(check, worst, out);
    else if (survey_checks[check].type == CHECK_HAS_NO_VALUE)
        out->cell = short_format("%s", out->has_failed ? "seen" : "not seen");
    else
        out->cell = short_format("%s", out->has_failed ? "seen" : "-");

    /* A run without the number may have been the worst. */
    if (has_unmeasured && out->value != SUMMARY_UNMEASURED && !out->is_lower_bound) {
        out->cell =
            short_format(SUMMARY_MORE_THAN "%s",
                         survey_check_format(check, out->is_upper_bound ? 0 : out->value).data);
        out->is_lower_bound = true;
    }
    return worst != NULL;
}

/* Returns TREND_WORSE if `high` is worse than `low`, and TREND_CHANGED if it only may be. */
static enum trend find_increase(enum survey_check check, const struct check_result *low,
                                const struct check_result *high) {
    if (low->value != SUMMARY_UNMEASURED &&
        high->value > survey_check_add_margin(check, low->value))
        return low->is_lower_bound || high->is_upper_bound ? TREND_CHANGED : TREND_WORSE;
    if (low->has_failed || !high->has_failed)
        return TREND_SAME;

    /* If both have a similar value, then it is near the limit, or the limit has changed. */
    return survey_checks[check].type == CHECK_HAS_NO_VALUE || low->value == 0 ? TREND_WORSE
                                                                              : TREND_CHANGED;
}

static enum trend find_trend(enum survey_check check, const struct check_result side[SIDE_COUNT]) {
    const enum trend up = find_increase(check, &side[SIDE_BEFORE], &side[SIDE_AFTER]);
    const enum trend down = find_increase(check, &side[SIDE_AFTER], &side[SIDE_BEFORE]);
    if (down == TREND_WORSE)
        return up == TREND_WORSE ? TREND_CHANGED : TREND_BETTER;
    return up != TREND_SAME ? up : down;
}

/* An expected failure is still a failure of the cluster. */
static bool has_failed(const struct entry_group *row) {
    bool is_failed = false;
    for (size_t i = 0; i < row->count; i++)
        is_failed |= row->entries[i]->exit_code == EXIT_VIOLATED ||
                     (is_comparable(row->entries[i]) && row->entries[i]->failure_kinds[0] != '\0');
    return is_failed;
}

/* `check_trends` is the bit set of the trends of the row's checks that have changed. */
static enum trend find_verdict_trend(const struct entry_group rows[SIDE_COUNT],
                                     unsigned check_trends) {
    const struct entry_group *before = &rows[SIDE_BEFORE], *after = &rows[SIDE_AFTER];
    if (text_equal(entry_verdict_word(before->worst), entry_verdict_word(after->worst)))
        return TREND_SAME;

    const enum trend trend = has_failed(after) ? TREND_WORSE : TREND_BETTER;
    const bool has_pass = is_comparable((trend == TREND_WORSE ? before : after)->worst);
    const bool is_confirmed = check_trends == 0 || (check_trends >> trend & 1) != 0;
    return has_failed(before) != has_failed(after) && has_pass && is_confirmed ? trend
                                                                               : TREND_CHANGED;
}

static void compare_row(struct survey_comparison *self, const struct entry_group rows[SIDE_COUNT]) {
    const char *name = rows[SIDE_AFTER].worst->group;
    struct row_change changes[1 + SURVEY_CHECK_COUNT] = { { .row = name, .check = "verdict" } };
    unsigned check_trends = 0;
    for (enum survey_check check = 0; check < SURVEY_CHECK_COUNT; check++) {
        struct row_change *change = &changes[1 + check];
        *change = (struct row_change){ .row = name, .check = survey_checks[check].name };
        if (observe(check, &rows[SIDE_BEFORE], &change->side[SIDE_BEFORE]) &&
            observe(check, &rows[SIDE_AFTER], &change->side[SIDE_AFTER]))
            change->trend = find_trend(check, change->side);
        check_trends |= (unsigned)(change->trend != TREND_SAME) << change->trend;
    }

    changes[0].trend = find_verdict_trend(rows, check_trends);
    for (enum survey_side side = 0; side < SIDE_COUNT; side++)
        changes[0].side[side] = (struct check_result){
            .value = SUMMARY_UNMEASURED,
            .cell = short_format("%s", entry_verdict_word(rows[side].worst)),
        };

    enum trend highest = TREND_SAME;
    for (int i = 0; i <= SURVEY_CHECK_COUNT; i++) {
        if (changes[i].trend != TREND_SAME)
            buffer_add(&self->rows, &changes[i], sizeof changes[i]);
        if (changes[i].trend > highest)
            highest = changes[i].trend;
    }
    self->row_counts[highest]++;
}

/* Like table_next_group(), but skips the rows that are not in the table. */
static bool next_row(const struct results *results, struct entry_group *row) {
    while (table_next_group(results, row)) {
        if (!table_group_is_interrupted(row))
            return true;
    }

    return false;
}

static bool find_row(const struct results *results, const char *name, struct entry_group *out) {
    for (*out = (struct entry_group){}; next_row(results, out);) {
        if (text_equal(out->worst->group, name))
            return true;
    }

    return false;
}

/* Advances *row to the next row that only the survey on `side` has. */
static bool next_unmatched_row(const struct survey_comparison *self, enum survey_side side,
                               struct entry_group *row) {
    const struct results *other =
        &self->surveys[side == SIDE_BEFORE ? SIDE_AFTER : SIDE_BEFORE].results;
    while (next_row(&self->surveys[side].results, row)) {
        if (!find_row(other, row->worst->group, &(struct entry_group){}))
            return true;
    }

    return false;
}

static void compare_rows(struct survey_comparison *self) {
    struct entry_group rows[SIDE_COUNT] = {};
    while (next_row(&self->surveys[SIDE_AFTER].results, &rows[SIDE_AFTER])) {
        if (find_row(&self->surveys[SIDE_BEFORE].results, rows[SIDE_AFTER].worst->group,
                     &rows[SIDE_BEFORE]))
            compare_row(self, rows);
    }
}

/* ---- the document ---- */

static const char *or_not_set(const char *value) {
    return value[0] != '\0' ? value : "(not set)";
}

static void add_inputs(const struct survey_comparison *self, enum audience audience,
                       struct document *out) {
    const struct input_change *changes = (const void *)self->inputs.data;
    struct text files = text_local(LINE_BYTES);
    int file_settings = 0;
    bool has_table = false;

    for (size_t i = 0; i < buffer_bytes(&self->inputs) / sizeof *changes; i++) {
        const struct input_change *change = &changes[i];
        file_settings += change->source == INPUT_FILE_SETTING;
        if (change->source == INPUT_FILE_HASH)
            text_appendf(&files, "%s%s", files.length > 0 ? ", " : "", change->name);
        if (change->source == INPUT_FILE_HASH ||
            (file_settings > FILE_SETTINGS_SHOWN_MAX && audience < FOR_VERBOSE))
            continue;

        if (!has_table)
            document_add(out, BLOCK_TABLE, "setting\tbefore -> after");
        has_table = true;
        document_add(out, BLOCK_ROW, "%s\t%s -> %s", change->name, or_not_set(change->before),
                     or_not_set(change->after));
    }

    if (file_settings > FILE_SETTINGS_SHOWN_MAX && audience < FOR_VERBOSE)
        document_add(out, BLOCK_NOTE, "The files differ in %d more; -v lists them.",
                     file_settings - FILE_SETTINGS_SHOWN_MAX);
    if (files.length > 0)
        document_add(out, BLOCK_NOTE, "Files whose content differs: %s", files.data);
}

static void add_rows(const struct survey_comparison *self, struct document *out) {
    static const enum tone tones[TREND_COUNT] = { [TREND_BETTER] = TONE_GOOD,
                                                  [TREND_WORSE] = TONE_BAD };
    const struct row_change *changes = (const void *)self->rows.data;
    bool has_bound = false, has_busy = false;

    document_add(out, BLOCK_TABLE, SURVEY_HEADING "\twhat\t>before\t>after\tchange");
    for (size_t i = 0; i < buffer_bytes(&self->rows) / sizeof *changes; i++) {
        const struct row_change *change = &changes[i];
        document_add_with_tone(out, BLOCK_ROW, tones[change->trend], "%s\t%s\t%s\t%s\t%s",
                               text_excerpt(change->row, NAME_SHOWN_BYTES), change->check,
                               change->side[SIDE_BEFORE].cell.data,
                               change->side[SIDE_AFTER].cell.data, trend_names[change->trend]);
        for (const struct check_result *side = change->side; side < change->side + SIDE_COUNT;
             side++) {
            has_bound |= side->is_lower_bound || side->is_upper_bound;
            has_busy |= side->is_busy;
        }
    }

    for (enum survey_side side = 0; side < SIDE_COUNT; side++) {
        const int64_t repeats = self->surveys[side].results.totals[SURVEY_REPEATS];
        if (repeats > 1)
            document_add(out, BLOCK_NOTE, "%s: The worst of %s runs.", side_names[side],
                         short_count((uint64_t)repeats).data);
    }
    if (has_bound)
        document_add(out, BLOCK_NOTE,
                     SUMMARY_PENDING_MARK ", T" SUMMARY_ONGOING_MARK
                                          ": At least T. " SUMMARY_UNRESOLVED_MARK ": At most T.");
    if (has_busy)
        document_add(out, BLOCK_NOTE,
                     SUMMARY_BUSY_MARK
                     ": The machine was busy, which may have affected this time.");
}

static void add_unmatched_rows(const struct survey_comparison *self, struct document *out) {
    for (enum survey_side side = 0; side < SIDE_COUNT; side++) {
        struct text names = text_local(LINE_BYTES);
        for (struct entry_group row = {}; next_unmatched_row(self, side, &row);)
            text_appendf(&names, "%s%s (%s)", names.length > 0 ? ", " : "", row.worst->group,
                         entry_verdict_word(row.worst));
        if (names.length > 0)
            document_add(out, BLOCK_ITEM, "Only %s: %s.", side_names[side], names.data);
    }
}

static void describe_conclusion(const struct survey_comparison *self, struct text *out) {
    static const char *const verbs[TREND_COUNT] = { "", "changed", "got better", "got worse" };
    const size_t *counts = self->row_counts;
    const size_t changed = counts[TREND_CHANGED] + counts[TREND_BETTER] + counts[TREND_WORSE];
    const size_t total = changed + counts[TREND_SAME];
    const bool has_same_inputs = buffer_bytes(&self->inputs) == 0 &&
                                 self->surveys[SIDE_BEFORE].results.inputs_json[0] != '\0' &&
                                 self->surveys[SIDE_AFTER].results.inputs_json[0] != '\0';

    if (total == 0)
        text_append(out, "The surveys have no row in common");
    else if (changed == 0)
        text_append(out, "No row changed beyond the margin");
    else
        text_appendf(out, "Of %zu row%s", total, plural(total));
    for (enum trend trend = TREND_WORSE; trend > TREND_SAME; trend--) {
        if (counts[trend] > 0)
            text_appendf(out, ", %zu %s", counts[trend], verbs[trend]);
    }

    text_append(out, has_same_inputs ? "; no setting or version differs." : ".");
}

/* A report has headings, and a terminal has an empty line. */
static void add_section(struct document *out, enum audience audience, const char *heading) {
    document_add(out, audience == FOR_REPORT ? BLOCK_HEADING : BLOCK_PARAGRAPH, "%s",
                 audience == FOR_REPORT ? heading : "");
}

static void describe(const struct survey_comparison *self, enum audience audience,
                     struct document *out) {
    struct text conclusion = text_local(LINE_BYTES);
    describe_conclusion(self, &conclusion);
    if (audience == FOR_REPORT)
        sections_add_title(out, "Comparison of two surveys", "");
    if (audience == FOR_REPORT || audience == FOR_QUIET)
        document_add_with_tone(out, BLOCK_PARAGRAPH, TONE_STRONG, "%s", conclusion.data);
    if (audience == FOR_QUIET)
        return;

    const char *subject = self->surveys[SIDE_AFTER].results.subject;
    if (text_equal(self->surveys[SIDE_BEFORE].results.subject, subject))
        document_add(out, BLOCK_PARAGRAPH, "%s", subject);
    for (enum survey_side side = 0; side < SIDE_COUNT; side++) {
        const struct results *results = &self->surveys[side].results;
        document_add(out, BLOCK_TERM, "%s\t%s (%s%s)", side_names[side], self->surveys[side].name,
                     verdict_label(results->exit_code),
                     results_are_complete(results) ? "" : ", incomplete");
    }

    if (buffer_bytes(&self->inputs) > 0) {
        add_section(out, audience, "Settings and versions");
        add_inputs(self, audience, out);
    }
    if (buffer_bytes(&self->rows) > 0) {
        add_section(out, audience, "Rows");
        add_rows(self, out);
    }

    add_unmatched_rows(self, out);
    if (audience != FOR_REPORT) {
        add_section(out, audience, "");
        document_add(out, BLOCK_PARAGRAPH, "%s", conclusion.data);
    }
}

/* ---- JSON ---- */

static void write_survey(const struct survey_comparison *self, enum survey_side side,
                         struct writer *out) {
    const struct results *results = &self->surveys[side].results;
    writer_begin(out, side_names[side], '{');
    writer_put(out, "file", self->surveys[side].name);
    writer_put(out, "subject", results->subject);
    writer_put(out, "verdict", verdict_label(results->exit_code));
    writer_put(out, "complete", results_are_complete(results));

    writer_begin(out, "unmatched_rows", '[');
    for (struct entry_group row = {}; next_unmatched_row(self, side, &row);)
        writer_put(out, NULL, row.worst->group);
    writer_end(out);
    writer_end(out);
}

static void write_input_change(const struct input_change *change, struct writer *out) {
    writer_begin(out, NULL, '{');
    writer_put(out, "source", input_source_keys[change->source]);
    writer_put(out, "name", change->name);
    writer_put(out, "before", change->before[0] != '\0' ? change->before : NULL);
    writer_put(out, "after", change->after[0] != '\0' ? change->after : NULL);
    writer_end(out);
}

static void write_row_change(const struct row_change *change, struct writer *out) {
    writer_begin(out, NULL, '{');
    writer_put(out, "row", change->row);
    writer_put(out, "what", change->check);
    for (enum survey_side side = 0; side < SIDE_COUNT; side++) {
        writer_begin(out, side_names[side], '{');
        writer_put(out, "text", change->side[side].cell.data);
        writer_measured(out, "value", change->side[side].value);
        writer_end(out);
    }
    writer_put(out, "change", trend_names[change->trend]);
    writer_end(out);
}

static void write_json(const struct survey_comparison *self, FILE *file) {
    const struct input_change *inputs = (const void *)self->inputs.data;
    const struct row_change *rows = (const void *)self->rows.data;
    struct writer out = { .out = file };

    writer_begin(&out, NULL, '{');
    for (enum survey_side side = 0; side < SIDE_COUNT; side++)
        write_survey(self, side, &out);
    for (enum trend trend = 0; trend < TREND_COUNT; trend++)
        writer_put(&out, trend_names[trend], (int64_t)self->row_counts[trend]);

    writer_begin(&out, "inputs", '[');
    for (size_t i = 0; i < buffer_bytes(&self->inputs) / sizeof *inputs; i++)
        write_input_change(&inputs[i], &out);
    writer_end(&out);

    writer_begin(&out, "rows", '[');
    for (size_t i = 0; i < buffer_bytes(&self->rows) / sizeof *rows; i++)
        write_row_change(&rows[i], &out);
    writer_end(&out);
    writer_end(&out);
}

/* ---- output ---- */

static int print_all(const struct survey_comparison *self, const struct reporter_request *request) {
    struct document document = {};
    if (request->format == RESULTS_TEXT) {
        describe(self, request->audience, &document);
        terminal_write(&document, request->out);
        document_free(&document);
    } else {
        write_json(self, request->out);
    }

    (void)fflush(request->out);
    output_record_error(request->out);
    if (request->report.path_count > 0)
        describe(self, FOR_REPORT, &document);
    const int code = report_files_write(&request->report, &document);
    document_free(&document);
    return code;
}

int survey_comparison_print(struct compared_survey surveys[SIDE_COUNT],
                            const struct reporter_request *request) {
    int code = report_files_check(&request->report);
    if (code != EXIT_PASS)
        return code;

    struct results *before = &surveys[SIDE_BEFORE].results, *after = &surveys[SIDE_AFTER].results;
    struct survey_comparison self = { .surveys = surveys };
    results_conclude(before, 0);
    results_conclude(after, 0);
    survey_inputs_compare(before, after, &self.inputs);
    compare_rows(&self);

    code = print_all(&self, request);
    free(self.inputs.data);
    free(self.rows.data);
    return code;
}
