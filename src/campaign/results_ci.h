/* Writes concluded results as JUnit XML or TAP for CI systems, one test case per entry.  A final
 * "conclusion" case is added if the results are incomplete or the entries alone do not account for
 * the exit code. */
#pragma once

#include <stdio.h>

#include "campaign/results.h"

void results_write_junit(const struct results *results, FILE *out);
void results_write_tap(const struct results *results, FILE *out);
