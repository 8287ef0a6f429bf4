/* Compares each node's replica of the clients' writes (clients.h) with the leader's, while writing
 * continues.
 *
 * The range of numbers to compare is fixed at a node's first read, so a node that merely lags
 * matches on a later attempt.  Writes that are in flight when a read begins are excluded.  Each
 * attempt reads the leader again, because a write that has timed out can still take effect.
 *
 * Without clients there are no numbers, and each node reports its replication status instead.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "core/base/node.h"
#include "core/base/time.h"
#include "systems/subject/trace/health.h"
#include "systems/subject/trace/writes.h"
#include "systems/workload/clients.h"

/* Only a new write shows that replication works now, so a comparison waits this long for one. */
#define COMPARISON_WRITE_WAIT_US (2 * US_PER_S)

/* One run of the adapter's `replica` command, which prints the numbers stored on one node.  They
 * are counted in write_record.stored_count. */
struct replica_read {
    int64_t begun_us;
    size_t last_number; /* the highest number compared */
    size_t in_flight[CLIENTS_MAX];
    enum comparison_result result; /* COMPARISON_PENDING if the command printed numbers */
    char error[HEALTH_REASON_BYTES];
};

/* Initialize to zero, and set `clients` and `is_by_status`. */
struct replica_comparison {
    struct clients *clients; /* borrowed; provides the writes, the time and the sink */
    bool is_by_status;       /* the clients do not run */
    bool is_active;
    int64_t requested_us;
    int64_t leaderless_us;    /* the last time without a leader to compare with */
    struct node_set matched;  /* nodes that have matched the leader since the request */
    struct node_set reading;  /* a read is in flight */
    struct node_set finished; /* a read has ended, and its result is not reported yet */
    struct compared_node {
        int64_t since_us; /* time of the request or of the last role change */
        int64_t retry_us;
        struct replica_read read;
        char last_error[HEALTH_REASON_BYTES]; /* of the last reported read, or "" */
    } nodes[NODES_MAX];
};

/* Starts a comparison of all nodes, discarding any in progress. */
void replica_comparison_request(struct replica_comparison *self);
/* Ends the comparison, and stops tracking role changes, if all `nodes` have matched. */
void replica_comparison_end_if_complete(struct replica_comparison *self, struct node_set nodes);
/* Withdraws the match of `node` and emits an event for that.  A replication status also describes
 * the node's view of its peers, so it is withdrawn from all nodes.  Call before reporting the new
 * role. */
void replica_comparison_handle_role_change(struct replica_comparison *self, uint8_t node);
/* Drops the read of a node that has gone down. */
void replica_comparison_handle_node_down(struct replica_comparison *self, uint8_t node);

/* Handles a line printed by the `replica` command. */
void replica_comparison_handle_line(struct replica_comparison *self, uint8_t node,
                                    const char *line);
/* Ends a read.  `error` is NULL if the `replica` command succeeded. */
void replica_comparison_end_read(struct replica_comparison *self, uint8_t node, const char *error);

/* Emits at most one SYSTEM_EVENT_COMPARED per node, and returns the nodes that must start a read
 * now.  `leaders` holds the leader, or all primaries of a multi-primary system.  It is empty if
 * there is no leader or there are competing leaders. */
struct node_set replica_comparison_step(struct replica_comparison *self, struct node_set readable,
                                        struct node_set leaders);
