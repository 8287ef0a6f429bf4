/* The settings and trace header fields specific to real systems and services.
 *
 * A real system is a database or server cluster that is run through an adapter.  A custom system is
 * the user's own server, run without an adapter.  A service is the user's program, whose instances
 * compete for a lock in a lock store.  An application is the user's client program (--app).
 */
#pragma once

#include <stdint.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/election/timers.h"
#include "core/trace/header.h"
#include "core/trace/subject.h"
#include "systems/subject/trace/operator_action.h"
#include "systems/subject/trace/configuration.h"
#include "systems/subject/trace/component.h"
#include "systems/subject/trace/port_list.h"

enum { PATTERN_BYTES = 200, ADAPTER_ADVICE_BYTES = 256, LOG_DIR_BYTES = 512 };
enum { APP_PROCESSES_MAX = 8 }; /* maximum number of --app options */
enum { PATTERNS_MAX = 8 };      /* for each of --works, --begins and --ends */
#define STALE_FORBIDDEN_US LIMIT_ZERO_US

/* The failures for which an adapter can supply advice. */
enum advice_topic {
    ADVICE_LOST_WRITES,
    ADVICE_LOST_ON_RESTART, /* writes were lost although no other node took over */
    ADVICE_LOST_ON_WIPE,    /* writes were lost after a node had led with a wiped disk */
    ADVICE_SPLIT_BRAIN,
    ADVICE_DOWNTIME,
    /* How to get one more vote.  Without this advice, the system may not need a majority. */
    ADVICE_NO_MAJORITY,

    /* These are full sentences.  report/app_advice.c selects the ones that apply. */
    ADVICE_APP_BLOCKED,     /* a connection of the application got no reply */
    ADVICE_APP_OLD_PRIMARY, /* the application kept using, or reconnecting to, a former leader */
    ADVICE_APP_SILENT_NODE, /* the application kept reconnecting to an unresponsive node */
    /* Added to OLD_PRIMARY and SILENT_NODE if the application never tried another address. */
    ADVICE_APP_ONE_ADDRESS,
    ADVICE_PROXY_SESSIONS, /* the proxy node kept its connections to the old primary */
    ADVICE_TOPIC_COUNT
};

/* --max-lost: how many acknowledged writes may be lost.  A lock store is checked only if
 * is_specified is set. */
struct loss_limit {
    int64_t count;
    bool is_specified;
};

/* Which named capture groups the regex of --works or --begins has. */
struct pattern_groups {
    bool has_lock, has_job, has_token;
    bool ends_have_job; /* --ends also has the capture group `job`; not written to traces */
};

/* How the application behaved in a control, which is a run of the same length without any fault.
 * All zero if there was none. */
struct app_control {
    int64_t successes, window_us; /* of its slowest window */
    int64_t longest_gap_us;
    int64_t ended_works; /* bit set of the --works patterns that stopped matching */
};

/* The part of a system that declares the leader down.  Both strings are "" if unknown. */
struct failure_detector {
    char name[NAME_BYTES]; /* such as "Sentinel"; only if one setting is a fixed timeout */
    /* The settings that determine its timeout, separated by spaces: "ttl loop_wait". */
    char setting[NAME_BYTES];
};

/* What a node needs to become leader: the votes of a majority, a lock in a store, or neither. */
enum system_quorum { SYSTEM_QUORUM_MAJORITY, SYSTEM_QUORUM_STORE, SYSTEM_QUORUM_NONE };

/* The average resource usage of a node or cluster over a run. */
struct resources {
    int64_t millicores, memory_mib, disk_mib;
};

/* Adds `count` times `each` to *self. */
void resources_add(struct resources *self, struct resources each, int count);

struct system_setup {
    /* Such as "Redis 7.0.15".  Several versions are joined by " and ".  "" for a custom system. */
    char system_version[2 * NAME_BYTES];
    /* Version that the adapter's option `upgrade-to` selects, or "". */
    char upgrade_version[NAME_BYTES];
    char title[NAME_BYTES];           /* "Redis with Sentinel"; "" for a custom system */
    char config_paths[PROGRAM_BYTES]; /* the --config arguments, one per line */
    struct config_assignment assignment;
    struct config_changes changes; /* made to the --config files */
    char timeouts[8];              /* "short", or "default" for the system's defaults */
    bool has_slow_timeouts; /* --timeouts short would save much time; not written to traces */
    bool counts_impacts;    /* see impact.h */
    int64_t configured_wait_timeout_us; /* --set wait-timeout, or 0 */
    bool is_failover_assumed;           /* neither the user nor the adapter specified failover_us */
    int64_t declared_failover_us; /* the part of failover_us that the adapter declared, or 0 */
    /* How long the system waits before retrying a failed failover, or 0. */
    int64_t failover_backoff_us;

    /* For a real system (assets/manual/systems.md), or for the lock store of a service. */
    bool has_clients;         /* each node of header_client_nodes() runs a client that writes */
    bool has_external_client; /* an additional client runs outside the cluster */
    bool has_lookups;         /* the clients also read, to detect stale reads */
    /* The adapter's verb `replica` can check each member: by its data, or by its replication
     * status. */
    bool compares_members;
    struct loss_limit max_lost;
    bool has_custom_client; /* the clients run the command of --client */
    /* Library of the built-in clients, such as "redis-py 4.3.4"; "" if unknown. */
    char driver[NAME_BYTES];
    int64_t driver_timeout_us; /* 0: unknown */
    bool stores_nothing; /* the system stores no data, so a write only shows that it is available */
    int64_t max_stale_us;            /* limit for the fresh-reads property; 0: not checked */
    char actions[ACTION_LIST_BYTES]; /* offered by the adapter: "resign rejoin", or "" */
    /* For each component, a substring that identifies the command lines of its processes, or "". */
    char component[COMPONENT_COUNT][NAME_BYTES];
    bool has_fencing; /* the nodes can power each other off and on */
    char advice[ADVICE_TOPIC_COUNT][ADAPTER_ADVICE_BYTES]; /* such as "see `appendonly`", or "" */
    struct failure_detector detector;
    uint32_t client_port; /* the port to which applications connect, or 0 if unknown */

    /* For an application (assets/manual/applications.md), which also uses `works` and
     * idle_timeout_us.  The shell commands are not written to traces. */
    bool has_app;
    uint8_t app_count;                          /* number of processes, one per --app */
    char app[APP_PROCESSES_MAX][PROGRAM_BYTES]; /* their commands; "" after the last */
    uint8_t app_duplicates; /* bit i: an earlier process has the same command as process i */
    char request_command[PROGRAM_BYTES];
    int64_t max_lost_jobs, max_duplicate_jobs;
    int64_t job_timeout_us; /* 0: JOB_TIMEOUT_US */
    struct app_control control;
    /* From a change of leader until LEADER_HOST_NAME follows; 0 or LIMIT_ZERO_US for none. */
    int64_t leader_name_delay_us;

    /* For nodes that print their work: a custom system or a service (assets/manual/locks.md).  For
     * a service, system_version and `title` describe the lock store. */
    /* PCRE2 regexes, one per line, or "". */
    char works[PATTERN_BYTES], begins[PATTERN_BYTES], ends[PATTERN_BYTES];
    struct pattern_groups groups;
    int64_t every_us;         /* --every: the period of a scheduled job, or 0 */
    int64_t idle_timeout_us;  /* --set idle; if 0, learned from the output */
    uint8_t store_node_count; /* the store's nodes are numbered after the instances */
    bool store_is_multi_primary;
    /* Custom system without --state: a node counts as leader while it works. */
    bool has_roles_by_work;

    /* The remaining members are not written to traces.  "" and 0 select the system's default. */
    char store[PROGRAM_BYTES]; /* --store: an adapter name or file, with options */
    char state_command[PROGRAM_BYTES], client_command[PROGRAM_BYTES]; /* --state and --client */
    struct port_list published_ports, host_ports; /* --publish and --host-port */
    bool reports_settings;                        /* the adapter has the verb `settings` */
    char external_client[4], lookup[4];           /* the settings as specified: "yes" or "no" */
    int64_t failover_us; /* expected failover time; the time unit `P` of scenarios */
    int64_t lease_us;
    /* Run the nodes under ptrace, so that the `clock` command works.  Implied by a scenario that
     * uses `clock`. */
    bool movable_clocks;
    /* The adapter configures the nodes as for containers, and variables have host names instead of
     * addresses, so that `readdress` and `unresolve` work.  Implied by a scenario that uses either.
     */
    bool movable_addresses;
    /* Why the configuration cannot survive `readdress`, or "" if it can. */
    char fixed_addresses[160];
    bool has_reliable_disks; /* the run plans no disk fault or power loss; not in the trace */
    /* The actions that accept a target node, and those that require one. */
    char optional_target_actions[ACTION_LIST_BYTES], required_target_actions[ACTION_LIST_BYTES];
    /* The actions that the `survey` command runs before and after a fault; see
     * action_for_fault(). */
    char pre_fault_actions[ACTION_LIST_BYTES], post_fault_actions[ACTION_LIST_BYTES];
    bool switches_over_first; /* if the first node is the leader, do a switchover during startup */
    char log_dir[LOG_DIR_BYTES]; /* where the nodes' logs are saved; absolute or "" */
    enum system_quorum quorum;
    /* From the adapter's `# cost:` line; all zero without that line. */
    struct resources node_resources;
    bool preempts; /* a preferred node takes the leadership back when it returns */
};
PRIVATE_DATA_FITS(struct system_setup, struct program_config);

/* programs_setup() returns the setup in a struct program_config.  system_setup() takes a trace
 * header or a struct settings. */
#define programs_setup(programs) PRIVATE_DATA(struct system_setup, programs)
#define system_setup(holder) programs_setup(&(holder)->programs)

#define STORE_HINT "If it takes a lock in a store, name that with --store."

/* Returns true for a service, whose instances take a lock in a store. */
bool programs_are_service(const struct program_config *programs);
/* Returns true if the nodes are checked by output lines that match --works or --begins.  Returns
 * false with --app, because the patterns then apply to the application. */
bool programs_print_work(const struct program_config *programs);
/* Copies the pattern at `index` of a list such as `works`.  Returns false, and sets `out` to "", if
 * the list is shorter. */
bool setup_get_pattern(const char *list, int index, char out[PATTERN_BYTES]);
/* Returns the number of --app commands.  Returns 0 for a header that was read from a trace. */
uint8_t setup_count_app_commands(const struct system_setup *setup);
/* Returns the first --app process with the same command, which stands for all of them. */
uint8_t setup_first_same_app(const struct system_setup *setup, uint8_t process);
/* Returns true if the run starts the application's sandbox, with or without processes in it. */
bool header_has_app_host(const struct trace_header *header);
bool header_is_custom_system(const struct trace_header *header);

/* Returns the nodes of a service's lock store.  Returns the empty set for a real system. */
struct node_set header_store_nodes(const struct trace_header *header);

/* Returns the nodes outside the lock store.  For a service, these are its instances. */
struct node_set header_instances(const struct trace_header *header);

/* Returns the system nodes, which are those that run the adapter: all nodes of a real system, or
 * the lock store of a service. */
struct node_set header_system_nodes(const struct trace_header *header);

/* Returns the system nodes that run a client if has_clients is set: the cluster's members and the
 * proxies. */
struct node_set header_client_nodes(const struct trace_header *header);

/* Returns the role name that the leader of the system nodes reports. */
const char *header_leader_role_name(const struct trace_header *header);

bool header_is_multi_primary(const struct trace_header *header);

/* Returns true if the nodes run discrete jobs, as declared by --every or a capture group `job`. */
bool header_is_scheduled(const struct trace_header *header);

/* Derives the timers that define a scenario's time units from the failover time. */
void timers_from_failover(int64_t failover_us, struct timers *out);

/* Returns the resource usage of the whole cluster.  The user's programs are assumed to be small. */
struct resources header_resource_usage(const struct trace_header *header);

/* Returns true if no client runs, and the members are checked by their replication status. */
bool setup_checks_status_only(const struct system_setup *setup);
bool header_checks_lost_writes(const struct trace_header *header);
/* Returns true if a --config file configures the system's servers, and not just its proxy. */
bool setup_has_server_config(const struct system_setup *setup);
/* Returns "short timeouts", "default timeouts", or a phrase that attributes them to --config. */
const char *setup_timeouts_text(const struct system_setup *setup);
/* Appends "the downtime was measured with redis-py 4.3.4 and a timeout of 1.0 s", unless the client
 * is unknown. */
void header_describe_client(const struct trace_header *header, struct text *out);
/* Appends "Redis 7.0.15, short timeouts"; nothing for a custom system. */
void header_describe_system(const struct trace_header *header, struct text *out);
