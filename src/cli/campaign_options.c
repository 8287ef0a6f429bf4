/* Converts the shared options to campaign requests. */
#include "cli/campaign_options.h"

#include <stdio.h>

#include "campaign/campaign.h"
#include "campaign/reporter.h"
#include "campaign/results.h"
#include "campaign/run.h"
#include "cli/options.h"
#include "cli/parse.h"
#include "cli/subcommands.h"
#include "core/base/range.h"
#include "core/base/text.h"
#include "report/report_files.h"

/* Limits the temporary trace, so that a long run cannot fill TMPDIR. */
enum { SCRATCH_BYTES_MAX = 256 << 20 };

static struct shard_number shard_of(const struct options *options) {
    return options_has(options, "shard") ? options_value(options, "shard").shard
                                         : (struct shard_number){ 1, 1 };
}

struct campaign_limits options_limits(const struct options *options) {
    const bool needs_traces = options_has(options, "keep") || options_has(options, "report");

    return (struct campaign_limits){
        .shard = shard_of(options),
        .repeats = options_number(options, "repeat", 1),
        .max_parallel_runs = (int)options_number(options, "jobs", 0),
        .scratch_bytes_max = needs_traces ? 0 : SCRATCH_BYTES_MAX,
        .hides_progress = options_has(options, "quiet"),
        .executors[CAMPAIGN_THREADS] = command_set.threads,
        .executors[CAMPAIGN_WORKERS] = command_set.workers,
    };
}

static enum audience audience_of(const struct options *options) {
    if (options_has(options, "verbose"))
        return FOR_VERBOSE;

    return options_has(options, "quiet") ? FOR_QUIET : FOR_TERMINAL;
}

/* Returns true if option `index` is a --report with a file name not seen before. */
static bool is_new_report(const struct options *options, int index) {
    const struct parsed_option *option = &options->given[index];
    if (!text_equal(option->name, "report"))
        return false;

    for (const struct parsed_option *earlier = options->given; earlier < option; earlier++) {
        if (text_equal(earlier->name, "report") && text_equal(earlier->value, option->value))
            return false;
    }

    return true;
}

static struct report_request report_of(const struct options *options) {
    struct report_request request = {
        .overwrite = options_overwrite_policy(options),
        .is_quiet = options_has(options, "quiet"),
        .line = { options->command, options->given, options->given_count, options->operands,
                  options->operand_count, options->program },
    };

    for (int i = 0; i < options->given_count; i++) {
        if (is_new_report(options, i))
            request.paths[request.path_count++] = options->given[i].value;
    }

    return request;
}

struct reporter_request options_reporter(const struct options *options) {
    const char *trace = options_text(options, "trace");

    return (struct reporter_request){
        .out = trace != NULL && text_equal(trace, "-") ? stderr : stdout,
        .format = (enum results_format)options_value(options, "format").choice_index,
        .audience = audience_of(options),
        .shard = shard_of(options),
        .report = report_of(options),
        .save_path = options_text(options, "keep"),
        .trace_path = trace,
    };
}

struct run_spec options_run_spec(const struct options *options) {
    return (struct run_spec){
        .required_properties = options_choice_bits(options, "require", 0),
        .overwrite = options_overwrite_policy(options),
        .collects_details = true,
    };
}
