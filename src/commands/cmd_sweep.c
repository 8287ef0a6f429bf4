/* `sweep`: what its command line asks for, and what comes of it. */
#include "commands/sweep.h"

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "commands.h"

/* What makes a seed run as it did: " --quorum majority --nodes 3". */
static void add_replay(const struct options *options, struct text *out) {
    static const char *const own[] = { "nodes", "for" };
    options_print_settings(&options->settings, out);
    for (size_t i = 0; i < sizeof own / sizeof own[0]; i++) {
        if (!options_has(options, own[i])) continue;
        text_addf(out, " --%s %s", own[i], options_text(options, own[i]));
    }
    if (options_has(options, "no-shorten")) text_add(out, " --no-shorten");
    for (int i = 0; i < options->repeated_count; i++) {
        text_add(out, " --tell ");
        text_add_shell_word(out, options->repeated[i]);
    }
    options_print_program(&options->settings, out);
}

/* What --tell names must be what a scenario could tell. */
static int check_messages(const struct options *options) {
    if (options->repeated_count > 0 && !settings_run_program(&options->settings))
        return setup_refuse("--tell needs a program for the nodes: ringleader ... -- PROGRAM");
    for (int i = 0; i < options->repeated_count; i++) {
        struct reader reader;
        char body[NOTE_BYTES];
        reader_init(&reader, options->repeated[i], strlen(options->repeated[i]), NODES_MAX);
        if (reader_object(&reader, body, sizeof body)) continue;
        (void)reader_fail(&reader);
        return setup_refuse("--tell: %s", reader.error.message);
    }
    return EXIT_HOLDS;
}

/* On every ring that can be drawn. */
static int check_timers(const struct settings *given, const struct plan_options *wish) {
    struct settings settings = *given;
    struct trace_header header;
    struct complaints wrong;
    int code = EXIT_HOLDS;
    settings.given |= 1u << SETTING_NODES;
    settings.nodes = wish->nodes_min;
    for (; !settings.unsafe && code == EXIT_HOLDS && settings.nodes <= wish->nodes_max;
         settings.nodes++) {
        (void)setup_header(&settings, NULL, NULL, &header, &wrong);
        code = setup_say(&wrong);
    }
    return code;
}

static bool folder_exists(const char *path) {
    struct stat status;
    if (strlen(path) + sizeof "/sweep-18446744073709551615.jsonl" > SWEEP_PATH_BYTES) {
        errno = ENAMETOOLONG;
    } else if (mkdir(path, 0777) == 0 || errno == EEXIST) {
        if (stat(path, &status) == 0 && S_ISDIR(status.st_mode)) return true;
        errno = ENOTDIR;
    }
    print(stderr, "ringleader: sweep: --out: cannot make %s: %s\n", path, strerror(errno));
    return false;
}

/* An answer takes thousands of times as long as a step of ours, so faults go on for less. */
#define PROGRAM_FAULTS_US (3 * US_PER_S)
#define PROGRAM_HOP_US (5 * US_PER_MS)
/* Ten elections of a program that waits for a leader for two or three seconds. */
#define PROGRAM_RECOVER_US (30 * US_PER_S)

static void suit_programs(struct sweep_options *self, const struct settings *settings) {
    struct plan_options *wish = &self->wish;
    self->programs = settings->programs;
    if (self->programs.recover_us == 0) self->programs.recover_us = PROGRAM_RECOVER_US;
    wish->programs = &self->programs;
    wish->policy = QUORUM_MAJORITY; /* which survives every kind of fault */
    if (wish->faults_us == 0) wish->faults_us = PROGRAM_FAULTS_US;
    if (wish->timers.hop_us == 0) wish->timers.hop_us = PROGRAM_HOP_US;
}

void sweep_take(struct sweep_options *self, const struct options *line) {
    const struct settings *settings = &line->settings;
    *self = (struct sweep_options){
        .line = line,
        .wish = { .nodes_min = (uint8_t)options_number(line, "nodes", NODES_MIN),
                  .nodes_max = (uint8_t)options_second(line, "nodes", NODES_MAX),
                  .policy = settings->quorum,
                  .broken = settings->broken,
                  .timers = settings->timers,
                  .max_outage_us = settings->max_outage_us,
                  .faults_us = options_us(line, "for", 0),
                  .messages = line->repeated,
                  .message_count = line->repeated_count },
        .first_seed = options_number(line, "seeds", 1),
        .last_seed = options_second(line, "seeds", 1000),
        .shard = options_number(line, "shard", 1),
        .shards = options_second(line, "shard", 1),
        .jobs = options_jobs(line, SWEEP_JOBS_MAX),
        .keep_going = options_has(line, "keep-going"),
        .as_found = options_has(line, "no-shorten"),
        .quiet = options_has(line, "quiet"),
        .out = options_text(line, "out"),
    };
    if (settings_run_program(settings)) suit_programs(self, settings);
    struct text replay = text_in(self->replay, sizeof self->replay);
    add_replay(line, &replay);
}

static int sweep_main(const struct options *line) {
    static struct sweep_sum sum;
    struct err_info info = { "" };
    enum err err;
    sweep_take(&sum.asked, line);
    if (options_has(line, "merge")) {
        err = sweep_merge(&sum, &info);
    } else {
        if (check_messages(line) != EXIT_HOLDS) return EXIT_USAGE;
        if (check_timers(&line->settings, &sum.asked.wish) != EXIT_HOLDS) return EXIT_USAGE;
        if (sum.asked.out != NULL && !folder_exists(sum.asked.out)) return EXIT_ENVIRONMENT;
        signals_install();
        text_copy(sum.version, sizeof sum.version, program_version);
        programs_first_seed(sum.asked.first_seed + sum.asked.shard - 1);
        err = sweep_run(&sum, &info);
    }
    /* what was found counts, even if it could not be written down */
    const bool counts = err == ERR_NONE || !options_has(line, "merge");
    if (counts) {
        sweep_print(&sum, options_format(line), options_has(line, "quiet"));
    }
    free(sum.failure);
    const int code = setup_fail(err, &info);
    if (counts && sum.counts.failed > 0) return EXIT_VIOLATED;
    if (code != EXIT_HOLDS) return code;
    const bool wanting = unjudged_any(&sum.unjudged, options_number(line, "judge", 0));
    return sweep_is_complete(&sum) && !wanting ? EXIT_HOLDS : EXIT_INCONCLUSIVE;
}

static void list_faults(struct manual *out) {
    manual_head(out, "Kinds of faults (* not with quorum none)");
#define X(symbol, name, policies, help)                                                            \
    manual_row(out, (policies) == BY_ALL ? name : name " *", help);
    FAULT_KINDS(X)
#undef X
}

static const struct option_row sweep_options[] = {
    { "nodes", "N|A..B", "2 to 10 nodes, or a range to draw from (default 2..10)", TAKES_RANGE, 'n',
      .min = NODES_MIN, .max = NODES_MAX },
    { "seeds", "A..B", "every seed from A to B (default 1..1000)", TAKES_RANGE,
      .max = UINT64_MAX - 1 },
    { "shard", "I/N", "run part I of N of the seeds (1/8 to 8/8)", .type = TAKES_PART },
    { "for", "DUR", "how long faults continue, cluster time (default: 10 recoveries)",
      TAKES_DURATION, .min = 1 },
    { "tell", "MESSAGE",
      "what programs are told now and then, such as {\"type\":\"stand\"} (repeatable)",
      .type = TAKES_TEXTS },
    JOBS_OPTION,
    { "keep-going", "", "collect failures instead of stopping at the first", .letter = 'k' },
    { "out", "DIR", "keep trace and scenario of each failure there", .type = TAKES_TEXT },
    { "merge", "", "add up what shards printed as JSON, from stdin", .type = TAKES_NOTHING },
    { "no-shorten", "", "print the counterexample as found, without shortening it",
      .type = TAKES_NOTHING },
    FORMAT_OPTION("text", "json", "junit"),
    FORCE_OPTION,
    JUDGE_OPTION,
    QUIET_OPTION,
    { 0 },
};

const struct subcommand cmd_sweep = {
    .name = "sweep",
    .operands = "",
    .summary = "many seeds of random faults in virtual time",
    .options = { sweep_options },
    .notes = "Each seed switches some kinds of faults on; when they stop, a leader must emerge in "
             "time.\n"
             "What shards print with --format json is added up by: cat FILE... | ringleader sweep "
             "--merge\n",
    .settings = ALL_SETTINGS & ~(SETTING_BIT(NODES) | SETTING_BIT(SEED) | SETTING_BIT(ENGINE) |
                                 SETTING_BIT(RING) | SETTINGS_OF_SYSTEMS),
    .takes_program = true,
    .needs_virtual_time = true,
    .has_verdict = true,
    .more_help = list_faults,
    .main = sweep_main,
};
