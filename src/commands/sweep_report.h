/* The report of `sweep`: what was tried, its counts and percentiles, and its first failures. */
#pragma once

#include "commands/report_job.h"
#include "run/sweep.h"

/* Fills the job's document.  `exit` is the exit code.  The examples are run once more for their
 * timelines; merged shards have none. */
void sweep_report(struct report_job *job, const struct sweep_totals *sum,
                  const struct sweep_examples *examples, int exit);
