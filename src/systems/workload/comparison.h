/* Compares each member's replica of the clients' writes with the leader's, while writing continues.
 *
 * A member's range of numbers is fixed at its first read, so a member that merely lags matches on a
 * later attempt.  Writes that are in flight when a read begins are excluded.  Each attempt reads
 * the leader again, because a write that has timed out can still take effect.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "core/base/node.h"
#include "core/base/time.h"
#include "systems/subject/trace/health.h"
#include "systems/subject/trace/writes.h"
#include "systems/workload/clients.h"

/* Only a new write shows that replication works now, so a comparison waits this long for one. */
#define COMPARISON_WRITE_WAIT_US (2 * US_PER_S)

/* One run of the verb `replica`.  The numbers it finds are counted in each write's stored_count. */
struct replica_read {
    int64_t begun_us;
    size_t last_number; /* the highest number compared */
    size_t in_flight[CLIENTS_MAX];
    enum comparison_result result; /* COMPARISON_PENDING if the verb printed numbers */
    char error[HEALTH_REASON_BYTES];
};

/* Initialize to zero and set `clients`. */
struct comparison {
    struct clients *clients; /* borrowed; provides the writes, the time and the sink */
    bool is_active;
    int64_t requested_us;
    int64_t leaderless_us;    /* the last time without a leader to compare with */
    struct node_set matched;  /* since the request */
    struct node_set reading;  /* a read is in flight */
    struct node_set finished; /* a read has ended, and its result is not reported yet */
    struct compared_node {
        int64_t since_us; /* time of the request or of the last role change */
        int64_t retry_us;
        struct replica_read read;
    } nodes[NODES_MAX];
};

/* Starts a comparison of all members, discarding any in progress. */
void comparison_request(struct comparison *self);
/* Ends the comparison, and stops tracking role changes, if all `nodes` have matched. */
void comparison_end_if_complete(struct comparison *self, struct node_set nodes);
/* Withdraws a member's match and emits an event for that.  Call before reporting its new role. */
void comparison_handle_role_change(struct comparison *self, uint8_t node);
/* Drops the read of a member that has gone down. */
void comparison_handle_node_down(struct comparison *self, uint8_t node);

/* Handles a line printed by the verb `replica`. */
void comparison_handle_line(struct comparison *self, uint8_t node, const char *line);
/* Ends a read.  `error` is NULL if the verb succeeded. */
void comparison_end_read(struct comparison *self, uint8_t node, const char *error);

/* Emits at most one COMPARED event per member, and returns the members that must start a read now.
 * `leaders` holds the leader or all primaries, and is empty if there is no single leader. */
struct node_set comparison_step(struct comparison *self, struct node_set readable,
                                struct node_set leaders);
