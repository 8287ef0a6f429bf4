/* The connections of the user's application to the nodes: a snapshot, which its status event
 * carries, and what the snapshots of one outage add up to. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/base/node.h"
#include "core/base/text.h"

enum { APP_PROCESS_NAME_BYTES = 16 };

/* All zero, it shows nothing.  Except for `blocked`, only the system's client port counts.
 * "Lately" is within two seconds, or within the application's usual gap if that is longer. */
struct app_connections {
    uint32_t blocked_ms;        /* for how long one connection to `blocked` has had no answer */
    struct node_set blocked;    /* at most one node */
    struct node_set open;       /* it has a connection that is older than that, and was used … */
    struct node_set idle;       /* … on which nothing has flowed lately, or is outstanding */
    struct node_set in_use;     /* … on which requests and answers have flowed lately */
    struct node_set connecting; /* it has lately tried to open a connection */
    struct node_set responding; /* it has lately received data, on any connection */
    struct node_set kept_by_proxy; /* a proxy node holds such an older connection for it */
    bool has_one_address;          /* it has only ever contacted one IP address and port */
};

/* What can be wrong with the connections, from the most specific to the least. */
enum connection_symptom {
    CONNECTION_PROXY_KEEPS,  /* the proxy node keeps a connection to an old primary */
    CONNECTION_BLOCKED,      /* a connection gets no answer */
    CONNECTION_IN_USE,       /* requests flow to an old primary */
    CONNECTION_RETRIES,      /* it connects to an old primary or a silent node, and to no other */
    CONNECTION_IDLE,         /* a connection to an old primary is open, and silent */
    CONNECTION_ALSO_RETRIES, /* like RETRIES, but another node answers: it may only be probing */
    CONNECTION_NONE
};

struct app_finding {
    uint8_t node;
    bool is_old_primary;
    bool is_silent;      /* no data came from it when the symptom was last seen */
    int64_t duration_us; /* for how long, in all.  BLOCKED: the longest wait of one connection */
};

/* What was seen during one outage.  It begins all zero. */
struct app_connection_history {
    int64_t first_us, last_us; /* the times of the snapshots */
    int64_t served_us;         /* for how much of that time the cluster has served */
    int64_t wrong_node_us;     /* of that, with IN_USE, RETRIES or ALSO_RETRIES */
    struct app_finding finding[CONNECTION_NONE];
    uint8_t current;        /* a bit for each symptom of the last snapshot */
    int64_t idle_closed_us; /* when the idle connection was first seen to be gone, or 0 */
    bool has_one_address;
    char intermediary[APP_PROCESS_NAME_BYTES]; /* a pooler among its processes, or ""; untrusted */
};

/* The cluster at the time of a snapshot. */
struct app_cluster_view {
    struct node_set old_primaries; /* they have led, and another node has taken over */
    bool serves;                   /* while it does not, only a blocked connection is a symptom */
};

/* Adds the snapshot of now_us, which must not be before the last one.  The caller sets
 * `intermediary`. */
void app_connections_add(struct app_connection_history *self,
                         const struct app_connections *snapshot, struct app_cluster_view cluster,
                         int64_t now_us);

/* Takes from a snapshot after the outage only whether its idle connection has been closed. */
void app_connections_note_close(struct app_connection_history *self,
                                const struct app_connections *snapshot, int64_t now_us);

/* Did this symptom last for at least half of the outage?  Only then does it justify advice.  IN_USE
 * and RETRIES may share that half: an old primary is first silent, and then back as a replica. */
bool app_connections_dominates(const struct app_connection_history *self,
                               enum connection_symptom symptom);
/* Returns the most specific symptom that dominates, or else the one that lasted longest. */
enum connection_symptom app_connections_symptom(const struct app_connection_history *self);
/* Is there any symptom to report? */
bool app_connections_are_notable(const struct app_connection_history *self);

/* Adds a few words on the last snapshot, such as "waits on A" or "is idle on A".  Adds nothing if
 * that has no symptom. */
void app_connections_add_brief(const struct app_connection_history *self, struct text *out);
