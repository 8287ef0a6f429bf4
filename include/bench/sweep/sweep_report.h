/* The report of `sweep`: what was tried, its counts and percentiles, and its first failures. */
#pragma once

#include <stdint.h>

#include "bench/sweep/sweep.h"
#include "core/base/text.h"
#include "report/report_job.h"

/* Fills the job's document.  `exit` is the exit code.  The examples are run once more for their
 * timelines; merged shards have none. */
void sweep_report(struct report_job *job, const struct sweep_totals *sum,
                  const struct sweep_examples *examples, bool is_merged, int exit);

/* Runs a shrunk plan once more, and adds its timeline, its story and its scenario. */
void sweep_report_add_example(struct report_job *job, const struct fault_plan *plan);

/* Words a percentile of a histogram, without the tenths of a millisecond that it does not keep. */
struct short_text sweep_percentile_time(const uint64_t runs[HISTOGRAM_BUCKETS], int percent);
