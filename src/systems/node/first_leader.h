/* Waits for a stable leader in a starting cluster.  Some systems change leaders several times while
 * they form, and a scenario must not begin during that. */
#pragma once

#include <stdint.h>

#include "core/base/node.h"

struct first_leader {
    uint8_t node;        /* the only leader, or NODE_NONE */
    uint32_t term;       /* its term, or TERM_NONE */
    int64_t since_us;    /* when it became the leader */
    int64_t required_us; /* how long it must lead to count as stable */
    int flap_count;      /* earlier leaders that did not last */
};

/* Initializes `self` with no leader, for a system that may need failover_us to fail over. */
void first_leader_init(struct first_leader *self, int64_t failover_us);
/* Records that `node` is the only leader in `term` from now_us on.  NODE_NONE means no leader or
 * several. */
void first_leader_observe(struct first_leader *self, uint8_t node, uint32_t term, int64_t now_us);
bool first_leader_is_stable(const struct first_leader *self, int64_t now_us);
/* Returns true if the leader has changed often enough to explain why the cluster does not start. */
bool first_leader_is_flapping(const struct first_leader *self);
