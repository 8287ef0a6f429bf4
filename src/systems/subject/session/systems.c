/* Completes the settings of a real system, such as etcd, from its adapter, and starts the cluster.
 * Without an adapter, the options --state and --client supply the commands. */
#include "systems/subject/session/systems.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "core/base/error.h"
#include "core/base/macros.h"
#include "core/base/node.h"
#include "core/base/require.h"
#include "core/base/text.h"
#include "core/base/text_lines.h"
#include "core/scenario/setting.h"
#include "core/trace/header.h"
#include "core/trace/kinds.h"
#include "core/trace/node_names.h"
#include "core/trace/subject.h"
#include "runtime/io/builtin.h"
#include "runtime/io/text_file.h"
#include "runtime/program/launcher.h"
#include "runtime/program/process.h"
#include "runtime/session/programs.h"
#include "runtime/session/subject_session.h"
#include "runtime/threads/cluster.h"
#include "runtime/threads/sys.h"
#include "runtime/threads/waiting.h"
#include "systems/adapters.h"
#include "systems/node/member.h"
#include "systems/node/probe.h"
#include "systems/node/scoped_options.h"
#include "systems/subject/session/topology.h"
#include "systems/subject/session/settings.h"
#include "systems/subject/session/system_access.h"
#include "systems/subject/session/adapter_file.h"
#include "systems/subject/session/config_files.h"
#include "systems/subject/session/adapter_verbs.h"
#include "systems/subject/system_subjects.h"
#include "systems/subject/trace/operator_action.h"
#include "systems/subject/trace/app.h"
#include "systems/subject/trace/port_list.h"
#include "systems/subject/trace/system_setup.h"
#include "systems/subject/trace/writes.h"
#include "systems/system.h"
#include "systems/subject/session/stores.h"
#include "systems/subject/trace/work.h"
#include "systems/workload/patterns.h"

#define SLOW_FAILOVER_US (10 * US_PER_S)
#define COST_MAX 1000000

#define PROBE_TIMEOUT_NS (15 * NS_PER_S) /* for a verb that runs without a cluster */

bool systems_match(const struct program_config *programs) {
    struct adapter_file file;
    return programs_are_service(programs) || programs_print_work(programs) || programs->is_store ||
           (programs->command[0] != '\0' && (programs_setup(programs)->state_command[0] != '\0' ||
                                             adapter_file_find(programs->command, &file)));
}

void systems_describe(const char *name, struct text *version, struct text *install) {
    struct adapter_file file;
    adapter_file_from_builtin(system_find(name), name, &file);
    adapter_file_describe(&file, version, install);
}

enum err systems_generate_subclass(const struct builtin *system, const char **out,
                                   struct err_info *info) {
    return adapter_file_run_builtin_verb(system, "new", out, info);
}

/* Returns a partial header for settings that are still being completed. */
static struct trace_header header_of(const struct settings *settings) {
    const bool is_service = programs_are_service(&settings->programs);
    return (struct trace_header){ .subject = is_service ? &subject_service : &subject_system,
                                  .cluster.node_count = settings->nodes,
                                  .programs = settings->programs };
}

/* Finds and loads the adapter of the system or store.  If there is none, the metadata is empty. */
static enum err load_adapter(const struct program_config *programs, uint8_t first_node,
                             struct adapter_file *out, struct err_info *info) {
    const bool is_service = programs_are_service(programs);
    (void)adapter_file_find(programs->command, out);

    enum err err = programs_reject_untrusted(programs->command, info);
    if (err == ERR_NONE && programs->is_store)
        err = stores_find(programs->command, out, info);
    if (err == ERR_NONE && (is_service || out->builtin == NULL))
        err = programs_check_command(programs->command, info);
    if (err == ERR_NONE && is_service)
        err = stores_find(programs_setup(programs)->store, out, info);
    return err == ERR_NONE ? adapter_file_load(out, programs, first_node, info) : err;
}

/* ---- clients ---- */

/* Returns true if the source of the user's adapter appears to handle `write` or `read`.  This
 * heuristic only avoids running it. */
static bool mentions_client_verbs(const struct adapter_file *file) {
    static const char *const markers[] = { "\"write\"", "'write'", " write)", "def write(",
                                           "\"read\"",  "'read'",  " read)",  "def read(" };
    char text[ADAPTER_BYTES_MAX + 1];
    size_t length;
    (void)text_file_read_regular(file->path, text, sizeof text, &length, &(struct err_info){});

    bool found = false;
    for (struct text_lines lines = text_lines_of(text, length);
         !found && text_lines_next(&lines);) {
        const bool is_comment = lines.line[strspn(lines.line, " \t")] == '#';
        for (size_t i = 0; i < COUNT_OF(markers) && !is_comment; i++)
            found |= memmem(lines.line, lines.length, markers[i], strlen(markers[i])) != NULL;
    }

    return found;
}

/* Returns true if the adapter treats `write` and `read` exactly like an unknown verb.  A real
 * client fails differently without a cluster.  The calls run in a sandbox, so that a client cannot
 * reach a service on the host.  Returns false if unsure. */
static bool ignores_client_verbs(const struct adapter_file *file, const struct settings *settings) {
    struct system_config config = { .needs_root = adapter_verbs_need_root(file),
                                    .is_user_adapter = true };
    char call[PROGRAM_COMMAND_BYTES];
    struct err_info info;
    if (adapter_file_format_command(file, "\"$1\"", call, &info) != ERR_NONE ||
        adapter_file_format_path(file, config.path, &info) != ERR_NONE)
        return false;

    /* An error message may include the verb, so strip the verbs before comparing. */
    struct text script = text_init_exact(config.command[MEMBER_VERB_START],
                                         sizeof config.command[MEMBER_VERB_START]);
    text_append(&script, "answer() { { (");
    text_append(&script, call);
    text_append(&script,
                "\n) 2>&1; echo $?; } | sed 's/nosuchverb//g; s/write//g; s/read//g' | cksum; }\n"
                "usual=$(answer nosuchverb)\n"
                "[ \"$(answer write)\" = \"$usual\" ] && [ \"$(answer read)\" = \"$usual\" ]");

    const struct trace_header header = header_of(settings);

    struct wait_handle waiting =
        waiting_begin("the check whether the adapter has a client", PROBE_TIMEOUT_NS / 1000);
    const struct probe_options options = { .node = set_first(header_system_nodes(&header)),
                                           .timeout_ns = PROBE_TIMEOUT_NS };
    const bool ignores =
        !script.truncated && probe_run_command(&header, &config, &options, &programs_launcher) == 0;
    waiting_end(&waiting);
    return ignores;
}

/* Returns true if a client will write to the system.  --client takes precedence over the adapter's
 * `client` metadata line.  Without either, there is a client if the adapter implements the client
 * verbs. */
static bool has_client(const struct adapter_file *file, const struct settings *settings) {
    const char *user_command = system_setup(settings)->client_command;
    const char *declared_client = adapter_file_value(file, "client");
    if (user_command[0] != '\0' || file->metadata[0] == '\0')
        return user_command[0] != '\0' && !text_equal(user_command, "none");
    if (declared_client[0] != '\0')
        return !text_equal(declared_client, "none");

    return file->is_class || mentions_client_verbs(file) || !ignores_client_verbs(file, settings);
}

/* Sets *out to the value of a yes/no client setting: the user's choice, or else the metadata line
 * of the same name.  The metadata does not apply to `lookup` with --client, whose command may not
 * have that verb. */
static enum err choose_client_option(const struct adapter_file *file,
                                     const struct settings *settings, enum setting setting,
                                     bool *out, struct err_info *info) {
    const bool is_adapter_client = system_setup(settings)->client_command[0] == '\0';
    struct settings declared = { .specified_mask = 0 };
    const enum err err = adapter_file_apply_default(file, setting, false, &declared, info);
    if (err != ERR_NONE)
        return err;

    const bool is_specified = settings_have(settings, setting);
    const struct program_config *chosen = is_specified ? &settings->programs : &declared.programs;
    const bool adapter_decides = is_adapter_client || (setting == SETTING_EXTERNAL_CLIENT &&
                                                       system_setup(settings)->has_custom_client);
    *out = (is_specified || adapter_decides) &&
           text_equal(setting == SETTING_LOOKUP ? programs_setup(chosen)->lookup
                                                : programs_setup(chosen)->external_client,
                      "yes");
    if (*out && is_adapter_client && file->builtin != NULL && !settings_have(&declared, setting))
        return err_describe(info, ERR_USAGE, "`%s yes` is not supported by the client for %s",
                            setting_name(setting), adapter_file_value(file, "system"));

    return ERR_NONE;
}

/* Leaves *out_us unchanged if the metadata has no such key. */
static enum err read_duration(const struct adapter_file *file, const char *key, int64_t *out_us,
                              struct err_info *info) {
    const char *value = adapter_file_value(file, key);
    if (value[0] == '\0' || text_parse_duration(value, strlen(value), out_us))
        return ERR_NONE;

    const bool has_comma = text_has_decimal_comma(value, strlen(value));
    return adapter_file_reject(file, key,
                               has_comma ? NO_DECIMAL_COMMA : "expected " DURATION_SYNTAX, info);
}

static enum err identify_client(const struct adapter_file *file, struct system_setup *setup,
                                struct err_info *info) {
    setup->has_custom_client = setup->has_clients && setup->client_command[0] != '\0';
    if (!setup->has_clients || setup->has_custom_client)
        return ERR_NONE;

    const enum err err =
        adapter_file_copy_value(file, "client", setup->driver, sizeof setup->driver, info);
    if (err != ERR_NONE)
        return err;

    if (text_equal(setup->driver, "yes"))
        setup->driver[0] = '\0';
    setup->stores_nothing = text_equal(adapter_file_value(file, "stores-data"), "no");
    return read_duration(file, "client-timeout", &setup->driver_timeout_us, info);
}

static enum err choose_clients(const struct adapter_file *file, struct settings *settings,
                               struct err_info *info) {
    struct system_setup *setup = system_setup(settings);
    setup->has_clients = has_client(file, settings);
    if (setup->max_lost.is_specified && !setup->has_clients)
        return err_describe(info, ERR_USAGE,
                            "--max-lost needs a %s with a client, but this run has none",
                            programs_are_service(&settings->programs) ? "store" : "system");

    enum err err = identify_client(file, setup, info);
    if (err != ERR_NONE || programs_are_service(&settings->programs))
        return err;

    const char *check = setup->has_clients ? "replica" : "replica-status";
    setup->compares_members = !setup->has_custom_client && !setup->stores_nothing &&
                              text_equal(adapter_file_value(file, check), "yes");
    err = choose_client_option(file, settings, SETTING_EXTERNAL_CLIENT, &setup->has_external_client,
                               info);
    if (err == ERR_NONE)
        err = choose_client_option(file, settings, SETTING_LOOKUP, &setup->has_lookups, info);
    if (err != ERR_NONE)
        return err;

    if (!setup->has_clients && (setup->has_external_client || setup->has_lookups))
        return err_describe(
            info, ERR_USAGE, "`%s yes` needs a client: use --client COMMAND",
            setting_name(setup->has_lookups ? SETTING_LOOKUP : SETTING_EXTERNAL_CLIENT));
    if (setup->max_stale_us > 0 && !setup->has_lookups)
        return err_describe(info, ERR_USAGE,
                            "`max-stale` needs clients that read: the verb `lookup`, and --set "
                            "lookup=yes (ringleader help adapter)");

    return ERR_NONE;
}

/* ---- settings ---- */

static enum err choose_app(struct settings *settings, struct err_info *info) {
    struct system_setup *setup = system_setup(settings);
    const bool has_request = setup->request_command[0] != '\0';
    const bool has_lines = setup->works[0] != '\0' || setup->ends[0] != '\0';
    setup->app_count = setup_count_app_commands(setup);
    setup->has_app = setup->app_count > 0;
    for (uint8_t i = 0; i < setup->app_count; i++)
        setup->app_duplicates |= (uint8_t)((setup_first_same_app(setup, i) != i) << i);
    if (!setup->has_app && setup->ends[0] != '\0')
        return err_describe(info, ERR_USAGE, "--ends needs --begins or --works");
    if (setup->every_us > 0)
        return err_describe(info, ERR_USAGE,
                            "--every is the period of a service's jobs, so it needs --works or "
                            "--begins, and no --app");
    if (!setup->has_app && (has_request || setup->idle_timeout_us > 0))
        return err_describe(info, ERR_USAGE, "%s needs your application: use --app COMMAND",
                            has_request ? "--request" : "`idle`");
    if (!setup->has_app)
        return ERR_NONE;

    if (setup->begins[0] != '\0' && !has_lines)
        return err_describe(info, ERR_USAGE,
                            "--begins needs --ends, for the line that marks a finished job");
    if (!has_request && !has_lines)
        return err_describe(
            info, ERR_USAGE,
            "--app needs either --works REGEX, matching a line that it prints after each "
            "successful operation, or --request COMMAND, which succeeds when it is served");

    return patterns_check(setup, info);
}

static enum err check_job_limits(const struct system_setup *setup, struct err_info *info) {
    if ((setup->max_lost_jobs > 0 || setup->job_timeout_us > 0) &&
        (!setup->has_app || setup->begins[0] == '\0'))
        return err_describe(
            info, ERR_USAGE, "`%s` needs --app, with --begins and --ends",
            setting_name(setup->job_timeout_us > 0 ? SETTING_JOB_TIMEOUT : SETTING_MAX_LOST_JOBS));
    if (setup->max_duplicate_jobs > 0 && (!setup->has_app || !setup->groups.has_job))
        return err_describe(
            info, ERR_USAGE,
            "`max-duplicate-jobs` needs --app, and a pattern with a capture group `job`");
    return ERR_NONE;
}

static enum err choose_work(struct settings *settings, struct err_info *info) {
    struct system_setup *setup = system_setup(settings);
    struct adapter_file file;
    if (!settings_have_command(settings) || settings->line[SETTING_PROGRAM] != 0)
        return err_describe(
            info, ERR_USAGE,
            "a pattern needs the command of your program, after --: ringleader ... -- ./server");
    if (adapter_file_find(settings->programs.command, &file))
        return err_describe(
            info, ERR_USAGE,
            "this system's adapter already reports the leader, so a pattern can only apply to your "
            "application: use --app COMMAND (ringleader help applications)");

    setup->has_roles_by_work = setup->state_command[0] == '\0';
    const enum err err = stores_check_patterns(setup, info);
    if (err == ERR_NONE && setup->groups.has_job && setup->client_command[0] != '\0' &&
        !text_equal(setup->client_command, "none"))
        return err_describe(
            info, ERR_USAGE,
            "a run counts either jobs or writes: omit --client or the capture group `job`");
    return err;
}

static enum err check_host_names(const char *names, struct err_info *info) {
    static const char *const taken[] = { "localhost", "store", APP_NAME, EXTERNAL_CLIENT_NAME };
    for (uint8_t node = 0; node < node_names_list_length(names); node++) {
        for (size_t i = 0; i < COUNT_OF(taken); i++) {
            if (text_equal(node_names_at(names, node).data, taken[i]))
                return err_describe(info, ERR_USAGE, "--names: `%s` is the name of another host",
                                    taken[i]);
        }
    }

    return ERR_NONE;
}

static enum err check_commands(struct settings *settings, struct err_info *info) {
    const struct system_setup *setup = system_setup(settings);
#ifndef __linux__
    return err_describe(info, ERR_UNSUPPORTED, MEMBER_NEEDS_LINUX);
#endif

    enum err err = programs_are_service(&settings->programs)  ? stores_check_options(settings, info)
                   : programs_print_work(&settings->programs) ? choose_work(settings, info)
                                                              : choose_app(settings, info);
    if (err == ERR_NONE)
        err = check_job_limits(setup, info);
    if (err == ERR_NONE && settings->engine != ENGINE_THREADS)
        err = err_describe(info, ERR_USAGE, "--engine sim cannot run a real system or a service");
    if (err == ERR_NONE)
        err = check_host_names(settings->programs.names, info);
    if (err == ERR_NONE)
        err = programs_check_command(setup->state_command, info);
    if (err == ERR_NONE && !text_equal(setup->client_command, "none"))
        err = programs_check_command(setup->client_command, info);
    return err;
}

/* Reads the election traits, which determine the applicable scenarios. */
static enum err read_election(const struct adapter_file *file, struct system_setup *setup,
                              struct err_info *info) {
    const char *quorum = adapter_file_value(file, "quorum");
    setup->preempts = text_equal(adapter_file_value(file, "preempts"), "yes");
    if (quorum[0] == '\0' || text_equal(quorum, "majority"))
        setup->quorum = SYSTEM_QUORUM_MAJORITY;
    else if (text_equal(quorum, "store"))
        setup->quorum = SYSTEM_QUORUM_STORE;
    else if (text_equal(quorum, "none"))
        setup->quorum = SYSTEM_QUORUM_NONE;
    else
        return adapter_file_reject(file, "quorum", "expected majority, store or none", info);

    return ERR_NONE;
}

static enum err read_cost(const struct adapter_file *file, struct resources *out,
                          struct err_info *info) {
    const char *value = adapter_file_value(file, "cost");
    int64_t *const numbers[] = { &out->millicores, &out->memory_mib, &out->disk_mib };
    const char *at = value;
    bool is_valid = true;
    if (*at == '\0')
        return ERR_NONE;

    for (size_t i = 0; is_valid && i < COUNT_OF(numbers); i++) {
        const size_t length = strcspn(at, " ");
        is_valid =
            text_parse_int(at, length, numbers[i]) && *numbers[i] > 0 && *numbers[i] <= COST_MAX;
        at += length + strspn(at + length, " ");
    }

    if (is_valid && *at == '\0')
        return ERR_NONE;
    return adapter_file_reject(
        file, "cost",
        "expected three numbers from 1 to " STRINGIFY(
            COST_MAX) ": the millicores, MiB of memory and MiB of disk of one node",
        info);
}

/* Chooses short or default timeouts, and reads the matching adapter defaults into *declared. */
static enum err read_defaults(const struct adapter_file *file, struct system_setup *setup,
                              struct settings *declared, struct err_info *info) {
    static const enum setting defaults[] = { SETTING_FAILOVER, SETTING_OVERLAP, SETTING_VOTERS,
                                             SETTING_LEADERS };

    /* "# timeouts: default" means that the adapter has no short timeouts. */
    const bool can_shorten = !text_equal(adapter_file_value(file, "timeouts"), "default");
    const bool has_default_timeouts = !can_shorten || !text_equal(setup->timeouts, "short");
    text_copy(setup->timeouts, sizeof setup->timeouts, has_default_timeouts ? "default" : "short");

    enum err err = read_duration(file, "failover-retry", &setup->failover_backoff_us, info);
    if (err == ERR_NONE)
        err = read_cost(file, &setup->node_resources, info);
    system_setup(declared)->failover_us = SYSTEM_FAILOVER_US;
    for (size_t i = 0; err == ERR_NONE && i < COUNT_OF(defaults); i++)
        err = adapter_file_apply_default(file, defaults[i], has_default_timeouts, declared, info);

    if (err == ERR_NONE)
        err = adapter_file_copy_value(file, "detector", setup->detector.name,
                                      sizeof setup->detector.name, info);
    if (err == ERR_NONE)
        err = adapter_file_copy_value(file, "detector-timeout", setup->detector.setting,
                                      sizeof setup->detector.setting, info);
    /* Applications connect to the first port.  The list is validated when the cluster starts. */
    setup->client_port = (uint16_t)strtoul(adapter_file_value(file, "ports"), NULL, 10);
    setup->has_slow_timeouts = can_shorten && has_default_timeouts &&
                               !setup_has_server_config(setup) &&
                               system_setup(declared)->failover_us > SLOW_FAILOVER_US;
    return err;
}

/* Checks --publish and --host-port against the system's ports, and completes the published ones. */
static enum err choose_ports(const struct adapter_file *file, struct system_setup *setup,
                             struct err_info *info) {
    for (int i = 0; i < setup->published_ports.count; i++) {
        struct forwarded_port *port = &setup->published_ports.ports[i];
        if (port->node_port == 0)
            port->node_port = (uint16_t)setup->client_port;
        if (port->node_port == 0)
            return err_describe(info, ERR_USAGE,
                                "--publish: the port of this system is unknown; use --publish "
                                "%u:NODE_PORT",
                                port->number);
    }

    for (const char *at = adapter_file_value(file, "ports"); *at != '\0'; at += strspn(at, " ")) {
        const unsigned long port = strtoul(at, NULL, 10);
        if (port_list_has(&setup->host_ports, port))
            return err_describe(info, ERR_USAGE,
                                "--host-port: on the application's host, localhost:%lu already "
                                "leads to the cluster",
                                port);
        at += strcspn(at, " ");
    }

    return ERR_NONE;
}

/* Fills in the settings that the user omitted from the adapter's defaults in `declared`. */
static void apply_defaults(struct program_config *programs, struct program_config declared) {
    struct system_setup *setup = programs_setup(programs);
    int64_t failover_us = programs_setup(&declared)->failover_us;
    const bool counts_declared = !programs_are_service(programs) || setup->store_node_count > 1;
    setup->declared_failover_us = counts_declared && setup->failover_us == 0 ? failover_us : 0;

    if (programs_are_service(programs)) {
        /* A store of several nodes adds its own failover to that of the service. */
        failover_us = (setup->lease_us > 0 ? setup->lease_us : SERVICE_LEASE_US) +
                      (setup->store_node_count > 1 ? failover_us : 0);
        setup->failover_backoff_us = setup->store_node_count > 1 ? setup->failover_backoff_us : 0;
        setup->store_is_multi_primary = programs_are_multi_primary(&declared);
    } else if (set_is_empty(programs->voters)) {
        programs->voters = declared.voters;
    }

    setup->configured_wait_timeout_us = programs->wait_timeout_us;
    if (setup->failover_us == 0)
        setup->failover_us = failover_us + 2 * setup->every_us;
    setup->failover_us = time_max(setup->failover_us, setup->lease_us);
    if (programs->overlap_us == 0)
        programs->overlap_us =
            programs_print_work(programs) ? WORK_DEFAULT_OVERLAP_US : declared.overlap_us;

    /* With clients there is no default overlap; 0 means unlimited. */
    if (programs->overlap_us == 0 && !setup->has_clients)
        programs->overlap_us = SYSTEM_OVERLAP_US;
}

static enum err check_adapter(const struct adapter_file *file, struct settings *settings,
                              struct err_info *info) {
    const struct trace_header header = header_of(settings);
    const struct node_set nodes = header_system_nodes(&header);
    enum err err = scoped_options_check(file->options, nodes, info);
    /* A class keeps one value per option.  How a script treats repeated options is unknown. */
    if (err == ERR_NONE && file->is_class)
        err = scoped_options_check_duplicates(file->options, info);
    if (err == ERR_NONE)
        err = topology_assign_files(file, &header, settings, info);

    const struct node_set servers = set_minus(nodes, header.programs.kinds.declared[KIND_PROXY]);
    return err == ERR_NONE ? adapter_file_query_version(file, servers, &settings->programs, info)
                           : err;
}

enum err systems_apply_defaults(struct settings *settings, enum setting *bad_setting,
                                struct err_info *info) {
    struct program_config *programs = &settings->programs;
    struct settings declared = {};
    struct adapter_file file;
    enum err err = check_commands(settings, info);
    if (err == ERR_NONE)
        err = load_adapter(programs,
                           programs_are_service(programs) ? stores_count_instances(settings) : 0,
                           &file, info);
    if (err != ERR_NONE)
        return err;

    adapter_file_print_warnings(&file);
    programs->has_nonmonotonic_terms = text_equal(adapter_file_value(&file, "durable-terms"), "no");
    err = adapter_verbs_read(&file, programs, info);
    if (err == ERR_NONE)
        err = read_election(&file, system_setup(settings), info);
    if (err == ERR_NONE)
        err = topology_read_config_counts(&file, system_setup(settings), info);
    if (err == ERR_NONE)
        err = read_defaults(&file, system_setup(settings), &declared, info);
    if (err == ERR_NONE)
        err = choose_ports(&file, system_setup(settings), info);
    if (err == ERR_NONE && programs->is_store)
        err = stores_choose_nodes_alone(&file, settings, info);
    if (err == ERR_NONE)
        err = programs_are_service(programs)
                  ? stores_add_nodes(&file, settings, info)
                  : topology_apply_defaults(&file, settings, bad_setting, info);
    if (err == ERR_NONE && file.metadata[0] != '\0')
        err = check_adapter(&file, settings, info);
    if (err == ERR_NONE)
        err = choose_clients(&file, settings, info);
    if (err != ERR_NONE)
        return err;

    struct system_setup *setup = programs_setup(programs);
    const bool is_declared = programs_are_service(programs)
                                 ? setup->lease_us > 0
                                 : adapter_file_value(&file, "failover")[0] != '\0';
    setup->is_failover_assumed = setup->failover_us == 0 && !is_declared;
    apply_defaults(programs, declared.programs);
    return ERR_NONE;
}

/* ---- option validation ---- */

/* Has the adapter validate one node's options.  Returns ERR_USAGE if they are invalid, or
 * ERR_UNSUPPORTED if the check cannot run. */
static enum err check_on_node(const struct trace_header *header, const struct system_config *config,
                              uint8_t node, struct err_info *info) {
    struct text reason = text_local(sizeof info->text);
    const struct probe_options options = { .node = node,
                                           .timeout_ns = PROBE_TIMEOUT_NS,
                                           .last_line = &reason };
    const int status = probe_run_command(header, config, &options, &programs_launcher);
    if (status < 0)
        return err_describe(info, ERR_UNSUPPORTED, "the options of %s cannot be checked here",
                            node_name(node));
    if (status == 0)
        return ERR_NONE;

    return err_describe(info, ERR_USAGE, "the options of %s: %s", node_name(node), reason.data);
}

enum err systems_check_options(const struct trace_header *header, bool *are_checked,
                               struct err_info *info) {
    struct adapter_file file;
    enum err err =
        load_adapter(&header->programs, set_first(header_system_nodes(header)), &file, info);
    *are_checked =
        err == ERR_NONE && text_equal(adapter_file_value(&file, VERB_CHECK_OPTIONS), "yes");
    if (!*are_checked)
        return err;

    struct system_config config = { .needs_root = adapter_verbs_need_root(&file) };
    ENSURE(text_copy_exact(config.options, sizeof config.options, file.options));
    memcpy(config.config_files, file.config_files, CONFIG_FILES_BYTES);
    config.assigns_config_files = file.is_class;

    err = adapter_file_format_path(&file, config.path, info);
    if (err == ERR_NONE)
        err = adapter_file_format_command(&file, VERB_CHECK_OPTIONS,
                                          config.command[MEMBER_VERB_START], info);
    for (uint8_t node = 0; err == ERR_NONE && node < header->cluster.node_count; node++) {
        if (set_has(header_system_nodes(header), node))
            err = check_on_node(header, &config, node, info);
    }

    /* Missing namespaces are no error here: the scenario was still checked, and a real run reports
     * them. */
    *are_checked = err != ERR_UNSUPPORTED;
    return *are_checked ? err : ERR_NONE;
}

enum err systems_list_config(const struct trace_header *header, struct config_listing *out,
                             struct err_info *info) {
    struct adapter_file file;
    enum err err =
        load_adapter(&header->programs, set_first(header_system_nodes(header)), &file, info);
    if (err == ERR_NONE)
        err = config_files_hash(system_setup(header)->config_paths, file.home, &out->hashes, info);
    if (err != ERR_NONE)
        return err;

    const char *at = file.metadata;
    for (const char *line; (line = adapter_file_next_value(&at, "file-setting")) != NULL;)
        buffer_add_line(&out->settings, line, strlen(line));
    buffer_add(&out->settings, "", 1);
    return ERR_NONE;
}

void config_listing_free(struct config_listing *self) {
    free(self->settings.data);
    free(self->hashes.data);
}

/* ---- startup ---- */

enum err systems_open(const struct trace_header *header, struct cluster **out,
                      struct err_info *info) {
    const struct program_config *programs = &header->programs;
    const struct system_setup *setup = programs_setup(programs);
    struct system_config config = { .ports = "" };
    struct adapter_file file;

    enum err err = load_adapter(programs, set_first(header_system_nodes(header)), &file, info);
    if (err == ERR_NONE)
        err = adapter_verbs_configure(&file, &config, info);
    if (err != ERR_NONE)
        return err;

    /* The user's command for each verb; "" leaves the verb to the adapter.  Without an adapter, the
     * node command itself starts a member. */
    const char *user_command[MEMBER_VERB_COUNT] = {
        [MEMBER_VERB_START] = file.metadata[0] != '\0' ? "" : programs->command,
        [MEMBER_VERB_AGENT] = "",
        [MEMBER_VERB_STATE] = setup->state_command,
        [MEMBER_VERB_SETTINGS] = "",
        [MEMBER_VERB_WRITE] = setup->client_command,
        [MEMBER_VERB_READ] = setup->client_command,
        [MEMBER_VERB_LOOKUP] = setup->client_command,
        [MEMBER_VERB_REPLICA] = "",
        [MEMBER_VERB_FRESH_CLIENT] = setup->client_command,
    };

    err = adapter_file_format_path(&file, config.path, info);
    if (err == ERR_NONE)
        err = system_access_configure(&file, header, &config, info);
    text_copy(config.name, sizeof config.name, file.builtin != NULL ? file.builtin->name : "");

    /* The line "# ports: 6379=redis 7000=gossip" gives each port a label for its packets. */
    if (err == ERR_NONE)
        err = adapter_file_copy_value(&file, "ports", config.ports, sizeof config.ports, info);

    /* The user's client handles several verbs, and gets each as an argument. */
    for (int i = 0; err == ERR_NONE && i < MEMBER_VERB_COUNT; i++) {
        if (((i == MEMBER_VERB_WRITE || i == MEMBER_VERB_READ || i == MEMBER_VERB_FRESH_CLIENT) &&
             !setup->has_clients) ||
            (i == MEMBER_VERB_AGENT && !file.is_class) ||
            (i == MEMBER_VERB_STATE && setup->has_roles_by_work) ||
            (i == MEMBER_VERB_SETTINGS && !setup->reports_settings) ||
            (i == MEMBER_VERB_LOOKUP && !setup->has_lookups) ||
            (i == MEMBER_VERB_REPLICA && !setup->compares_members))
            continue;

        config.is_user_command[i] = user_command[i][0] != '\0';
        if (!config.is_user_command[i])
            err = adapter_file_format_command(&file, member_verb_names[i], config.command[i], info);
        else
            ENSURE(text_format_exact(config.command[i], PROGRAM_COMMAND_BYTES, "%s %s",
                                     user_command[i],
                                     i >= MEMBER_VERB_WRITE ? member_verb_names[i] : ""));
    }

    return err == ERR_NONE ? system_open(header, &config, &programs_launcher, out, info) : err;
}
