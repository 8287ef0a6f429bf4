/* Renders the table of metrics.  Each column is sorted independently, so the cells of a row may
 * come from different runs. */
#include "campaign/table.h"

#include <stdlib.h>

#include "campaign/results.h"
#include "core/base/error.h"
#include "core/base/percentile.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/trace/summary.h"
#include "report/document.h"
#include "runtime/threads/memory.h"

#define ONGOING_RANK (INT64_MAX / 2)

enum { ROW_BYTES = 2000, GAP_COLS = 2 };

/* ---- groups ---- */

static bool is_better_representative(const struct entry *entry, const struct entry *worst_entry) {
    if (entry->is_skipped != worst_entry->is_skipped)
        return worst_entry->is_skipped;

    return entry_is_worse(entry, worst_entry) ||
           (!entry_is_worse(worst_entry, entry) && entry->record != NULL &&
            worst_entry->record == NULL);
}

bool table_next_group(const struct results *results, struct entry_group *group) {
    size_t at =
        group->entries != NULL ? (size_t)(group->entries - results->entries) + group->count : 0;
    if (at == results->count)
        return false;

    *group =
        (struct entry_group){ .entries = &results->entries[at], .worst = results->entries[at] };
    for (; at < results->count && text_equal(results->entries[at]->group, group->worst->group);
         at++) {
        group->count++;
        if (is_better_representative(results->entries[at], group->worst))
            group->worst = results->entries[at];
    }

    return true;
}

bool table_group_is_interrupted(const struct entry_group *group) {
    for (size_t i = 0; i < group->count; i++) {
        if (group->entries[i]->cause != CAUSE_INTERRUPTED)
            return false;
    }

    return true;
}

/* Returns the sort key of a metric (higher is worse), or SUMMARY_UNMEASURED.  A duration that was
 * still ongoing ranks above all finished ones. */
static int64_t rank_of(const struct summary *summary, enum summary_metric metric) {
    const int64_t value = summary_value(summary, metric);
    if (value != SUMMARY_UNMEASURED && metric == SUMMARY_DOWNTIME && summary->is_lower_bound)
        return ONGOING_RANK + value;
    if (metric == SUMMARY_DOWNTIME && summary->is_upper_bound)
        return 1; /* between no outage and any measured one */
    if (value != SUMMARY_UNMEASURED)
        return metric < SUMMARY_TIME_METRIC_COUNT && summary->is_ongoing[metric]
                   ? ONGOING_RANK + value
                   : value;
    if (metric == SUMMARY_FAILOVER && summary->leadership == LEADERSHIP_VACANT)
        return ONGOING_RANK + summary->failover_pending_us;
    return metric == SUMMARY_FAILOVER && summary_needed_no_failover(summary) ? 0
                                                                             : SUMMARY_UNMEASURED;
}

/* ---- cells ---- */

struct ranked_entry {
    int64_t rank;
    const struct entry *entry;
};

struct table_builder {
    const struct table_style *style;
    struct ranked_entry *ranked; /* has capacity for all entries */
    bool is_store_table;         /* the table shows the metrics of the lock store */
    unsigned visible_columns;    /* one bit per visible column */

    /* Markers that the legend must explain. */
    bool has_dash, has_none, has_pending_failover, has_ongoing, has_busy, has_medians,
        has_unmeasured_runs, has_fault_duration, has_unresolved;
};

/* These return the summary and the metric that `column` shows.  `column` must be at most
 * APP_DOWNTIME_COLUMN. */
static struct summary column_summary(const struct table_builder *self, const struct entry *entry,
                                     int column) {
    const struct summary *summary = self->is_store_table ? &entry->store_summary : &entry->summary;
    return column == APP_DOWNTIME_COLUMN ? summary_of_app(summary) : *summary;
}

static enum summary_metric column_metric(int column) {
    return column == APP_DOWNTIME_COLUMN ? SUMMARY_DOWNTIME : (enum summary_metric)column;
}

static int64_t column_rank(const struct table_builder *self, const struct entry *entry,
                           int column) {
    if (!entry->is_measured || (self->is_store_table && !entry->has_store_summary))
        return SUMMARY_UNMEASURED;
    if (column == REPEATED_JOBS_COLUMN || column == SKIPPED_JOBS_COLUMN) {
        const struct job_summary jobs = column_summary(self, entry, column).jobs;
        const int64_t count = column == REPEATED_JOBS_COLUMN ? jobs.repeated : jobs.skipped;
        return jobs.applies ? count : SUMMARY_UNMEASURED;
    }
    if (column == LOST_JOBS_COLUMN || column == DUPLICATE_JOBS_COLUMN) {
        const struct app_summary app = column_summary(self, entry, column).app;
        const int64_t count = column == LOST_JOBS_COLUMN ? app.lost_jobs : app.duplicate_jobs;
        return app.has_jobs ? count : SUMMARY_UNMEASURED;
    }

    const struct summary summary = column_summary(self, entry, column);
    return rank_of(&summary, column_metric(column));
}

static int compare_ranks(const void *a, const void *b) {
    const struct ranked_entry *one = a, *other = b;

    return (one->rank > other->rank) - (one->rank < other->rank);
}

/* Sorts the runs that have measured a column into self->ranked, and returns their number. */
static size_t sort_column(struct table_builder *self, const struct entry_group *group, int column) {
    size_t count = 0;
    for (size_t i = 0; i < group->count; i++) {
        const int64_t rank = column_rank(self, group->entries[i], column);
        if (rank != SUMMARY_UNMEASURED)
            self->ranked[count++] = (struct ranked_entry){ rank, group->entries[i] };
    }

    qsort(self->ranked, count, sizeof *self->ranked, compare_ranks);
    self->has_unmeasured_runs |= count > 0 && count < group->count;
    return count;
}

/* Formats the cell for self->ranked[index], of `count` sorted runs. */
static struct short_text make_cell(struct table_builder *self, int column, size_t index,
                                   size_t count) {
    if (column > APP_DOWNTIME_COLUMN)
        return short_count((uint64_t)self->ranked[index].rank);

    const enum summary_metric metric = column_metric(column);
    struct summary summary = column_summary(self, self->ranked[index].entry, column);
    const int64_t value = summary_value(&summary, metric);

    /* A run slowed by a busy machine shifts the median, whatever its rank. */
    for (size_t i = 0; i < count && metric < SUMMARY_TIME_METRIC_COUNT && value > 0; i++) {
        summary.is_busy[metric] |=
            column_summary(self, self->ranked[i].entry, column).is_busy[metric];
        self->has_busy |= summary.is_busy[metric];
    }

    const bool is_ongoing = self->ranked[index].rank >= ONGOING_RANK;
    self->has_ongoing |= value != SUMMARY_UNMEASURED && metric < SUMMARY_TIME_METRIC_COUNT &&
                         summary.is_ongoing[metric];
    self->has_unresolved |= metric == SUMMARY_DOWNTIME && summary.is_upper_bound;
    self->has_pending_failover |= value == SUMMARY_UNMEASURED && is_ongoing;
    self->has_none |= value == SUMMARY_UNMEASURED && !is_ongoing;

    const struct short_text cell = summary_cell(&summary, metric);
    const int64_t fault_us = self->ranked[index].entry->fault_duration_us;
    if (metric != SUMMARY_LOST_WRITES || value == 0 || fault_us == 0)
        return cell;

    self->has_fault_duration = true;
    return short_format("%s (%s)", cell.data, short_whole_seconds(fault_us).data);
}

/* ---- the table ---- */

static const char *heading_of(int column) {
    switch (column) {
    case APP_DOWNTIME_COLUMN:
        return SUMMARY_APP_NAME;
    case REPEATED_JOBS_COLUMN:
        return "repeated jobs";
    case SKIPPED_JOBS_COLUMN:
        return "skipped jobs";
    case LOST_JOBS_COLUMN:
        return "lost jobs";
    case DUPLICATE_JOBS_COLUMN:
        return "duplicate jobs";
    default:
        return summary_info[column].name;
    }
}

static bool has_column(const struct table_builder *self, int column) {
    return (self->visible_columns >> column & 1) != 0;
}

struct table_line {
    enum block_kind kind;
    enum tone tone;
    const char *name, *verdict;
    struct short_text cell[TABLE_COLUMN_COUNT];
};

/* Adds a row whose layout is left to the output format. */
static void add_cells(const struct table_builder *self, const struct table_line *line,
                      struct document *document) {
    struct text text = text_local(ROW_BYTES);
    text_appendf(&text, "%s", text_excerpt(line->name, 200));
    for (int column = 0; column < TABLE_COLUMN_COUNT; column++) {
        if (has_column(self, column))
            text_appendf(&text, line->kind == BLOCK_TABLE ? "\t>%s" : "\t%s",
                         line->cell[column].data);
    }

    if (line->verdict != NULL)
        text_appendf(&text, "\t%s", line->verdict);
    document_add_text(document, line->kind, line->tone, text.data);
}

/* Adds a row with fixed column widths.  An oversized cell extends into the gaps. */
static void add_aligned(const struct table_builder *self, const struct table_line *line,
                        struct document *document) {
    struct text text = text_local(ROW_BYTES);
    int end_col = self->style->name_width;
    text_appendf(&text, "%s", text_excerpt(line->name, 200));

    for (int column = 0; column < TABLE_COLUMN_COUNT; column++) {
        const char *cell = line->cell[column].data;
        if (!has_column(self, column))
            continue;

        end_col += GAP_COLS + text_columns(heading_of(column));
        text_append_char(&text, ' ');
        text_append_spaces(&text, end_col - text_columns(text.data) - text_columns(cell));
        text_append(&text, cell);
    }

    if (line->verdict != NULL)
        text_appendf(&text, "  %s", line->verdict);
    document_add_text(document, BLOCK_CODE, line->tone, text.data);
}

static void add_line(const struct table_builder *self, const struct table_line *line,
                     struct document *document) {
    if (self->style->name_width > 0)
        add_aligned(self, line, document);
    else
        add_cells(self, line, document);
}

static void add_header(const struct table_builder *self, struct document *document) {
    struct table_line head = { BLOCK_TABLE, .name = self->style->heading,
                               .verdict = self->is_store_table ? NULL : "verdict" };
    for (int column = 0; column < TABLE_COLUMN_COUNT; column++) {
        if (has_column(self, column))
            head.cell[column] = short_format("%s", heading_of(column));
    }

    add_line(self, &head, document);
}

/* Adds the rows of a group.  If `document` is NULL, only records the markers for the legend. */
static void add_rows(struct table_builder *self, const struct entry_group *group,
                     struct document *document) {
    if (self->style->omits_interrupted && table_group_is_interrupted(group))
        return;

    const struct entry *worst_entry = group->worst;
    struct table_line median = {
        BLOCK_ROW,
        .tone = worst_entry->exit_code == EXIT_VIOLATED && !self->is_store_table ? TONE_BAD
                                                                                 : TONE_PLAIN,
        .name = text_temp("%s%s%s", worst_entry->group, worst_entry->label[0] != '\0' ? " " : "",
                          worst_entry->label),
        .verdict = self->style->has_verdicts ? entry_verdict_word(worst_entry) : NULL,
    };
    struct table_line worst = { BLOCK_ROW, .name = text_temp("  worst of %s",
                                                             short_count(group->count).data) };

    for (int column = 0; column < TABLE_COLUMN_COUNT; column++) {
        if (!has_column(self, column))
            continue;

        const size_t count = sort_column(self, group, column);
        const size_t middle = percentile_index(count, PERCENTILE_MEDIAN);
        const bool is_unchecked = self->is_store_table && column == SUMMARY_LOST_WRITES;
        const struct short_text gap = short_format("%s", is_unchecked ? "not checked" : "-");
        self->has_dash |= count == 0 && !is_unchecked;
        median.cell[column] = count > 0 ? make_cell(self, column, middle, count) : gap;
        worst.cell[column] = count > 0 ? make_cell(self, column, count - 1, count) : gap;
    }

    self->has_medians |= group->count > 1;
    if (document != NULL)
        add_line(self, &median, document);
    if (document != NULL && group->count > 1)
        add_line(self, &worst, document);
}

static void add_legend(const struct table_builder *self, struct document *document) {
    if (self->has_medians)
        document_add(document, BLOCK_NOTE, "The upper row shows the medians%s.",
                     self->has_unmeasured_runs ? ", each over the runs that measured it" : "");
    if (self->has_dash)
        document_add(document, BLOCK_NOTE, "-: Not measured.");
    if (self->has_none)
        document_add(document, BLOCK_NOTE, "none: No other node had to take over.");
    if (self->has_pending_failover)
        document_add(document, BLOCK_NOTE, SUMMARY_PENDING_MARK ": " SUMMARY_PENDING_LEGEND);
    if (self->has_unresolved)
        document_add(document, BLOCK_NOTE, SUMMARY_UNRESOLVED_MARK ": " SUMMARY_UNRESOLVED_LEGEND);
    if (self->has_ongoing)
        document_add(document, BLOCK_NOTE, SUMMARY_ONGOING_MARK ": " SUMMARY_ONGOING_LEGEND);
    if (self->has_fault_duration)
        document_add(document, BLOCK_NOTE,
                     "(T): Duration of the fault. A longer fault can lose more: --set fault-time.");
    if (self->has_busy && !document->has_busy_note)
        document_add(document, BLOCK_NOTE,
                     "%s: The machine was busy, which may have affected this time.",
                     SUMMARY_BUSY_MARK);
    document->has_busy_note |= self->has_busy;
}

static unsigned measured_columns(const struct table_builder *self, const struct results *results) {
    unsigned columns = 0;
    for (int column = 0; column < TABLE_COLUMN_COUNT; column++) {
        for (size_t i = 0; i < results->count; i++)
            columns |=
                (unsigned)(column_rank(self, results->entries[i], column) != SUMMARY_UNMEASURED)
                << column;
    }

    return columns;
}

static bool is_all_zero(const struct table_builder *self, const struct entry_group *group) {
    for (size_t i = 0; i < group->count; i++) {
        for (int column = 0; column < TABLE_COLUMN_COUNT; column++) {
            if (column_rank(self, group->entries[i], column) > 0)
                return false;
        }
    }

    return true;
}

static void add_store_table(struct table_builder *self, const struct results *results,
                            struct document *document) {
    static const struct table_style store_style = { .heading = "the store itself" };
    self->style = &store_style;
    self->is_store_table = true;
    self->visible_columns = measured_columns(self, results) | 1U << SUMMARY_LOST_WRITES;

    int rows = 0;
    for (struct entry_group group = {}; table_next_group(results, &group);) {
        if (is_all_zero(self, &group))
            continue;

        if (rows++ == 0)
            add_header(self, document);
        add_rows(self, &group, document);
    }
}

/* Returns false if there are no entries.  Otherwise the caller frees self->ranked. */
static bool begin_table(struct table_builder *self, const struct results *results,
                        const struct table_style *style) {
    if (results->count == 0)
        return false;

    *self = (struct table_builder){ style, xcalloc(results->count, sizeof *self->ranked),
                                    .visible_columns = style->visible_columns };
    return true;
}

/* Adds the rows with fewer than `runs` entries, then the store table and the legend. */
static void finish_table(struct table_builder *self, const struct results *results, size_t runs,
                         struct document *document) {
    for (struct entry_group group = {}; table_next_group(results, &group);)
        add_rows(self, &group, group.count < runs ? document : NULL);

    if (has_column(self, APP_DOWNTIME_COLUMN) && has_column(self, SUMMARY_LOST_WRITES))
        document_add(
            document, BLOCK_NOTE, "lost writes: Counts writes by ringleader's own clients%s.",
            has_column(self, DUPLICATE_JOBS_COLUMN)
                ? ""
                : ", not by your application. To count its jobs, pass --begins and --ends");

    add_store_table(self, results, document);
    add_legend(self, document);
    free(self->ranked);
}

void table_add(struct document *document, const struct results *results,
               const struct table_style *style) {
    struct table_builder self;
    if (!begin_table(&self, results, style))
        return;

    self.visible_columns = measured_columns(&self, results);
    add_header(&self, document);
    finish_table(&self, results, SIZE_MAX, document);
}

/* ---- row by row ---- */

void table_stream_header(struct document *document, const struct table_style *style) {
    add_header(&(struct table_builder){ style, .visible_columns = style->visible_columns },
               document);
}

void table_stream_entry(struct document *document, const struct results *results,
                        const struct table_style *style, const struct entry *entry, size_t runs) {
    struct results row = { .entries = xcalloc(results->count, sizeof(struct entry *)) };
    for (size_t i = 0; i < results->count; i++) {
        if (text_equal(results->entries[i]->group, entry->group))
            row.entries[row.count++] = results->entries[i];
    }

    struct table_builder self;
    struct entry_group group = {};
    if (row.count >= runs && table_next_group(&row, &group) &&
        row.entries[row.count - 1] == entry && begin_table(&self, &row, style)) {
        add_rows(&self, &group, document);
        free(self.ranked);
    }

    free(row.entries);
}

void table_stream_end(struct document *document, const struct results *results,
                      const struct table_style *style, size_t runs) {
    struct table_builder self;
    if (begin_table(&self, results, style))
        finish_table(&self, results, runs, document);
}
