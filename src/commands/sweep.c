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
    static const enum option_kind own[] = { OPTION_SWEEP_NODES, OPTION_FAULTS_FOR };
    options_print_settings(&options->settings, out);
    for (size_t i = 0; i < sizeof own / sizeof own[0]; i++) {
        if (!options_has(options, own[i])) continue;
        text_addf(out, " --%s %s", option_rows[own[i]].name, options_text(options, own[i]));
    }
    if (options_has(options, OPTION_NO_SHORTEN)) text_add(out, " --no-shorten");
    for (int i = 0; i < options->world_count; i++) {
        text_add(out, " --tell ");
        text_add_shell_word(out, options->world[i]);
    }
    options_print_program(&options->settings, out);
}

/* What --tell names must be what a scenario could tell. */
static int check_messages(const struct options *options) {
    if (options->world_count > 0 && !settings_run_program(&options->settings))
        return setup_refuse("--tell needs a program for the nodes: ringleader ... -- PROGRAM");
    for (int i = 0; i < options->world_count; i++) {
        struct reader reader;
        char body[NOTE_BYTES];
        reader_init(&reader, options->world[i], strlen(options->world[i]), NODES_MAX);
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
    const struct option_value *nodes = &line->value[OPTION_SWEEP_NODES];
    const struct option_value *seeds = &line->value[OPTION_SEEDS];
    const struct option_value *shard = &line->value[OPTION_SHARD];
    *self = (struct sweep_options){
        .line = line,
        .wish = { .nodes_min = nodes->given ? (uint8_t)nodes->number : NODES_MIN,
                  .nodes_max = nodes->given ? (uint8_t)nodes->second : NODES_MAX,
                  .policy = settings->quorum,
                  .broken = settings->broken,
                  .timers = settings->timers,
                  .max_outage_us = settings->max_outage_us,
                  .faults_us = options_us(line, OPTION_FAULTS_FOR, 0),
                  .messages = line->world,
                  .message_count = line->world_count },
        .first_seed = seeds->given ? seeds->number : 1,
        .last_seed = seeds->given ? seeds->second : 1000,
        .shard = shard->given ? shard->number : 1,
        .shards = shard->given ? shard->second : 1,
        .jobs = options_jobs(line, SWEEP_JOBS_MAX),
        .keep_going = options_has(line, OPTION_KEEP_GOING),
        .as_found = options_has(line, OPTION_NO_SHORTEN),
        .quiet = options_has(line, OPTION_QUIET),
        .out = options_text(line, OPTION_OUT),
    };
    if (settings_run_program(settings)) suit_programs(self, settings);
    struct text replay = text_in(self->replay, sizeof self->replay);
    add_replay(line, &replay);
}

int sweep_main(const struct options *line) {
    static struct sweep_sum sum;
    struct err_info info = { "" };
    enum err err;
    sweep_take(&sum.asked, line);
    if (options_has(line, OPTION_MERGE)) {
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
    const bool counts = err == ERR_NONE || !options_has(line, OPTION_MERGE);
    if (counts) {
        sweep_print(&sum, options_format(line), options_has(line, OPTION_QUIET));
    }
    free(sum.failure);
    const int code = setup_fail(err, &info);
    if (counts && sum.counts.failed > 0) return EXIT_VIOLATED;
    if (code != EXIT_HOLDS) return code;
    const bool wanting = unjudged_any(&sum.unjudged, options_number(line, OPTION_JUDGE, 0));
    return sweep_is_complete(&sum) && !wanting ? EXIT_HOLDS : EXIT_INCONCLUSIVE;
}
