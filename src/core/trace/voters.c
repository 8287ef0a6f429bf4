/* Derives the voters from the setting, the nodes' views and their roles.
 *
 * A change is adopted under Raft's safety condition, as seen from outside: a majority of the new
 * list uses it, and the nodes that do not are no majority of the old list.  A minority leader that
 * shrinks its list meets at most the first condition, so the other nodes must still elect a leader.
 */
#include "core/trace/voters.h"

#include <stddef.h>

#include "core/base/macros.h"
#include "core/base/node.h"
#include "core/base/text.h"
#include "core/trace/event.h"
#include "core/trace/kinds.h"

enum voter_status voter_status_from_role(enum voter_status before, const char *role) {
    static const struct {
        const char *role;
        enum voter_status voter_status;
    } roles[] = {
        { "witness", VOTER_STATUS_WITNESS },    { "arbiter", VOTER_STATUS_WITNESS },
        { "store", VOTER_STATUS_STORE },        { "learner", VOTER_STATUS_NON_VOTER },
        { "observer", VOTER_STATUS_NON_VOTER }, { "monitor", VOTER_STATUS_NON_VOTER },
        { "removed", VOTER_STATUS_NON_VOTER },  { ROLE_NAME_STORE_LEADER, VOTER_STATUS_STORE },
        { "spare", VOTER_STATUS_NON_VOTER },
    };
    if (role_is_unresponsive(role))
        return before;

    for (size_t i = 0; i < COUNT_OF(roles); i++) {
        if (text_equal(role, roles[i].role))
            return roles[i].voter_status;
    }

    return VOTER_STATUS_FULL;
}

/* ---- queries ---- */

static bool is_majority_of(struct node_set list, struct node_set votes) {
    return 2 * set_count(set_intersect(votes, list)) > set_count(list);
}

bool voters_are_specified(const struct voters *self) {
    return !set_is_empty(self->effective) ||
           !set_equal(self->by_status[VOTER_STATUS_FULL], set_all(self->node_count));
}

struct node_set voters_current(const struct voters *self) {
    if (!set_is_empty(self->effective))
        return self->effective;

    const struct node_set stores = self->by_status[VOTER_STATUS_STORE],
                          all = set_all(self->node_count);
    if (!set_is_empty(stores))
        return stores;

    /* If every node is a non-voter, count all of them, so that a leader is still required. */
    const struct node_set voters = set_minus(all, self->by_status[VOTER_STATUS_NON_VOTER]);
    return set_is_empty(voters) ? all : voters;
}

struct node_set voters_electable(const struct voters *self) {
    const struct node_set voters = voters_current(self), full = self->by_status[VOTER_STATUS_FULL];
    if (!set_is_empty(set_intersect(voters, full)))
        return set_intersect(voters, full);
    return set_is_empty(full) ? voters : full;
}

struct node_set voters_with_pending_view(const struct voters *self) {
    const struct voter_view settled = { .voters = self->effective };
    struct node_set found = SET_EMPTY;
    for (uint8_t i = 0; i < self->node_count; i++) {
        if (!set_is_empty(self->view[i].voters) && !voter_view_equal(self->view[i], settled))
            found = set_with(found, i);
    }

    return set_minus(found, self->outdated);
}

struct node_set voters_counted_by(const struct voters *self, uint8_t node, struct node_set votes) {
    const struct voter_view view = self->view[node];
    if (set_is_empty(view.voters))
        return voters_current(self);
    return !set_is_empty(view.next) && is_majority_of(view.voters, votes) ? view.next : view.voters;
}

bool voters_is_majority(const struct voters *self, uint8_t node, struct node_set votes) {
    return is_majority_of(voters_counted_by(self, node, votes), votes);
}

/* Returns true if the group is fully connected and is a majority for each proposer in it. */
static bool is_viable_quorum(const struct voters *self, struct node_set group,
                             struct node_set proposers, const struct node_set blocked[]) {
    for (uint8_t i = 0; i < self->node_count; i++) {
        if (!set_has(group, i))
            continue;
        if (!set_is_empty(set_intersect(blocked[i], group)))
            return false;
        if (set_has(proposers, i) && !voters_is_majority(self, i, group))
            return false;
    }

    return true;
}

bool voters_can_elect(const struct voters *self, struct node_set running,
                      const struct node_set blocked[]) {
    const struct node_set voters = voters_current(self), electable = voters_electable(self);
    const struct node_set proposers = voters_with_pending_view(self);
    if (!is_majority_of(voters, running))
        return false;

    /* Visit every subset of the running nodes, starting with the full set. */
    for (struct node_set group = running; !set_is_empty(group);
         group.bits = (uint16_t)((group.bits - 1) & running.bits)) {
        if (is_majority_of(voters, group) && !set_is_empty(set_intersect(group, electable)) &&
            is_viable_quorum(self, group, proposers, blocked))
            return true;
    }

    return false;
}

/* ---- changes ---- */

void voters_init(struct voters *self, uint8_t nodes, struct node_set initial) {
    *self = (struct voters){ .node_count = nodes, .initial = initial, .effective = initial };
    self->by_status[VOTER_STATUS_FULL] = set_all(nodes);
}

void voters_set_kinds(struct voters *self, const struct declared_kinds *kinds) {
    self->kinds = *kinds;
    for (uint8_t node = 0; node < self->node_count; node++)
        voters_set_role(self, node, kind_names[kinds_of_node(kinds, node)]);
}

/* Returns the status of a node of this kind whose role does not determine one. */
static enum voter_status default_status(enum kind kind) {
    return kind == KIND_PROXY ? VOTER_STATUS_NON_VOTER
                              : voter_status_from_role(VOTER_STATUS_FULL, kind_names[kind]);
}

void voters_set_role(struct voters *self, uint8_t node, const char *role) {
    enum voter_status before = VOTER_STATUS_FULL;
    while (!set_has(self->by_status[before], node))
        before++;

    enum voter_status after = voter_status_from_role(before, role);
    if (after == VOTER_STATUS_FULL && set_has(kinds_non_members(&self->kinds), node))
        after = default_status(kinds_of_node(&self->kinds, node));

    self->by_status[before] = set_without(self->by_status[before], node);
    self->by_status[after] = set_with(self->by_status[after], node);
}

/* Returns the nodes whose view has these voters; with the empty set, those without a view. */
static struct node_set nodes_with_view(const struct voters *self, struct node_set list) {
    struct node_set found = SET_EMPTY;
    for (uint8_t i = 0; i < self->node_count; i++) {
        if (set_equal(self->view[i].voters, list))
            found = set_with(found, i);
    }
    return found;
}

/* On a tie, the current list stays. */
static void adopt_most_common_view(struct voters *self) {
    int most =
        set_is_empty(self->effective) ? 0 : set_count(nodes_with_view(self, self->effective));
    for (uint8_t i = 0; i < self->node_count; i++) {
        const struct node_set list = self->view[i].voters;
        if (set_is_empty(list) || set_count(nodes_with_view(self, list)) <= most)
            continue;

        most = set_count(nodes_with_view(self, list));
        self->effective = list;
    }
}

void voters_set_view(struct voters *self, uint8_t node, struct voter_view view, bool is_forming) {
    const struct node_set all = set_all(self->node_count);
    self->view[node] =
        (struct voter_view){ set_intersect(view.voters, all), set_intersect(view.next, all) };
    self->outdated = set_without(self->outdated, node);
    if (!is_forming)
        return;

    if (set_is_empty(self->initial))
        adopt_most_common_view(self);
    else if (!set_equal(view.voters, self->initial))
        self->outdated = set_with(self->outdated, node);
}

void voters_try_adopt(struct voters *self, uint8_t node, struct node_set supporters) {
    const struct node_set list = self->view[node].voters, old = voters_current(self);
    if (set_is_empty(list) || set_equal(list, self->effective) || set_has(self->outdated, node))
        return;

    const struct node_set sharers = set_union(
        nodes_with_view(self, list), set_intersect(supporters, nodes_with_view(self, SET_EMPTY)));
    /* A node in joint consensus cannot elect a leader without the new voters either. */
    struct node_set bound = sharers;
    for (uint8_t i = 0; i < self->node_count; i++) {
        if (set_equal(self->view[i].next, list))
            bound = set_with(bound, i);
    }

    if (!is_majority_of(list, sharers) || is_majority_of(old, set_minus(old, bound)))
        return;

    self->outdated = set_minus(set_union(self->outdated, nodes_with_view(self, old)), sharers);
    self->effective = list;
}
