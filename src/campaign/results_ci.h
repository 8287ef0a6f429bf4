/* Concluded results as test cases, for a CI system.  Each entry is a case.  If the entries alone
 * would not give the exit code, or some are missing, the conclusion is one more. */
#pragma once

#include <stdio.h>

#include "campaign/results.h"

void results_write_junit(const struct results *results, FILE *out);
void results_write_tap(const struct results *results, FILE *out);
