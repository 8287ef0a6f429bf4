/* The leader's periodic work and the fence that protects it.
 *
 * A leader writes only while its lease runs, tested at the instant of acting.
 * It writes to a shared resource and shows its fencing token, the term of its
 * lease.  A leader that froze between test and write arrives late; the fence
 * refuses it because its successor has been there (property S8, which holds
 * even when clocks break every bound).  The fence knows numbers, not leaders: rule 4
 * ensures that no two leaders share one.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/election/config.h"
#include "core/election/elect.h"

struct write_schedule {
    int64_t next_us; /* on the node's clock; TIME_PAST: as soon as it leads */
    uint32_t term;   /* of the writes counted; a new term starts at 1 */
    uint32_t count;
};

/* One write on its way to the resource. */
struct leader_write {
    uint8_t node;
    uint32_t term; /* fencing token */
    uint32_t count;
};

/* Makes the first write due as soon as the node leads. */
void leader_write_init(struct write_schedule *self);
/* Returns true if the node leads and a write is due at now_us.  Then *out is that write, and the
 * next one is scheduled.  The writes of each term are numbered from 1. */
bool leader_write_step(struct write_schedule *self, const struct elect_config *config,
                       const struct elect *elect, int64_t now_us, struct leader_write *out);
/* When leader_write_step should be called next; TIME_NEVER unless the node leads. */
int64_t leader_write_deadline(const struct write_schedule *self, const struct elect *elect,
                              int64_t now_us);

/* The resource: accepts a write unless a greater fencing token was accepted before. */
struct fence {
    uint32_t highest_token;
};

/* Returns whether a write with the fencing token `term` is accepted, and remembers it if so. */
bool fence_accepts(struct fence *self, uint32_t term);
