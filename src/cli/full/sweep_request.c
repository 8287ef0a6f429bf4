/* Turns the options of `sweep` into a request: which seeds to run, and how to plan their faults. */
#include "cli/full/sweep_request.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>

#include "bench/faults/fault_plan.h"
#include "bench/sweep/sweep.h"
#include "cli/full/pool_request.h"
#include "cli/option_row.h"
#include "cli/options.h"
#include "cli/parse.h"
#include "core/base/error.h"
#include "core/base/macros.h"
#include "core/base/node.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/election/quorum.h"
#include "core/scenario/setting.h"
#include "core/trace/header.h"
#include "runtime/io/print.h"
#include "runtime/session/setup.h"

struct number_range sweep_request_nodes(const struct options *options) {
    struct number_range all = options_value(options, "nodes").range;
    if (options_has(options, "nodes"))
        return all;

    while (!set_is_empty(set_minus(options->settings.programs.voters, set_all((uint8_t)all.first))))
        all.first++;
    return all;
}

/* How soon programs must have a leader after the faults.  It allows ten elections of a program
 * whose timeout is two or three seconds. */
#define DEFAULT_RECOVER_US (30 * US_PER_S)

void sweep_request_defaults(struct settings *out) {
    out->programs.recover_us = DEFAULT_RECOVER_US;
    out->given |= SETTING_BIT(RECOVER);
}

void sweep_request_read(struct sweep_request *self, const struct options *options) {
    const struct number_range nodes = sweep_request_nodes(options);
    const struct number_range seeds = options_value(options, "seeds").range;
    const struct shard_number shard = options_value(options, "shard").part;

    const struct settings *settings = &options->settings;
    struct plan_options *plan = &self->plan;
    *self = (struct sweep_request){
        .plan = { .nodes_min = (uint8_t)nodes.first,
                  .nodes_max = (uint8_t)nodes.last,
                  .policy = settings->quorum,
                  .broken = settings->broken,
                  .timers = settings->timers,
                  .max_outage_us = settings->max_outage_us,
                  .faults_us = options_us(options, "for", 0),
                  .messages = options->repeated,
                  .message_count = options->repeated_count,
                  .leaves_faults = options_has(options, "lasting") },
        .programs = settings->programs,
        .first_seed = seeds.first,
        .last_seed = seeds.last,
        .shard = shard.index,
        .shards = shard.count,
        .as_found = options_has(options, "no-shrink"),
    };

    if (settings_have_command(settings)) {
        plan->programs = &self->programs;
        plan->policy = QUORUM_MAJORITY; /* which survives every kind of fault */
        if (plan->timers.hop_us == 0)
            plan->timers.hop_us = PROGRAM_HOP_US;

        self->is_recover_default = self->programs.recover_us == 0;
        if (self->is_recover_default)
            self->programs.recover_us = DEFAULT_RECOVER_US;
    }

    /* Keep the options as text, for the command that repeats a failing seed. */
    struct text again = text_in(self->options, sizeof self->options);
    settings_print_options(settings, &again);
    if (options_has(options, "nodes")) {
        text_add(&again, " --nodes ");
        text_add_shell_word(&again, options_text(options, "nodes"));
    }
    if (options_has(options, "for")) {
        text_add(&again, " --for ");
        text_add_shell_word(&again, options_text(options, "for"));
    }
    if (plan->leaves_faults)
        text_add(&again, " --lasting");
    if (self->as_found)
        text_add(&again, " --no-shrink");

    for (int i = 0; i < options->repeated_count; i++) {
        text_add(&again, " --tell ");
        text_add_shell_word(&again, options->repeated[i]);
    }

    settings_print_program(settings, &again);
}

int sweep_request_check(const struct options *options) {
    struct settings settings = options->settings;
    struct trace_header header;
    struct diagnostics wrong;
    struct err_info info = { "" };
    const enum err err = options_check_tells(options, &info);
    if (err != ERR_NONE)
        return exit_code_report(err, &info);

    if (options_has(options, "lasting") && !settings_have_command(&settings))
        return setup_refuse("--lasting is for programs; the built-in election always gets such "
                            "faults");
    if (options_has(options, "lasting") && options_has(options, "for"))
        return setup_refuse("--for ends all faults at its time, so it cannot go with --lasting");

    /* The option is a range here, so each number in it is tried as if it had been stated. */
    settings.given |= SETTING_BIT(NODES);
    const struct number_range nodes = sweep_request_nodes(options);
    settings.nodes = (uint8_t)nodes.first;

    /* The inequalities between the timers depend on the number of nodes. */
    for (; !settings.unsafe && settings.nodes <= nodes.last; settings.nodes++) {
        (void)setup_header(&settings, NULL, NULL, &header, &wrong);
        if (diagnostics_print(&wrong) != EXIT_HOLDS)
            return EXIT_USAGE;
    }

    return EXIT_HOLDS;
}

int sweep_request_make_folder(const struct options *options) {
    const char *folder = options_text(options, "out");
    struct stat status;
    if (folder == NULL)
        return EXIT_HOLDS;
    /* The longest name of a file in the folder has the highest seed. */
    if (strlen(folder) + sizeof "/sweep-18446744073709551615.jsonl" > SWEEP_PATH_BYTES) {
        errno = ENAMETOOLONG;
    } else if (mkdir(folder, 0777) == 0 || errno == EEXIST) {
        if (stat(folder, &status) == 0 && S_ISDIR(status.st_mode))
            return EXIT_HOLDS;
        errno = ENOTDIR;
    }

    print(stderr, "ringleader: %s: --out: cannot make %s: %s\n", options->command, folder,
          strerror(errno));
    return EXIT_ENVIRONMENT;
}

struct sweep_options sweep_request_options(const struct options *options) {
    return (struct sweep_options){
        .jobs = options_jobs(options, JOBS_MAX),
        .keep_going = options_has(options, "keep-going"),
        .quiet = options_has(options, "quiet"),
        .out_folder = options_text(options, "out"),
        .overwrite = options_overwrite_policy(options),
    };
}

/* ---- in real time ---- */

int sweep_request_prepare_clusters(const struct options *options, struct trace_header *header) {
    static const char *const simulated[] = { "for", "tell", "lasting", "require", "stable" };
    const char *trace = options_text(options, "trace");
    struct settings settings = options->settings;

    for (int i = 0; i < options->given_count; i++) {
        for (size_t j = 0; j < COUNT_OF(simulated); j++) {
            if (text_equal(options->given[i].name, simulated[j]))
                return setup_refuse(
                    "--%s is for simulated sweeps, not for a real system or a service",
                    simulated[j]);
        }
    }

    if (trace != NULL && strchr(trace, '%') == NULL)
        return setup_refuse("--trace: FILE must contain %%, which becomes the run's name");

    if (options_has(options, "nodes")) {
        const struct number_range nodes = sweep_request_nodes(options);
        if (nodes.first != nodes.last)
            return setup_refuse(
                "--nodes: a real system or a service is swept with one number of nodes");
        settings.given |= SETTING_BIT(NODES);
        settings.nodes = (uint8_t)nodes.first;
    }

    struct diagnostics wrong;
    (void)setup_header(&settings, NULL, NULL, header, &wrong);
    return diagnostics_print(&wrong);
}

struct sum_style sweep_request_style(const struct options *options) {
    struct sum_style style = { SUM_TEXT, .is_quiet = options_has(options, "quiet") };
    if (options_json(options))
        style.format = SUM_JSON;
    else if (text_equal(options_value(options, "format").text, "junit"))
        style.format = SUM_JUNIT;

    return style;
}

void sweep_request_read_clusters(struct cluster_sweep_request *self, const struct options *options,
                                 const struct trace_header *header) {
    const bool has_seeds = options_has(options, "seeds");
    const int64_t default_us = has_seeds ? TIME_NEVER : CLUSTER_SWEEP_MINUTES * (60 * US_PER_S);
    *self = (struct cluster_sweep_request){
        .header = header,
        .settings = &options->settings,
        .has_seeds = has_seeds,
        .has_nodes = options_has(options, "nodes"),
        .limit_us = options_us(options, "time", default_us),
        .out_folder = options_text(options, "out"),
        .pool = pool_request_read(options),
        .files = pool_request_files(options),
        .style = sweep_request_style(options),
    };

    sweep_request_read(&self->sweep, options);
    if (!has_seeds)
        self->sweep.last_seed = INT64_MAX;
}
