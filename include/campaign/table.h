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
    const struct entry *shown; /* the first with the worst verdict; skipped only if all are */
};

/* Moves on to the next group, or from zeroes to the first.  Returns false after the last. */
bool table_next_group(const struct results *results, struct entry_group *group);

/* Returns a value by which one of the four numbers is sorted, the worst last, or
 * SUMMARY_UNMEASURED.  A time that had not ended is worse than all that had. */
int64_t table_rank(const struct entry *entry, enum summary_number number);

struct table_style {
    const char *heading; /* of the names */
    bool has_verdicts;

    /* Optional: a further column, for a figure of which more is worse. */
    const char *figure_heading;
    int figure;
    struct short_text (*figure_cell)(int64_t value);
};

/* Adds a row with the medians of each group, and for several runs one with the worst values.  Of an
 * even number the median is the worse of the middle two.  A column in which nothing was measured
 * is left out.  A store gets a second table.  Below them, each mark is explained
 * once. */
void table_add(struct document *document, const struct results *results,
               const struct table_style *style);
