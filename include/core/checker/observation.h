/* The observation period: how long a run must continue for its last fault to take effect.
 *
 * The unit is the vote timeout, which for a real system is the allowed failover time.  The period
 * ends at the latest of these times:
 * - two timeouts after a fault: one to detect the fault, and one for the consequences;
 * - one timeout after a repair;
 * - one timeout after the nodes have reacted (noticed the fault and failed over), because their
 *   real timeouts may be longer.
 * A reaction is awaited for at most state.wait_timeout_us after the last fault or repair.
 */
#pragma once

#include <stdint.h>

#include "core/trace/event.h"
#include "core/trace/state.h"

/* All zero until the first fault.  Times are cluster time. */
struct observation {
    int64_t earliest_end_us; /* end according to the first two rules */
    int64_t until_us;        /* the end, if no reaction is pending */
    int64_t reaction_deadline_us;
    bool awaits_reaction;
};

/* Handles an event already applied to the state. */
void observation_handle_event(struct observation *self, const struct state *state,
                              const struct event *event);

/* Returns the current end of the period, or 0 if there was no fault.  A run that has already failed
 * does not wait for a reaction, which may never come. */
int64_t observation_end_us(const struct observation *self, bool has_failed);
