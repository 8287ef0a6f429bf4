/* Who votes and who can lead, from the setting, the nodes' views and their roles.
 *
 * The rule for a change is the one that makes it safe in Raft, seen from outside: the new list has
 * a majority that goes by it, and the old list has none left that does not.  A leader in a minority
 * that shortens its list meets the first half at most, so the others still owe a leader. */
#include "core/trace/voters.h"

#include <stddef.h>

#include "core/base/macros.h"
#include "core/base/node.h"
#include "core/base/text.h"
#include "core/trace/event.h"
#include "core/trace/kinds.h"

enum standing standing_after(enum standing before, const char *role) {
    static const struct {
        const char *role;
        enum standing standing;
    } words[] = {
        { "witness", STANDING_WITNESS },    { "arbiter", STANDING_WITNESS },
        { "store", STANDING_STORE },        { "learner", STANDING_NON_VOTER },
        { "observer", STANDING_NON_VOTER }, { "monitor", STANDING_NON_VOTER },
        { "removed", STANDING_NON_VOTER },  { ROLE_NAME_STORE_LEADER, STANDING_STORE },
        { "spare", STANDING_NON_VOTER },
    };
    if (role_is_unanswered(role))
        return before;

    for (size_t i = 0; i < COUNT_OF(words); i++) {
        if (text_equal(role, words[i].role))
            return words[i].standing;
    }

    return STANDING_FULL;
}

/* ---- questions ---- */

static bool is_majority_of(struct node_set list, struct node_set votes) {
    return 2 * set_count(set_and(votes, list)) > set_count(list);
}

bool voters_are_told(const struct voters *self) {
    return !set_is_empty(self->list) || !set_equal(self->with[STANDING_FULL], set_all(self->nodes));
}

struct node_set voters_now(const struct voters *self) {
    if (!set_is_empty(self->list))
        return self->list;

    const struct node_set stores = self->with[STANDING_STORE], all = set_all(self->nodes);
    if (!set_is_empty(stores))
        return stores;

    /* A cluster does not get rid of its duties by having every node call itself a learner. */
    const struct node_set voters = set_minus(all, self->with[STANDING_NON_VOTER]);
    return set_is_empty(voters) ? all : voters;
}

struct node_set voters_electable(const struct voters *self) {
    const struct node_set voters = voters_now(self), full = self->with[STANDING_FULL];
    if (!set_is_empty(set_and(voters, full)))
        return set_and(voters, full);
    return set_is_empty(full) ? voters : full;
}

struct node_set voters_proposers(const struct voters *self) {
    const struct voter_view settled = { .voters = self->list };
    struct node_set found = SET_EMPTY;
    for (uint8_t i = 0; i < self->nodes; i++) {
        if (!set_is_empty(self->view[i].voters) && !voter_view_equal(self->view[i], settled))
            found = set_with(found, i);
    }

    return set_minus(found, self->outdated);
}

struct node_set voters_counted_by(const struct voters *self, uint8_t node, struct node_set votes) {
    const struct voter_view view = self->view[node];
    if (set_is_empty(view.voters))
        return voters_now(self);
    return !set_is_empty(view.next) && is_majority_of(view.voters, votes) ? view.next : view.voters;
}

bool voters_satisfy(const struct voters *self, uint8_t node, struct node_set votes) {
    return is_majority_of(voters_counted_by(self, node, votes), votes);
}

/* Do all links within the group work, and is it a majority for each proposer in it? */
static bool is_united(const struct voters *self, struct node_set group, struct node_set proposers,
                      const struct node_set blocked[]) {
    for (uint8_t i = 0; i < self->nodes; i++) {
        if (!set_has(group, i))
            continue;
        if (!set_is_empty(set_and(blocked[i], group)))
            return false;
        if (set_has(proposers, i) && !voters_satisfy(self, i, group))
            return false;
    }

    return true;
}

bool voters_can_elect(const struct voters *self, struct node_set awake,
                      const struct node_set blocked[]) {
    const struct node_set voters = voters_now(self), electable = voters_electable(self);
    const struct node_set proposers = voters_proposers(self);
    if (!is_majority_of(voters, awake))
        return false;

    /* This visits every subset of the awake nodes, all of them first. */
    for (struct node_set group = awake; !set_is_empty(group);
         group.bits = (uint16_t)((group.bits - 1) & awake.bits)) {
        if (is_majority_of(voters, group) && !set_is_empty(set_and(group, electable)) &&
            is_united(self, group, proposers, blocked))
            return true;
    }

    return false;
}

/* ---- changes ---- */

void voters_init(struct voters *self, uint8_t nodes, struct node_set given) {
    *self = (struct voters){ .nodes = nodes, .given = given, .list = given };
    self->with[STANDING_FULL] = set_all(nodes);
}

void voters_take_kinds(struct voters *self, const struct kinds *kinds) {
    self->kinds = *kinds;
    for (uint8_t node = 0; node < self->nodes; node++)
        voters_take_role(self, node, kind_words[kinds_of_node(kinds, node)]);
}

/* Returns the standing of a node of this kind whose role says nothing about it. */
static enum standing usual_standing(enum kind kind) {
    return kind == KIND_PROXY ? STANDING_NON_VOTER
                              : standing_after(STANDING_FULL, kind_words[kind]);
}

void voters_take_role(struct voters *self, uint8_t node, const char *role) {
    enum standing before = STANDING_FULL;
    while (!set_has(self->with[before], node))
        before++;

    enum standing after = standing_after(before, role);
    if (after == STANDING_FULL && set_has(kinds_non_members(&self->kinds), node))
        after = usual_standing(kinds_of_node(&self->kinds, node));

    self->with[before] = set_without(self->with[before], node);
    self->with[after] = set_with(self->with[after], node);
}

/* Returns the nodes whose view has these voters; with the empty set, those without a view. */
static struct node_set holders_of(const struct voters *self, struct node_set list) {
    struct node_set found = SET_EMPTY;
    for (uint8_t i = 0; i < self->nodes; i++) {
        if (set_equal(self->view[i].voters, list))
            found = set_with(found, i);
    }
    return found;
}

/* Makes the view that most nodes have the list that counts.  In a tie the present one stays. */
static void follow_most(struct voters *self) {
    int most = set_is_empty(self->list) ? 0 : set_count(holders_of(self, self->list));
    for (uint8_t i = 0; i < self->nodes; i++) {
        const struct node_set list = self->view[i].voters;
        if (set_is_empty(list) || set_count(holders_of(self, list)) <= most)
            continue;

        most = set_count(holders_of(self, list));
        self->list = list;
    }
}

void voters_take_view(struct voters *self, uint8_t node, struct voter_view view, bool forms) {
    const struct node_set all = set_all(self->nodes);
    self->view[node] = (struct voter_view){ set_and(view.voters, all), set_and(view.next, all) };
    self->outdated = set_without(self->outdated, node);
    if (!forms)
        return;

    if (set_is_empty(self->given))
        follow_most(self);
    else if (!set_equal(view.voters, self->given))
        self->outdated = set_with(self->outdated, node);
}

void voters_settle(struct voters *self, uint8_t node, struct node_set backers) {
    const struct node_set list = self->view[node].voters, old = voters_now(self);
    if (set_is_empty(list) || set_equal(list, self->list) || set_has(self->outdated, node))
        return;

    const struct node_set sharers =
        set_or(holders_of(self, list), set_and(backers, holders_of(self, SET_EMPTY)));
    /* A node in joint consensus elects nobody without the new voters, either. */
    struct node_set bound = sharers;
    for (uint8_t i = 0; i < self->nodes; i++) {
        if (set_equal(self->view[i].next, list))
            bound = set_with(bound, i);
    }

    if (!is_majority_of(list, sharers) || is_majority_of(old, set_minus(old, bound)))
        return;

    self->outdated = set_minus(set_or(self->outdated, holders_of(self, old)), sharers);
    self->list = list;
}
