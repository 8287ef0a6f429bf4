/* The groups of concluded results, and their table with the four numbers.
 *
 *     for (struct entry_group group = { 0 }; table_next_group(results, &group);)
 *         entry_blocks_add(document, group.shown, audience);
 *     table_add(document, results, &(struct table_style){ .heading = "fault" });
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "campaign/results.h"
#include "core/base/text.h"
#include "core/trace/summary.h"
#include "report/document.h"

struct entry_group {
    struct entry *const *entry;
    size_t count;
    const struct entry *worst; /* the first with the worst verdict; skipped only if all are */
};

/* Moves on to the next group, or from zeroes to the first.  Returns false after the last. */
bool table_next_group(const struct results *results, struct entry_group *group);
/* Returns whether all runs of the group were interrupted before their verdict. */
bool table_is_interrupted(const struct entry_group *group);

/* Returns a value by which one of the four numbers is sorted, the worst last, or
 * SUMMARY_UNMEASURED.  A time that had not ended is worse than all that had. */
int64_t table_rank(const struct entry *entry, enum summary_metric metric);

/* Formats entry.fault_us as the table shows it beside lost writes: "35 s". */
struct short_text table_format_fault_duration(int64_t us);

/* The columns after those of enum summary_metric. */
enum table_column {
    APP_COLUMN = SUMMARY_METRIC_COUNT,
    REPEATED_COLUMN,
    SKIPPED_COLUMN,
    LOST_JOBS_COLUMN,
    DUPLICATE_JOBS_COLUMN,
    EXTRA_COLUMN,
    TABLE_COLUMNS
};

struct table_style {
    const char *heading; /* of the names */
    bool has_verdicts;
    bool omits_interrupted; /* see table_is_interrupted() */

    /* Optional: a further column, for a figure of which more is worse. */
    const char *extra_heading;
    int extra_metric;
    struct short_text (*format_extra)(int64_t value);

    /* Only for the table_stream functions, whose layout cannot depend on the rows. */
    unsigned columns; /* a bit for each */
    int name_cols;    /* the width of the names, with their labels */
};

/* Adds a row with the medians of each group, and for several runs one with the worst values.  Of an
 * even number the median is the worse of the middle two.  A column in which nothing was measured
 * is left out.  A second table has the rows in which a store was affected.  Below them, each mark
 * is explained once. */
void table_add(struct document *document, const struct results *results,
               const struct table_style *style);

/* These add the same table in pieces, for a terminal that shows each row as soon as it is known.
 * A row appears with the last of its `runs` entries, which need not be sorted.  The end takes
 * concluded results, and begins with the rows that have fewer entries. */
void table_stream_header(struct document *document, const struct table_style *style);
void table_stream_entry(struct document *document, const struct results *results,
                        const struct table_style *style, const struct entry *entry, size_t runs);
void table_stream_end(struct document *document, const struct results *results,
                      const struct table_style *style, size_t runs);
