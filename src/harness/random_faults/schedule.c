/* The statements of a fault, and the parts of a schedule. */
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

void fault_add_beginning(const struct aimed_fault *self, struct form_words words,
                         const struct timers *timers, const char *separator, struct text *out) {
#define X(symbol, words, ...) words,
    static const char *const targets[TARGET_COUNT] = { FAULT_TARGETS(X) };
#undef X
    const struct short_text step =
        short_duration(timers->vote_timeout_us * CLOCK_STEP_TENTHS / TENTHS_PER_P);
    const struct short_text drift = short_format("%d", (int)timers->drift_ppm);
    const struct short_text slack = short_duration(slack_us(timers));
    const struct short_text latency =
        short_duration(timers->vote_timeout_us * self->round_trip_percent / 100 / 2);

    if (words.target == NULL)
        words.target = targets[self->target];
    words.from = node_name(self->link[0]);
    words.to = node_name(self->link[1]);
    words.step = step.data;
    words.drift = drift.data;
    words.slack = slack.data;
    words.latency = latency.data;
    ENSURE(form_words_fill(&words, self->form->begin, separator, out));
}

enum fault_victim fault_victim(const struct aimed_fault *self) {
#define X(symbol, words, victim, weight) victim,
    static const enum fault_victim victims[TARGET_COUNT] = { FAULT_TARGETS(X) };
#undef X
    return victims[self->target];
}

/* ---- parts ---- */

struct schedule schedule_part(const struct schedule *self, unsigned part) {
    struct schedule kept = { .count = 0 };
    enum fault_moment most_distant = MOMENT_SETTLED; /* since the last fault that was kept */

    for (int i = 0; i < self->count; i++) {
        if (self->fault[i].moment < most_distant)
            most_distant = self->fault[i].moment;
        if ((part >> i & 1) == 0)
            continue;

        kept.fault[kept.count] = self->fault[i];
        kept.fault[kept.count++].moment = most_distant;
        most_distant = MOMENT_TOGETHER;
    }

    return kept;
}

void schedule_drop(struct schedule *self, uint64_t dropped) {
    int kept = 0;
    for (int i = 0; i < self->count; i++) {
        struct aimed_fault *fault = &self->fault[i];
        if ((dropped >> i & 1) == 0) {
            self->fault[kept++] = *fault;
        } else if (i + 1 < self->count && fault[1].moment == MOMENT_TOGETHER) {
            fault[1].moment = fault->moment;
            fault[1].delay_tenths = fault->delay_tenths;
            fault[1].delay_hops = fault->delay_hops;
            fault[1].skips = fault->skips;
        }
    }

    self->count = kept;
}

unsigned schedule_last_episode(const struct schedule *self) {
    int first = 0;
    for (int i = 0; i < self->count; i++) {
        if (self->fault[i].moment == MOMENT_SETTLED)
            first = i;
    }

    return schedule_first(self->count) & ~schedule_first(first);
}
