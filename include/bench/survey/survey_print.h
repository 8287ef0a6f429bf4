/* Prints the results of `survey` as a table, as JSON or as JUnit's XML.
 *
 * A survey takes minutes, so the table grows row by row.  Call
 * survey_print_begin(), then survey_print_row() for each row, then survey_print_end().
 */
#pragma once

#include <stdbool.h>
#include <stdio.h>

#include "bench/survey/survey.h"

enum survey_format { SURVEY_TEXT, SURVEY_JSON, SURVEY_JUNIT };

struct survey_printer {
    FILE *out; /* borrowed */
    enum survey_format format;
    bool verbose;                /* the text has each row's phases below it */
    const struct survey *survey; /* private, borrowed */
};

/* Prints what is surveyed, and the headings of the table. */
void survey_print_begin(struct survey_printer *self, const struct survey *survey);
/* Prints a row whose line is made, unless it was not run. */
void survey_print_row(struct survey_printer *self, const struct survey_row *row);
/* Prints the legend and the conclusion.  JSON and JUnit come only now, so that no progress gets
 * between their parts. */
void survey_print_end(struct survey_printer *self, const struct survey *survey);
