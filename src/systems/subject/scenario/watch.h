/* What a real system or a service adds to the watch of a condition. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/base/node.h"
#include "core/scenario/condition.h"
#include "core/trace/subject.h"
#include "systems/subject/scenario/steady.h"
#include "systems/subject/trace/writes.h"

/* What `writes` asks of the clients.  The times are those of writes, whose events come later. */
struct write_requirement {
    struct node_set nodes; /* each of their clients; empty: the outside client, or else any one */
    int64_t from_us;       /* only a write that was asked for since then counts */
    int64_t deadline_us;   /* it must have been acknowledged by then; TIME_NEVER: at any time */
    int64_t duration_us;   /* writes must go on for so long without a pause */
    bool is_met[CLIENTS_MAX];
};

struct system_watch {
    uint64_t stale_reads;   /* those that an earlier `no stale reads` has answered for */
    uint64_t search_number; /* of the search in the logs that it has asked for; 0: none */
    struct write_requirement requirement; /* of `writes` and `no writes` */
    uint32_t fence_count[NODES_MAX];      /* so many fencings of each node do not count */
    struct node_set fence_targets; /* WHO of a condition about fencing, once it means any node */
    struct streak streak;          /* of `served` and `steady` */
};
PRIVATE_DATA_FITS(struct system_watch, struct condition_watch);
#define system_watch(watch) PRIVATE_DATA(struct system_watch, watch)
