/* The `run` command: runs scenarios without the dashboard and checks them. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "campaign/reporter.h"
#include "cli/campaign_options.h"
#include "cli/event_printer.h"
#include "cli/option_row.h"
#include "cli/option_rules.h"
#include "cli/options.h"
#include "cli/parse.h"
#include "cli/scenario_campaign.h"
#include "cli/subcommands.h"
#include "core/base/error.h"
#include "core/base/require.h"
#include "core/base/text.h"
#include "core/trace/header.h"
#include "runtime/io/print.h"
#include "runtime/session/diagnostics.h"
#include "runtime/session/run_header.h"
#include "runtime/session/setup.h"
#include "runtime/session/subject_session.h"
#include "core/scenario/scenario.h"
#include "core/scenario/setting.h"
#include "core/base/reader.h"
#include "runtime/threads/memory.h"

enum { ROW_NAME_BYTES = 160 }; /* leaves space to append a number, a seed and a repeat */
enum { SERIES_SEEDS_MAX = 10000 };

static const struct option_row run_options[] = {
    SCENARIO_OPTION,
    { "time", "DUR", "run until at least this cluster time", TAKES_DURATION, .min = 1 },
    { "seeds", "A..B", "run each scenario with every seed from A to B", TAKES_RANGE,
      .max = UINT64_MAX - 1, .conflicts_with = "seed" },
    { "with", "SETTINGS", "add a configuration to compare, such as lease=2s or as-is",
      .type = TAKES_TEXTS },
    REPEAT_OPTION,
    { "dry-run", "", .help = "validate the scenarios without running them" },
    CLUSTER_JOBS_OPTION,
    SHARD_OPTION,
    REQUIRE_OPTION,
    RESULTS_FORMAT_OPTION,
    REPORT_OPTION,
    { "trace", "FILE", .help = "write all events to FILE (- = stdout, % = run name)" },
    KEEP_RUNS_OPTION,
    FORCE_OPTION,
    QUIET_OPTION,
    { "verbose", "", "show verdict details; -vv prints every message", .letter = 'v',
      .needs = NEEDS(TEXT) },
    {},
};

static bool is_series(const struct options *options) {
    return options_has(options, "seeds") || options_has(options, "repeat") ||
           options->repeated_count > 1;
}

static int rows_per_scenario(const struct options *options) {
    return options->repeated_count > 0 ? options->repeated_count : 1;
}

static uint64_t count_seeds(const struct options *options) {
    const struct number_range seeds = options_value(options, "seeds").range;
    return seeds.last - seeds.first + 1;
}

/* ---- scenario rows ---- */

static bool is_duplicate_name(const struct scenario_row rows[], const struct scenario_row *row) {
    for (const struct scenario_row *other = rows; other < row; other++) {
        if (text_equal(other->name, row->name))
            return true;
    }

    return false;
}

/* Appends -2, -3, ... to a duplicate name, so that each row gets its own output files. */
static void make_name_unique(const struct scenario_row rows[], struct scenario_row *row) {
    const size_t end = strlen(row->name);

    for (int number = 2; is_duplicate_name(rows, row); number++)
        text_format(row->name + end, sizeof row->name - end, "-%d", number);
}

/* Fills in row->spec.  Prints errors and warnings, and returns an exit code. */
static int make_spec(const struct options *options, const struct settings *settings,
                     struct scenario_row *row) {
    struct diagnostics diagnostics;
    row->spec = options_run_spec(options);
    row->spec.scenario = row->scenario;
    row->spec.source_name = text_equal(row->operand, "-") ? "stdin" : row->operand;
    row->spec.min_duration_us = options_duration_us(options, "time", 0);
    row->spec.observes_last_fault = true;

    (void)run_header_build(settings, row->scenario, row->operand, &row->spec.header, &diagnostics);
    if (options_has(options, "seeds"))
        row->spec.header.seed = options_value(options, "seeds").range.first;

    if (diagnostics.exit_code == EXIT_PASS && row->scenario->count == 0 &&
        row->spec.min_duration_us == 0)
        return diagnostics_usage_error("%s: the scenario has only settings; add a line such as "
                                       "`expect leader`, or use --time",
                                       text_excerpt(row->spec.source_name, 300));

    return diagnostics_print(&diagnostics);
}

/* Applies one --with configuration.  It overrides the other options, which override the scenario's
 * settings.  Returns an exit code. */
static int configure_row(const struct options *options, const char *with,
                         struct scenario_row *row) {
    struct settings overrides, merged = options->settings;
    struct statement_error error;
    if (!settings_parse(&overrides, text_equal(with, "as-is") ? "" : with, &error))
        return diagnostics_usage_error("--with `%s`: %s", text_excerpt(with, 100), error.message);
    if (options_has(options, "seeds") && settings_have(&overrides, SETTING_SEED))
        return diagnostics_usage_error("--with `%s`: cannot set a seed together with --seeds",
                                       text_excerpt(with, 100));

    struct text name = text_init(row->name, ROW_NAME_BYTES);
    if (options->operand_count > 1)
        text_appendf(&name, "%s, ", row->scenario->settings.name);
    text_append(&name, settings_have(&overrides, SETTING_NAME) ? overrides.name : with);
    row->configuration = with;

    /* Default to a fixed seed: a random one would differ between configurations and shards. */
    settings_override(&merged, &overrides);
    if (!settings_have(&merged, SETTING_SEED) &&
        !settings_have(&row->scenario->settings, SETTING_SEED)) {
        merged.seed = 1;
        merged.specified_mask |= SETTING_BIT(SEED);
    }

    const int code = make_spec(options, &merged, row);
    return code == EXIT_USAGE ? diagnostics_usage_error("--with `%s` is invalid; nothing was run",
                                                        text_excerpt(with, 100))
                              : code;
}

/* Loads one scenario and fills in its rows.  The first row owns the scenario.  Returns an exit
 * code. */
static int load_rows(const struct options *options, const char *operand,
                     struct scenario_row rows[]) {
    struct diagnostics diagnostics;
    const char *lines = options_text(options, "scenario");
    struct scenario *scenario =
        lines != NULL ? setup_load_inline(lines, &diagnostics) : setup_load(operand, &diagnostics);
    if (scenario == NULL)
        return diagnostics_print(&diagnostics);
    if (scenario->settings.name[0] == '\0')
        text_copy(scenario->settings.name, sizeof scenario->settings.name, "scenario");

    for (int i = 0; i < rows_per_scenario(options); i++) {
        rows[i].operand = operand;
        rows[i].scenario = scenario;
        text_copy(rows[i].name, ROW_NAME_BYTES, scenario->settings.name);
    }

    if (options->repeated_count == 0)
        return make_spec(options, &options->settings, rows);

    int code = EXIT_PASS;
    for (int i = 0; i < options->repeated_count; i++)
        code = exit_code_most_severe(code, configure_row(options, options->repeated[i], &rows[i]));
    return code;
}

static int set_trace_paths(const struct reporter_request *output, struct scenario_row rows[],
                           int count) {
    struct err_info info;
    enum err err = ERR_NONE;
    for (struct scenario_row *row = rows; err == ERR_NONE && row < rows + count; row++)
        err = reporter_trace_path(output, row->name, row->trace_path, &info);

    return diagnostics_report(err, &info);
}

/* ---- execution ---- */

/* With a machine-readable format, only failures are logged, on stderr. */
static enum print_level print_level_of(const struct options *options, enum results_format format) {
    if (is_series(options))
        return PRINT_SILENT;
    if (format != RESULTS_TEXT)
        return options_has(options, "shard") ? PRINT_SILENT : PRINT_QUIET;
    if (options_has(options, "quiet"))
        return PRINT_SILENT;

    return options_number(options, "verbose", 0) > 1 ? PRINT_VERBOSE : PRINT_NORMAL;
}

static int execute_rows(const struct options *options, struct scenario_row rows[], int count) {
    struct scenario_request request = {
        .rows = rows,
        .row_count = count,
        .configuration_count = options->repeated_count,
        .seed_count = count_seeds(options),
        .is_series = is_series(options),
        .limits = options_limits(options),
        .output = options_reporter(options),
    };
    request.print_level = print_level_of(options, request.output.format);

    const int code = request.output.trace_path != NULL
                         ? set_trace_paths(&request.output, rows, count)
                         : EXIT_PASS;
    return code != EXIT_PASS ? code : scenario_campaign_execute(&request);
}

/* Runs each subject's dry-run checks, and reports what could not be checked. */
static int finish_dry_run(const struct scenario_row rows[], int count) {
    const char *unchecked = NULL;
    for (int i = 0; i < count; i++) {
        const struct trace_header *header = &rows[i].spec.header;
        REQUIRE(header->subject != NULL);
        const struct subject_session *session = subject_session_of(header->subject);
        if (session->dry_run == NULL)
            continue;

        struct text note = text_local(8 * PROGRAM_BYTES);
        struct err_info info;
        const enum err err = session->dry_run(header, &note, &unchecked, &info);
        if (err != ERR_NONE)
            return diagnostics_report(err, &info);
        if (i == 0)
            print_lines(stderr, note.data);
    }

    print(stderr, "%d scenario%s can be run; nothing was run%s\n", count, plural((uint64_t)count),
          unchecked != NULL ? text_temp(", so %s are not checked", unchecked) : "");
    return EXIT_PASS;
}

/* ---- command ---- */

static int check_options(const struct options *options) {
    const char *trace = options_text(options, "trace");
    int from_stdin = 0;
    for (int i = 0; i < options->operand_count; i++)
        from_stdin += text_equal(options->operands[i], "-");

    if (from_stdin > 1)
        return diagnostics_usage_error("run: stdin (-) can be read only once");
    if (trace != NULL && options->operand_count > 1 && strchr(trace, '%') == NULL)
        return diagnostics_usage_error(
            "--trace: with several scenarios FILE must contain %%, which becomes "
            "the scenario's name");
    if (trace != NULL && options->repeated_count > 1 && strchr(trace, '%') == NULL)
        return diagnostics_usage_error(
            "--trace: with several configurations FILE must contain %%, which "
            "becomes the configuration's name");
    if (is_series(options) && options_is(options, "trace", "-"))
        return diagnostics_usage_error(
            "--trace: with --seeds or --repeat, specify a file; it receives the first failing run");
    if (count_seeds(options) > SERIES_SEEDS_MAX)
        return diagnostics_usage_error("run: --seeds: `%s`; at most %d seeds",
                                       text_excerpt(options_text(options, "seeds"), 60),
                                       SERIES_SEEDS_MAX);

    return EXIT_PASS;
}

static unsigned unmet_needs(const struct options *options, const struct scenario_row rows[],
                            int count) {
    const bool obeys_jobs =
        options_number(options, "jobs", 1) == 1 ||
        scenario_campaign_mode(rows, count, is_series(options)) != CAMPAIGN_SEQUENTIAL;
    unsigned unmet = UNMET_UNLESS(PARALLEL, obeys_jobs);

    for (int i = 0; i < count; i++) {
        const struct trace_header *header = &rows[i].spec.header;
        unmet |= options_unmet_needs(options, header->subject);
    }

    return unmet;
}

/* Runs nothing unless every scenario is valid. */
static int run_main(const struct options *options) {
    int code = check_options(options);
    if (code != EXIT_PASS)
        return code;

    const bool is_inline = options_has(options, "scenario");
    const int rows_each = rows_per_scenario(options);
    const int count = is_inline ? rows_each : options->operand_count * rows_each;
    REQUIRE(count > 0);
    struct scenario_row *rows = xcalloc((size_t)count, sizeof *rows);

    for (int i = 0; i < count; i += rows_each) {
        const char *source = is_inline ? INLINE_SCENARIO_SOURCE : options->operands[i / rows_each];
        code = exit_code_most_severe(code, load_rows(options, source, &rows[i]));
    }
    for (int i = 0; i < count; i++)
        make_name_unique(rows, &rows[i]);

    if (code == EXIT_PASS)
        code = options_check_needs(options, unmet_needs(options, rows, count));
    if (code == EXIT_PASS)
        code = options_has(options, "dry-run") ? finish_dry_run(rows, count)
                                               : execute_rows(options, rows, count);

    for (int i = 0; i < count; i += rows_each)
        free(rows[i].scenario);
    free(rows);
    return code;
}

const struct subcommand cmd_run = {
    .name = "run",
    .operands = "SCENARIO...",
    .operand_traits = OPERANDS_MANY | OPERANDS_REQUIRED | OPERANDS_FILES | OPERANDS_SCENARIOS,
    .operands_help = "a scenario: a file, or one of `ringleader list scenarios`",
    .example = "leader-dies",
    .summary = "run and check scenarios without the dashboard (- = stdin)",
    .options = { run_options },
    .settings = ALL_SETTINGS,
    .takes_program = true,
    .has_verdict = true,
    .main = run_main,
};
