/* Turns the shared options into typed requests. */
#include "cli/campaign_options.h"

#include <stdio.h>

#include "campaign/campaign.h"
#include "campaign/reporter.h"
#include "campaign/results.h"
#include "campaign/run.h"
#include "cli/options.h"
#include "cli/subcommands.h"
#include "core/base/range.h"
#include "core/base/text.h"
#include "core/scenario/setting.h"
#include "runtime/session/setup.h"

enum { SERIES_SEEDS_MAX = 10000 };

/* A run of hours must not fill TMPDIR with a trace that nobody has asked for. */
enum { SCRATCH_BYTES_MAX = 256 << 20 };

static struct shard_number shard_of(const struct options *options) {
    return options_part(options, "shard", (struct shard_number){ 1, 1 });
}

struct campaign_limits options_limits(const struct options *options) {
    const bool needs_traces = options_has(options, "keep") || options_has(options, "report");

    return (struct campaign_limits){
        .shard = shard_of(options),
        .repeats = options_number(options, "repeat", 1),
        .jobs = (int)options_number(options, "jobs", 0),
        .scratch_bytes_max = needs_traces ? 0 : SCRATCH_BYTES_MAX,
        .hides_progress = options_has(options, "quiet"),
        .executor[PLAY_ON_THREADS] = command_set.threads,
        .executor[PLAY_IN_WORKERS] = command_set.workers,
    };
}

static enum audience audience_of(const struct options *options) {
    if (options_has(options, "verbose"))
        return FOR_VERBOSE;

    return options_has(options, "quiet") ? FOR_QUIET : FOR_TERMINAL;
}

struct reporter_request options_reporter(const struct options *options) {
    const char *trace = options_text(options, "trace");

    return (struct reporter_request){
        .out = trace != NULL && text_equal(trace, "-") ? stderr : stdout,
        .format = (enum results_format)options_word_index(options, "format", RESULTS_TEXT),
        .audience = audience_of(options),
        .shard = shard_of(options),
        .report = options_report(options),
        .keep = options_text(options, "keep"),
        .trace = trace,
    };
}

struct run_spec options_run_spec(const struct options *options) {
    return (struct run_spec){
        .required = options_word_bits(options, "require", 0),
        .speed_permille = (uint32_t)options_speed_permille(options, "speed", 0),
        .overwrite = options_overwrite_policy(options),
        .wants_account = true,
    };
}

uint64_t options_seed_count(const struct options *options) {
    const struct number_range seeds =
        options_range(options, "seeds", (struct number_range){ 0, 0 });

    return seeds.last - seeds.first + 1;
}

int options_check_seeds(const struct options *options) {
    if (options_has(options, "seeds") && settings_have(&options->settings, SETTING_SEED))
        return setup_refuse("%s: --seed and --seeds: give one of them", options->command);
    if (options_seed_count(options) > SERIES_SEEDS_MAX)
        return setup_refuse("%s: --seeds: `%.60s`; at most %d seeds", options->command,
                            options_text(options, "seeds"), SERIES_SEEDS_MAX);

    return EXIT_HOLDS;
}
