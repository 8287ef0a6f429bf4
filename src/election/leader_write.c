/* When a leader writes to the shared resource, and which writes the resource accepts.
 *
 * A write carries a fencing token, the term of the leader's lease.  Times are on the node's clock.
 *
 * elect_leads() holds while the node is the leader and its lease runs.  The schedule has the time
 * of the next write, and the term and number of the last.
 */
#include "election/leader_write.h"

#include "base/time.h"
#include "election/config.h"
#include "election/elect.h"

void leader_write_init(struct write_schedule *self) {
    *self = (struct write_schedule){ .next_us = TIME_PAST };
}

/* If the node leads and a write is due, fills *out, schedules the next one and returns true.
 * The writes of each term are numbered from 1. */
bool leader_write_step(struct write_schedule *self, const struct elect_config *config,
                       const struct elect *elect, int64_t now_us, struct leader_write *out) {
    if (!elect_leads(elect, now_us) || now_us < self->next_us)
        return false;

    if (elect->lease_term != self->term) {
        self->term = elect->lease_term;
        self->count = 0;
    }

    self->count++;
    self->next_us = now_us + config->timers.leader_write_us;
    *out = (struct leader_write){ .node = elect->me, .term = self->term, .count = self->count };
    return true;
}

/* Returns when the next write is due, or TIME_NEVER if the node does not lead. */
int64_t leader_write_deadline(const struct write_schedule *self, const struct elect *elect,
                              int64_t now_us) {
    if (!elect_leads(elect, now_us))
        return TIME_NEVER;
    return self->next_us;
}

/* Returns whether the resource accepts a write with this fencing token.  It refuses a lower
 * token than one it has seen, for that comes from a leader that has been replaced. */
bool fence_accepts(struct fence *self, uint32_t term) {
    if (term < self->highest)
        return false;

    self->highest = term;
    return true;
}
