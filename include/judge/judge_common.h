/* The judge of the properties that are the same for every kind of node. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "base/node.h"

enum { FLYING_MAX = 8192 }; /* more than all pipes and inboxes of ten nodes hold */

struct judge_channel {
    uint64_t last_id;                              /* ids rise in the order of sending */
    uint64_t last_delivered[NODES_MAX][NODES_MAX]; /* [from][to], without reordered messages */
    uint64_t sent, delivered, dropped;
    uint32_t flying_count, ended_count;
    struct flying {
        uint64_t id;
        uint32_t generation; /* of its link when it was sent */
        uint8_t from, to;
        bool reordered;
        bool ended;       /* the slot is not freed yet */
    } flying[FLYING_MAX]; /* [0, flying_count + ended_count), sorted by id */
};
