/* Diagnoses an outage of the user's application (--app) from periodic snapshots of its TCP
 * connections to the nodes. */
#pragma once

#include <stdint.h>

#include "core/base/node.h"
#include "core/base/text.h"

enum { APP_PROCESS_NAME_BYTES = 16 };

/* A snapshot, carried by SYSTEM_EVENT_APP_STATUS.  Except for `blocked`, only connections to the
 * system's client port count.  "Recently" means within max(2 s, the application's usual gap between
 * successes). */
struct app_connections {
    uint32_t blocked_ms;           /* how long a connection to `blocked` has had no reply */
    struct node_set blocked;       /* at most one node */
    struct node_set open;          /* nodes with a used connection that was not opened recently */
    struct node_set idle;          /* subset of `open` with no recent or outstanding traffic */
    struct node_set in_use;        /* subset of `open` with recent requests and replies */
    struct node_set connecting;    /* nodes with a recent connection attempt */
    struct node_set responding;    /* nodes that recently sent data, on any connection */
    struct node_set kept_by_proxy; /* nodes to which the proxy node keeps an old connection open */
    bool has_one_address;          /* only one IP address and port was ever contacted */
};

/* Connection problems, from the most specific to the least. */
enum connection_symptom {
    CONNECTION_PROXY_KEEPS, /* the proxy node keeps a connection to an old primary */
    CONNECTION_BLOCKED,     /* a connection gets no reply */
    CONNECTION_IN_USE,      /* requests flow to an old primary */
    CONNECTION_RETRIES,     /* the application connects only to an old primary or a silent node */
    CONNECTION_IDLE,        /* an idle connection to an old primary is open */
    /* Like RETRIES, but another node replies, so the application may only be probing. */
    CONNECTION_ALSO_RETRIES,
    CONNECTION_NONE
};

struct app_finding {
    uint8_t node;
    bool is_old_primary;
    bool is_silent; /* the node sent no data when the symptom was last seen */
    /* Total time with the symptom.  For CONNECTION_BLOCKED, the longest wait of one connection. */
    int64_t duration_us;
};

/* The symptoms seen during one outage.  Zero-initialize before use. */
struct app_connection_history {
    int64_t first_us, last_us;
    int64_t available_us; /* time between first_us and last_us in which the cluster was available */
    int64_t wrong_node_us; /* part of available_us with IN_USE, RETRIES or ALSO_RETRIES */
    struct app_finding finding[CONNECTION_NONE];
    struct node_set contacted; /* nodes that it used or tried while the cluster was available */
    /* A driver that backs off has no traffic between its attempts.  These are the length of the
     * current such pause after CONNECTION_RETRIES, and of the longest that another attempt ended.
     */
    int64_t pause_us, longest_pause_us;
    bool is_retrying;         /* the last snapshot with any traffic showed CONNECTION_RETRIES */
    uint8_t current_symptoms; /* a bit for each symptom of the last snapshot */
    int64_t idle_closed_us;   /* when the idle connection was first seen to be gone, or 0 */
    bool has_one_address;
    /* Name of a connection pooler's process, or ""; untrusted. */
    char intermediary[APP_PROCESS_NAME_BYTES];
};

struct app_cluster_view {
    struct node_set old_primaries; /* former leaders that have been replaced */
    bool is_available;             /* if false, only a blocked connection is a symptom */
};

/* Adds the snapshot taken at now_us, which must not decrease.  The caller sets `intermediary`. */
void app_connections_add_snapshot(struct app_connection_history *self,
                                  const struct app_connections *snapshot,
                                  struct app_cluster_view cluster, int64_t now_us);

/* Sets idle_closed_us if the connection of CONNECTION_IDLE is gone in `snapshot`.  Use for
 * snapshots after the outage. */
void app_connections_note_close(struct app_connection_history *self,
                                const struct app_connections *snapshot, int64_t now_us);

/* Returns true if the symptom lasted for at least half of the outage, which justifies advice.
 * IN_USE, RETRIES and the pauses between retries are added up, because an old primary is first
 * silent and then returns as a replica.  So 3 s of IN_USE and 3 s of RETRIES both dominate an
 * outage of 10 s. */
bool app_connections_symptom_dominates(const struct app_connection_history *self,
                                       enum connection_symptom symptom);
/* Returns the most specific symptom that dominates.  If none does, returns the longest symptom.
 * Returns CONNECTION_NONE if all lasted less than 2 s. */
enum connection_symptom app_connections_main_symptom(const struct app_connection_history *self);
bool app_connections_have_symptom(const struct app_connection_history *self);

/* Appends the symptom of the last snapshot, such as "waits on A" or "is idle on A", if there is
 * one. */
void app_connections_append_brief(const struct app_connection_history *self, struct text *out);
