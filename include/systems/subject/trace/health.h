/* Defines a healthy member, for `survey`, `expect ready` and the final check of a run.
 *
 * A member is healthy if its role is ready, its server and manager run, and it has the leader's
 * data.  The last part needs a comparison, which health_compare_command() requests.  Everything is
 * computed from events, so a trace gives the same results as its run.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/trace/command.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/state.h"

/* Errors that continue for this long while other clients are served are not due to machine load. */
#define HEALTH_PERSISTENT_US (10 * US_PER_S)
/* The role of a node that is waiting for the system's timer to retry a failover. */
#define ROLE_NAME_BACKOFF "backoff"
enum { HEALTH_REASON_BYTES = 176 };

/* The result in a SYSTEM_EVENT_COMPARED. */
enum comparison_result {
    COMPARISON_PENDING, /* none yet, or the member's role has changed since it matched */
    COMPARISON_EQUAL,
    COMPARISON_IN_SYNC, /* according to the system's own replication status */
    COMPARISON_NO_DATA, /* the member is not expected to hold the clients' writes */
    COMPARISON_DIFFERENT,
    COMPARISON_FAILED, /* the verb `replica` failed */
    COMPARISON_RESULT_COUNT
};

static inline bool comparison_is_match(enum comparison_result result) {
    return result == COMPARISON_EQUAL || result == COMPARISON_IN_SYNC ||
           result == COMPARISON_NO_DATA;
}

enum health_method { HEALTH_BY_ROLE, HEALTH_BY_LOCAL_READ, HEALTH_BY_STATUS, HEALTH_METHOD_COUNT };
/* For JSON: "role", "local-read" and "replication-status". */
extern const char *const health_method_names[HEALTH_METHOD_COUNT];

struct member_health {
    /* The latest comparison. */
    enum comparison_result result;
    enum health_method method;
    int64_t requested_us;
    uint32_t leader_writes;                /* number of writes on the leader */
    uint32_t missing_writes, extra_writes; /* a duplicated write counts as extra */

    uint32_t failure_count; /* consecutive comparisons that showed no progress */
    int64_t failing_since_us;

    uint32_t exit_count; /* server exits since the last reported role */
    uint8_t exit_status;
    char reason[HEALTH_REASON_BYTES]; /* of the last exit or failed comparison; untrusted */
};

struct health {
    bool compares_data;      /* otherwise all members are checked by role only */
    int64_t requested_us;    /* time of the latest comparison; 0: none */
    int64_t last_backoff_us; /* the last time at which a node had the role `backoff`, or 0 */
    struct member_health member[NODES_MAX];
};

/* Applies an event.  Call after the common state has applied it. */
void health_handle_event(struct state *state, const struct event *event);

/* Returns the command that starts comparing all members with the leader.  Members that differ, are
 * down or change roles are retried until they match, so submit it only once; a second command
 * starts over.  It is not a fault, and does nothing if the run has no data to compare. */
struct command health_compare_command(void);

/* Returns true if a member with this role can hold data, unlike a witness or a spare. */
bool health_role_holds_data(const char *role);

/* Returns the subset of `nodes` whose role is not ready, or whose server or manager does not
 * run. */
struct node_set health_unready_nodes(const struct state *state, struct node_set nodes,
                                     int64_t now_us);
/* Returns the unhealthy subset of `nodes`.  Only comparisons requested at or after since_us
 * count. */
struct node_set health_unhealthy_nodes(const struct state *state, struct node_set nodes,
                                       int64_t since_us, int64_t now_us);

const struct member_health *health_of(const struct state *state, uint8_t node);
/* Returns the nodes whose server has exited and is still down, or keeps exiting. */
struct node_set health_exited_nodes(const struct state *state);
/* Returns the unhealthy nodes that machine load cannot explain: those of health_exited_nodes(), and
 * those whose comparisons keep failing without progress while clients are served. */
struct node_set health_broken_nodes(const struct state *state, int64_t now_us);
/* Returns true if `client` went unserved for HEALTH_PERSISTENT_US while a client on the majority
 * side was served without a gap. */
bool health_client_is_starved(const struct state *state, uint8_t client);

/* Returns the extension of a wait that began at from_us, granted because the system is backing off
 * before a retry.  It is at most the system's retry delay, and 0 with --set wait-timeout. */
int64_t health_backoff_extension_us(const struct state *state, const struct trace_header *header,
                                    int64_t from_us);

/* Appends why a node is unhealthy: "C is missing 212 of the leader's 212 writes". */
void health_describe(const struct state *state, uint8_t node, int64_t now_us, struct text *out);
/* Appends how the members were checked, unless by local reads or not at all. */
void health_describe_method(const struct health *self, struct text *out);
/* Describes a SYSTEM_EVENT_COMPARED or SYSTEM_EVENT_SERVER_EXIT. */
void health_describe_event(const struct event *event, struct text *out);
