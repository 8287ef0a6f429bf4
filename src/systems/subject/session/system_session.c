/* Session hooks shared by real systems and services.  See also systems.c and stores.c. */
#include "systems/subject/session/system_session.h"

#include <stddef.h>
#include <string.h>

#include "core/base/error.h"
#include "core/base/require.h"
#include "core/base/text.h"
#include "core/election/timers.h"
#include "core/scenario/scenario.h"
#include "core/scenario/setting.h"
#include "core/trace/command.h"
#include "core/trace/header.h"
#include "core/trace/state.h"
#include "runtime/io/builtin.h"
#include "runtime/session/catalog.h"
#include "runtime/session/diagnostics.h"
#include "runtime/session/subject_session.h"
#include "systems/adapters.h"
#include "systems/subject/session/saved_logs.h"
#include "systems/subject/session/machine_probe.h"
#include "systems/subject/session/settings.h"
#include "systems/subject/session/adapter_file.h"
#include "systems/subject/session/adapter_reference.h"
#include "systems/subject/session/systems.h"
#include "systems/subject/trace/operator_action.h"
#include "systems/subject/trace/app.h"
#include "systems/subject/trace/app_connections.h"
#include "systems/subject/trace/app_jobs.h"
#include "systems/subject/trace/system_commands.h"
#include "systems/subject/trace/system_setup.h"
#include "systems/subject/trace/system_state.h"
#include "systems/subject/report/configuration_report.h"
#include "systems/subject/trace/writes.h"

/* An application error gets its own progress line once it outlasts the cluster's outage by this
 * much. */
#define APP_BEHIND_US (3 * US_PER_S)

/* ---- subject matching ---- */

static bool has_pattern_of_nodes(const struct settings *settings) {
    const bool has_pattern =
        (settings->specified_mask & (SETTING_BIT(WORKS) | SETTING_BIT(BEGINS))) != 0;
    return has_pattern && (settings->specified_mask & SETTINGS_OF_APPS) == 0;
}

static bool system_matches(const struct settings *settings) {
    REQUIRE(setting_info_of(SETTING_CUSTOM) == system_settings.entries); /* see settings.h */

    if (has_pattern_of_nodes(settings) || settings->programs.is_store)
        return true;

    /* A scenario file can only name an example program. */
    if (!settings_have_command(settings) || settings->line[SETTING_PROGRAM] != 0)
        return false;

    struct adapter_file file;
    return settings_have(settings, SETTING_STATE) ||
           adapter_file_find(settings->programs.command, &file);
}

static bool service_matches(const struct settings *settings) {
    return settings_have(settings, SETTING_STORE) ||
           (has_pattern_of_nodes(settings) && settings_have(settings, SETTING_STORE_NODES));
}

/* ---- setup ---- */

/* Returns true if the scenario has a `clock` command.  `scenario` may be NULL. */
static bool has_command(const struct scenario *scenario, const struct command_info *wanted) {
    for (int i = 0; scenario != NULL && i < scenario->count; i++) {
        if (command_info_of(&scenario->line[i].statement.command) == wanted)
            return true;
    }

    return false;
}

/* Returns the `survey` options for the row most similar to the scenario's first fault. */
static const char *similar_survey(const struct run_draft *draft) {
    const bool is_service = programs_are_service(&draft->settings.programs);
    const bool can_resign = action_is_listed(system_setup(&draft->settings)->actions, VERB_RESIGN);

    for (int i = 0; i < draft->scenario->count; i++) {
        const struct statement *statement = &draft->scenario->line[i].statement;
        const enum command_kind kind = statement->command.kind;
        if (statement->kind != STATEMENT_COMMAND && statement->kind != STATEMENT_ASK)
            continue;

        if (kind == COMMAND_KILL)
            return !is_service && selectors_in_use(&statement->selectors, 1u << SELECTOR_ALL)
                       ? " --only kill-all"
                       : " --only kill";
        if (kind == COMMAND_PARTITION || kind == COMMAND_ISOLATE)
            return " --only partition";
        if (kind == COMMAND_RESIGN && can_resign && !is_service)
            return " --only switchover";
    }

    return "";
}

/* Suggests an equivalent survey if the rejected scenario is a built-in one. */
static void suggest_survey(const struct run_draft *draft) {
    const struct scenario *scenario = draft->scenario;
    if (scenario == NULL ||
        (!scenario->is_built_in && catalog_find_scenario(draft->diagnostics->source) == NULL))
        return;

    const struct builtin *system = system_find(draft->settings.programs.command);
    diagnostics_add(draft->diagnostics, EXIT_USAGE, 0, 0,
                    text_temp("instead, run `ringleader survey%s%s` with the same options",
                              system != NULL ? text_temp(" %s", system->name) : "",
                              similar_survey(draft)));
}

/* Adds an error if this machine does not support a fault that the scenario or a setting
 * requires. */
static void check_machine(const struct run_draft *draft) {
    const struct settings *settings = &draft->settings;
    const struct scenario *scenario = draft->scenario;
    struct diagnostics *diagnostics = draft->diagnostics;
    if (diagnostics->exit_code != EXIT_PASS) {
        suggest_survey(draft);
        return; /* skip the slow probes */
    }

    const struct scenario_line *line = NULL;
    struct err_info info;
    enum err err = scenario != NULL ? machine_probe_scenario(scenario, &line, &info) : ERR_NONE;
    if (err != ERR_NONE) {
        diagnostics_add(diagnostics, err_exit_code(err), line->line, line->column, info.text);
        return;
    }

    err = system_setup(settings)->movable_clocks ? machine_probe_clocks(&info) : ERR_NONE;
    if (err != ERR_NONE)
        diagnostics_add(diagnostics, err_exit_code(err), settings->line[SETTING_MOVABLE_CLOCKS], 1,
                        info.text);
}

static void apply_shared_defaults(struct run_draft *draft) {
    struct system_setup *setup = system_setup(&draft->settings);
    setup->counts_impacts = true;
    setup->movable_clocks |= has_command(draft->scenario, &command_info[COMMAND_CLOCK]);
    setup->movable_addresses |=
        has_command(draft->scenario, &system_commands[SYSTEM_COMMAND_READDRESS]) ||
        has_command(draft->scenario, &system_commands[SYSTEM_COMMAND_UNRESOLVE]);

    timers_from_failover(setup->failover_us, &draft->settings.timers);

    const bool wants_short = settings_have(draft->options, SETTING_TIMEOUTS) &&
                             text_equal(system_setup(draft->options)->timeouts, "short");
    if (wants_short && !text_equal(setup->timeouts, "short"))
        diagnostics_add(draft->diagnostics, EXIT_PASS, 0, 0,
                        "this system has no short timeouts, so its default timeouts are used");
}

static void apply_defaults(struct run_draft *draft) {
    enum setting bad_setting = SETTING_PROGRAM;
    struct err_info info;

    /* A lease in a built-in scenario applies only to the built-in election. */
    struct system_setup *setup = system_setup(&draft->settings);
    const bool is_built_in = draft->scenario != NULL && draft->scenario->is_built_in;
    setup->lease_us = (is_built_in ? draft->options : &draft->settings)->timers.lease_us;

    enum err err = systems_apply_defaults(&draft->settings, &bad_setting, &info);
    if (err == ERR_NONE && setup->switches_over_first &&
        !action_is_listed(setup->actions, VERB_RESIGN)) {
        bad_setting = SETTING_SWITCHOVER_FIRST;
        err = err_describe(&info, ERR_USAGE,
                           "`switchover-first` needs a system with the action `resign`");
    }

    if (err == ERR_NONE)
        apply_shared_defaults(draft);
    else
        diagnostics_add(draft->diagnostics, err_exit_code(err), draft->settings.line[bad_setting],
                        1, info.text);

    /* The scenario itself requested the simulator. */
    if (draft->settings.engine == ENGINE_SIM && draft->settings.line[SETTING_ENGINE] > 0)
        suggest_survey(draft);
}

static enum err dry_run(const struct trace_header *header, struct text *note,
                        const char **unchecked, struct err_info *info) {
    configuration_describe_plan(header, note);

    bool are_checked;
    const enum err err = systems_check_options(header, &are_checked, info);
    *unchecked = are_checked ? "the server's own settings, requests and roles"
                             : "the system's options, requests and roles";
    return err;
}

/* ---- end of the run ---- */

static void describe_app_problem(const struct app *app, int64_t now_us, struct pending_work *out) {
    const struct app_evidence *seen = &app->evidence;
    struct text text = text_init(out->problem, sizeof out->problem);
    struct text connection = text_local(32);
    app_connections_append_brief(&seen->connections, &connection);

    int64_t left_us = app->recovery_limit_us - app->lag_us;
    if (app->max_downtime_us > 0)
        left_us = time_min(left_us, app->max_downtime_us - app->last.length_us);

    const bool is_behind = app->lag_us >= APP_BEHIND_US && app_cluster_is_available(app, now_us);
    if (is_behind && left_us >= US_PER_S && app->condition != APP_RECOVERING)
        text_appendf(&text, "; %lld s left", (long long)(left_us / US_PER_S));
    if (seen->error[0] != '\0')
        text_appendf(&text,
                     seen->is_from_request ? "; requests fail with %s" : "; the app prints `%s`",
                     seen->error);
    else if (connection.length > 0)
        text_appendf(&text, "; the app %s", connection.data);

    out->is_urgent = is_behind && app_is_down(app) && seen->error[0] != '\0';
}

static void find_pending_work(const struct state *state, struct pending_work *out) {
    const struct writes *writes = &system_state(state)->writes;
    out->busy_nodes = state_nodes_with_action(state);
    out->busy_description = "the end of the action";
    if (!system_state(state)->has_store)
        out->member_check = &system_commands[SYSTEM_COMMAND_CHECK_MEMBERS];

    const struct app *app = &system_state(state)->app;
    if (app->has_outage)
        describe_app_problem(app, state->now_us, out);
    if (app->condition == APP_RECOVERED && app->jobs.stage == APP_JOBS_AWAITED)
        out->result_description = "your application's pending jobs to end (--set job-timeout)";
    else if (app_deadline_us(app, 0) != TIME_DISTANT_PAST &&
             app_cluster_is_available(app, state->now_us))
        out->result_description = "your application to recover";
    if (!system_state(state)->has_clients)
        return;

    /* Clients write continuously.  The final read-back shows whether an acknowledged write was
     * lost. */
    out->last_command = &system_commands[SYSTEM_COMMAND_READ];
    out->submitted_us = writes->read_requested_us;
    out->needs_leader = !system_state(state)->has_store;
    if (!writes_read_back_is_done(writes))
        out->result_description = "the clients to read their writes back";
}

/* ---- built-in systems ---- */

static const struct catalog_alias aliases[] = {
    { "postgres", "patroni", .is_server = true },
    { "postgresql", "patroni", .is_server = false },
    { "pg", "patroni", .is_server = false },
    { "redis-server", "redis", .is_server = true },
    { "redis-sentinel", "redis", .is_server = true },
    { "sentinel", "redis", .is_server = false },
    { "valkey-server", "valkey", .is_server = true },
    { "mongod", "mongodb", .is_server = true },
    { "mongo", "mongodb", .is_server = false },
    { "nats-server", "nats", .is_server = true },
    { "rabbitmq-server", "rabbitmq", .is_server = true },
    { "rabbit", "rabbitmq", .is_server = false },
    { "k8s", "kubernetes", .is_server = false },
    { "zk", "zookeeper", .is_server = false },
    { "vrrp", "keepalived", .is_server = false },
    { "mysqld", "mysql", .is_server = true },
    { "corosync", "pacemaker", .is_server = true },
    { "repmgrd", "repmgr", .is_server = true },
    { .alias = NULL },
};

static enum err find_help_text(const char *name, const char **out, struct err_info *info) {
    if (text_equal(name, "adapter"))
        return adapter_reference_text(out, info);

    const struct builtin *found = builtin_lookup(systems, name, strlen(name));
    if (found == NULL)
        found = builtin_lookup(stores, name, strlen(name));
    return found != NULL ? adapter_file_run_builtin_verb(found, "help", out, info) : ERR_NONE;
}

static const struct catalog catalog = {
    .entries = systems,
    .scenarios = system_scenarios,
    .aliases = aliases,
    /* Each system's adapter has its own commands and time limits. */
    .uninherited_settings = SETTINGS_OF_SERVICES | SETTINGS_OF_APPS | SETTINGS_OF_APP_JOBS |
                            SETTINGS_OF_WORK | SETTINGS_OF_TOPOLOGY | SETTING_BIT(STATE) |
                            SETTING_BIT(CLIENT) | SETTING_BIT(FAILOVER) | SETTING_BIT(OVERLAP) |
                            SETTING_BIT(VOTERS) | SETTING_BIT(CONFIG),
    /* Only some of our options are reserved, because systems use the same names: Redis --quorum,
     * NATS --trace. */
    .reserved_options =
        " --max-downtime --max-lost --set --report --format --timeouts --only --keep "
        "--config --engine --seed --time --app --works --request --publish --host-port ",
    .help = find_help_text,
};

/* ---- subject tables ---- */

const struct subject_session system_session = {
    .matches = system_matches,
    .apply_defaults = apply_defaults,
    .check_machine = check_machine,
    .dry_run = dry_run,
    .start = systems_open,
    .find_pending_work = find_pending_work,
    .catalog = &catalog,
    .open_logs = saved_logs_open,
};

const struct subject_session service_session = {
    .matches = service_matches,
    .apply_defaults = apply_defaults,
    .check_machine = check_machine,
    .dry_run = dry_run,
    .start = systems_open,
    .find_pending_work = find_pending_work,
    .open_logs = saved_logs_open,
};
