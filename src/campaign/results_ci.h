/* Writes results as JUnit XML or TAP for CI systems, with one test case per entry.  Call
 * results_conclude() first.  A final "conclusion" case is added if the results are incomplete, or
 * if the entries alone do not explain the exit code. */
#pragma once

#include <stdio.h>

#include "campaign/results.h"

void results_write_junit(const struct results *results, FILE *out);
void results_write_tap(const struct results *results, FILE *out);
