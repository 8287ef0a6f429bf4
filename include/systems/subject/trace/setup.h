/* What a real system or a service adds to the settings and to the header of a run. */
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

enum { PATTERN_BYTES = 200, ADAPTER_ADVICE_BYTES = 256, LOG_FOLDER_BYTES = 512 };
enum { APP_PROCESSES_MAX = 8 }; /* how often --app may be given */
#define STALE_ANY_US LIMIT_ZERO_US

/* The failures for which a system's file can name a remedy. */
enum advice_topic {
    ADVICE_LOST_WRITES,
    ADVICE_LOST_ON_RESTART, /* writes were lost although no other node took over */
    ADVICE_SPLIT_BRAIN,
    ADVICE_DOWNTIME,

    /* These are whole sentences.  report/app_advice.c decides which the run has a reason for. */
    ADVICE_APP_BLOCKED,     /* one connection of the application got no answer */
    ADVICE_APP_OLD_PRIMARY, /* it kept using, or reconnecting to, a node that no longer leads */
    ADVICE_APP_SILENT_NODE, /* it kept reconnecting to a node that does not answer */
    ADVICE_APP_ONE_ADDRESS, /* follows either of the two above, if it never tried another address */
    ADVICE_PROXY_SESSIONS,  /* the proxy node kept its connections to the old primary */
    ADVICE_TOPIC_COUNT
};

/* How many acknowledged writes may be lost.  A store is held to it only if it is given. */
struct loss_limit {
    int64_t count;
    bool is_specified;
};

/* The named groups that --works or --begins has. */
struct pattern_groups {
    bool has_lock, has_job, has_token;
    bool ends_have_job; /* --ends has that group, too; not in a trace */
};

/* What waits for a fixed timeout before it declares the leader dead.  Both "" if unknown. */
struct failure_detector {
    char name[NAME_BYTES];    /* "Sentinel" */
    char setting[NAME_BYTES]; /* "down-after-milliseconds" */
};

/* Whose consent a node needs to lead. */
enum system_quorum { SYSTEM_QUORUM_MAJORITY, SYSTEM_QUORUM_STORE, SYSTEM_QUORUM_NONE };

/* What a node or a cluster uses of the machine, on average over a run. */
struct resources {
    int64_t millicores, memory_mib, disk_mib;
};

/* Adds `count` times `each` to *self. */
void resources_add(struct resources *self, struct resources each, int count);

struct system_setup {
    /* "Redis 7.0.15", or several with " and " between them; "" for the user's own system. */
    char system[2 * NAME_BYTES];
    char upgrade_version[NAME_BYTES]; /* that of `upgrade-to`, or "" */
    char title[NAME_BYTES];           /* "Redis with Sentinel"; "" for the user's own system */
    char config_paths[PROGRAM_BYTES]; /* of --config as they were typed, one on each line */
    struct config_assignment assignment;
    struct config_changes changes;      /* to these files */
    char timeouts[8];                   /* "short", or "default" for the system's defaults */
    bool has_slow_timeouts;             /* short ones would save much time; not in a trace */
    bool counts_impacts;                /* see impact.h */
    int64_t configured_wait_timeout_us; /* --set patience, which a trace otherwise lacks; or 0 */
    bool is_failover_assumed; /* P is our default: neither the user nor the system has stated it */
    int64_t declared_failover_us; /* the part of P that the system's file has stated, or 0 */
    int64_t retry_us; /* the system waits this long after a failed attempt to fail over; or 0 */

    /* For a real system (assets/manual/systems.md), which may be the store of a service. */
    bool has_clients;         /* each member has a client that writes */
    bool has_external_client; /* one more runs on a machine that is no member */
    bool has_lookups;         /* all these clients also read, which shows stale reads */
    bool compares_members; /* its file has the verb `replica`, which sees these clients' writes */
    struct loss_limit max_lost;
    bool has_custom_client;                      /* the clients run the command of --client */
    char driver[NAME_BYTES];                     /* or else this: "redis-py 4.3.4"; "": unknown */
    int64_t driver_timeout_us;                   /* 0: unknown */
    bool stores_nothing;                         /* a write only shows that a client is served */
    int64_t max_stale_us;                        /* for R1 (fresh reads); 0: not judged */
    char actions[ACTION_LIST_BYTES];             /* that its file offers: "resign rejoin", or "" */
    char component[COMPONENT_COUNT][NAME_BYTES]; /* a part of each one's command line, or "" */
    bool has_fencing;                            /* its nodes can switch each other off and on */
    char advice[ADVICE_TOPIC_COUNT][ADAPTER_ADVICE_BYTES]; /* "see `appendonly`", or "" */
    struct failure_detector detector;

    /* Only with an application (assets/manual/applications.md), which has `works` and `idle_us`,
     * too.  Its commands are for a shell, and not in the trace. */
    bool has_app;
    uint8_t app_count;                          /* its processes, one for each --app */
    char app[APP_PROCESSES_MAX][PROGRAM_BYTES]; /* their commands; "" after the last */
    char request[PROGRAM_BYTES];
    int64_t max_lost_jobs, max_duplicate_jobs;
    int64_t job_timeout_us; /* 0: JOB_TIMEOUT_US */

    /* For nodes that print their work: one's own system, or a service (assets/manual/locks.md),
     * whose store `system` and `title` describe. */
    char works[PATTERN_BYTES], begins[PATTERN_BYTES], ends[PATTERN_BYTES]; /* PCRE2, or "" */
    struct pattern_groups groups;
    int64_t every_us;    /* --every: the period of a scheduled job, or 0 */
    int64_t idle_us;     /* --set idle; 0: it is learnt from the service's rhythm */
    uint8_t store_nodes; /* the last so many nodes are the store's, the others are the copies */
    bool store_has_many_leaders;
    bool has_roles_by_work; /* one's own system without --state: a node leads while it works */

    /* Not in the trace; "" and 0 mean the system's own. */
    char store[PROGRAM_BYTES]; /* a service's: a name or a file with its options */
    char state[PROGRAM_BYTES], client[PROGRAM_BYTES]; /* for a shell */
    bool reports_settings;                            /* its file has the verb `settings` */
    char external_client[4], lookup[4];               /* "yes" or "no" */
    int64_t failover_us;                              /* how long a failover takes, P */
    int64_t lease_us;                                 /* --lease of a service */
    bool movable_clocks; /* the members are traced, so that `clock` works; a scenario implies it */
    /* The actions that may be given a target, and those that must. */
    char optional_target[ACTION_LIST_BYTES], required_target[ACTION_LIST_BYTES];
    /* What an operator does before and after a fault of `survey`; see action_for_fault(). */
    char preparations[ACTION_LIST_BYTES], procedures[ACTION_LIST_BYTES];
    bool moves_first_leader; /* if the first member leads, a switchover is part of the start */
    char log_folder[LOG_FOLDER_BYTES]; /* keeps the nodes' logs; absolute or "" */
    enum system_quorum quorum;
    struct resources node_cost; /* from `# cost:`; all zero without that line */
    bool preempts;              /* a preferred node takes the leadership back when it returns */
};
PRIVATE_DATA_FITS(struct system_setup, struct programs);

/* The setup in a struct programs, and in the header or the settings around one. */
#define programs_setup(programs) PRIVATE_DATA(struct system_setup, programs)
#define system_setup(holder) programs_setup(&(holder)->programs)

#define STORE_HINT "\nIf it takes a lock in a store, name that with --store."

/* Do the settings ask for a service, whose copies take a lock in a store? */
bool programs_are_service(const struct programs *programs);
/* Are nodes judged by the lines that they print?  With --app, a pattern is the application's. */
bool programs_print_work(const struct programs *programs);
/* Returns the number of --app commands.  It is 0 in a header that was read from a trace. */
uint8_t setup_count_app_commands(const struct system_setup *setup);
/* Is it the user's own system, which has no file that describes it? */
bool header_is_custom_system(const struct trace_header *header);

/* The nodes of a service's store; none for a real system. */
struct node_set header_store(const struct trace_header *header);

/* All other nodes: the copies of a service. */
struct node_set header_instances(const struct trace_header *header);

/* The nodes that run the system's file: all nodes of a real system, or the store of a service. */
struct node_set header_system_nodes(const struct trace_header *header);

/* Those of them on which a client runs, if there are clients: members and proxies. */
struct node_set header_client_nodes(const struct trace_header *header);

/* The role in a trace of the one that leads them. */
const char *header_leading_role(const struct trace_header *header);

/* Are several of them meant to lead at once? */
bool header_has_many_primaries(const struct trace_header *header);

/* Is the program known to work in separate jobs? */
bool header_is_scheduled(const struct trace_header *header);

/* Sets the timers that follow from P. */
void timers_of_system(int64_t failover_us, struct timers *out);

/* Returns the cost of the whole cluster.  The user's own programs are assumed to be small. */
struct resources header_cost(const struct trace_header *header);

/* Can lost writes fail the run? */
bool header_limits_losses(const struct trace_header *header);
/* Does a file of --config configure the system's own servers, and not just its proxy? */
bool setup_has_server_config(const struct system_setup *setup);
/* Returns "short timeouts", "default timeouts", or words that say that --config has set them. */
const char *setup_timeouts_text(const struct system_setup *setup);
/* "the downtime was measured with redis-py 4.3.4 and a timeout of 1.0 s"; nothing if the client is
 * not known. */
void header_describe_client(const struct trace_header *header, struct text *out);
/* "Redis 7.0.15, short timeouts"; nothing for the user's own system. */
void header_describe_system(const struct trace_header *header, struct text *out);
