/* `sweep`: random testing: simulate many clusters with random faults, on all cores.  Real
 * systems and services are left to bench/sweep/cluster_sweep.h. */
#include <inttypes.h>
#include <stdlib.h>

#include "bench/faults/fault_plan.h"
#include "bench/faults/sometimes.h"
#include "bench/pool/sum_fields.h"
#include "bench/sweep/cluster_sum.h"
#include "bench/sweep/cluster_sweep.h"
#include "bench/sweep/sweep.h"
#include "bench/sweep/sweep_report.h"
#include "bench/sweep/sweep_sum.h"
#include "cli/full/sweep_request.h"
#include "cli/option_row.h"
#include "cli/options.h"
#include "cli/parse.h"
#include "cli/subcommands.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "core/base/macros.h"
#include "core/base/node.h"
#include "core/base/text.h"
#include "core/election/quorum.h"
#include "core/election/rules.h"
#include "core/judge/unjudged.h"
#include "core/scenario/setting.h"
#include "core/trace/header.h"
#include "core/trace/summary.h"
#include "report/report_job.h"
#include "runtime/io/interrupt.h"
#include "runtime/io/manual.h"
#include "runtime/session/programs.h"
#include "runtime/session/setup.h"
#include "systems/subject/session/systems.h"

#define DEFAULT_FAULTS_TEXT                                                                        \
    TEXT_OF(PLAN_DEFAULT_RECOVERIES)                                                               \
    " times the time allowed for a recovery; for programs a few failovers"

static const struct option_row sweep_options[] = {
    { "nodes", "N|A..B", RANGE_MARK " nodes, or a range to draw from", TAKES_RANGE, 'n',
      .preset = "2..10", .min = NODES_MIN, .max = NODES_MAX },
    { "seeds", "A..B", "run every seed from A to B", TAKES_RANGE, .preset = "1..1000",
      .max = UINT64_MAX - 1 },
    { "shard", "I/N", "run part I of N of the seeds, such as 3/8", .type = TAKES_PART,
      .preset = "1/1" },
    { "for", "DUR",
      "how long faults are injected in each run, which has room for about 180 commands "
      "(default: " DEFAULT_FAULTS_TEXT ")",
      TAKES_DURATION, .min = 1 },
    { "tell", "MESSAGE",
      "a message to send to programs at random, such as {\"type\":\"stand\"} (repeatable)",
      .type = TAKES_TEXTS },
    { "lasting", "",
      .help = "end each run of programs with cuts or crashes that are never repaired" },
    { "time", "DUR",
      "how long a real system or a service is swept (default: " TEXT_OF(
          CLUSTER_SWEEP_MINUTES) "m, unless --seeds is given)",
      TAKES_DURATION, .min = 1 },
    { "jobs", "J",
      "number of threads (default: one per core), or of real clusters side by side (default: as "
      "many as the machine carries)",
      TAKES_NUMBER, 'j', .min = 1, .max = JOBS_MAX },
    { "keep-going", "", "collect failures instead of stopping at the first", .letter = 'k' },
    { "out", "DIR", .help = "write the trace and scenario of each failure to this folder" },
    { "merge", "", .help = "add up the JSON results of shards, read from stdin" },
    { "no-shrink", "", .help = "print the counterexample as found, without shrinking it" },
    REPORT_OPTION,
    { "trace", "FILE",
      .help = "keep the trace of each run of a real system; % becomes the run's name" },
    LOGS_OPTION,
    FORMAT_OPTION("text", "json", "junit"),
    FORCE_OPTION,
    JUDGE_OPTION,
    QUIET_OPTION,
    { 0 },
};

/* A sweep_request_reader.  The values are made into a command line
 * again, so that the parser of options checks them. */
static void read_request(const char *object, struct sweep_request *out, struct err_info *info) {
    static const char *const keys[] = { "seeds", "shard", "nodes", "quorum" };
    /* The line has "ringleader sweep", a word for each key, and one for each broken rule. */
    enum { FIXED = 2 + COUNT_OF(keys), WORDS = FIXED + RULE_COUNT };
    char words[WORDS][80] = { "ringleader", "sweep" }, *argv[WORDS + 1] = { words[0], words[1] };
    struct json_member rule;
    struct options options;
    int count = 2;

    /* argv[0] and argv[1] are taken, so key i becomes word i + 2. */
    for (char value[64]; count < FIXED; count++) {
        sum_read_text(object, keys[count - 2], value, sizeof value, info);
        argv[count] = text_format(words[count], sizeof words[0], "--%s=%s", keys[count - 2], value);
    }

    for (const char *list = sum_read_list(object, "broken", info);
         count < WORDS && json_next(&list, &rule); count++) {
        struct text name = text_local(64);
        if (json_type_of(rule.value) == JSON_STRING)
            json_string(rule.value, &name);
        argv[count] = text_format(words[count], sizeof words[0], "--break=%s", name.data);
    }

    if (info->text[0] == '\0' && options_parse(&options, count, argv, info) == ERR_NONE)
        sweep_request_read(out, &options);
    sum_read_text(object, "options", out->options, sizeof out->options, info);
}

/* Checks the options of a simulated sweep.  Returns EXIT_HOLDS, or the exit code of an error that
 * it has printed. */
static int prepare_simulation(const struct options *options) {
    const int code = sweep_request_check(options);
    if (code != EXIT_HOLDS)
        return code;

    /* This comes last, since a mistyped name of a system is taken for a program to simulate. */
    static const char *const in_real_time[] = { "time", "trace", "logs" };
    for (size_t i = 0; i < COUNT_OF(in_real_time); i++) {
        if (options_has(options, in_real_time[i]))
            return setup_refuse("--%s is for sweeps of a real system or a service; a simulated one "
                                "has --seeds and --out",
                                in_real_time[i]);
    }

    return EXIT_HOLDS;
}

/* Returns the exit code of a sweep that has a result: EXIT_VIOLATED if a seed failed, else `code`,
 * which is that of an error, else EXIT_INCONCLUSIVE if seeds or required properties are left. */
static int exit_code_of(const struct sweep_totals *sum, const struct options *options, int code) {
    if (sum->counts.failed > 0)
        return EXIT_VIOLATED;
    if (code != EXIT_HOLDS)
        return code;

    const bool is_open =
        sum->counts.runs < sweep_seed_count(&sum->request) ||
        unjudged_any(&sum->counts.unjudged, options_word_bits(options, "require", 0));
    return is_open ? EXIT_INCONCLUSIVE : EXIT_HOLDS;
}

/* Reads what is to be swept.  Returns EXIT_HOLDS, or the exit code of an error that it has printed:
 * a shard without seeds would pass without having run anything. */
static int choose_seeds(struct sweep_request *request, const struct options *options) {
    sweep_request_read(request, options);
    if (sweep_seed_count(request) > 0)
        return EXIT_HOLDS;

    return setup_refuse("--shard: part %" PRIu64 " of %" PRIu64
                        " has no seed; give more seeds, or fewer parts",
                        request->shard, request->shards);
}

/* Does all that comes before the first run, and fills *header for a sweep in real time.  Returns
 * EXIT_HOLDS, or the exit code of an error that it has printed. */
static int prepare(const struct options *options, struct sweep_request *request,
                   struct trace_header *header) {
    int code = systems_meant(&options->settings.programs)
                   ? sweep_request_prepare_clusters(options, header)
                   : prepare_simulation(options);
    if (code == EXIT_HOLDS)
        code = sweep_request_make_folder(options);
    return code == EXIT_HOLDS ? choose_seeds(request, options) : code;
}

/* Runs or merges a sweep and prints its sum.  Returns the exit code. */
static int run_sweep(const struct options *options, struct sweep_totals *sum,
                     struct sweep_examples *examples) {
    struct report_job report;
    struct err_info info = { "" };
    const bool merges = options_has(options, "merge");
    struct trace_header header;

    /* The report may lie in the folder of --out, which prepare() makes. */
    int code = merges ? EXIT_HOLDS : prepare(options, &sum->request, &header);
    if (code == EXIT_HOLDS)
        code = report_job_open(&report, options_report(options));
    if (code != EXIT_HOLDS)
        return code;

    if (!merges && systems_meant(&options->settings.programs)) {
        struct cluster_sweep_request request;
        sweep_request_read_clusters(&request, options, &header);
        return report_job_close(&report, cluster_sweep_run(&request, &report));
    }

    if (!merges) {
        signals_install();
        /* Only the runs of this seed start each program twice, to test that it is deterministic. */
        programs_first_seed(sweep_nth_seed(&sum->request, 0));
    }

    struct sweep_options how = sweep_request_options(options);
    how.examples = examples;
    struct cluster_shards of_clusters = { NULL };
    const enum err err = merges ? sweep_sum_merge(read_request, sum, &of_clusters, &info)
                                : sweep_run(sum, &how, &info);

    if (of_clusters.first != NULL) {
        code = err == ERR_NONE
                   ? cluster_sweep_merge(&of_clusters, sweep_request_style(options), &report)
                   : exit_code_report(err, &info);
        cluster_shards_free(&of_clusters);
        return report_job_close(&report, code);
    }

    const bool has_result = err == ERR_NONE || !merges; /* a failure counts without its files */
    if (has_result)
        sweep_sum_print(sum, examples, sweep_request_style(options));
    code = exit_code_report(err, &info);
    if (has_result)
        code = exit_code_of(sum, options, code);
    if (has_result && report_is_wanted(&report))
        sweep_report(&report, sum, examples, merges, code);

    free(sum->failures);
    return report_job_close(&report, code);
}

static int sweep_main(const struct options *options) {
    struct sweep_totals *sum = calloc(1, sizeof *sum);
    struct sweep_examples *examples = calloc(1, sizeof *examples);
    const int code = sum != NULL && examples != NULL ? run_sweep(options, sum, examples)
                                                     : exit_code_report(ERR_NO_MEMORY, NULL);

    free(examples);
    free(sum);
    return code;
}

/* Adds to --help the kinds of fault that a sweep draws from. */
static void list_faults(struct manual *out) {
    manual_head(out,
                "Faults of the built-in election (those with * are not used with --quorum none)");
/* BY_ALL is the set of all quorum policies. */
#define X(symbol, name, policies, help)                                                            \
    manual_row(out, (policies) == BY_ALL ? name : name " *", help);
    FAULT_KINDS(X)
#undef X
}

const struct subcommand cmd_sweep = {
    .name = "sweep",
    .operands = "",
    .summary = "random testing: run many clusters with random faults",
    .options = { sweep_options },
    .settings = ALL_SETTINGS &
                ~(SETTING_BIT(NODES) | SETTING_BIT(SEED) | SETTING_BIT(ENGINE) | SETTING_BIT(RING)),
    .takes_program = true,
    .has_verdict = true,
    .own_defaults = sweep_request_defaults,
    .more_help = list_faults,
    .main = sweep_main,
};
