/* Timer estimation.  A timeout is measured only when all nodes have lost the leader, because then
 * the shortest timeout fires first.  The wait after a start is ignored: many programs use a
 * different timer for it. */
#include "core/checker/observed_timers.h"

#include <string.h>

#include "core/base/node.h"
#include "core/base/time.h"
#include "core/election/elect.h"
#include "core/trace/event.h"
#include "core/trace/state.h"

/* Timeouts are commonly drawn between T and 2T, and T is at least three heartbeat intervals. */
enum { TIMEOUT_SPREAD = 2, TIMEOUT_HEARTBEATS = 3 };

static void on_leader_send(struct observed_timers *self, const struct event *event) {
    struct observed_node *leader = &self->node[event->from];
    if (leader->sent_us[event->to] != 0)
        self->heartbeat_us = time_max(self->heartbeat_us, event->t_us - leader->sent_us[event->to]);

    leader->sent_us[event->to] = event->t_us;
}

static void on_non_leader_send(struct observed_timers *self, const struct state *state,
                               const struct event *event) {
    struct observed_node *node = &self->node[event->from];
    if (!node->timer_fired || node->leader_contact_us == 0)
        return;

    const int64_t waited_us = event->t_us - node->leader_contact_us;
    node->leader_contact_us = 0;
    if (set_is_empty(state_claimants(state)) &&
        (self->election_timeout_us == 0 || waited_us < self->election_timeout_us))
        self->election_timeout_us = waited_us;
}

void observed_timers_handle_event(struct observed_timers *self, const struct state *state,
                                  struct node_set healthy, const struct event *event) {
    if (event->kind == EVENT_SEND)
        self->last_id = event->id;

    if (event->kind == EVENT_SEND && state->node[event->from].role == ROLE_LEADER) {
        on_leader_send(self, event);
    } else if (event->kind == EVENT_SEND) {
        on_non_leader_send(self, state, event);
    } else if (event->kind == EVENT_DELIVER) {
        const bool is_from_leader = event->id <= self->node[event->from].last_leader_id;
        self->node[event->to].leader_contact_us = is_from_leader ? event->t_us : 0;
        self->node[event->to].timer_fired = false;
    } else if (event->kind == EVENT_ALARM) {
        self->node[event->node].timer_fired = true;
    }

    for (uint8_t i = 0; i < state->cluster.node_count; i++) {
        struct observed_node *node = &self->node[i];
        const bool leads = state->node[i].role == ROLE_LEADER;

        /* This includes its first heartbeats, which it sends before it reports its role. */
        if (leads)
            node->last_leader_id = self->last_id;
        if (!set_has(healthy, i) || leads)
            node->leader_contact_us = 0;
        if (!set_has(healthy, i) || !leads)
            memset(node->sent_us, 0, sizeof node->sent_us);
    }
}

bool observed_timers_tolerate_round_trip(const struct observed_timers *self,
                                         int64_t round_trip_us) {
    const int64_t by_spread_us = self->election_timeout_us / TIMEOUT_SPREAD;
    const int64_t by_heartbeats_us =
        time_min(TIMEOUT_HEARTBEATS * self->heartbeat_us, self->election_timeout_us);

    return round_trip_us < by_spread_us &&
           self->heartbeat_us + round_trip_us < time_max(by_spread_us, by_heartbeats_us);
}
