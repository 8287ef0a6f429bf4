/* The `test` command: searches for a failure until one is found or the time is up. */
#include <string.h>

#include "harness/test_suite/test_search.h"
#include "harness/test_suite/search_model.h"
#include "harness/test_suite/test.h"
#include "campaign/reporter.h"
#include "cli/campaign_options.h"
#include "cli/full/model_options.h"
#include "cli/option_row.h"
#include "cli/option_rules.h"
#include "cli/options.h"
#include "cli/parse.h"
#include "cli/subcommands.h"
#include "core/base/error.h"
#include "core/base/macros.h"
#include "core/base/node.h"
#include "core/base/range.h"
#include "core/base/reader.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/scenario/setting.h"
#include "core/trace/command.h"
#include "runtime/io/output.h"
#include "runtime/session/diagnostics.h"
#include "runtime/session/run_header.h"
#include "runtime/session/subject_session.h"
#include "runtime/threads/sys.h"
#include "systems/subject/session/settings.h"
#include "systems/subject/trace/system_setup.h"

#define SIMULATED_TIME_S 30
/* Time allowed for the first run if --time is not given; enough for a busy machine. */
#define FIRST_RUN_TIME_S 300
#define CLUSTERS_TIME_MINUTES 10
/* The default limit for real clusters is max(CLUSTERS_TIME_MINUTES, this * --every). */
#define CLUSTERS_TIME_PERIODS 60

/* Settings that the model checker ignores, because it counts time in abstract ticks. */
#define TIMING_SETTINGS                                                                            \
    (SETTING_BIT(HOP) | SETTING_BIT(HEARTBEAT) | SETTING_BIT(LEASE) | SETTING_BIT(VOTE_TIMEOUT) |  \
     SETTING_BIT(PRE_VOTE_INTERVAL) | SETTING_BIT(HOP_TIMEOUT) | SETTING_BIT(DRIFT) |              \
     SETTING_BIT(OVERLAP) | SETTING_BIT(RECOVER) | SETTING_BIT(MAX_DOWNTIME))

static const struct option_row test_options[] = {
    { "time", "DUR",
      "time limit for the search (default: " STRINGIFY(
          SIMULATED_TIME_S) "s; for real clusters " STRINGIFY(CLUSTERS_TIME_MINUTES) "m)",
      TAKES_DURATION, .min = 1 },
    { "only", "SEARCH", "run only these searches: scenarios, random, model", TAKES_CHOICES,
      .choices = WORD_LIST("scenarios", "random", "model") },
    { "nodes", "N|A..B", "number of nodes (2 to 10), or a range to choose from", TAKES_RANGE, 'n',
      .default_value = "2..10", .min = NODES_MIN, .max = NODES_MAX },
    { "seed", "S", "run the random faults of seed S only", TAKES_NUMBER, .max = UINT64_MAX - 1,
      .needs = NEEDS(TIMED_RUNS) },
    { "seeds", "A..B", "run all seeds from A to B, without a time limit", TAKES_RANGE,
      .max = UINT64_MAX - 1, .needs = NEEDS(RANDOM), .conflicts_with = "seed" },
    { "send", "MESSAGE", "send this JSON to programs at random times (repeatable)", TAKES_TEXTS,
      .needs = NEEDS(SIMULATED) | NEEDS(PROGRAM) | NEEDS(SEARCH) },
    { "permanent-faults", "no|yes|only",
      "inject permanent link cuts and crashes into programs (default: with --recover)",
      TAKES_CHOICE, .choices = WORD_LIST("no", "yes", "only"), .is_setting = true,
      .listing = TOPIC(TEST), .needs = NEEDS(SIMULATED) | NEEDS(PROGRAM) | NEEDS(RANDOM) },
    { "fault-time", "DUR", "length of a simulated run's fault phase (default: a few failovers)",
      TAKES_DURATION, .min = 1, .is_setting = true, .listing = TOPIC(TEST),
      .needs = NEEDS(SIMULATED) | NEEDS(SEARCH) | NEEDS(RANDOM_OR_PROGRAM) },
    { "shrink", "yes|no", "shrink a failure before reporting it", TAKES_CHOICE,
      .choices = WORD_LIST("yes", "no"), .is_setting = true, .listing = TOPIC(TEST),
      .needs = NEEDS(SEARCH) },
    CLUSTER_JOBS_OPTION,
    SHARD_OPTION,
    REQUIRE_OPTION,
    RESULTS_FORMAT_OPTION,
    REPORT_OPTION,
    { "trace", "FILE", .help = "also write the failure's trace to FILE (- = stdout)" },
    { "keep", "DIR", .help = "save the failure in DIR" },
    FORCE_OPTION,
    QUIET_OPTION,
    { "verbose", "", "show worst-case metrics and coverage gaps", .letter = 'v',
      .needs = NEEDS(TEXT) },
    {},
};

static bool is_real_time(const struct options *options) {
    return subject_select(&options->settings)->runs_in_real_time;
}

/* ---- request ---- */

/* Returns the range of cluster sizes.  The default is every size that includes all voters. */
static struct number_range read_nodes(const struct options *options) {
    const struct node_set voters = options->settings.programs.voters;
    struct number_range nodes = options_value(options, "nodes").range;

    while (!options_has(options, "nodes") &&
           !set_is_empty(set_minus(voters, set_all((uint8_t)nodes.first))))
        nodes.first++;
    return nodes;
}

static struct number_range read_seeds(const struct options *options) {
    if (options_has(options, "seeds"))
        return options_value(options, "seeds").range;

    return (struct number_range){ options_number(options, "seed", 1),
                                  options_number(options, "seed", UINT64_MAX - 1) };
}

static unsigned read_permanent_faults(const struct options *options) {
    const struct settings *settings = &options->settings;
    if (options_has(options, "permanent-faults"))
        return (unsigned)options_value(options, "permanent-faults").choice_index;

    const bool is_enabled = settings_have_command(settings) &&
                            settings_have(settings, SETTING_RECOVER) &&
                            !options_has(options, "fault-time");
    return is_enabled ? PERMANENT_YES : PERMANENT_NO;
}

/* Returns the default time limit, or TIME_NEVER for a search that ends by itself. */
static int64_t default_time_us(const struct options *options, const struct test_request *request) {
    const bool has_random = (request->searches >> SEARCH_RANDOM & 1) != 0;
    if (has_random ? request->has_seeds : __builtin_popcount(request->searches) == 1)
        return TIME_NEVER;

    if (!is_real_time(options))
        return SIMULATED_TIME_S * US_PER_S;

    return time_max(CLUSTERS_TIME_MINUTES * 60 * US_PER_S,
                    CLUSTERS_TIME_PERIODS * system_setup(&options->settings)->every_us);
}

static struct test_request read_request(const struct options *options) {
    struct test_request request = {
        .settings = &options->settings,
        .spec = options_run_spec(options),
        .limits = options_limits(options),
        .searches = (unsigned)options_choice_bits(
            options, "only",
            is_real_time(options) ? 1 << SEARCH_RANDOM : (1 << TEST_SEARCH_COUNT) - 1),
        .nodes = read_nodes(options),
        .seeds = read_seeds(options),
        .has_nodes = options_has(options, "nodes"),
        .has_seeds = options_has(options, "seed") || options_has(options, "seeds"),
        .messages = options->repeated,
        .message_count = options->repeated_count,
        .should_shrink = !options_is(options, "shrink", "no"),
        .fault_phase_us = options_duration_us(options, "fault-time", 0),
        .permanent_faults = read_permanent_faults(options),
    };

    request.time_limit_us =
        options_duration_us(options, "time", default_time_us(options, &request));
    return request;
}

/* ---- validation (each function prints its error and returns an exit code) ---- */

/* Rejects an unwritable trace path now rather than after a long search. */
static int check_trace(const struct options *options) {
    const char *path = options_text(options, "trace");
    if (path == NULL || text_equal(path, "-") || strchr(path, '%') != NULL)
        return EXIT_PASS;

    struct err_info info = {};
    const enum err err = output_check(options_overwrite_policy(options), path, OUTPUT_TRACE, &info);
    return diagnostics_report(err, &info);
}

/* Checks that each --send message is a one-line JSON object with a "type". */
static int check_messages(const struct test_request *request) {
    for (int i = 0; i < request->message_count; i++) {
        const char *text = request->messages[i];
        struct reader reader;
        char body[NOTE_BYTES];
        if (strchr(text, '\n') != NULL)
            return diagnostics_usage_error("--send: the message must be on one line");
        if (strlen(text) >= sizeof body)
            return diagnostics_usage_error("--send: the message is longer than %zu bytes",
                                           sizeof body - 1);

        reader_init(&reader, text, strlen(text), NODES_MAX);
        if (!reader_json_message(&reader, body, sizeof body) && !reader_fail(&reader))
            return diagnostics_usage_error("--send: %s", reader.error.message);
    }

    return EXIT_PASS;
}

static int prepare_clusters(const struct options *options, struct test_request *request) {
    struct settings settings = options->settings;
    if (settings.programs.checks_stability)
        return diagnostics_usage_error(
            "test: `stable` is for simulations, not for a real system or a service");
    if (request->searches != 1 << SEARCH_RANDOM)
        return diagnostics_usage_error(
            "test: a real system or a service supports only random faults");
    if (request->has_nodes && request->nodes.first != request->nodes.last)
        return diagnostics_usage_error(
            "test: a real system or a service needs a fixed number of nodes");

    if (request->has_nodes) {
        settings.specified_mask |= SETTING_BIT(NODES);
        settings.nodes = (uint8_t)request->nodes.first;
    }

    struct diagnostics diagnostics;
    (void)run_header_build(&settings, NULL, NULL, &request->spec.header, &diagnostics);
    return diagnostics_print(&diagnostics);
}

static int prepare_simulation(const struct options *options, struct test_request *request) {
    struct settings settings = options->settings;
    if (request->permanent_faults != PERMANENT_NO && request->fault_phase_us > 0)
        return diagnostics_usage_error(
            "test: `fault-time` ends all faults, so it cannot be combined with `permanent-faults`");

    const int code = check_messages(request);
    if (code != EXIT_PASS)
        return code;

    /* Validate every cluster size, because the constraints between the timers depend on it. */
    settings.specified_mask |= SETTING_BIT(NODES) | SETTING_BIT(ENGINE);
    settings.engine = ENGINE_SIM;
    for (settings.nodes = (uint8_t)request->nodes.last; settings.nodes >= request->nodes.first;
         settings.nodes--) {
        struct diagnostics diagnostics;
        if (!run_header_build(&settings, NULL, NULL, &request->spec.header, &diagnostics))
            return diagnostics_print(&diagnostics);
    }

    return EXIT_PASS;
}

/* ---- command ---- */

static unsigned unmet_needs(const struct options *options, const struct test_request *request) {
    const struct subject *subject = subject_select(&options->settings);
    const struct number_range model_nodes = search_model_cluster_sizes(request);

    return options_unmet_needs(options, subject) | test_unmet_needs(request->searches, subject) |
           UNMET_UNLESS(MODEL, model_nodes.first <= model_nodes.last);
}

static int test_main(const struct options *options) {
    struct model_request model;
    struct test_request request = read_request(options);
    request.model = &model;

    const unsigned unmet = unmet_needs(options, &request);
    int code = options_check_needs(options, unmet);
    if (code == EXIT_PASS)
        code = (is_real_time(options) ? prepare_clusters : prepare_simulation)(options, &request);
    if (code == EXIT_PASS && (unmet & NEEDS(MODEL)) == 0)
        code = model_options_read(options, &request, &model);
    if (code == EXIT_PASS)
        code = check_trace(options);
    if (code != EXIT_PASS)
        return code;

    if (request.time_limit_us != TIME_NEVER) {
        const int64_t now_us = clock_now_us();
        request.limits.deadline_us = now_us + request.time_limit_us;
        request.first_run_deadline_us =
            now_us + options_duration_us(options, "time", FIRST_RUN_TIME_S * US_PER_S);
    }

    const struct reporter_request output = options_reporter(options);
    return test_execute(&request, &output);
}

static void override_defaults(struct settings *out) {
    out->programs.recover_us = TEST_RECOVER_US;
    out->specified_mask |= SETTING_BIT(RECOVER);
}

const struct subcommand cmd_test = {
    .name = "test",
    .operands = "",
    .summary = "search for a failure",
    .options = { test_options, model_options },
    .settings = ALL_SETTINGS & ~(SETTING_BIT(NODES) | SETTING_BIT(SEED) | SETTING_BIT(ENGINE) |
                                 SETTING_BIT(RING) | SETTING_BIT(PUBLISH)),
    .restricted = { TIMING_SETTINGS, NEEDS(TIMED_RUNS) },
    .takes_program = true,
    .has_verdict = true,
    .override_defaults = override_defaults,
    .main = test_main,
};
