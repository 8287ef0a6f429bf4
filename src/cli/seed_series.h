/* `run --seeds`: one scenario, played with each seed of a range. */
#pragma once

#include <stdint.h>

#include "cli/options.h"
#include "cli/outcome_print.h"
#include "cli/run_report.h"
#include "cli/scenario_batch.h"

/* Refuses a --seeds that has too many seeds, or stands beside --seed.  Returns EXIT_HOLDS, or
 * EXIT_USAGE after printing what is wrong. */
int seed_series_check(const struct options *options);
/* How often each scenario is played: once without --seeds.  Requires seed_series_check(). */
int seed_series_length(const struct options *options);

/* Plays a job of the batch with each seed, until a signal or errors end that, and returns the worst
 * exit code.  Unless the batch is open, the seeds are played in turn.  A report for machines gets
 * every run; the text and `files` get the first that fails, and how many did.  The trace and the
 * logs are left as that run wrote them, or else the last. */
int seed_series_play(struct scenario_batch *batch, int job_index, struct outcome_printer *report,
                     struct run_report *files);
