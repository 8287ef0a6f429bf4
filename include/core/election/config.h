/* The configuration of the built-in election. */
#pragma once

#include <stdint.h>

#include "core/base/node.h"
#include "core/election/quorum.h"
#include "core/election/rules.h"
#include "core/election/timers.h"

/* All nodes of a run share one configuration, which does not change while it runs. */
struct elect_config {
    uint8_t nodes;           /* NODES_MIN..NODES_MAX */
    uint8_t next[NODES_MAX]; /* the ring: next[i] comes after i; one cycle over all nodes */
    enum quorum_policy policy;
    struct timers timers;
    struct rule_set broken;
};
