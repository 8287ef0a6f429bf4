/* Timed mode of the model checker, for node programs that read `now_ms` or report leases.  A state
 * then includes a clock, and timers fire when they are due. */
#pragma once

#include <stdint.h>

#include "harness/program_model/cache.h"
#include "harness/program_model/model.h"

/* Returns the time of a state, or 0 in untimed mode. */
static inline uint16_t timed_now_ms(const struct explorer *self, const uint16_t *state) {
    return self->now_offset != 0 ? state[self->now_offset] : 0;
}

/* Returns true if the node's timer expires at the time of the state. */
bool timed_timer_is_due(const struct explorer *self, const uint16_t *state, uint8_t node);

/* Updates a node's timer and lease from `step`, after its local state has been set.  `step` may be
 * NULL if the node is down.  Returns true if two nodes now hold a lease, which violates the
 * single-leader invariant. */
bool timed_apply_step(const struct explorer *self, uint16_t *state, uint8_t node,
                      const struct cached_step *step);

/* Advances time to the next timer.  Returns false, and may leave `state` invalid, if a timer is due
 * now or none is due within the time bound.  Unless allows_any_delay is true, also returns false if
 * the bound on late messages would be exceeded. */
bool timed_advance(const struct explorer *self, uint16_t *state, bool allows_any_delay);
