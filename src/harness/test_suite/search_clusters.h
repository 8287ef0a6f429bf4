/* The search of `test` that injects random faults into real processes: server clusters (real
 * systems), and programs that compete for a lock (services). */
#pragma once

#include "harness/test_suite/test_search.h"
#include "campaign/reporter.h"
#include "campaign/results.h"
#include "core/base/text.h"

/* Runs random fault schedules until one fails, or the seeds or the time are used up. */
void search_clusters_run(const struct test_request *request, struct reporter *reporter);

/* Appends a line on what the runs covered, or nothing if there was no run. */
void search_clusters_describe(const struct results *results, struct text *out);

/* Decides the verdict of results without a failure.  If too few runs reached a verdict, appends the
 * reason and returns EXIT_INCONCLUSIVE.  Otherwise returns EXIT_PASS. */
int search_clusters_conclude(const struct results *results, struct text *reason);
