/* The private data of a struct condition_watch, which tracks one scenario condition over time, for
 * real systems and services. */
#pragma once

#include <stdint.h>

#include "core/base/node.h"
#include "core/scenario/condition.h"
#include "core/trace/subject.h"
#include "systems/subject/scenario/steady.h"
#include "systems/subject/trace/writes.h"

/* What the condition `writes` requires of the clients.  Times are those of the writes, not of the
 * events that later report them. */
struct write_requirement {
    /* The client on each of these nodes must write.  If the set is empty, the external client must
     * write, or any one client if there is no external client. */
    struct node_set nodes;
    int64_t from_us;     /* only writes requested since this time count */
    int64_t deadline_us; /* for the acknowledgement; TIME_NEVER: none */
    int64_t duration_us; /* how long writes must continue without a gap */
    bool is_met[CLIENTS_MAX];
};

struct system_watch {
    uint64_t stale_reads;                 /* already reported by an earlier `no stale reads` */
    uint64_t search_number;               /* of the watch's log search; 0: none */
    struct write_requirement requirement; /* of `writes` */
    uint32_t fence_count[NODES_MAX];      /* earlier fencings of each node, which do not count */
    /* The nodes that a fencing condition selects, once it matches any. */
    struct node_set fence_targets;
    struct served_interval served; /* of `served` and `steady` */
};
PRIVATE_DATA_FITS(struct system_watch, struct condition_watch);
#define system_watch(watch) PRIVATE_DATA(struct system_watch, watch)
