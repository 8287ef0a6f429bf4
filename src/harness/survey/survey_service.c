/* Tracks the lock, the store and the outages of a service during a row. */
#include "harness/survey/survey_service.h"

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/trace/voters.h"
#include "systems/subject/trace/events.h"
#include "systems/subject/trace/system_state.h"

void service_log_init(struct service_log *self) {
    *self =
        (struct service_log){ .moves = { .holder = NODE_NONE, .shortest_interval_us = TIME_NEVER },
                              .store_down_us = TIME_DISTANT_PAST };
}

/* The holder is the instance that most recently began a period of work. */
static void track_moves(struct lock_moves *self, const struct work *work) {
    const struct work_interval *period = work->lock[0].interval;
    if (work_lock_is_intermittent(work, 0)) {
        self->count = 0; /* its instances may alternate */
        return;
    }

    uint8_t holder = 0;
    for (uint8_t i = 1; i < NODES_MAX; i++) {
        if (period[i].first_us > period[holder].first_us)
            holder = i;
    }

    if (self->holder != NODE_NONE && self->holder != holder) {
        const int64_t held_us = period[holder].first_us - self->last_us;
        if (self->count++ > 0) {
            self->shortest_interval_us = time_min(self->shortest_interval_us, held_us);
            self->longest_interval_us = time_max(self->longest_interval_us, held_us);
        }
        self->last_us = period[holder].first_us;
    }
    self->holder = holder;
}

void service_log_update(struct service_log *self, const struct state *state, int64_t now_us) {
    const struct work *work = &system_state(state)->work;
    if (state_store_is_unavailable(state)) {
        self->store_down_us = now_us;
        self->exit_count = 0;
    }

    if (!system_state(state)->has_store || self->closed_us > 0)
        return;
    if (!self->has_fault)
        track_moves(&self->moves, work);

    /* The service is not charged for an outage while the store is down. */
    const struct work_period gap = work_metrics(work, now_us).last_outage;
    const int64_t from_us = time_max(gap.from_us, self->store_down_us);
    const int64_t length_us = gap.from_us + gap.length_us - from_us;
    if (length_us > self->longest_outage.length_us)
        self->longest_outage = (struct work_period){ from_us, length_us };
}

void service_log_record_fault(struct service_log *self, const struct state *state,
                              const struct command *command) {
    self->has_fault = true;
    self->fault_command = command->kind;
    self->lease_us = state_failover_us(state);
    self->store_leaders = system_state(state)->store.leaders;
}

void service_log_record_event(struct service_log *self, const struct state *state,
                              const struct event *event, bool is_repaired) {
    if (set_has(state_store_nodes(state), event->node)) {
        self->is_store_wiped |= state->node[event->node].started_with_empty_disk;
        self->has_store_failed_over |= event->kind == EVENT_ROLE &&
                                       !set_has(self->store_leaders, event->node) &&
                                       text_equal(event->role_name, ROLE_NAME_STORE_LEADER);
    }

    if (is_repaired && system_event_kind(event) == SYSTEM_EVENT_EXIT) {
        self->exit_count++;
        text_copy(self->last_output, sizeof self->last_output, event->custom_text);
    }
}

void service_log_close(struct service_log *self, const struct state *state, int64_t now_us) {
    if (self->closed_us > 0)
        return;

    self->closed_us = now_us;
    self->work = system_state(state)->work;
    self->has_split_brain = state->violation_counts[PROPERTY_SINGLE_LEADER] > 0;
    self->is_split_brain_ongoing = !set_is_empty(work_split_brain_nodes(&self->work, now_us));
}
