/* Timed mode: the clock in the states of programs that read `now_ms` or report leases. */
#pragma once

#include <stdbool.h>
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
 * NULL if the node is down.  Returns true if two nodes now hold a lease, which violates single
 * leader. */
bool timed_apply_step(const struct explorer *self, uint16_t *state, uint8_t node,
                      const struct cached_step *step);

/* Advances time to the next timer.  Returns false, and may leave `state` invalid, if a timer is due
 * now, if none is due within the time bound, or if the bound on late messages would be exceeded.
 * `allows_any_delay` lifts that bound. */
bool timed_advance(const struct explorer *self, uint16_t *state, bool allows_any_delay);
