/* `compare`: plays a scenario in several configurations and prints their four numbers side by side.
 * A configuration (`world` in the code, and in CSV and JSON) is one choice of settings, given by
 * --with; by default there is one for each quorum policy.  Each is played once for each seed. */
#include <stdlib.h>
#include <string.h>

#include "bench/compare/compare.h"
#include "cli/full/pool_request.h"
#include "cli/option_row.h"
#include "cli/options.h"
#include "cli/seed_series.h"
#include "cli/subcommands.h"
#include "core/base/error.h"
#include "core/base/reader.h"
#include "core/base/text.h"
#include "core/election/message.h"
#include "core/election/quorum.h"
#include "core/scenario/scenario.h"
#include "core/scenario/setting.h"
#include "core/trace/header.h"
#include "core/trace/summary.h"
#include "report/report_job.h"
#include "runtime/session/setup.h"
#include "systems/subject/session/systems.h"
#include "systems/subject/trace/setup.h"

static const struct option_row compare_options[] = {
    { "with", "SETTINGS", "a configuration (repeatable; default: the three quorum policies)",
      .type = TAKES_TEXTS },
    { "seeds", "A..B", "every seed from A to B", TAKES_RANGE, .max = UINT64_MAX - 1 },
    { "for", "DUR", "keep running until at least this cluster time", TAKES_DURATION, .min = 1 },
    CLUSTER_JOBS_OPTION,
    REPORT_OPTION,
    FORMAT_OPTION("text", "json", "csv"),
    FORCE_OPTION,
    { "strict", "", .help = "exit 1 if a run does not pass" },
    { "verbose", "", "also elections, messages and other figures", .letter = 'v' },
    { 0 },
};

_Static_assert((int)OPTIONS_REPEATED_MAX <= (int)COMPARED_WORLDS_MAX, "each --with has its place");

static struct compare_request read_request(const struct options *options) {
    return (struct compare_request){
        .source = options->operands[0],
        .for_us = options_us(options, "for", 0),
        .pool = pool_request_read(options),
        .format = (enum compare_format)options_word_index(options, "format", COMPARE_TEXT),
        .is_verbose = options_has(options, "verbose"),
        .is_strict = options_has(options, "strict"),
    };
}

/* Sets the number of seeds, and each world's settings and label, from the options.  Returns
 * EXIT_HOLDS, or EXIT_USAGE after printing what is wrong. */
static int read_worlds(struct comparison *self, const struct options *options) {
#define X(symbol, name, help) "quorum=" name,
    static const char *const policies[] = { QUORUM_POLICIES(X) };
#undef X

    if (seed_series_check(options) != EXIT_HOLDS)
        return EXIT_USAGE;
    if (options->repeated_count == 0 && settings_have(&options->settings, SETTING_QUORUM))
        return setup_refuse("compare: --quorum leaves nothing to compare, because the default "
                            "configurations are the three quorum policies; give --with SETTINGS");

    if (options->repeated_count == 0 && settings_have_command(&options->settings))
        return setup_refuse("compare: say what to compare, for example --with program=etcd "
                            "--with program=redis, or --with nodes=3 --with nodes=5");

    self->run_count = seed_series_length(options);
    self->world_count = options->repeated_count > 0 ? options->repeated_count : QUORUM_COUNT;

    for (int i = 0; i < self->world_count; i++) {
        const char *text = options->repeated_count > 0 ? options->repeated[i] : policies[i];
        struct settings *settings = &self->world[i].settings;
        struct statement_error error;

        if (!settings_parse(settings, text_equal(text, "as-is") ? "" : text, &error))
            return setup_refuse("compare: --with `%.100s`: %s", text, error.message);
        if (options_has(options, "seeds") && settings_have(settings, SETTING_SEED))
            return setup_refuse(
                "compare: --with `%.100s`: with --seeds it cannot have a seed of its own", text);

        text_copy(self->world[i].label, sizeof self->world[i].label,
                  settings_have(settings, SETTING_NAME) ? settings->name : text);
    }

    return EXIT_HOLDS;
}

/* The simulator and one seed give figures that can be compared. */
static void compare_defaults(struct settings *out) {
    out->engine = ENGINE_SIM;
    out->seed = 1;
    out->given |= SETTING_BIT(ENGINE) | SETTING_BIT(SEED);
}

/* Works out world->header, which configures its runs.  The world's settings override the
 * options, which override the scenario's.  If none of them names an engine or a seed, the
 * simulator (threads for a real system) and seed 1 give figures that can be compared.  Returns
 * EXIT_HOLDS, or EXIT_USAGE after printing what is wrong. */
static int make_header(const struct options *options, const struct scenario *scenario,
                       struct variant *world) {
    struct settings all = options->settings;
    struct diagnostics wrong;
    struct settings own;
    settings_init(&own);
    compare_defaults(&own);
    settings_override(&all, &world->settings);
    const uint64_t given = all.given | scenario->header.given;
    if ((given & SETTING_BIT(ENGINE)) == 0)
        all.engine = systems_meant(&all.programs) ? ENGINE_THREADS : own.engine;
    if ((given & SETTING_BIT(SEED)) == 0)
        all.seed = own.seed;

    /* Mark the two defaults as stated, because only stated settings override the scenario's. */
    all.given |= (SETTING_BIT(ENGINE) | SETTING_BIT(SEED)) & ~given;
    (void)setup_header(&all, scenario, options->operands[0], &world->header, &wrong);
    if (diagnostics_print(&wrong) != EXIT_HOLDS)
        return setup_refuse("compare: the settings of `%s` are refused; nothing was run",
                            world->label);

    /* A row must not be named after short timeouts that its system does not have. */
    if (strstr(world->label, "timeouts=short") != NULL &&
        !text_equal(system_setup(&world->header)->timeouts, "short")) {
        const size_t length = strlen(world->label);
        text_copy(world->label + length, sizeof world->label - length, " (same as default)");
    }

    return EXIT_HOLDS;
}

/* Checks the settings of all worlds, plays every world with every seed, and prints the result.
 * Returns the exit code; a run that does not hold affects it only with --strict. */
static int run_comparison(struct comparison *self, const struct options *options) {
    struct diagnostics wrong;
    if (read_worlds(self, options) != EXIT_HOLDS)
        return EXIT_USAGE;

    struct scenario *scenario = setup_load(options->operands[0], &wrong);
    int code = diagnostics_print(&wrong);
    if (scenario == NULL)
        return code;

    self->request = read_request(options);
    self->scenario = scenario;
    for (struct variant *world = self->world; world < self->world + self->world_count; world++) {
        code = exit_code_worse(code, make_header(options, scenario, world));

        /* Without --seeds a world uses the seed of its own header. */
        const struct number_range own = { world->header.seed, world->header.seed };
        world->first_seed = options_range(options, "seeds", own).first;
    }

    struct report_job report;
    if (code == EXIT_HOLDS)
        code = report_job_open(&report, options_report(options));
    if (code == EXIT_HOLDS)
        code = report_job_close(&report, comparison_run(self, &report));

    free(scenario);
    return code;
}

static int compare_main(const struct options *options) {
    struct comparison *self = calloc(1, sizeof *self);
    if (self == NULL)
        return exit_code_report(ERR_NO_MEMORY, NULL);

    const int code = run_comparison(self, options);
    free(self);
    return code;
}

const struct subcommand cmd_compare = {
    .name = "compare",
    .operands = "SCENARIO",
    .summary = "play a scenario in several configurations, side by side",
    .options = { compare_options },
    .settings = ALL_SETTINGS,
    .takes_program = true,
    .has_verdict = true,
    .own_defaults = compare_defaults,
    .main = compare_main,
};
