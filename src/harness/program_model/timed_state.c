/* Timed mode: the clock in the states of programs that read `now_ms` or report leases.
 *
 * All nodes share one clock, which starts at 0.  Responses take no time.  A timer fires exactly
 * when it is due, and simultaneous events happen in every order.  A separate move advances time to
 * the next timer.  Every path is thus a feasible run, even for a program whose safety depends on
 * its timer durations.
 *
 * A message that is still on its link when time advances is late, and the link is "slow" until time
 * advances with the link empty.  A slow link may delay its messages indefinitely.  Each link that
 * becomes slow counts against the bound `late`.
 *
 * Per node, a state holds the expiry of its timer (0: none), the expiry of its lease (0: none or
 * unlimited, as in the trace checker), and the set of its slow outgoing links.  All times after the
 * time bound are AFTER_BOUND_MS.
 */
#include "harness/program_model/timed_state.h"

#include "harness/program_model/cache.h"
#include "harness/program_model/model.h"
#include "harness/model_checker/explore_config.h"
#include "runtime/program/reported_state.h"

enum { AFTER_BOUND_MS = UINT16_MAX };

static uint16_t time_after(const struct explorer *self, const uint16_t *state, int32_t ms) {
    const int32_t at_ms = state[self->now_offset] + ms;
    return at_ms > self->check->config.until_ms ? AFTER_BOUND_MS : (uint16_t)at_ms;
}

bool timed_timer_is_due(const struct explorer *self, const uint16_t *state, uint8_t node) {
    return state[self->wakes_offset + node] != 0 &&
           state[self->wakes_offset + node] == state[self->now_offset];
}

bool timed_apply_step(const struct explorer *self, uint16_t *state, uint8_t node,
                      const struct cached_step *step) {
    const struct local_state *local = &self->cache.local[state[node]];
    uint16_t *wake_ms = &state[self->wakes_offset + node],
             *lease_ms = &state[self->leases_offset + node];
    if (!local->has_timer)
        *wake_ms = 0;
    else if (step->wake_ms != DURATION_UNCHANGED)
        *wake_ms = time_after(self, state, step->wake_ms);

    if (!reported_state_is_leader(&local->reported) || step->lease_ms == 0)
        *lease_ms = 0;
    else if (step->lease_ms != DURATION_UNCHANGED)
        *lease_ms = time_after(self, state, step->lease_ms);

    for (int other = 0; other < self->nodes && *lease_ms != 0; other++) {
        if (other != node && state[self->leases_offset + other] != 0)
            return true;
    }

    return false;
}

/* Marks exactly the nonempty links as slow.  Returns the number of newly slow links. */
static int mark_slow_links(const struct explorer *self, uint16_t *state) {
    int more = 0;
    for (int from = 0; from < self->nodes; from++) {
        uint16_t slow = 0;
        for (int to = 0; to < self->nodes; to++) {
            if (state[model_link_offset(self, from, to)] != 0)
                slow |= (uint16_t)(1u << to);
        }

        more += __builtin_popcount(slow & ~(unsigned)state[self->slow_offset + from]);
        state[self->slow_offset + from] = slow;
    }

    return more;
}

bool timed_advance(const struct explorer *self, uint16_t *state, bool allows_any_delay) {
    uint16_t next_ms = AFTER_BOUND_MS;
    for (int node = 0; node < self->nodes; node++) {
        const uint16_t wake_ms = state[self->wakes_offset + node];
        if (wake_ms != 0 && wake_ms < next_ms)
            next_ms = wake_ms;
    }

    if (next_ms == state[self->now_offset] || next_ms == AFTER_BOUND_MS)
        return false;

    const int late = allows_any_delay ? 0 : mark_slow_links(self, state);
    if (late > state[self->late_offset])
        return false;

    state[self->late_offset] -= (uint16_t)late;
    state[self->now_offset] = next_ms;
    for (int node = 0; node < self->nodes; node++) {
        if (state[self->leases_offset + node] <= next_ms)
            state[self->leases_offset + node] = 0;
    }

    return true;
}
