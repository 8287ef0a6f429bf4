/* The settings table of real systems and services, and the help text for their defaults. */
#include "systems/subject/session/settings.h"

#include <stdint.h>
#include <string.h>

#include "core/base/error.h"
#include "core/base/node.h"
#include "core/base/reader.h"
#include "core/base/text.h"
#include "core/scenario/setting.h"
#include "core/scenario/subject_settings.h"
#include "core/trace/header.h"
#include "core/trace/kinds.h"
#include "systems/subject/session/stores.h"
#include "systems/subject/session/systems.h"
#include "systems/subject/system_subjects.h"
#include "systems/subject/trace/app_jobs.h"
#include "systems/subject/trace/port_list.h"
#include "systems/subject/trace/system_setup.h"
#include "systems/subject/trace/work.h"

/* ---- values ---- */

/* Parses the rest of the line, such as `D=witness E=proxy`. */
static bool read_kinds(struct reader *in, struct settings *settings) {
    struct declared_kinds *out = &settings->programs.kinds;
    *out = (struct declared_kinds){ { SET_EMPTY } };

    do {
        struct reader ahead = *in;
        const char *word = "";
        const size_t length = reader_any_word(&ahead, &word);
        if (length < 3 || word[0] < 'A' || word[0] >= 'A' + NODES_MAX || word[1] != '=')
            return reader_fail_with(in, "expected a node and its kind, such as D=witness");

        const uint8_t node = (uint8_t)(word[0] - 'A');
        const enum kind kind = kind_by_name(word + 2, length - 2);
        if (kind == KIND_COUNT)
            return reader_failf(in, "unknown kind `%s`: expected member, " KIND_NAMES_TEXT,
                                text_excerpt(text_temp("%.*s", (int)length - 2, word + 2), 40));
        if (set_has(kinds_declared(out), node))
            return reader_failf(in, "`%c` is named twice", word[0]);

        out->declared[kind] = set_with(out->declared[kind], node);
        *in = ahead;
    } while (reader_has_word(in));

    return true;
}

static void print_kinds(const struct settings *settings, struct text *out) {
    kinds_print(&settings->programs.kinds, out);
}

static bool read_max_lost(struct reader *in, struct settings *out) {
    system_setup(out)->max_lost.is_specified = true;
    return reader_int(in, "a number of writes", 0, UINT32_MAX, &system_setup(out)->max_lost.count);
}

static void print_max_lost(const struct settings *settings, struct text *out) {
    text_appendf(out, "%lld", (long long)system_setup(settings)->max_lost.count);
}

static bool read_max_lost_jobs(struct reader *in, struct settings *out) {
    return reader_int(in, "a number of jobs", 0, UINT32_MAX, &system_setup(out)->max_lost_jobs);
}

static void print_max_lost_jobs(const struct settings *settings, struct text *out) {
    text_appendf(out, "%lld", (long long)system_setup(settings)->max_lost_jobs);
}

static bool read_max_duplicate_jobs(struct reader *in, struct settings *out) {
    return reader_int(in, "a number of jobs", 0, UINT32_MAX,
                      &system_setup(out)->max_duplicate_jobs);
}

static void print_max_duplicate_jobs(const struct settings *settings, struct text *out) {
    text_appendf(out, "%lld", (long long)system_setup(settings)->max_duplicate_jobs);
}

static bool read_store_nodes(struct reader *in, struct settings *out) {
    int64_t number;
    if (!reader_int(in, "a number from 1 to 8", 1, NODES_MAX - NODES_MIN, &number))
        return false;

    system_setup(out)->store_node_count = (uint8_t)number;
    return true;
}

static void print_store_nodes(const struct settings *settings, struct text *out) {
    text_appendf(out, "%u", system_setup(settings)->store_node_count);
}

static bool read_ports(struct reader *in, bool allows_node_ports, struct port_list *out) {
    struct err_info info;
    const char *word = "";
    const size_t length = reader_any_word(in, &word);
    if (!port_list_parse(out, text_temp("%.*s", (int)length, word), allows_node_ports, &info))
        return reader_failf(in, "%s", info.text);
    return reader_end(in);
}

static bool read_published_ports(struct reader *in, struct settings *out) {
    return read_ports(in, true, &system_setup(out)->published_ports);
}

static void print_published_ports(const struct settings *settings, struct text *out) {
    port_list_print(&system_setup(settings)->published_ports, out);
}

static bool read_host_ports(struct reader *in, struct settings *out) {
    return read_ports(in, false, &system_setup(out)->host_ports);
}

static void print_host_ports(const struct settings *settings, struct text *out) {
    port_list_print(&system_setup(settings)->host_ports, out);
}

static const char *const yes_or_no[] = { "yes", "no", NULL };
static const char *const short_or_default[] = { "short", "default", NULL };
static const char *const one_or_many[] = { "one", "many", NULL };

/* ---- rows ---- */

#define APP_IN_FILE                                                                                \
    "an application must be specified on the command line: ringleader ... --app COMMAND"
#define PORT_IN_FILE "a port can be forwarded only on the command line"
#define PATTERN_IN_FILE                                                                            \
    "a pattern must be specified on the command line: ringleader ... --works REGEX"

#define ROW(symbol) (SETTING_##symbol - SETTING_CUSTOM)
#define SETUP_MEMBER(member) SETTING_PRIVATE_MEMBER(struct system_setup, member)

static const struct setting_info rows[] = {
    [ROW(STATE)] = { "state", "COMMAND",
                     "a command that prints a node's role; PROGRAM then starts a custom system",
                     VALUE_COMMAND, SETUP_MEMBER(state_command), .is_option = true,
                     .listing = TOPIC(SYSTEMS) },
    [ROW(CLIENT)] = { "client", "COMMAND",
                      "a command that writes to a real system and reads back, run on each node; or "
                      "none",
                      VALUE_COMMAND, SETUP_MEMBER(client_command), .is_option = true,
                      .listing = TOPIC(SYSTEMS) },
    [ROW(EXTERNAL_CLIENT)] = { "external-client", "yes|no",
                               "also run the client outside the cluster, and report its downtime",
                               VALUE_CHOICE, SETUP_MEMBER(external_client),
                               .listing = TOPIC(SYSTEMS), .choices = yes_or_no },
    [ROW(LOOKUP)] = { "lookup", "yes|no",
                      "call the client with `lookup`, too, and count stale reads", VALUE_CHOICE,
                      SETUP_MEMBER(lookup), .listing = TOPIC(SYSTEMS), .choices = yes_or_no },
    [ROW(TIMEOUTS)] = { "timeouts", "WHICH",
                        "`default` (the real system's own timeouts) or `short`", VALUE_CHOICE,
                        SETUP_MEMBER(timeouts), .is_option = true, .listing = COMMON(SYSTEMS),
                        .choices = short_or_default },
    [ROW(FAILOVER)] = { "failover", "DUR",
                        "how long a real system may take to fail over (P in scenarios)",
                        VALUE_TIMER, SETUP_MEMBER(failover_us), .listing = TOPIC(SYSTEMS) },
    [ROW(WAIT_TIMEOUT)] = { "wait-timeout", "DUR",
                            "how long to wait for a real system to start, fail over, recover or "
                            "be read back",
                            VALUE_TIMER, SETTING_MEMBER(programs.wait_timeout_us),
                            .listing = TOPIC(SYSTEMS) },
    [ROW(MOVABLE_CLOCKS)] = { "movable-clocks", "",
                              "trace the nodes' processes, so that `clock` works in the dashboard",
                              VALUE_FLAG, SETUP_MEMBER(movable_clocks), .listing = TOPIC(SYSTEMS) },
    [ROW(SWITCHOVER_FIRST)] = { "switchover-first", "",
                                "if the first node leads, do a switchover before the clients begin",
                                VALUE_FLAG, SETUP_MEMBER(switches_over_first),
                                .listing = TOPIC(SYSTEMS) },
    [ROW(MAX_LOST)] = { "max-lost", "N", "fail if more acknowledged writes are lost", VALUE_OTHER,
                        SETUP_MEMBER(max_lost), .is_option = true, .listing = COMMON(LIMITS),
                        .read = read_max_lost, .print = print_max_lost,
                        .property = "store-durability" },
    [ROW(KINDS)] = { "kinds", "LIST",
                     "nodes of a real system that are a witness, monitor, arbiter or proxy: "
                     "D=witness",
                     VALUE_LIST, SETTING_MEMBER(programs.kinds), .listing = TOPIC(SYSTEMS),
                     .read = read_kinds, .print = print_kinds,
                     .unsupported_message = KINDS_NEED_SYSTEM },
    [ROW(LEADERS)] = { "leaders", "HOW",
                       "`one`, or `many` for a real system with several primaries", VALUE_CHOICE,
                       SETTING_MEMBER(programs.leader_mode), .listing = TOPIC(SYSTEMS),
                       .choices = one_or_many },
    [ROW(MAX_STALE)] = { "max-stale", "DUR",
                         "fail if a client has stale reads for longer than this", VALUE_LIMIT,
                         SETUP_MEMBER(max_stale_us), .listing = TOPIC(LIMITS),
                         .property = "fresh-reads" },
    [ROW(STORE)] = { "store", "STORE",
                     "the lock store of your service (the command after --): redis, etcd, postgres "
                     "...",
                     VALUE_COMMAND, SETUP_MEMBER(store), .is_option = true,
                     .listing = COMMON(LOCKS), .expected = "a store, such as redis",
                     .unsupported_message = "a store must be specified on the command line: "
                                            "ringleader ... --store STORE" },
    [ROW(STORE_NODES)] = { "store-nodes", "N",
                           "number of store nodes; -n is the number of service instances",
                           VALUE_OTHER, SETUP_MEMBER(store_node_count), .is_option = true,
                           .listing = TOPIC(LOCKS), .read = read_store_nodes,
                           .print = print_store_nodes },
    [ROW(WORKS)] = { "works", "REGEX",
                     "a line that the leader prints for each piece of work; it may have the "
                     "capture groups lock, job and token (repeatable)",
                     VALUE_PATTERN, SETUP_MEMBER(works), .is_option = true,
                     .listing = COMMON(LOCKS), .unsupported_message = PATTERN_IN_FILE },
    [ROW(BEGINS)] = { "begins", "REGEX",
                      "instead of --works: a line that marks the start of a long or silent job",
                      VALUE_PATTERN, SETUP_MEMBER(begins), .is_option = true,
                      .listing = TOPIC(LOCKS), .unsupported_message = PATTERN_IN_FILE },
    [ROW(ENDS)] = { "ends", "REGEX",
                    "a line that marks the end of that job, or the loss of the lock", VALUE_PATTERN,
                    SETUP_MEMBER(ends), .is_option = true, .listing = TOPIC(LOCKS),
                    .unsupported_message = PATTERN_IN_FILE },
    [ROW(IDLE)] = { "idle", "DUR",
                    "an instance or application that does no work for this long counts as stopped",
                    VALUE_TIMER, SETUP_MEMBER(idle_timeout_us), .listing = TOPIC(LOCKS) },
    [ROW(CONFIG)] = { "config", "FILE", "a configuration file, or B:FILE for one node (repeatable)",
                      VALUE_PATHS, SETUP_MEMBER(config_paths), .is_option = true,
                      .listing = COMMON(SYSTEMS),
                      .unsupported_message = "a configuration file must be specified on the "
                                             "command line: ringleader ... --config FILE" },
    [ROW(APP)] = { "app", "COMMAND", "a process of your application (repeatable)", VALUE_COMMANDS,
                   SETUP_MEMBER(app), .is_option = true, .listing = COMMON(APPLICATIONS),
                   .unsupported_message = APP_IN_FILE, .property = "application" },
    [ROW(REQUEST)] = { "request", "COMMAND",
                       "a command that succeeds if your application is served", VALUE_COMMAND,
                       SETUP_MEMBER(request_command), .is_option = true,
                       .listing = COMMON(APPLICATIONS), .unsupported_message = APP_IN_FILE },
    [ROW(EVERY)] = { "every", "DUR",
                     "the period of a scheduled job; with a capture group `job`, one must run in "
                     "each period",
                     VALUE_TIMER, SETUP_MEMBER(every_us), .is_option = true,
                     .listing = TOPIC(LOCKS), .property = "at-least-once" },
    [ROW(MAX_LOST_JOBS)] = { "max-lost-jobs", "N", "fail if more of its jobs begin and never end",
                             VALUE_OTHER, SETUP_MEMBER(max_lost_jobs),
                             .listing = TOPIC(APPLICATIONS), .read = read_max_lost_jobs,
                             .print = print_max_lost_jobs },
    [ROW(MAX_DUPLICATE_JOBS)] = { "max-duplicate-jobs", "N", "fail if more of its jobs end twice",
                                  VALUE_OTHER, SETUP_MEMBER(max_duplicate_jobs),
                                  .listing = TOPIC(APPLICATIONS), .read = read_max_duplicate_jobs,
                                  .print = print_max_duplicate_jobs },
    [ROW(JOB_TIMEOUT)] = { "job-timeout", "DUR",
                           "how long to wait for its pending jobs after it recovers", VALUE_TIMER,
                           SETUP_MEMBER(job_timeout_us), .listing = TOPIC(APPLICATIONS) },
    [ROW(PUBLISH)] = { "publish", "PORT",
                       "forward 127.0.0.1:PORT to the leader; also PORT:NODE_PORT", VALUE_PORTS,
                       SETUP_MEMBER(published_ports), .is_option = true, .listing = TOPIC(SYSTEMS),
                       .read = read_published_ports, .print = print_published_ports,
                       .unsupported_message = PORT_IN_FILE },
    [ROW(HOST_PORT)] = { "host-port", "PORT",
                         "let your application reach this machine's localhost:PORT", VALUE_PORTS,
                         SETUP_MEMBER(host_ports), .is_option = true,
                         .listing = TOPIC(APPLICATIONS), .read = read_host_ports,
                         .print = print_host_ports, .unsupported_message = PORT_IN_FILE },
    [ROW(MOVABLE_ADDRESSES)] = { "movable-addresses", "",
                                 "configure the nodes as for containers, so that `readdress` works "
                                 "in `with` and the dashboard",
                                 VALUE_FLAG, SETUP_MEMBER(movable_addresses),
                                 .listing = TOPIC(SYSTEMS) },
    [ROW(
        LEADER_NAME_DELAY)] = { "leader-name-delay", "DUR",
                                "how long $LEADER_HOST still names the old leader after a failover",
                                VALUE_LIMIT, SETUP_MEMBER(leader_name_delay_us),
                                .listing = TOPIC(APPLICATIONS) },
    { .name = NULL },
};

/* ---- defaults ---- */

static void append_wait_timeout_default(struct text *out) {
    const struct trace_header typical = { .subject = &subject_system,
                                          .cluster.timers.vote_timeout_us = SYSTEM_FAILOVER_US };
    text_appendf(out, ": %s if `failover` is %s, and longer if that is longer",
                 short_duration(header_wait_timeout_us(&typical)).data,
                 short_duration(SYSTEM_FAILOVER_US).data);
}

/* Also covers the defaults of services. */
static void append_default(enum setting setting, bool is_replaced, struct text *out) {
    switch ((int)setting) {
    case SETTING_NODES:
        text_appendf(out, "%s for a real system usually %d", out->length > 0 ? ";" : ":",
                     SYSTEM_NODES);
        break;
    case SETTING_ENGINE:
        if (is_replaced)
            text_appendf(out, "; for a real system %s", engine_name(ENGINE_THREADS));
        break;
    case SETTING_OVERLAP:
        text_appendf(out,
                     "; for a real system set by its adapter, or else %s if it has no client; two "
                     "instances of a service may overlap for %s, and 0 fails on any overlap",
                     short_duration(SYSTEM_OVERLAP_US).data,
                     short_duration(WORK_DEFAULT_OVERLAP_US).data);
        break;
    case SETTING_FAILOVER:
        text_appendf(out,
                     ": set by the adapter, or else %s; for a service, --lease plus twice --every",
                     short_duration(SYSTEM_FAILOVER_US).data);
        break;
    case SETTING_LEASE:
        text_appendf(out, "; for a service %s", short_duration(SERVICE_LEASE_US).data);
        break;
    case SETTING_STORE_NODES:
        text_append(out, ": one server, or as many as a system needs");
        break;
    case SETTING_IDLE:
        text_append(out, ": learned from the gaps between its first lines");
        break;
    case SETTING_WAIT_TIMEOUT:
        append_wait_timeout_default(out);
        break;
    case SETTING_TIMEOUTS:
        /* The only other value is itself called "default". */
        text_append(out, ": those of the real system");
        break;
    case SETTING_MAX_LOST:
        text_append(out, " 0; a store has no limit");
        break;
    case SETTING_MAX_LOST_JOBS:
    case SETTING_MAX_DUPLICATE_JOBS:
    case SETTING_LEADER_NAME_DELAY:
        text_append(out, " 0");
        break;
    case SETTING_JOB_TIMEOUT:
        text_appendf(out, " %s", short_duration(JOB_TIMEOUT_US).data);
        break;
    default:
        break;
    }
}

/* ---- subject tables ---- */

/* A published port belongs to one cluster, so a comparison or a rerun does not inherit it. */
static void clear_published_ports(struct settings *settings) {
    system_setup(settings)->published_ports.count = 0;
}

/* Recovers the user's settings from a trace header.  The header counts the store's nodes, but the
 * setting `nodes` does not.  The header's timers only define scenario time units, so the lease
 * comes from the setup. */
static void restore_service_settings(struct settings *settings) {
    clear_published_ports(settings);
    settings->nodes -= system_setup(settings)->store_node_count;
    settings->timers.lease_us = system_setup(settings)->lease_us;
}

/* A trace omits the application's command.  Without the command, the patterns would apply to the
 * nodes, so clear them. */
static void restore_system_settings(struct settings *settings) {
    struct system_setup *setup = system_setup(settings);
    clear_published_ports(settings);
    if (setup->has_app && setup_count_app_commands(setup) == 0) {
        setup->works[0] = setup->begins[0] = setup->ends[0] = '\0';
        setup->idle_timeout_us = setup->job_timeout_us = 0;
        setup->max_lost_jobs = setup->max_duplicate_jobs = 0;
    }
}

const struct subject_settings system_settings = {
    .entries = rows,
    .excluded = SETTINGS_OF_SERVICES,
    .usage = "real systems: -- NAME, or --state COMMAND -- START (ringleader help systems)",
    .append_default = append_default,
    .adjust_from_header = restore_system_settings,
};

const struct subject_settings service_settings = {
    .entries = rows,
    .excluded = SETTING_BIT(STATE) | SETTING_BIT(EXTERNAL_CLIENT) | SETTING_BIT(LOOKUP) |
                SETTING_BIT(MAX_STALE) | SETTING_BIT(VOTERS) | SETTING_BIT(SWITCHOVER_FIRST) |
                SETTINGS_OF_TOPOLOGY | SETTINGS_OF_APPS | SETTINGS_OF_APP_JOBS,
    .included = SETTING_BIT(LEASE),
    .usage =
        "a service with a lock: --store STORE --works REGEX -- SERVICE (ringleader help locks)",
    .adjust_from_header = restore_service_settings,
};
