/* Defines when a member of a real system's cluster is healthy.  Used by the `survey` command, by
 * `expect ready` and by the final check of a run.
 *
 * A member is healthy if it reports a ready role (see recovery_unready_reason()), its server and
 * manager are running, and it has the leader's data.  Checking the data requires a comparison; see
 * health_compare_command().  Everything is computed from events, so a trace gives the same results
 * as its run.
 */
#pragma once

#include <stdint.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/trace/command.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/state.h"

/* If errors continue for this long while other clients are served, machine load cannot explain
 * them. */
#define HEALTH_PERSISTENT_US (10 * US_PER_S)
/* The role of a node that is waiting for the system's timer to retry a failover. */
#define ROLE_NAME_BACKOFF "backoff"
enum { HEALTH_REASON_BYTES = 176 };

enum comparison_result {
    COMPARISON_PENDING, /* not compared yet, or the member's role changed after it matched */
    COMPARISON_EQUAL,
    COMPARISON_IN_SYNC, /* according to the system's own replication status */
    COMPARISON_NO_DATA, /* the member is not expected to hold the clients' writes */
    COMPARISON_DIFFERENT,
    COMPARISON_FAILED, /* the adapter's verb `replica` failed */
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
    enum comparison_result result;
    enum health_method method;
    int64_t requested_us;
    uint32_t leader_writes;
    uint32_t missing_writes, extra_writes; /* a duplicated write counts as extra */

    uint32_t failure_count; /* consecutive comparisons that showed no progress */
    int64_t failing_since_us;

    uint32_t exit_count; /* server exits since the member last reported a role */
    uint8_t exit_status;
    char reason[HEALTH_REASON_BYTES]; /* explains the last exit or failed comparison; untrusted */
};

struct health {
    /* The time of the last SYSTEM_EVENT_CLIENT_STUCK, or 0, and its untrusted text. */
    int64_t client_stuck_us;
    char client_error[EVENT_TEXT_BYTES];
    bool compares_data;      /* if false, all members are checked by role only */
    int64_t requested_us;    /* when the latest comparison was requested, or 0 */
    int64_t last_backoff_us; /* last time at which a node had ROLE_NAME_BACKOFF, or 0 */
    struct member_health member[NODES_MAX];
};

/* Updates the members' health.  Call after the generic struct state has applied the event. */
void health_handle_event(struct state *state, const struct event *event);

/* Returns the command that starts comparing each member's data with the leader's.  Members that
 * differ, are down or change roles are retried until they match.  Submit the command only once,
 * because a second one starts over.  The command is not a fault, and does nothing if the run has no
 * data to compare. */
struct command health_compare_command(void);

/* Returns true if a node with this role holds data, unlike a witness or a spare. */
bool health_role_holds_data(const char *role);

/* Returns the subset of `nodes` whose role is not ready, or whose server or manager is not
 * running. */
struct node_set health_unready_nodes(const struct state *state, struct node_set nodes,
                                     int64_t now_us);
/* Returns the unhealthy subset of `nodes`.  Only comparisons requested at or after since_us
 * count. */
struct node_set health_unhealthy_nodes(const struct state *state, struct node_set nodes,
                                       int64_t since_us, int64_t now_us);

const struct member_health *health_of(const struct state *state, uint8_t node);
/* Returns the nodes whose server has exited and is still down, or keeps exiting. */
struct node_set health_exited_nodes(const struct state *state);
/* Returns state_survivors() without health_exited_nodes(). */
struct node_set health_surviving_nodes(const struct state *state);
/* Returns the unhealthy nodes that machine load cannot explain.  These are the nodes of
 * health_exited_nodes(), and the nodes whose comparisons keep failing without progress while
 * clients are served. */
struct node_set health_broken_nodes(const struct state *state, int64_t now_us);
/* Returns true if `client` went unserved for HEALTH_PERSISTENT_US while a client on the majority
 * side was served without a gap. */
bool health_client_is_starved(const struct state *state, uint8_t client);
/* Returns true if, since the last fault, a fresh client was served where the external client is
 * not. */
bool health_client_is_stuck(const struct state *state);
/* Returns true if machine load cannot explain an outage: no server is left, servers needed for a
 * majority have exited, or only the external client is unserved. */
bool health_is_outage_certain(const struct state *state);
/* Returns true if some client has been served without a gap for the last for_us. */
bool health_is_any_client_served(const struct state *state, int64_t for_us, int64_t now_us);

/* Returns how much to extend a wait that began at from_us, because the system was backing off
 * before retrying a failover.  If it last backed off 8 s into the wait, the result is 8 s, but at
 * most system_setup.failover_backoff_us.  Returns 0 if the user set `wait-timeout`. */
int64_t health_backoff_extension_us(const struct state *state, const struct trace_header *header,
                                    int64_t from_us);

/* Appends why a node is unhealthy: "C is missing 212 of the leader's 212 writes". */
void health_describe(const struct state *state, uint8_t node, int64_t now_us, struct text *out);
/* Appends a note if the members were checked only by role or by replication status, rather than by
 * reading their data. */
void health_describe_method(const struct health *self, struct text *out);
/* Appends that a fresh client was served, but the external client was not.  `error` may be "". */
void health_describe_stuck_client(const char *error, struct text *out);
void health_describe_event(const struct event *event, struct text *out);
