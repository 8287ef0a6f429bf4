/* The size and timers of a cluster, whatever its nodes run, and the rules of the built-in
 * election. */
#pragma once

#include <stdint.h>

#include "core/base/node.h"
#include "core/election/quorum.h"
#include "core/election/rules.h"
#include "core/election/timers.h"

/* Shared by all nodes and constant during a run. */
struct cluster_config {
    uint8_t node_count;      /* NODES_MIN..NODES_MAX, or 1 for a store alone */
    uint8_t next[NODES_MAX]; /* next[i] is the successor of node i on the ring */
    enum quorum_policy policy;
    struct timers timers;
    struct rule_set broken_rules;
};
