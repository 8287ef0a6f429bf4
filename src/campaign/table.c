/* Each column is sorted by itself, so two cells of a row may be of different runs. */
#include "campaign/table.h"

#include <stdlib.h>

#include "campaign/results.h"
#include "core/base/error.h"
#include "core/base/text.h"
#include "core/trace/summary.h"
#include "report/document.h"
#include "core/base/percentile.h"

#define UNENDED_RANK (INT64_MAX / 2)

enum {
    APP_COLUMN = SUMMARY_NUMBERS,
    REPEATED_COLUMN,
    SKIPPED_COLUMN,
    FIGURE_COLUMN,
    TABLE_COLUMNS,
    ROW_BYTES = 2000
};

/* ---- groups ---- */

static bool is_shown_instead(const struct entry *entry, const struct entry *shown) {
    if (entry->is_skipped != shown->is_skipped)
        return shown->is_skipped;
    if (entry->exit == shown->exit)
        return entry->record != NULL && shown->record == NULL;

    return exit_code_worse(shown->exit, entry->exit) != shown->exit;
}

bool table_next_group(const struct results *results, struct entry_group *group) {
    size_t at = group->entry != NULL ? (size_t)(group->entry - results->entry) + group->count : 0;
    if (at == results->count)
        return false;

    *group = (struct entry_group){ .entry = &results->entry[at], .shown = results->entry[at] };
    for (; at < results->count && text_equal(results->entry[at]->group, group->shown->group);
         at++) {
        group->count++;
        if (is_shown_instead(results->entry[at], group->shown))
            group->shown = results->entry[at];
    }

    return true;
}

static int64_t rank_of(const struct summary *summary, enum summary_number number) {
    const int64_t value = summary_value(summary, number);
    if (value != SUMMARY_UNMEASURED && number == SUMMARY_DOWNTIME && summary->is_lower_bound)
        return UNENDED_RANK + value;
    if (value != SUMMARY_UNMEASURED)
        return number < SUMMARY_TIMES && summary->goes_on[number] ? UNENDED_RANK + value : value;
    if (number == SUMMARY_FAILOVER && summary->leadership == LEADERSHIP_VACANT)
        return UNENDED_RANK + summary->failover_due_us;
    return number == SUMMARY_FAILOVER && summary_needed_no_failover(summary) ? 0
                                                                             : SUMMARY_UNMEASURED;
}

int64_t table_rank(const struct entry *entry, enum summary_number number) {
    return entry->is_measured ? rank_of(&entry->summary, number) : SUMMARY_UNMEASURED;
}

/* ---- cells ---- */

struct ranked_entry {
    int64_t rank;
    const struct entry *entry;
};

struct table_maker {
    const struct table_style *style;
    struct ranked_entry *ranked; /* room for all entries */
    bool is_of_store;            /* the table at hand has the numbers of the entries' store */
    bool has_column[TABLE_COLUMNS];

    /* What has to be explained. */
    bool has_dash, has_none, has_not_come, has_unended, has_busy, has_medians, has_gaps;
};

/* These two tell where the values of the columns up to APP_COLUMN are. */
static struct summary summary_in(const struct table_maker *self, const struct entry *entry,
                                 int column) {
    const struct summary *summary = self->is_of_store ? &entry->store : &entry->summary;
    return column == APP_COLUMN ? summary_of_app(summary) : *summary;
}

static enum summary_number number_in(int column) {
    return column == APP_COLUMN ? SUMMARY_DOWNTIME : (enum summary_number)column;
}

static int64_t rank_in(const struct table_maker *self, const struct entry *entry, int column) {
    if (!entry->is_measured || (self->is_of_store && !entry->has_store))
        return SUMMARY_UNMEASURED;
    if (column == REPEATED_COLUMN || column == SKIPPED_COLUMN) {
        const struct job_summary jobs = summary_in(self, entry, column).jobs;
        const int64_t count = column == REPEATED_COLUMN ? jobs.repeated : jobs.skipped;
        return jobs.applies ? count : SUMMARY_UNMEASURED;
    }
    if (column != FIGURE_COLUMN) {
        const struct summary summary = summary_in(self, entry, column);
        return rank_of(&summary, number_in(column));
    }

    return self->style->figure_cell != NULL ? entry->figure[self->style->figure]
                                            : SUMMARY_UNMEASURED;
}

static int by_rank(const void *a, const void *b) {
    const struct ranked_entry *one = a, *other = b;

    return (one->rank > other->rank) - (one->rank < other->rank);
}

/* Sorts the runs that have measured a column into self->ranked, and returns their number. */
static size_t sort_column(struct table_maker *self, const struct entry_group *group, int column) {
    size_t count = 0;
    for (size_t i = 0; i < group->count; i++) {
        const int64_t rank = rank_in(self, group->entry[i], column);
        if (rank != SUMMARY_UNMEASURED)
            self->ranked[count++] = (struct ranked_entry){ rank, group->entry[i] };
    }

    qsort(self->ranked, count, sizeof *self->ranked, by_rank);
    self->has_gaps |= count > 0 && count < group->count;
    return count;
}

/* Returns the cell of the run with this index among `count` that are sorted. */
static struct short_text make_cell(struct table_maker *self, int column, size_t index,
                                   size_t count) {
    if (column == FIGURE_COLUMN)
        return self->style->figure_cell(self->ranked[index].rank);
    if (column > APP_COLUMN)
        return short_count((uint64_t)self->ranked[index].rank);

    const enum summary_number number = number_in(column);
    struct summary summary = summary_in(self, self->ranked[index].entry, column);
    const int64_t value = summary_value(&summary, number);

    /* A run that was slowed down moves the median, wherever it is ranked. */
    for (size_t i = 0; i < count && number < SUMMARY_TIMES && value > 0; i++) {
        summary.is_busy[number] |= summary_in(self, self->ranked[i].entry, column).is_busy[number];
        self->has_busy |= summary.is_busy[number];
    }

    const bool is_unended = self->ranked[index].rank >= UNENDED_RANK;
    self->has_unended |=
        value != SUMMARY_UNMEASURED && number < SUMMARY_TIMES && summary.goes_on[number];
    self->has_not_come |= value == SUMMARY_UNMEASURED && is_unended;
    self->has_none |= value == SUMMARY_UNMEASURED && !is_unended;
    return summary_cell(&summary, number);
}

/* ---- the table ---- */

static const char *heading_of(const struct table_maker *self, int column) {
    switch (column) {
    case APP_COLUMN:
        return SUMMARY_APP_NAME;
    case REPEATED_COLUMN:
        return "repeated jobs";
    case SKIPPED_COLUMN:
        return "skipped jobs";
    case FIGURE_COLUMN:
        return self->style->figure_heading;
    default:
        return summary_info[column].name;
    }
}

static void add_head(struct table_maker *self, const struct results *results,
                     struct document *document) {
    struct text head = text_local(ROW_BYTES);
    text_add(&head, self->style->heading);

    for (int column = 0; column < TABLE_COLUMNS; column++) {
        self->has_column[column] = self->is_of_store && column == SUMMARY_LOST_WRITES;
        for (size_t i = 0; i < results->count; i++)
            self->has_column[column] |=
                rank_in(self, results->entry[i], column) != SUMMARY_UNMEASURED;
        if (self->has_column[column])
            text_addf(&head, "\t>%s", heading_of(self, column));
    }

    if (!self->is_of_store)
        text_add(&head, "\tverdict");
    document_add_text(document, BLOCK_TABLE, TONE_PLAIN, head.data);
}

static void add_rows(struct table_maker *self, const struct entry_group *group,
                     struct document *document) {
    struct text median = text_local(ROW_BYTES), worst = text_local(ROW_BYTES);
    text_addf(&median, "%.200s", group->shown->group);
    text_addf(&worst, "  worst of %s", short_count(group->count).data);

    for (int column = 0; column < TABLE_COLUMNS; column++) {
        if (!self->has_column[column])
            continue;

        const size_t count = sort_column(self, group, column);
        const size_t middle = percentile_index(count, PERCENTILE_MEDIAN);
        const bool is_unread = self->is_of_store && column == SUMMARY_LOST_WRITES;
        const char *gap = is_unread ? "not checked" : "-";
        self->has_dash |= count == 0 && !is_unread;
        text_addf(&median, "\t%s", count > 0 ? make_cell(self, column, middle, count).data : gap);
        text_addf(&worst, "\t%s", count > 0 ? make_cell(self, column, count - 1, count).data : gap);
    }

    if (self->style->has_verdicts)
        text_addf(&median, "\t%s", entry_verdict_word(group->shown));
    document_add_text(document, BLOCK_ROW,
                      group->shown->exit == EXIT_VIOLATED && !self->is_of_store ? TONE_BAD
                                                                                : TONE_PLAIN,
                      median.data);

    self->has_medians |= group->count > 1;
    if (group->count > 1)
        document_add_text(document, BLOCK_ROW, TONE_PLAIN, worst.data);
}

static void add_legend(const struct table_maker *self, struct document *document) {
    if (self->has_medians)
        document_add(document, BLOCK_REMARK, "The upper row has the medians%s.",
                     self->has_gaps ? ", each of the runs that have measured it" : "");
    if (self->has_dash)
        document_add(document, BLOCK_REMARK, "-: This was not measured.");
    if (self->has_none)
        document_add(document, BLOCK_REMARK, "none: No other node had to take over.");
    if (self->has_not_come)
        document_add(document, BLOCK_REMARK, SUMMARY_NOT_COME ": " SUMMARY_NOT_COME_MEANS);
    if (self->has_unended)
        document_add(document, BLOCK_REMARK, SUMMARY_GOES_ON_MARK ": " SUMMARY_GOES_ON_MEANS);
    if (self->has_busy && !document->has_told_busy)
        document_add(document, BLOCK_REMARK, SUMMARY_BUSY_MARK ": " SUMMARY_BUSY_MEANING);
    document->has_told_busy |= self->has_busy;
}

static void add_table(struct table_maker *self, const struct results *results,
                      struct document *document) {
    add_head(self, results, document);
    for (struct entry_group group = { 0 }; table_next_group(results, &group);) {
        if (!self->is_of_store || group.shown->is_measured || !group.shown->is_skipped)
            add_rows(self, &group, document);
    }
}

void table_add(struct document *document, const struct results *results,
               const struct table_style *style) {
    static const struct table_style store_style = { .heading = "the store itself" };
    if (results->count == 0)
        return;

    struct table_maker self = { style, .ranked = calloc(results->count, sizeof *self.ranked) };
    if (self.ranked == NULL) {
        document->lacks_memory = true;
        return;
    }

    add_table(&self, results, document);
    for (size_t i = 0; i < results->count; i++)
        self.is_of_store |= results->entry[i]->has_store;
    self.style = &store_style;
    if (self.is_of_store)
        add_table(&self, results, document);

    add_legend(&self, document);
    free(self.ranked);
}
