/* The report of `run` and `verify`: one outcome after the other, as text, JSON, TAP or JUnit. */
#pragma once

#include <stdbool.h>
#include <stdio.h>

#include "commands/junit.h"
#include "commands/option_row.h"
#include "commands/options.h"
#include "commands/outcome.h"
#include "io/writer.h"

enum report_format { REPORT_TEXT, REPORT_JSON, REPORT_TAP, REPORT_JUNIT }; /* as in --format */

/* The options of a command that prints such a report. */
extern const struct option_row report_options[];

struct report {
    struct writer out;
    enum report_format format;
    struct junit junit;
    bool is_verbose;
    int total; /* outcomes that will come */
    int passed, failed;
};

/* Prints what comes before the first of `total` outcomes, in the format that --format names. */
void report_begin(struct report *self, FILE *out, const struct options *options, int total);
/* Prints one outcome, counts it, and flushes. */
void report_outcome(struct report *self, const struct outcome *outcome);
/* Closes the report.  The text gets a summary only after several runs, and TAP bails out if fewer
 * were played than it announced. */
void report_end(struct report *self);
