/* How long a run must continue for its last fault to show its effect.
 *
 * The rule is the same for every subject.  With P for the vote timeout, or for the time that a real
 * system may take to fail over, the observation lasts until
 *   - 2P after a fault: one P for the nodes to notice it, and one for the consequences;
 *   - P after a repair;
 *   - P after the cluster has reacted, because its real timeouts may be longer than P.
 * A reaction is awaited for at most state.wait_timeout_us after the last fault or repair.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/trace/event.h"
#include "core/trace/state.h"

/* All zero until the first fault.  Times are cluster time. */
struct observation {
    int64_t minimum_us;  /* the end by the first two rules */
    int64_t until_us;    /* the end, if no reaction is pending */
    int64_t deadline_us; /* for a reaction */
    bool awaits_reaction;
};

/* Takes an event that the state already includes. */
void observation_event(struct observation *self, const struct state *state,
                       const struct event *event);

/* Returns when the observation ends unless another event changes that; 0 if there was no fault.
 * A run that has already failed does not wait for a reaction, which may never come. */
int64_t observation_end_us(const struct observation *self, bool has_failed);
