/* The results of `survey` in words, for every format that shows them.
 *
 * Each function appends whole sentences without line breaks, which the caller wraps.  They may
 * contain what a system has printed, with control characters made visible but no markup escaped.
 * SURVEY_WORDS_BYTES are enough for any one.  The legend and the conclusion need the rows' lines.
 */
#pragma once

#include <stdbool.h>

#include "bench/survey/survey.h"
#include "bench/survey/survey_line.h"
#include "core/base/text.h"

/* Appends what is surveyed, which is no sentence: "redis: Redis 7.0.15, default timeouts". */
void survey_describe_system(const struct survey *self, struct text *out);
/* Appends how and when it was measured. */
void survey_describe_method(const struct survey *self, struct text *out);

/* Does the table have this column?  A service has no lost writes, and only it has the last two. */
bool survey_has_column(const struct survey *self, int column);
/* Returns the heading of a column of the table. */
const char *survey_heading(int column);
/* Returns a cell of the table.  A number is "-" in a row that was not measured. */
struct short_text survey_cell(const struct survey_row *row, int column);
/* Appends the ends of the link that a row of `link-cut` has cut, which is no sentence: "A (leader)
 * and C (last follower)". */
void survey_describe_link(const struct survey_row *row, struct text *out);
/* Appends what the fault of a measured row has touched, and what became of the old leader.  Other
 * rows have no words. */
void survey_describe_proof(const struct survey_row *row, struct text *out);
/* Appends the row's remark in sentences, or nothing if it has none.  For a service that has failed
 * it says what to change. */
void survey_describe_remark(const struct survey_row *row, struct text *out);

/* Appends what happened in a phase of a measured row: SURVEY_DURING, SURVEY_AFTER, or SURVEY_OVER
 * for the state at the end, or a service's last step.  A phase that was left out has no words. */
void survey_describe_phase(const struct survey_row *row, enum survey_phase phase, struct text *out);

/* A word of the table and what it means, both in static storage. */
struct survey_legend_entry {
    const char *word, *meaning;
};

struct survey_legend {
    int count;
    struct survey_legend_entry entry[SURVEY_FAULT_COUNT + SURVEY_COLUMNS + 7];
};

/* Returns the legend: the faults that were run, the columns, and those words that stand in place
 * of a number in some cell. */
struct survey_legend survey_legend(const struct survey *self);

/* Appends "Conclusion: ", and which faults lost writes, which caused split brain, and the longest
 * downtime; then what could not be measured, and which faults fail a strict survey.  For a service
 * it tells the faults that it fails, and whether work or belief was measured, without that word. */
void survey_conclude(const struct survey *self, struct text *out);
