/* The scenarios that `survey` plays, made from the table of faults. */
#pragma once

#include <stdint.h>

#include "bench/survey/survey_row.h"
#include "core/base/text.h"
#include "core/scenario/scenario.h"

/* Adds statements, one on each line, of which the first comes after_us after the line above.  The
 * others follow at once, unless they begin with a time of their own. */
void survey_script_add(const char *statements, int64_t after_us, struct text *out);

/* Makes the scenario that a real system is to play, or that a service has played so far. */
void survey_script_of_row(const struct survey_row *row, struct scenario *out);
/* Makes a scenario of statements that are played at once. */
void survey_script_of_statements(const char *statements, struct scenario *out);
