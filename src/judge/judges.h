/* The judges behind a monitor.  They add what they find to monitor->found.
 *
 * A `_time` function checks deadlines against the state as it was until now.  An `_event` function
 * sees the state after the event.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "base/node.h"
#include "judge/judge_safety.h"
#include "judge/monitor.h"
#include "judge/term_set.h"
#include "judge/unjudged.h"
#include "trace/event.h"
#include "trace/state.h"

/* True also for a term that is too old to be remembered. */
static inline bool term_set_may_have(const struct term_set *self, uint32_t term) {
    return term_set_has(self, term) || (term < self->top && self->top - term >= 64);
}

/* S1 for every kind of node: records that `node` leads `term`.  Returns the other nodes that have
 * led it, or the empty set if this was already recorded. */
struct node_set judge_safety_lead(struct judge_safety *self, uint8_t node, uint32_t term);

/* Sees the state before the event. */
void judge_common_before(struct monitor *m, const struct event *event);
void judge_common_time(struct monitor *m, int64_t now_us);
void judge_common_event(struct monitor *m, const struct event *event);
int64_t judge_common_open_us(const struct monitor *m, int64_t asked_us);

void judge_liveness_init(struct monitor *m);
void judge_liveness_time(struct monitor *m, int64_t now_us);
void judge_liveness_event(struct monitor *m, const struct event *event);

void judge_programs_init(struct monitor *m);
void judge_programs_time(struct monitor *m, int64_t now_us);
void judge_programs_event(struct monitor *m, const struct event *event);
int64_t judge_programs_open_us(const struct monitor *m, int64_t asked_us);
struct unjudged judge_programs_unjudged(const struct monitor *m, int64_t now_us);

void judge_writes(struct monitor *m);
/* Until when to wait for the clients to read back; TIME_PAST: not at all. */
int64_t judge_writes_open_us(const struct state *state);

void judge_logs_event(struct monitor *m, const struct event *event);
struct unjudged judge_logs_unjudged(const struct monitor *m);
