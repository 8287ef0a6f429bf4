/* `run --seeds`: one scenario, played with each seed of a range. */
#pragma once

#include <stdint.h>

#include "commands/options.h"
#include "commands/report.h"
#include "commands/run_report.h"
#include "commands/scenario_job.h"

enum { SERIES_SEEDS_MAX = 10000 };

/* Refuses a --seeds that has too many seeds, or stands beside --seed.  Returns EXIT_HOLDS, or
 * EXIT_USAGE after printing what is wrong. */
int seed_series_check(const struct options *options);
/* How often each scenario is played: once without --seeds.  Requires seed_series_check(). */
int seed_series_length(const struct options *options);

/* Plays a prepared job with each seed, until a signal or an error ends that, and returns the worst
 * exit code.  A report for machines gets every run; the text and `files` get the first that fails,
 * and how many did.  The trace and the logs are left as that run wrote them, or else the last. */
int seed_series_play(const struct options *options, struct scenario_job *job, struct report *report,
                     struct run_report *files);
