/* The leader's periodic writes to a shared resource, and fencing.
 *
 * A leader writes only while it holds a lease.  Each write carries a fencing token, the term of
 * that lease.  If the leader is paused between checking its lease and writing, the resource rejects
 * the late write because it has seen the successor's higher token.  This holds even if clocks
 * exceed the drift bound.  Rule 4 ensures that no two leaders share a token.
 */
#pragma once

#include <stdint.h>

#include "core/election/elect.h"
#include "core/election/cluster_config.h"

struct write_schedule {
    int64_t next_us; /* local clock; TIME_DISTANT_PAST: as soon as the node leads */
    uint32_t term;   /* the term whose writes `count` counts */
    uint32_t count;
};

struct leader_write {
    uint8_t node;
    uint32_t term; /* fencing token */
    uint32_t number;
};

void leader_write_init(struct write_schedule *self);
/* Returns true if the node leads and a write is due at now_us.  Then *out is that write, and the
 * next one is scheduled.  The writes of each term are numbered from 1. */
bool leader_write_step(struct write_schedule *self, const struct cluster_config *config,
                       const struct elect *elect, int64_t now_us, struct leader_write *out);
/* Returns when to next call leader_write_step(), or TIME_NEVER if the node is not the leader. */
int64_t leader_write_deadline_us(const struct write_schedule *self, const struct elect *elect,
                                 int64_t now_us);

/* The shared resource.  It rejects a write whose token is lower than one already accepted. */
struct fence {
    uint32_t highest_token;
};

/* Returns true, and records the token, if a write with the fencing token `term` is accepted. */
bool fence_try_write(struct fence *self, uint32_t term);
