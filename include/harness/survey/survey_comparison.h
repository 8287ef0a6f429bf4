/* Compares two saved surveys: the settings and versions that differ, and the rows whose verdict or
 * kinds of failure changed, or whose metrics changed by more than survey_check_add_margin(). */
#pragma once

#include "campaign/reporter.h"
#include "campaign/results.h"

struct compared_survey {
    const char *name;       /* of its file; borrowed */
    struct results results; /* loaded from JSON */
};

enum survey_side { SIDE_BEFORE, SIDE_AFTER, SIDE_COUNT };

/* Prints the comparison as RESULTS_TEXT or RESULTS_JSON, and writes its reports.  Returns EXIT_PASS
 * whatever has changed, or prints an error and returns its exit code.  The caller frees the
 * results. */
int survey_comparison_print(struct compared_survey surveys[SIDE_COUNT],
                            const struct reporter_request *request);
