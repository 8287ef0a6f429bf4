/* Renders results as a table of metrics, with one row for each group of entries (see entry.group).
 * Call results_conclude() first.
 *
 *     for (struct entry_group group = {}; table_next_group(results, &group);)
 *         entry_blocks_add(document, group.worst, audience);
 *     table_add(document, results, &(struct table_style){ .heading = "fault" });
 */
#pragma once

#include <stdint.h>

#include "campaign/results.h"
#include "core/base/text.h"
#include "core/trace/summary.h"
#include "report/document.h"

struct entry_group {
    struct entry *const *entries;
    size_t count;
    /* The first entry with the worst verdict.  A skipped entry is chosen only if all entries were
     * skipped. */
    const struct entry *worst;
};

/* Advances *group, which starts zeroed, to the next group.  Returns false after the last. */
bool table_next_group(const struct results *results, struct entry_group *group);
/* Returns whether all runs of the group were interrupted before their verdict. */
bool table_group_is_interrupted(const struct entry_group *group);

/* Columns that follow those of enum summary_metric. */
enum table_column {
    APP_DOWNTIME_COLUMN = SUMMARY_METRIC_COUNT,
    REPEATED_JOBS_COLUMN,
    SKIPPED_JOBS_COLUMN,
    LOST_JOBS_COLUMN,
    DUPLICATE_JOBS_COLUMN,
    TABLE_COLUMN_COUNT
};

struct table_style {
    const char *heading; /* heading of the name column */
    bool has_verdicts;
    bool omits_interrupted; /* omit the groups for which table_group_is_interrupted() */

    /* Only for table_stream_*(), which need the layout before the rows are known. */
    unsigned visible_columns; /* one bit per visible column */
    int name_width;           /* width of the name column, including labels */
};

/* Adds the table.  Each group gets a row of medians and, if it has several runs, a row of worst
 * values.  For an even number of runs, the median is the worse of the middle two.  Columns without
 * measurements are omitted.  A second table lists the groups in which the lock store was affected,
 * and a legend follows. */
void table_add(struct document *document, const struct results *results,
               const struct table_style *style);

/* These add the same table incrementally, for a terminal.  `runs` is the expected number of entries
 * per group.  A row is added when its last entry arrives, and the entries need not be sorted.
 * table_stream_end() adds the incomplete rows and the legend, and must be called after
 * results_conclude(). */
void table_stream_header(struct document *document, const struct table_style *style);
void table_stream_entry(struct document *document, const struct results *results,
                        const struct table_style *style, const struct entry *entry, size_t runs);
void table_stream_end(struct document *document, const struct results *results,
                      const struct table_style *style, size_t runs);
