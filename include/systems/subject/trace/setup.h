/* The settings and trace header fields specific to real systems and services. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/election/timers.h"
#include "core/trace/header.h"
#include "core/trace/subject.h"
#include "systems/subject/trace/action.h"
#include "systems/subject/trace/configuration.h"
#include "systems/subject/trace/component.h"

enum { PATTERN_BYTES = 200, ADAPTER_ADVICE_BYTES = 256, LOG_DIR_BYTES = 512 };
enum { APP_PROCESSES_MAX = 8 }; /* maximum number of --app options */
#define STALE_FORBIDDEN_US LIMIT_ZERO_US

/* The failures for which an adapter can supply advice. */
enum advice_topic {
    ADVICE_LOST_WRITES,
    ADVICE_LOST_ON_RESTART, /* writes were lost although no other node took over */
    ADVICE_SPLIT_BRAIN,
    ADVICE_DOWNTIME,

    /* These are full sentences.  report/app_advice.c selects the ones that apply. */
    ADVICE_APP_BLOCKED,     /* a connection of the application got no reply */
    ADVICE_APP_OLD_PRIMARY, /* the application kept using, or reconnecting to, a former leader */
    ADVICE_APP_SILENT_NODE, /* the application kept reconnecting to an unresponsive node */
    ADVICE_APP_ONE_ADDRESS, /* added to the two above if it never tried another address */
    ADVICE_PROXY_SESSIONS,  /* the proxy node kept its connections to the old primary */
    ADVICE_TOPIC_COUNT
};

/* How many acknowledged writes may be lost.  Applies to a store only if specified. */
struct loss_limit {
    int64_t count;
    bool is_specified;
};

/* The named groups in --works or --begins. */
struct pattern_groups {
    bool has_lock, has_job, has_token;
    bool ends_have_job; /* --ends also has the group `job`; not in a trace */
};

/* The component that declares the leader down after a fixed timeout.  Both strings are "" if
 * unknown. */
struct failure_detector {
    char name[NAME_BYTES];    /* "Sentinel" */
    char setting[NAME_BYTES]; /* "down-after-milliseconds" */
};

/* What a node needs to become leader. */
enum system_quorum { SYSTEM_QUORUM_MAJORITY, SYSTEM_QUORUM_STORE, SYSTEM_QUORUM_NONE };

/* The average resource usage of a node or cluster over a run. */
struct resources {
    int64_t millicores, memory_mib, disk_mib;
};

/* Adds `count` times `each` to *self. */
void resources_add(struct resources *self, struct resources each, int count);

struct system_setup {
    /* "Redis 7.0.15", or several versions joined by " and "; "" for a custom system. */
    char system_version[2 * NAME_BYTES];
    char upgrade_version[NAME_BYTES]; /* version of `upgrade-to`, or "" */
    char title[NAME_BYTES];           /* "Redis with Sentinel"; "" for a custom system */
    char config_paths[PROGRAM_BYTES]; /* the --config arguments, one per line */
    struct config_assignment assignment;
    struct config_changes changes;      /* made to the --config files */
    char timeouts[8];                   /* "short", or "default" for the system's defaults */
    bool has_slow_timeouts;             /* short timeouts would save much time; not in a trace */
    bool counts_impacts;                /* see impact.h */
    int64_t configured_wait_timeout_us; /* --set wait-timeout, or 0 */
    bool is_failover_assumed;     /* neither the user nor the adapter has set the failover time */
    int64_t declared_failover_us; /* part of the failover time declared by the adapter, or 0 */
    int64_t failover_backoff_us;  /* the system's backoff after a failed failover, or 0 */

    /* For a real system (assets/manual/systems.md), which may be the store of a service. */
    bool has_clients;         /* each member has a client that writes */
    bool has_external_client; /* an additional client runs outside the cluster */
    bool has_lookups;         /* the clients also read, to detect stale reads */
    bool compares_members; /* the adapter has the verb `replica`, which sees the clients' writes */
    struct loss_limit max_lost;
    bool has_custom_client;    /* the clients run the command of --client */
    char driver[NAME_BYTES];   /* otherwise the client library: "redis-py 4.3.4"; "": unknown */
    int64_t driver_timeout_us; /* 0: unknown */
    bool stores_nothing;       /* a write only shows that a client is served */
    int64_t max_stale_us;      /* limit for the fresh-reads property; 0: not checked */
    char actions[ACTION_LIST_BYTES]; /* offered by the adapter: "resign rejoin", or "" */
    /* Substring of each component's command line, or "". */
    char component[COMPONENT_COUNT][NAME_BYTES];
    bool has_fencing; /* the nodes can power each other off and on */
    char advice[ADVICE_TOPIC_COUNT][ADAPTER_ADVICE_BYTES]; /* "see `appendonly`", or "" */
    struct failure_detector detector;

    /* For an application (assets/manual/applications.md), which also uses `works` and
     * `idle_timeout_us`. Its shell commands are not in the trace. */
    bool has_app;
    uint8_t app_count;                          /* number of processes, one per --app */
    char app[APP_PROCESSES_MAX][PROGRAM_BYTES]; /* their commands; "" after the last */
    char request_command[PROGRAM_BYTES];
    int64_t max_lost_jobs, max_duplicate_jobs;
    int64_t job_timeout_us; /* 0: JOB_TIMEOUT_US */

    /* For nodes that print their work: a custom system or a service (assets/manual/locks.md).  For
     * a service, `system_version` and `title` describe the store. */
    char works[PATTERN_BYTES], begins[PATTERN_BYTES], ends[PATTERN_BYTES]; /* PCRE2, or "" */
    struct pattern_groups groups;
    int64_t every_us;         /* --every: the period of a scheduled job, or 0 */
    int64_t idle_timeout_us;  /* --set idle; 0: learned from the service's output */
    uint8_t store_node_count; /* number of store nodes, which follow the instances */
    bool store_is_multi_primary;
    bool has_roles_by_work; /* custom system without --state: a node leads while it works */

    /* Not in the trace; "" and 0 select the system's default. */
    char store[PROGRAM_BYTES]; /* --store: an adapter name or file, with options */
    char state_command[PROGRAM_BYTES], client_command[PROGRAM_BYTES]; /* shell commands */
    bool reports_settings;              /* the adapter has the verb `settings` */
    char external_client[4], lookup[4]; /* "yes" or "no" */
    int64_t failover_us;                /* expected failover time (P in scenarios) */
    int64_t lease_us;                   /* --lease of a service */
    /* Trace the members so that `clock` works; implied by a scenario that uses it. */
    bool movable_clocks;
    /* The actions that accept a target, and those that require one. */
    char optional_target_actions[ACTION_LIST_BYTES], required_target_actions[ACTION_LIST_BYTES];
    /* Operator actions before and after a fault of `survey`; see action_for_fault(). */
    char pre_fault_actions[ACTION_LIST_BYTES], post_fault_actions[ACTION_LIST_BYTES];
    bool switches_over_first;    /* if the first member leads, do a switchover during startup */
    char log_dir[LOG_DIR_BYTES]; /* where the nodes' logs are saved; absolute or "" */
    enum system_quorum quorum;
    struct resources node_resources; /* from `# cost:`; all zero without that line */
    bool preempts; /* a preferred node takes the leadership back when it returns */
};
PRIVATE_DATA_FITS(struct system_setup, struct program_config);

/* Access the setup in a struct program_config, or in a header or settings struct. */
#define programs_setup(programs) PRIVATE_DATA(struct system_setup, programs)
#define system_setup(holder) programs_setup(&(holder)->programs)

#define STORE_HINT "\nIf it takes a lock in a store, name that with --store."

/* Returns true for a service, whose instances take a lock in a store. */
bool programs_are_service(const struct program_config *programs);
/* Returns true if the nodes are checked by their output.  With --app, the patterns apply to the
 * application instead. */
bool programs_print_work(const struct program_config *programs);
/* Returns the number of --app commands.  It is 0 in a header that was read from a trace. */
uint8_t setup_count_app_commands(const struct system_setup *setup);
/* Returns true for a custom system: one that the user defines by commands, without an adapter. */
bool header_is_custom_system(const struct trace_header *header);

/* Returns the nodes of a service's store; empty for a real system. */
struct node_set header_store_nodes(const struct trace_header *header);

/* Returns the nodes outside the store: the instances of a service. */
struct node_set header_instances(const struct trace_header *header);

/* Returns the nodes that run the adapter: all nodes of a real system, or the store of a service. */
struct node_set header_system_nodes(const struct trace_header *header);

/* Returns the system nodes that run a client if there are clients: members and proxies. */
struct node_set header_client_nodes(const struct trace_header *header);

/* Returns the role name of the leader of the system nodes. */
const char *header_leader_role_name(const struct trace_header *header);

/* Returns true if the system or store is multi-primary. */
bool header_is_multi_primary(const struct trace_header *header);

/* Returns true if the program is known to work in discrete jobs. */
bool header_is_scheduled(const struct trace_header *header);

/* Derives the timers from the failover time. */
void timers_from_failover(int64_t failover_us, struct timers *out);

/* Returns the resource usage of the whole cluster.  The user's programs are assumed to be small. */
struct resources header_resource_usage(const struct trace_header *header);

/* Returns true if lost writes can fail the run. */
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
