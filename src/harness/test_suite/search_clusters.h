/* The search of `test` for real systems and services. */
#pragma once

#include "harness/test_suite/test_search.h"
#include "campaign/reporter.h"
#include "campaign/results.h"
#include "core/base/text.h"

/* Plays random faults until one fails, or the seeds or the time are used up. */
void search_clusters(const struct test_request *request, struct reporter *reporter);

/* Writes what they have covered, in one line; nothing if there was no run. */
void search_clusters_describe(const struct results *results, struct text *out);

/* For results without a failure: returns EXIT_INCONCLUSIVE and writes why, or EXIT_PASS. */
int search_clusters_conclude(const struct results *results, struct text *reason);
