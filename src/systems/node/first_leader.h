/* Has the leader of a cluster that starts lasted?  Some systems pass the lead on several times
 * while they form, and a scenario must not begin in the middle of that. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/base/node.h"

struct first_leader {
    uint8_t node;        /* the only one that leads, or NODE_NONE */
    uint32_t term;       /* its term, or TERM_NONE */
    int64_t since_us;    /* when it began to */
    int64_t required_us; /* how long it has to last */
    int flap_count;      /* how many leaders before it did not */
};

/* Begins without a leader, for a system that may take failover_us to fail over. */
void first_leader_init(struct first_leader *self, int64_t failover_us);
/* From now_us on this node is the only leader, in this term.  NODE_NONE: none or several lead. */
void first_leader_observe(struct first_leader *self, uint8_t node, uint32_t term, int64_t now_us);
bool first_leader_is_stable(const struct first_leader *self, int64_t now_us);
/* Has the lead been lost so often that this is the reason why the cluster does not start? */
bool first_leader_is_flapping(const struct first_leader *self);
