/* Formats scheduled faults as statements, and selects subsets of a schedule. */
#include "harness/random_faults/schedule.h"

#include "core/base/require.h"
#include "core/base/text.h"

/* A clock step outlasts every timeout, but a system that waits it out still recovers in time. */
enum { CLOCK_STEP_TENTHS = 30 };

/* A message and its acknowledgement must pass within a hop's timeout, on clocks that drift apart.
 */
static int64_t slack_us(const struct timers *timers) {
    const int64_t timeout_us = timers->hop_timeout_us * (PPM_PER_ONE - timers->drift_ppm) /
                               (PPM_PER_ONE + timers->drift_ppm);
    return time_max(timeout_us / 2 - timers->hop_us - 1, 0);
}

void fault_format_injection(const struct scheduled_fault *self, struct fault_params params,
                            const struct timers *timers, const char *separator, struct text *out) {
#define X(symbol, params, ...) params,
    static const char *const targets[TARGET_COUNT] = { FAULT_TARGETS(X) };
#undef X
    const struct short_text step =
        short_duration(timers->vote_timeout_us * CLOCK_STEP_TENTHS / TENTHS_PER_FAILOVER);
    const struct short_text drift = short_format("%d", (int)timers->drift_ppm);
    const struct short_text slack = short_duration(slack_us(timers));
    const struct short_text latency =
        short_duration(timers->vote_timeout_us * self->round_trip_percent / 100 / 2);

    if (params.target == NULL)
        params.target = targets[self->target];
    params.from = node_name(self->link[0]);
    params.to = node_name(self->link[1]);
    params.clock_step = step.data;
    params.drift = drift.data;
    params.slack = slack.data;
    params.latency = latency.data;
    ENSURE(fault_params_expand(&params, self->definition->inject, separator, out));
}

enum fault_target_class fault_target_class(const struct scheduled_fault *self) {
#define X(symbol, params, victim, weight) victim,
    static const enum fault_target_class classes[TARGET_COUNT] = { FAULT_TARGETS(X) };
#undef X
    return classes[self->target];
}

/* ---- subsets ---- */

struct schedule schedule_select(const struct schedule *self, unsigned mask) {
    struct schedule selected = { .count = 0 };
    enum fault_trigger most_distant = TRIGGER_STABLE; /* since the last selected fault */

    for (int i = 0; i < self->count; i++) {
        if (self->faults[i].trigger < most_distant)
            most_distant = self->faults[i].trigger;
        if ((mask >> i & 1) == 0)
            continue;

        selected.faults[selected.count] = self->faults[i];
        selected.faults[selected.count++].trigger = most_distant;
        most_distant = TRIGGER_WITH_PREVIOUS;
    }

    return selected;
}

void schedule_drop(struct schedule *self, uint64_t dropped) {
    int count = 0;
    for (int i = 0; i < self->count; i++) {
        struct scheduled_fault *fault = &self->faults[i];
        if ((dropped >> i & 1) == 0) {
            self->faults[count++] = *fault;
        } else if (i + 1 < self->count && fault[1].trigger == TRIGGER_WITH_PREVIOUS) {
            fault[1].trigger = fault->trigger;
            fault[1].delay_tenths = fault->delay_tenths;
            fault[1].delay_hops = fault->delay_hops;
            fault[1].steps_to_skip = fault->steps_to_skip;
        }
    }

    self->count = count;
}

unsigned schedule_last_episode_mask(const struct schedule *self) {
    int first = 0;
    for (int i = 0; i < self->count; i++) {
        if (self->faults[i].trigger == TRIGGER_STABLE)
            first = i;
    }

    return schedule_prefix_mask(self->count) & ~schedule_prefix_mask(first);
}
