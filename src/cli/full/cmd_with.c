/* The `with` command: runs the user's command against a cluster that the command controls.
 *
 *     ringleader with ─┬─ init ── the cluster's process ── nodes     a container (container.h)
 *                      └─ COMMAND                                    holds all but the first
 *
 * The first process owns the terminal, and runs the command as `exec app` does.  The cluster has
 * its own session, so it keeps running through Ctrl-C and Ctrl-Z.  A socket pair carries the
 * cluster's ID one way once it is ready, and the command's exit status the other way.  The cluster
 * also stops if the first process is killed, which closes the socket.
 */
#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "campaign/campaign.h"
#include "campaign/reporter.h"
#include "campaign/results.h"
#include "campaign/run.h"
#include "campaign/run_entry.h"
#include "campaign/save.h"
#include "campaign/scenario_results.h"
#include "cli/campaign_options.h"
#include "cli/option_row.h"
#include "cli/option_rules.h"
#include "cli/options.h"
#include "cli/subcommands.h"
#include "core/base/error.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/scenario/setting.h"
#include "core/trace/property.h"
#include "report/phrases.h"
#include "runtime/io/interrupt.h"
#include "runtime/io/print.h"
#include "runtime/session/control_socket.h"
#include "runtime/session/diagnostics.h"
#include "runtime/session/programs.h"
#include "runtime/session/run_header.h"
#include "runtime/session/script_check.h"
#include "runtime/threads/sys.h"
#include "runtime/threads/waiting.h"
#include "systems/node/container.h"
#include "systems/node/member_exec.h"
#include "systems/subject/session/settings.h"
#include "systems/subject/session/stores.h"
#include "systems/subject/session/systems.h"
#include "systems/subject/trace/app.h"
#include "systems/subject/trace/configuration.h"
#include "systems/subject/trace/system_setup.h"

#define STATUS_POLL_US (20 * US_PER_MS)
enum { NO_STATUS = -1 };

static const struct option_row with_options[] = {
    REPORT_OPTION,
    { "keep", "DIR", .help = "save the trace, logs and report in DIR, even if COMMAND succeeds" },
    FORCE_OPTION,
    {},
};

/* ---- the cluster's process ---- */

struct cluster_process {
    const struct options *options;
    long first_id;
    int socket_fd;
    struct exec_result command; /* its status is NO_STATUS until it has exited */
};

/* Fills in *out.  Prints errors and warnings, and returns an exit code. */
static int make_header(const struct options *options, struct trace_header *out) {
    struct settings settings = options->settings;
    struct statement_error error;
    struct err_info info;
    struct text quoted = text_local(2 * PROGRAM_BYTES);
    const char *system =
        options->operand_count > 0 ? script_quote_if_path(options->operands[0], &quoted) : NULL;
    if (!settings_set(&settings, SETTING_CLIENT, "none", &error) ||
        (system != NULL && !settings_set(&settings, SETTING_PROGRAM, system, &error)))
        return diagnostics_usage_error("with: %s", error.message);
    if ((system == NULL ? stores_run_alone(&settings, &info)
                        : script_check_command(system, &info)) != ERR_NONE)
        return diagnostics_usage_error("with: %s", info.text);
    if (!systems_match(&settings.programs))
        return diagnostics_usage_error(
            "with: `%s` is not a real system (ringleader list systems) or an adapter's file",
            text_excerpt(system, 100));

    struct diagnostics diagnostics;
    (void)run_header_build(&settings, NULL, NULL, out, &diagnostics);
    out->programs.has_app_host = true;
    return diagnostics_print(&diagnostics);
}

/* The verdict is the command's, so this cannot be part of a verdict line. */
static void warn_of_altered_settings(const struct trace_header *header) {
    struct text names = text_local(2 * CHANGES_BYTES), line = text_local(2 * CHANGES_BYTES);
    config_changes_list_altered(&system_setup(header)->changes, &names);
    results_describe_altered(names.data, "ringleader: ", &line);
    if (line.length > 0)
        print(stderr, "%s\n", line.data);
}

static void announce_ready(void *context, struct run *run, const struct event *event) {
    const struct cluster_process *self = context;
    const long id = control_socket_own_id();
    if (event->kind != EVENT_READY)
        return;

    waiting_disable();
    warn_of_altered_settings(&run_session(run)->header);
    (void)!write(self->socket_fd, &id, sizeof id);
}

/* Ends the run once the command has exited, and makes its status an expectation of the run. */
static int64_t poll_command(void *context, struct run *run) {
    struct cluster_process *self = context;
    const struct session *session = run_session(run);
    if (session->pending_next < session->pending_count)
        return session->now_us;

    const ssize_t count = read(self->socket_fd, &self->command, sizeof self->command);
    if (count < 0 && errno == EAGAIN)
        return session->now_us + STATUS_POLL_US;

    if (self->command.status != NO_STATUS)
        run_add_expectation(run,
                            text_temp("`%s` must exit with 0%s",
                                      text_excerpt(self->options->program[0], 100),
                                      self->command.status != 0
                                          ? text_temp(" (it exited with %d)", self->command.status)
                                          : ""),
                            self->command.status == 0);
    run_end(run);
    return TIME_NEVER;
}

/* The tests may provoke an unmet `expect` on purpose, so if the command succeeds, the run has
 * passed. */
static void accept_success(void *context, struct run *run, struct run_result *result) {
    const struct cluster_process *self = context;
    (void)run;
    if (self->command.status != 0 || result->err != ERR_NONE)
        return;

    result->verdict.exit = EXIT_PASS;
    result->cause = CAUSE_PASSED;
}

static void execute_run(const struct campaign *campaign, struct campaign_run *run) {
    const struct run_observer observer = { campaign->context, .after_event = announce_ready,
                                           .before_step = poll_command, .on_end = accept_success };
    run_execute(&run->spec, &observer, &run->result);
}

/* Returns true if the command ran and failed, and the user did not interrupt it. */
static bool has_failed(const struct exec_result *command) {
    return command->has_executed && command->status != 0 &&
           command->status != EXIT_SIGNAL_BASE + SIGINT;
}

/* Adds the run's entry.  If the command ran, its status is the reason, whatever else was found. */
static struct entry *add_entry(const struct cluster_process *self, struct results *results,
                               const struct campaign_run *run) {
    struct entry *entry = run_entry_add(results, run, "with");
    results->subject = results_copy_string(results, phrases_of(&run->spec.header).name);
    results->totals[SCENARIO_REAL_RUNS] = run->result.has_started;
    entry->repeat_command = results_format_command(results, &(struct command_line_edits){});
    if (self->command.status != NO_STATUS)
        entry->reason = results_copy_string(
            results, text_temp("`%s` exited with %d", text_excerpt(self->options->program[0], 100),
                               self->command.status));
    return entry;
}

/* Saves the run if it failed or the options ask for it, and closes the reporter.  Returns false if
 * a requested file could not be written. */
static bool save(const struct cluster_process *self, struct reporter *reporter,
                 struct campaign_run *run) {
    const bool has_not_formed = run->result.cause == CAUSE_NOT_STARTED &&
                                run->result.err == ERR_NONE; /* an error has been printed */
    const bool is_wanted = has_not_formed || has_failed(&self->command) ||
                           save_is_failed_start(run) || options_has(self->options, "keep") ||
                           options_has(self->options, "report");
    if (!is_wanted) {
        results_free(&reporter->results);
        return true;
    }

    struct entry *entry = add_entry(self, &reporter->results, run);
    if (has_not_formed)
        print(stderr, "ringleader: %s\n", entry->reason);
    reporter_add(reporter, entry, run);
    (void)reporter_close(reporter);
    return reporter->write_error_exit == EXIT_PASS;
}

/* Returns false after an error. */
static bool run_cluster(struct cluster_process *self) {
    const struct options *options = self->options;
    struct run_spec spec = options_run_spec(options);
    struct reporter_request output = options_reporter(options);
    struct reporter reporter;
    spec.min_duration_us = TIME_NEVER;
    /* The tests decide what is wrong.  Only nodes that fail by themselves are not their doing. */
    spec.allowed_violations = ~PROPERTY_BIT(NODE_PROTOCOL);
    spec.control_id = self->first_id;
    spec.scratch_bytes_max = options_limits(options).scratch_bytes_max;
    output.format = RESULTS_FILES_ONLY;

    if (make_header(options, &spec.header) != EXIT_PASS ||
        options_check_needs(options, options_unmet_needs(options, spec.header.subject)) !=
            EXIT_PASS ||
        reporter_open(&reporter, &scenario_results, &output) != EXIT_PASS)
        return false;

    const struct campaign campaign = { .context = self, .execute = execute_run };
    struct campaign_run *run = campaign_execute_one(&campaign, &spec);
    const bool is_ok = save(self, &reporter, run) && run_has_result(&run->result);
    campaign_run_release(run);
    return is_ok;
}

static int cluster_main(void *context) {
    const bool is_ok = run_cluster(context);
    programs_close();
    return is_ok ? 0 : EXIT_WRAPPER_FAILED;
}

/* ---- the first process ---- */

/* Returns the cluster's ID once it is ready.  Returns 0 if it has failed, or after a signal. */
static long await_cluster(int socket_fd) {
    long id = 0;
    while (signals_pending() == 0 && read(socket_fd, &id, sizeof id) < 0 && errno == EAGAIN)
        (void)sys_poll(&(struct pollfd){ socket_fd, POLLIN, 0 }, 1, 100 * NS_PER_MS);
    return signals_pending() == 0 ? id : 0;
}

/* Runs the command, sends its status to the cluster, and returns the exit code of `with`. */
static int run_command(char *const *command, long id, int socket_fd) {
    struct exec_result result = {};
    struct err_info info;
    if (member_exec(id, APP_NAME, command, &result, &info) != ERR_NONE || result.was_ended) {
        (void)diagnostics_report(ERR_UNSUPPORTED, &info);
        return EXIT_WRAPPER_FAILED;
    }

    (void)!write(socket_fd, &result, sizeof result);
    return result.status;
}

static bool check_options(const struct options *options) {
    const bool has_store = settings_have(&options->settings, SETTING_STORE);
    if (options->program == NULL || options->program[0] == NULL)
        (void)diagnostics_usage_error("`with` needs a command after `--`.\n"
                                      "            Example: ringleader with redis -- pytest");
    else if (has_store == (options->operand_count > 0))
        (void)diagnostics_usage_error(
            "`with` needs either a system (ringleader list systems) or --store.\n"
            "            Example: ringleader with redis -- pytest");
    else
        return true;
    return false;
}

static int with_main(const struct options *options) {
    struct err_info info = {};
    int fds[2];
    pid_t init;
    if (!check_options(options))
        return EXIT_WRAPPER_FAILED;

    /* Before the cluster exists, so that no signal ends this process without waiting for it.  The
     * cluster's process inherits the handlers. */
    signals_install();

    enum err err = sys_socket_pair(fds) ? ERR_NONE : ERR_NO_FD;
    struct cluster_process cluster = { options, (long)getpid(), fds[1], { .status = NO_STATUS } };
    if (err == ERR_NONE)
        err = container_start(cluster_main, &cluster, fds[1], fds[0], &init, &info);
    if (err != ERR_NONE) {
        (void)diagnostics_report(err, &info);
        _exit(EXIT_WRAPPER_FAILED);
    }

    const long id = await_cluster(fds[0]);
    int code = id != 0 ? run_command(options->program, id, fds[0]) : EXIT_WRAPPER_FAILED;

    sys_close(&fds[0]);
    signals_restart_grace_period(true);
    int cluster_status = 0;
    while (waitpid(init, &cluster_status, 0) < 0 && errno == EINTR)
        signals_restart_grace_period(true);
    if (code == 0 && cluster_status != 0)
        code = EXIT_WRAPPER_FAILED;

    /* Skip the exit handlers: LeakSanitizer's needs a child, and the container can have no more. */
    _exit(id == 0 && signals_pending() != 0 ? EXIT_SIGNAL_BASE + signals_pending() : code);
}

const struct subcommand cmd_with = {
    .name = "with",
    .operands = "SYSTEM -- COMMAND...",
    .operand_traits = OPERANDS_ONE | OPERANDS_FILES,
    .summary = "run your tests against a real cluster, which they break with `do`",
    .options = { with_options },
    .settings = SETTING_BIT(NODES) | SETTING_BIT(NAMES) | SETTING_BIT(VOTERS) | SETTING_BIT(STATE) |
                SETTING_BIT(TIMEOUTS) | SETTING_BIT(FAILOVER) | SETTING_BIT(WAIT_TIMEOUT) |
                SETTING_BIT(MOVABLE_CLOCKS) | SETTING_BIT(MOVABLE_ADDRESSES) |
                SETTING_BIT(LEADER_NAME_DELAY) | SETTING_BIT(CONFIG) | SETTINGS_OF_TOPOLOGY |
                SETTINGS_OF_SERVICES | SETTING_BIT(PUBLISH) | SETTING_BIT(HOST_PORT),
    .wraps_command = true,
    .main = with_main,
};
