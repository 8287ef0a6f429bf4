/* The report of `run` and `verify`: one outcome after the other, as text, JSON, TAP or JUnit. */
#pragma once

#include <stdbool.h>
#include <stdio.h>

#include "cli/option_row.h"
#include "cli/options.h"
#include "cli/outcome.h"
#include "report/junit.h"
#include "runtime/io/writer.h"

enum outcome_print_format {
    REPORT_TEXT,
    REPORT_JSON,
    REPORT_TAP,
    REPORT_JUNIT
}; /* as in --format */

/* The options of a command that prints such a report. */
extern const struct option_row outcome_print_options[];

struct outcome_printer {
    struct writer out;
    enum outcome_print_format format;
    struct junit junit;
    bool is_verbose;
    int total; /* outcomes that will come */
    int passed, failed;
};

/* Prints what comes before the first of `total` outcomes, in the format that --format names. */
void outcome_print_begin(struct outcome_printer *self, FILE *out, const struct options *options,
                         int total);
/* Prints one outcome, counts it, and flushes. */
void outcome_print(struct outcome_printer *self, const struct outcome *outcome);
/* Closes the report.  The text gets a summary only after several runs, and TAP bails out if fewer
 * were played than it announced. */
void outcome_print_end(struct outcome_printer *self);
