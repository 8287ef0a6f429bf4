/* Evaluates `agreement`.  This is stricter than state_agreed_leader(): right after a fault all
 * nodes still report the old leader, which must not satisfy an expectation.
 *
 * A silent node never reports its leader.  It is assumed to agree only if it reports a follower
 * role and has had time to find the leader.
 */
#include "core/scenario/agreement.h"

#include <stddef.h>

#include "core/base/macros.h"
#include "core/base/node.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/trace/event.h"
#include "core/trace/state.h"
#include "core/trace/subject.h"

/* Returns the nodes that have to agree. */
static struct node_set relevant_nodes(const struct state *state, struct node_set among) {
    return set_intersect(state_nodes_needing_leader(state, among), state_running(state));
}

struct node_set agreement_reachable_from(const struct state *state, uint8_t leader) {
    const struct node_set running = state_running(state);
    struct node_set reached = set_intersect(running, set_of(leader)), before = SET_EMPTY;
    while (!set_equal(reached, before)) {
        before = reached;
        for (uint8_t node = 0; node < state->cluster.node_count; node++) {
            if (set_has(before, node))
                reached = set_union(reached, set_minus(running, state->cuts.blocked[node]));
        }
    }

    return reached;
}

/* Returns the nodes in `relevant` that do not respond, or are silent and not in a follower role. */
static struct node_set in_non_follower_role(const struct state *state, struct node_set relevant,
                                            int64_t now_us) {
    const struct node_set silent = state_non_reporting(state, now_us);
    struct node_set found = SET_EMPTY;
    for (uint8_t node = 0; node < state->cluster.node_count; node++) {
        const char *role = state->node[node].role_name;
        if (role_is_unresponsive(role) || (set_has(silent, node) && !role_is_follower(role)))
            found = set_with(found, node);
    }

    return set_intersect(found, relevant);
}

int64_t agreement_rejoined_us(const struct state *state, uint8_t node) {
    /* A polled node often reports a follower role as soon as its process starts, so allow it the
     * duration of a failover. */
    const int64_t grace_us = state->subject->is_polled ? state->cluster.timers.vote_timeout_us
                                                       : state_propagation_us(state);
    return time_plus(state->node[node].revived_us, grace_us);
}

/* Returns the silent nodes in `relevant` that were revived too recently to be assumed to agree. */
static struct node_set rejoining_nodes(const struct state *state, struct node_set relevant,
                                       int64_t now_us) {
    struct node_set found = set_intersect(relevant, state_non_reporting(state, now_us));
    for (uint8_t node = 0; node < state->cluster.node_count; node++) {
        if (agreement_rejoined_us(state, node) <= now_us)
            found = set_without(found, node);
    }

    return found;
}

bool agreement_holds(const struct state *state, struct node_set among, int64_t now_us,
                     int64_t *recheck_us) {
    const struct node_set relevant = relevant_nodes(state, among),
                          late = rejoining_nodes(state, relevant, now_us);
    const uint8_t leader = state_leader(state, now_us),
                  named = state_agreed_leader(state, among, now_us);

    *recheck_us = TIME_NEVER;
    if (!set_is_empty(late))
        *recheck_us = agreement_rejoined_us(state, set_first(late));
    else if (leader != NODE_NONE && !set_is_empty(state_non_reporting(state, now_us)) &&
             now_us < state_announced_us(state, leader))
        *recheck_us = state_announced_us(state, leader);

    return named != NODE_NONE && set_is_empty(late) &&
           set_is_empty(set_minus(relevant, agreement_reachable_from(state, named))) &&
           set_is_empty(in_non_follower_role(state, relevant, now_us));
}

void agreement_append_caveat(const struct state *state, struct node_set among, int64_t now_us,
                             struct text *out) {
    const struct node_set relevant = relevant_nodes(state, among);
    const struct node_set silent = set_intersect(relevant, state_non_reporting(state, now_us));
    if (set_is_empty(silent))
        return;

    /* List the nodes, unless all followers are silent. */
    if (set_equal(silent, set_minus(relevant, state_leaders(state, now_us))))
        text_append(out, " (no node reports whom it follows)");
    else
        text_appendf(out, " (not checked, as they do not report whom they follow: %s)",
                     short_set(silent).data);
}

/* Returns the nodes in `relevant` that are not silent and do not follow `leader`. */
static struct node_set dissenting_nodes(const struct state *state, struct node_set relevant,
                                        uint8_t leader, int64_t now_us) {
    struct node_set found = set_minus(relevant, state_non_reporting(state, now_us));
    for (uint8_t node = 0; node < state->cluster.node_count; node++) {
        if (state_is_same_leader_group(state, state_accepted_leader(state, node, now_us), leader))
            found = set_without(found, node);
    }

    return found;
}

void agreement_append_reasons(const struct state *state, struct node_set among, int64_t now_us,
                              struct text *out) {
    const struct node_set relevant = relevant_nodes(state, among);
    const uint8_t leader = state_leader(state, now_us);
    if (set_is_empty(relevant))
        text_append(out, "; none of the relevant nodes is running");
    if (leader == NODE_NONE || state->node[leader].paused)
        return;

    const struct node_set dissenters = dissenting_nodes(state, relevant, leader, now_us);
    const struct node_set unreachable =
        set_minus(set_minus(relevant, dissenters), agreement_reachable_from(state, leader));
    const struct node_set wrong_role = in_non_follower_role(state, relevant, now_us);
    const struct node_set late = set_minus(rejoining_nodes(state, relevant, now_us), wrong_role);
    if (!set_is_empty(dissenters))
        text_appendf(out, "; not acknowledged by %s", short_set(dissenters).data);
    if (!set_is_empty(unreachable))
        text_appendf(out, "; it cannot reach %s", short_set(unreachable).data);

    for (uint8_t node = 0; node < state->cluster.node_count; node++) {
        if (set_has(wrong_role, node))
            text_appendf(out, "; %s is %s", node_name(node), state->node[node].role_name);
    }

    if (!set_is_empty(late)) {
        const uint8_t node = set_first(late);
        text_appendf(
            out, "; %s names no leader, and is assumed to agree only %s after its revival",
            node_name(node),
            short_time(agreement_rejoined_us(state, node) - state->node[node].revived_us).data);
    }
}

struct node_set agreement_dissenting_non_voters(const struct state *state, struct node_set among,
                                                struct node_set named, int64_t now_us) {
    const struct node_set non_voters =
        set_minus(set_intersect(named, state_running(state)), relevant_nodes(state, among));
    const uint8_t leader = state_agreed_leader(state, among, now_us);
    if (leader == NODE_NONE)
        return SET_EMPTY;

    return set_union(dissenting_nodes(state, non_voters, leader, now_us),
                     set_minus(non_voters, agreement_reachable_from(state, leader)));
}

void agreement_append_dissenting_non_voters(const struct state *state, struct node_set among,
                                            struct node_set named, int64_t now_us,
                                            struct text *out) {
    const struct node_set dissenters = agreement_dissenting_non_voters(state, among, named, now_us);
    if (!set_is_empty(dissenters))
        text_appendf(out, "; not followed by %s", short_set(dissenters).data);
}
