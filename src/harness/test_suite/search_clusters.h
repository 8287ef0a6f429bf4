/* The search of `test` for real systems and services. */
#pragma once

#include "harness/test_suite/test_search.h"
#include "campaign/reporter.h"
#include "campaign/results.h"
#include "core/base/text.h"

/* Runs random fault schedules until one fails, or the seeds or the time are used up. */
void search_clusters_run(const struct test_request *request, struct reporter *reporter);

/* Writes the coverage in one line, or nothing if there was no run. */
void search_clusters_describe(const struct results *results, struct text *out);

/* For results without a failure, returns EXIT_PASS, or writes the reason and returns
 * EXIT_INCONCLUSIVE. */
int search_clusters_conclude(const struct results *results, struct text *reason);
