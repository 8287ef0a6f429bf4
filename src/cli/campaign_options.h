/* Options shared by the commands that produce results, and their conversion to the request structs
 * of src/campaign.  The returned structs borrow strings from the command line. */
#pragma once

#include "campaign/campaign.h"
#include "campaign/reporter.h"
#include "campaign/run.h"
#include "cli/option_row.h"
#include "cli/options.h"

/* clang-format off */
#define RESULTS_FORMAT_OPTION \
    { "format", "FORMAT", NULL, TAKES_CHOICE, \
      .choices = WORD_LIST("text", "json", "junit", "tap"), .default_value = "text", \
      .needs = NEEDS(FILES) }
#define SHARD_OPTION \
    { "shard", "I/N", "run shard I of N; `explain` merges their JSON results", \
      .type = TAKES_SHARD }
#define REPEAT_OPTION \
    { "repeat", "N", "repeat each run N times", TAKES_NUMBER, .min = 1, .max = 1000 }
#define KEEP_RUNS_OPTION \
    { "keep", "DIR", .help = "save every run in DIR, not only failures" }
/* clang-format on */

/* Returns the limits set by --shard, --repeat, --jobs and --quiet. */
struct campaign_limits options_limits(const struct options *options);

/* Returns the output settings from --format, --quiet, --verbose, --shard, --report, --keep, --trace
 * and --force. */
struct reporter_request options_reporter(const struct options *options);

/* Returns a run spec from --require and --force.  The caller fills in the header. */
struct run_spec options_run_spec(const struct options *options);
