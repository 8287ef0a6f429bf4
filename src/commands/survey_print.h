/* Prints the results of `survey` as a table, as JSON or as JUnit's XML.
 *
 * A survey takes many minutes, so the table and the JSON grow row by row.  Call
 * survey_print_begin(), then survey_print_row() for each row that was run, then survey_print_end().
 */
#pragma once

#include <stdbool.h>
#include <stdio.h>

#include "commands/survey.h"
#include "io/writer.h"

enum survey_format { SURVEY_TEXT, SURVEY_JSON, SURVEY_JUNIT };

struct survey_printer {
    FILE *out; /* borrowed */
    enum survey_format format;
    bool verbose;                /* the text has each row's phases below it */
    const struct survey *survey; /* private, borrowed */
    struct writer writer;        /* private: the open JSON document */
};

/* Prints what is surveyed, and the headings of the table. */
void survey_print_begin(struct survey_printer *self, const struct survey *survey);
/* Prints a row whose run has ended, measured or not. */
void survey_print_row(struct survey_printer *self, const struct survey_row *row);
/* Prints the legend and the conclusion.  JUnit begins with its counts, so all of it comes now. */
void survey_print_end(struct survey_printer *self, const struct survey *survey);
