/* Who counts, and when votes are enough: quorum policies and the active list. */
#include "election/quorum.h"

#include "base/node.h"
#include "base/require.h"
#include "base/time.h"
#include "election/active.h"
#include "election/rules.h"
#include "election/timers.h"

static struct node_set voters(enum quorum_policy policy, uint8_t nodes, struct node_set members) {
    return policy == QUORUM_ACTIVE ? members : set_all(nodes);
}

bool quorum_holds(enum quorum_policy policy, uint8_t nodes, struct node_set members,
                  struct node_set votes) {
    if (policy == QUORUM_NONE)
        return true;
    const struct node_set entitled = voters(policy, nodes, members);
    return 2 * set_count(set_and(votes, entitled)) > set_count(entitled);
}

/* All `chosen` nodes reach each other, and each of `others` reaches all of them.  Do some of these
 * complete a quorum of `entitled`?  Tries with and without the first one. */
static bool can_become_quorum(struct node_set entitled, const struct node_set blocked[],
                              struct node_set chosen, struct node_set others) {
    if (!quorum_holds(QUORUM_ACTIVE, 0, entitled, set_or(chosen, others)))
        return false;
    if (set_is_empty(others))
        return true;

    const uint8_t first = set_first(others);
    const struct node_set rest = set_without(others, first);
    struct node_set mutual = set_minus(rest, blocked[first]);

    for (uint8_t other = 0; other < NODES_MAX; other++) {
        if (set_has(mutual, other) && set_has(blocked[other], first))
            mutual = set_without(mutual, other);
    }

    return can_become_quorum(entitled, blocked, set_with(chosen, first), mutual) ||
           can_become_quorum(entitled, blocked, chosen, rest);
}

bool quorum_is_connected(enum quorum_policy policy, uint8_t nodes, struct node_set members,
                         struct node_set awake, const struct node_set blocked[]) {
    if (policy == QUORUM_NONE)
        return !set_is_empty(awake);
    return can_become_quorum(voters(policy, nodes, members), blocked, SET_EMPTY, awake);
}

uint8_t quorum_size(enum quorum_policy policy, uint8_t nodes, struct node_set members) {
    if (policy == QUORUM_NONE)
        return 1;
    return (uint8_t)(set_count(voters(policy, nodes, members)) / 2 + 1);
}

/* ---- the active list ------------------------------------------------------------ */

void active_init(struct active *self, uint8_t nodes, const struct timers *timers,
                 struct rule_set broken) {
    const bool hold = !rule_broken(broken, RULE_HOLD_OFF);
    *self = (struct active){
        .nodes = nodes,
        .members = set_all(nodes),
        .version = 1,
        .changed_us = TIME_PAST,
        .hold_off_us = hold ? timers_hold_off_us(timers) : 0,
        .join_us = hold ? timers_join_us(timers) : 0,
    };
}

static void pending_remove(struct active *self, int at) {
    for (int i = at; i + 1 < self->pending_count; i++)
        self->pending[i] = self->pending[i + 1];
    self->pending_count--;
    self->pending[self->pending_count] = (struct active_change){ 0 };
}

/* Queues a change if it is one, or cancels the opposite change that is still queued. */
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

    REQUIRE(self->pending_count < NODES_MAX);
    self->pending[self->pending_count++] = change;
}

void active_killed(struct active *self, uint8_t node, int64_t now_us) {
    request(self, (struct active_change){ node, .join = false, .ready_us = now_us });
}

void active_revived(struct active *self, uint8_t node, int64_t now_us) {
    request(self, (struct active_change){ node, .join = true, .ready_us = now_us + self->join_us });
}

static int64_t hold_off_end(const struct active *self) {
    return self->changed_us == TIME_PAST ? TIME_PAST : self->changed_us + self->hold_off_us;
}

bool active_advance(struct active *self, int64_t now_us) {
    if (now_us < hold_off_end(self))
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
    return time_max(ready_us, hold_off_end(self));
}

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
        .version = self->version,
        .granted = self->granted,
    };
}
