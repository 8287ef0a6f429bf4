/* The queue of membership changes.
 *
 * Changes are spaced by the membership delay, so a lease spans at most one change.  Quorums that
 * are one change apart always intersect.
 */
#include "core/election/membership.h"

#include "core/base/node.h"
#include "core/base/require.h"
#include "core/base/time.h"
#include "core/election/rules.h"
#include "core/election/timers.h"

void membership_init(struct membership_manager *self, uint8_t nodes, const struct timers *timers,
                     struct rule_set broken) {
    const bool use_delays = !rule_is_broken(broken, RULE_MEMBERSHIP_DELAY);
    *self = (struct membership_manager){
        .node_count = nodes,
        .members = set_all(nodes),
        .version = 1,
        .changed_us = TIME_DISTANT_PAST,
        .change_delay_us = use_delays ? timers_membership_delay_us(timers) : 0,
        .join_delay_us = use_delays ? timers_join_delay_us(timers) : 0,
    };
}

static void pending_remove(struct membership_manager *self, int index) {
    for (int i = index; i + 1 < self->pending_count; i++)
        self->pending[i] = self->pending[i + 1];
    self->pending_count--;
    self->pending[self->pending_count] = (struct membership_change){};
}

/* Queues a change unless it is a duplicate or a no-op.  Opposite changes for one node cancel
 * out. */
static void queue_change(struct membership_manager *self, struct membership_change change) {
    for (int i = 0; i < self->pending_count; i++) {
        if (self->pending[i].node != change.node)
            continue;
        if (self->pending[i].is_join != change.is_join)
            pending_remove(self, i);
        return;
    }

    if (set_has(self->members, change.node) == change.is_join)
        return;

    /* The queue holds at most one change per node. */
    REQUIRE(self->pending_count < NODES_MAX);
    self->pending[self->pending_count++] = change;
}

void membership_handle_kill(struct membership_manager *self, uint8_t node, int64_t now_us) {
    queue_change(self, (struct membership_change){ node, .is_join = false, .ready_us = now_us });
}

void membership_handle_revive(struct membership_manager *self, uint8_t node, int64_t now_us) {
    queue_change(self, (struct membership_change){ node, .is_join = true,
                                                   .ready_us = now_us + self->join_delay_us });
}

static int64_t earliest_change_us(const struct membership_manager *self) {
    return self->changed_us == TIME_DISTANT_PAST ? TIME_DISTANT_PAST
                                                 : self->changed_us + self->change_delay_us;
}

bool membership_advance(struct membership_manager *self, int64_t now_us) {
    if (now_us < earliest_change_us(self))
        return false;

    for (int i = 0; i < self->pending_count; i++) {
        const struct membership_change change = self->pending[i];
        if (now_us < change.ready_us)
            continue;

        self->members = change.is_join ? set_with(self->members, change.node)
                                       : set_without(self->members, change.node);
        self->version++;
        self->changed_us = now_us;
        pending_remove(self, i);
        return true;
    }

    return false;
}

void membership_record_grant(struct membership_manager *self, uint32_t term) {
    if (term > self->granted_term)
        self->granted_term = term;
}

int64_t membership_next_change_us(const struct membership_manager *self) {
    int64_t ready_us = TIME_NEVER;
    for (int i = 0; i < self->pending_count; i++)
        ready_us = time_min(ready_us, self->pending[i].ready_us);
    return time_max(ready_us, earliest_change_us(self));
}

static struct node_set pending_set(const struct membership_manager *self, bool is_join) {
    struct node_set set = SET_EMPTY;
    for (int i = 0; i < self->pending_count; i++) {
        if (self->pending[i].is_join == is_join)
            set = set_with(set, self->pending[i].node);
    }
    return set;
}

struct node_set membership_joining(const struct membership_manager *self) {
    return pending_set(self, true);
}

struct node_set membership_leaving(const struct membership_manager *self) {
    return pending_set(self, false);
}

struct membership membership_snapshot(const struct membership_manager *self) {
    return (struct membership){
        .members = self->members,
        .absent = set_minus(set_minus(set_all(self->node_count), self->members),
                            membership_joining(self)),
        .granted_term = self->granted_term,
    };
}
