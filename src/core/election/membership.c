/* The membership: the nodes that count for a quorum under the policy `active`.
 *
 * A killed node leaves and a revived node joins, but not at once.  Each change waits in the queue
 * `pending` until it is ready and the membership delay, the least time between two changes, is
 * over.  So a lease spans at most one change, and quorums that are one change apart have a node in
 * common.
 */
#include "core/election/membership.h"

#include "core/base/node.h"
#include "core/base/require.h"
#include "core/base/time.h"
#include "core/election/rules.h"
#include "core/election/timers.h"

void active_init(struct active *self, uint8_t nodes, const struct timers *timers,
                 struct rule_set broken) {
    const bool hold = !rule_broken(broken, RULE_MEMBERSHIP_DELAY);
    *self = (struct active){
        .nodes = nodes,
        .members = set_all(nodes),
        .version = 1,
        .changed_us = TIME_PAST,
        .delay_us = hold ? timers_membership_delay_us(timers) : 0,
        .join_us = hold ? timers_join_us(timers) : 0,
    };
}

/* Takes the change at index `at` out of the queue, and zeroes the entry that becomes free. */
static void pending_remove(struct active *self, int at) {
    for (int i = at; i + 1 < self->pending_count; i++)
        self->pending[i] = self->pending[i + 1];
    self->pending_count--;
    self->pending[self->pending_count] = (struct active_change){ 0 };
}

/* Queues a change, unless it is queued already or would change nothing.  If the opposite change
 * for that node is still queued, the two cancel each other. */
static void request(struct active *self, struct active_change change) {
    for (int i = 0; i < self->pending_count; i++) {
        if (self->pending[i].node != change.node)
            continue;
        if (self->pending[i].join != change.join)
            pending_remove(self, i);
        return;
    }

    if (set_has(self->members, change.node) == change.join)
        return;

    /* The loop above keeps the queue at one change for each node. */
    REQUIRE(self->pending_count < NODES_MAX);
    self->pending[self->pending_count++] = change;
}

void active_killed(struct active *self, uint8_t node, int64_t now_us) {
    request(self, (struct active_change){ node, .join = false, .ready_us = now_us });
}

void active_revived(struct active *self, uint8_t node, int64_t now_us) {
    request(self, (struct active_change){ node, .join = true, .ready_us = now_us + self->join_us });
}

/* Returns the earliest time for the next change; the first one need not wait. */
static int64_t delay_end(const struct active *self) {
    return self->changed_us == TIME_PAST ? TIME_PAST : self->changed_us + self->delay_us;
}

bool active_advance(struct active *self, int64_t now_us) {
    if (now_us < delay_end(self))
        return false;

    for (int i = 0; i < self->pending_count; i++) {
        const struct active_change change = self->pending[i];
        if (now_us < change.ready_us)
            continue;

        self->members = change.join ? set_with(self->members, change.node)
                                    : set_without(self->members, change.node);
        self->version++;
        self->changed_us = now_us;
        pending_remove(self, i);
        return true;
    }

    return false;
}

void active_granted(struct active *self, uint32_t term) {
    if (term > self->granted)
        self->granted = term;
}

int64_t active_next_us(const struct active *self) {
    int64_t ready_us = TIME_NEVER;
    for (int i = 0; i < self->pending_count; i++)
        ready_us = time_min(ready_us, self->pending[i].ready_us);
    return time_max(ready_us, delay_end(self));
}

/* Returns the nodes that wait to join or, if `join` is false, to leave. */
static struct node_set pending_set(const struct active *self, bool join) {
    struct node_set set = SET_EMPTY;
    for (int i = 0; i < self->pending_count; i++) {
        if (self->pending[i].join == join)
            set = set_with(set, self->pending[i].node);
    }
    return set;
}

struct node_set active_joining(const struct active *self) {
    return pending_set(self, true);
}

struct node_set active_leaving(const struct active *self) {
    return pending_set(self, false);
}

struct membership active_membership(const struct active *self) {
    return (struct membership){
        .members = self->members,
        .absent = set_minus(set_minus(set_all(self->nodes), self->members), active_joining(self)),
        .granted = self->granted,
    };
}
