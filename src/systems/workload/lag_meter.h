/* Measures replication lag from the positions that the nodes report with their roles.
 *
 * A position is a number that grows with the replicated log, such as an offset or an index.  A
 * node's lag is the time since its leader first reported a position beyond the node's, so the unit
 * does not matter, and a node that is cut off from an idle leader does not lag.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "core/base/node.h"
#include "systems/subject/trace/lag.h"

/* What a node has reported about its replica. */
struct lag_report {
    bool is_leader;
    /* Its role says that it replicates, so its log has not diverged from that of `leader`. */
    bool is_replicating;
    uint8_t leader; /* or NODE_NONE */
    bool has_position;
    uint64_t position;
};

/* Initialize to zero.  Call lag_meter_free() at the end. */
struct lag_meter {
    struct metered_node {
        struct lag_report report; /* the latest */
        int64_t reported_us;
        /* Owned.  When the node first reached each position; both members ascend. */
        struct lag_sample {
            int64_t t_us;
            uint64_t position;
        } *samples;
        size_t sample_count, sample_capacity;
    } node[NODES_MAX];
};

void lag_meter_free(struct lag_meter *self);

/* Records a node's report.  Pass a zeroed one when the node goes down. */
void lag_meter_record(struct lag_meter *self, uint8_t node, struct lag_report report,
                      int64_t now_us);

/* Returns the node's lag behind the leader that it names, or else behind the only leader.  It is
 * unknown without recent positions of both, but the position of a `paused` node stays valid. */
struct lag lag_meter_measure(const struct lag_meter *self, uint8_t node, struct node_set paused,
                             int64_t now_us);
