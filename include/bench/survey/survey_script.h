/* The scenarios that `survey` plays, made from its table of faults. */
#pragma once

#include <stdint.h>

#include "bench/survey/survey.h"
#include "core/scenario/scenario.h"

/* Makes the scenario of a row of a real system, which begins when the cluster has started.  That of
 * a `link-cut` cuts the row's link. */
void survey_script_of_row(const struct survey *survey, const struct survey_row *row,
                          struct scenario *out);
/* Returns how long that scenario is likely to take.  It is 0 for a service, of which
 * nobody knows, and without memory. */
int64_t survey_script_expected_us(const struct survey *survey, const struct survey_row *row);
/* Makes a scenario with this name of statements of the table, one on each line, that are played at
 * once. */
void survey_script_of_lines(const char *lines, const char *name, struct scenario *out);
