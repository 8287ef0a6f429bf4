/* `test`: looks for a mistake with every search that suits the subject, until one fails or the time
 * is up.  A program gets those of bench/test/test_run.h.  A real system or a service can be neither
 * simulated nor explored, so it gets the sweep in real time. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "bench/sweep/cluster_sweep.h"
#include "bench/sweep/sweep.h"
#include "bench/test/test_print.h"
#include "bench/test/test_run.h"
#include "cli/full/commands.h"
#include "cli/full/searches.h"
#include "cli/full/sweep_request.h"
#include "cli/option_row.h"
#include "cli/options.h"
#include "cli/parse.h"
#include "cli/subcommands.h"
#include "core/base/error.h"
#include "core/base/macros.h"
#include "core/base/node.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/judge/unjudged.h"
#include "core/scenario/setting.h"
#include "core/trace/header.h"
#include "report/report_job.h"
#include "runtime/io/interrupt.h"
#include "runtime/io/output.h"
#include "runtime/io/writer.h"
#include "runtime/session/setup.h"
#include "systems/subject/session/systems.h"

#define DEFAULT_TIME_S 30

static const struct option_row test_options[] = {
    { "time", "DUR",
      "how long to search (default: " TEXT_OF(
          DEFAULT_TIME_S) "s; for a real system or a service " TEXT_OF(CLUSTER_SWEEP_MINUTES) "m)",
      TAKES_DURATION, .min = 1 },
    { "nodes", "N|A..B", RANGE_MARK " nodes, or a range to draw from", TAKES_RANGE, 'n',
      .preset = "2..10", .min = NODES_MIN, .max = NODES_MAX },
    { "seeds", "A..B", "draw the random faults from these seeds (default: from 1 on)", TAKES_RANGE,
      .max = UINT64_MAX - 1 },
    { "tell", "MESSAGE",
      "a message to send to programs at random, such as {\"type\":\"stand\"} (repeatable)",
      .type = TAKES_TEXTS },
    { "lasting", "",
      .help = "also try cuts and crashes that are never repaired, as --recover does" },
    { "no-lasting", "", .help = "do not try those, although --recover is given" },
    { "jobs", "J",
      "number of threads (default: one per core), or of real clusters side by side (default: as "
      "many as the machine carries)",
      TAKES_NUMBER, 'j', .min = 1, .max = JOBS_MAX },
    { "out", "DIR", .help = "write the trace of the failure to this folder" },
    { "trace", "FILE",
      .help = "write it to this file instead; a real system has one for each run, whose name "
              "replaces %" },
    { "no-shrink", "", .help = "print a failure of random faults as found, without shrinking it" },
    REPORT_OPTION,
    FORMAT_OPTION("text", "json", "junit"),
    FORCE_OPTION,
    JUDGE_OPTION,
    QUIET_OPTION,
    { 0 },
};

/* ---- a program ---- */

static struct test_request read_request(const struct options *options) {
    const bool has_recover = settings_have(&options->settings, SETTING_RECOVER);
    const bool is_quiet = options_has(options, "quiet");
    return (struct test_request){
        .searcher = &command_searcher,
        .user = options,
        .programs = &options->settings.programs,
        .nodes = sweep_request_nodes(options),
        .seeds = options_range(options, "seeds", (struct number_range){ 1, UINT64_MAX - 1 }),
        .has_seeds = options_has(options, "seeds"),
        .required = options_word_bits(options, "require", 0),
        .trace = options_text(options, "trace"),
        .out_folder = options_text(options, "out"),
        .as_found = options_has(options, "no-shrink"),
        .tries_lasting_faults =
            options_has(options, "lasting") || (has_recover && !options_has(options, "no-lasting")),
        .refuses_lasting_faults = options_has(options, "no-lasting"),
        .is_quiet = is_quiet,
        .shows_progress = !is_quiet,
        .limit_us = options_us(options, "time", DEFAULT_TIME_S * US_PER_S),
    };
}

/* `code` is that of an error, or EXIT_HOLDS.  A test without random faults has shown too little. */
static int exit_code_of(const struct options *options, const struct test_result *result, int code) {
    if (result->has_failed)
        return EXIT_VIOLATED;
    if (signals_pending() != 0)
        return EXIT_SIGNAL_BASE + signals_pending();
    if (code != EXIT_HOLDS)
        return code;

    const bool is_open =
        result->faults.runs == 0 ||
        unjudged_any(&result->faults.unjudged, options_word_bits(options, "require", 0));
    return is_open ? EXIT_INCONCLUSIVE : EXIT_HOLDS;
}

static int test_program(const struct options *options, struct report_job *report) {
    struct test_result *result = calloc(1, sizeof *result);
    if (result == NULL)
        return exit_code_report(ERR_NO_MEMORY, NULL);

    const struct test_request request = read_request(options);
    signals_install();
    signals_interrupt_after(request.limit_us);

    const int code = exit_code_of(options, result, test_run(&request, result));
    /* If the program could not even be started, the error says it all. */
    const bool has_result = code != EXIT_USAGE && code != EXIT_ENVIRONMENT;

    if (has_result && text_equal(options_value(options, "format").text, "junit"))
        test_print_junit(stdout, &request, result, code);
    else if (has_result)
        test_print(&(struct writer){ .out = stdout, .json = options_json(options) }, &request,
                   result, code);
    fflush(stdout);
    output_note(stdout);

    if (has_result && report_is_wanted(report))
        test_report(report, &request, result, code);

    test_result_free(result);
    free(result);
    return code;
}

/* ---- the command ---- */

/* Checks the --trace of a program.  It is for `ringleader replay`, and the result goes to standard
 * output, so it cannot be a stream.  Returns as prepare(). */
static int check_trace(const struct options *options) {
    const char *path = options_text(options, "trace");
    struct err_info info = { "" };
    struct stat status;
    if (path == NULL)
        return EXIT_HOLDS;

    if (text_equal(path, "-") || (lstat(path, &status) == 0 && !S_ISREG(status.st_mode)))
        return setup_refuse("test: --trace needs a regular file");
    if (strchr(path, '%') != NULL)
        return setup_refuse("test: --trace: a program has only one trace, so FILE takes no %%");
    if (strlen(path) >= SWEEP_PATH_BYTES)
        return setup_refuse("test: --trace: the name of the file is too long");

    enum err err = output_check(options_overwrite_policy(options), path, OUTPUT_TRACE, &info);
    if (err == ERR_NONE)
        err = output_try(path, &info);
    return exit_code_report(err, &info);
}

/* Does all that comes before the first run, and fills *header for a real system or a service.
 * Returns EXIT_HOLDS, or the exit code of an error that it has printed. */
static int prepare(const struct options *options, struct trace_header *header) {
    if (!settings_have_command(&options->settings))
        return setup_refuse("test: name the program after two dashes: ringleader test -- python3 "
                            "node.py; the built-in election has `sweep` and `check`");
    if (options_has(options, "lasting") && options_has(options, "no-lasting"))
        return setup_refuse("test: give either --lasting or --no-lasting");

    const bool is_real = systems_meant(&options->settings.programs);
    int code =
        is_real ? sweep_request_prepare_clusters(options, header) : sweep_request_check(options);
    if (code == EXIT_HOLDS && !is_real)
        code = check_trace(options);
    return code == EXIT_HOLDS ? sweep_request_make_folder(options) : code;
}

static int test_main(const struct options *options) {
    struct trace_header header;
    struct report_job report;
    int code = prepare(options, &header);
    if (code == EXIT_HOLDS)
        code = report_job_open(&report, options_report(options));
    if (code != EXIT_HOLDS)
        return code;

    if (!systems_meant(&options->settings.programs))
        return report_job_close(&report, test_program(options, &report));

    /* The options that `test` lacks have the defaults of `sweep`. */
    struct options as_sweep = *options;
    as_sweep.command = cmd_sweep.name;

    struct cluster_sweep_request request;
    sweep_request_read_clusters(&request, &as_sweep, &header);
    request.stops_at_failure = true;
    return report_job_close(&report, cluster_sweep_run(&request, &report));
}

const struct subcommand cmd_test = {
    .name = "test",
    .operands = "",
    .summary = "find a mistake in a program, a real system or a service",
    .options = { test_options },
    .settings = ALL_SETTINGS & ~(SETTINGS_OF_ELECTION | SETTING_BIT(NODES) | SETTING_BIT(SEED) |
                                 SETTING_BIT(ENGINE) | SETTING_BIT(RING)),
    .takes_program = true,
    .has_verdict = true,
    .own_defaults = sweep_request_defaults,
    .main = test_main,
};
