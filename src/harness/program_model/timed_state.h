/* The clock in the states of programs that look at `now_ms` or report leases. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "harness/program_model/cache.h"
#include "harness/program_model/model.h"

/* Returns the time of a state; without a clock, 0. */
static inline uint16_t timed_now_ms(const struct explorer *self, const uint16_t *state) {
    return self->now_offset != 0 ? state[self->now_offset] : 0;
}

/* Does the node's timer run out at the time of the state? */
bool timed_is_due(const struct explorer *self, const uint16_t *state, uint8_t node);

/* Sets the timer and the lease of a node that has just got its new local state, by its answer
 * `step`, which may be NULL if it is dead.  Returns true if it now holds a lease while another node
 * does, which violates S2 (single leader). */
bool timed_apply_step(const struct explorer *self, uint16_t *state, uint8_t node,
                      const struct step *step);

/* Lets time pass until the next timer is due.  Returns false, and `state` is spoiled, if one is due
 * now, if none is before the end, or if no more messages may be late.  allows_any_delay: they
 * always may. */
bool timed_advance(const struct explorer *self, uint16_t *state, bool allows_any_delay);
