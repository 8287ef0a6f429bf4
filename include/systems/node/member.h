/* The init process (PID 1) of a sandbox: `ringleader --member`.
 *
 * In the member* modules, a member is one sandbox (a set of Linux namespaces) with its processes.
 * It holds a node of a real system, an instance of the user's service, the external client or the
 * user's application.  The word does not refer to membership of a consensus group.
 */
#pragma once

#include "core/base/time.h"
#include "systems/subject/trace/events.h"
#include "systems/subject/trace/power_loss.h"

#define MEMBER_ARGUMENT "--member"
#define MEMBER_PROCESS_NAME "ringleader-node" /* the name of a member's own processes in /proc */
#define MEMBER_NEEDS_LINUX                                                                         \
    "real systems require Linux network namespaces; on macOS, run ringleader in a Linux virtual "  \
    "machine"

/* The shell commands that a member runs.  member.c describes each. */
enum member_verb {
    MEMBER_VERB_START,
    MEMBER_VERB_AGENT,
    MEMBER_VERB_STATE,
    MEMBER_VERB_SETTINGS,
    MEMBER_VERB_WRITE, /* from here on, only for members with a client */
    MEMBER_VERB_READ,
    MEMBER_VERB_LOOKUP,
    MEMBER_VERB_REPLICA,
    MEMBER_VERB_FRESH_CLIENT, /* only beside the external client */
    MEMBER_VERB_COUNT
};

/* Creates the sandbox described by the environment and forks its init process.  Exits with the
 * status of MEMBER_VERB_START.  If it cannot start, the last line on stderr gives the reason. */
[[noreturn]] void member_main(void);

/* Delay before a service instance that has exited is restarted. */
#define MEMBER_RESTART_DELAY_US US_PER_S
/* Environment variables for the init process.  A service instance also gets its output patterns
 * (indexed by enum work_kind), and the ports of its lock store. */
#define MEMBER_NODES_VARIABLE "RINGLEADER_NODES"
#define MEMBER_GENERATION_VARIABLE "RINGLEADER_GENERATION" /* see node_address() */
#define MEMBER_MOVABLE_VARIABLE "MOVABLE_ADDRESSES"        /* "yes" or "no"; also for adapters */
#define MEMBER_PARENT_VARIABLE "RINGLEADER_PARENT_DIR"     /* the value of launcher.parent_dir */
/* The node's letter, EXTERNAL_CLIENT_NAME or APP_NAME. */
#define MEMBER_SELF_VARIABLE "RINGLEADER_SELF"
extern const char *const member_pattern_variables[WORK_ENDS + 1];
#define MEMBER_STORE_PORTS_VARIABLE "RINGLEADER_STORE_PORTS"
/* The entry node: the node of the lock store to which the store's ports are routed. */
#define MEMBER_ENTRY_VARIABLE "RINGLEADER_ENTRY"
/* Set if this member may be the entry node. */
#define MEMBER_IS_ENTRY_VARIABLE "RINGLEADER_IS_ENTRY"
/* For an application: the command of each --app (this prefix plus its index), and the command of
 * --request. */
#define MEMBER_APP_VARIABLE "RINGLEADER_APP_"
#define MEMBER_REQUEST_VARIABLE "RINGLEADER_REQUEST"
/* For the application's sandbox: the lists of --publish and --host-port. */
#define MEMBER_PUBLISHED_VARIABLE "RINGLEADER_PUBLISHED_PORTS"
#define MEMBER_HOST_PORTS_VARIABLE "RINGLEADER_HOST_PORTS"
/* If set, the member's commands run as user 0. */
#define MEMBER_ROOT_VARIABLE "RINGLEADER_ROOT"
/* If set, the member expects no disk fault and no power loss. */
#define MEMBER_RELIABLE_DISK_VARIABLE "RINGLEADER_RELIABLE_DISK"
/* The list of known_secrets_list(). */
#define MEMBER_SECRETS_VARIABLE "RINGLEADER_SECRETS"
/* Lists the commands that the user supplied instead of an adapter.  Each item is a name from
 * member_verb_variables, or MEMBER_USER_INSTANCE for a service instance. */
#define MEMBER_USER_VERBS_VARIABLE "RINGLEADER_USER_VERBS"
#define MEMBER_USER_INSTANCE "instance"

/* The reply to the request `power-loss`. */
struct member_last_report {
    struct power_loss loss;
    int error; /* 0, or the errno with which a file could not be restored */
};

/* Special values for the delay in a `disk` request to the init process. */
enum { DISK_FAILS = -1, DISK_FULL = -2 };
/* The word that selects each verb on an adapter's command line. */
extern const char *const member_verb_names[MEMBER_VERB_COUNT];
/* The environment variables that pass the shell command of each verb. */
extern const char *const member_verb_variables[MEMBER_VERB_COUNT];
