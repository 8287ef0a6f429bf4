/* Checks model states: safety with the trace checker and, for recovery, whether a leader is
 * required and how soon.
 *
 * The trace checker keeps a run's history, but a state must be small.  So a checker is rebuilt from
 * the state before each move, and the history it needs is copied back afterwards: voters,
 * memberships and grants (which node got a lease in which term).
 */
#include "harness/model_checker/state_checker.h"

#include <string.h>

#include "harness/model_checker/explore_config.h"
#include "harness/model_checker/explore_state.h"
#include "harness/model_checker/moves.h"
#include "core/base/node.h"
#include "core/base/time.h"
#include "core/election/membership.h"
#include "core/election/cluster_config.h"
#include "core/election/elect.h"
#include "core/election/message.h"
#include "core/election/quorum.h"
#include "core/election/rules.h"
#include "core/election/timers.h"
#include "core/checker/safety_checker.h"
#include "core/checker/term_set.h"
#include "core/checker/violations.h"
#include "core/network/node_clock.h"
#include "core/trace/property.h"
#include "runtime/session/subject_builtin.h"

/* Returns true if the node holds an unexpired lease by its own clock.  A down node is a
 * follower. */
static bool holds_lease(const struct explore_state *state, uint8_t node) {
    return elect_is_leader(&state->node[node].elect, local_us(state, node));
}

/* ---- safety ---- */

/* Records that an existing heartbeat was sent by its origin, as the known-leader invariant
 * requires.  explore_forges_heartbeat() verifies this for every step. */
static void restore_heartbeat(struct safety_checker *checker, const struct message *message) {
    if (message->kind != MESSAGE_HEARTBEAT)
        return;
    term_set_add(&checker->node[message->origin].heartbeat_terms, message->term);
}

void state_checker_restore(struct safety_checker *checker, const struct explore_state *state) {
    const struct cluster_config *config = &state->config->cluster;
    const struct grants *grants = &state->grants;
    const bool uses_active_list = config->policy == QUORUM_ACTIVE;
    /* Clear only the part of the checker that a ring of this size uses.  Without an active list,
     * all nodes are members and the membership stays at its first version. */
    memset(checker, 0, safety_checker_bytes(config->node_count));
    checker->node_count = config->node_count;
    checker->policy = config->policy;
    checker->members = uses_active_list ? state->active_list.members : set_all(config->node_count);
    checker->membership_version = uses_active_list ? state->active_list.version : 1;
    checker->granted_term = grants->highest_term;
    checker->granted_node = grants->highest_node;

    /* A node writes as soon as it is granted a lease, so the fence is at least its term. */
    checker->fence_node = grants->highest_node;
    checker->fence_token = state->fence.highest_token > grants->highest_term
                               ? state->fence.highest_token
                               : grants->highest_term;

    for (uint8_t at = 0; at < config->node_count; at++) {
        const struct explore_node *node = &state->node[at];
        const struct elect *elect = &node->elect;
        struct safety_checker_node *checked_node = &checker->node[at];
        checked_node->term = elect->hard_state.term;
        checked_node->vote = elect->hard_state.voted_for;
        checked_node->last_voted_for = elect->hard_state.voted_for;
        checked_node->vote_until_us = node_clock_to_cluster(&node->clock, elect->vote_until_us);
        checked_node->members = node->members;
        checked_node->lease_until_us = TIME_DISTANT_PAST;

        if (holds_lease(state, at)) {
            checked_node->lease_until_us =
                node_clock_to_cluster(&node->clock, elect->lease_until_us);
            checked_node->lease_term = elect->lease_term;
        }

        if (node->has_pending_write)
            term_set_add(&checked_node->write_terms, node->write_term);
        for (uint8_t voter = 0; node->voters.bits >> voter != 0; voter++) {
            if (!set_has(node->voters, voter))
                continue;
            term_set_add(&checker->node[voter].vote_terms[at], elect->hard_state.term);
        }

        for (int i = 0; i < elect->pending_hop_count; i++)
            restore_heartbeat(checker, &elect->pending_hops[i].message);
    }

    for (int i = 0; i < state->inflight_count; i++)
        restore_heartbeat(checker, &state->inflight[i].message);
    for (int i = 0; i < grants->count; i++)
        term_set_add(&checker->node[grants->items[i].node].led_terms, grants->items[i].term);
}

/* Returns true if a node other than `node` can still be granted this term or an older one. */
static bool is_term_contestable(const struct explore_state *state, uint32_t term, uint8_t node) {
    const struct cluster_config *config = &state->config->cluster;
    /* With either of these rules broken, a node's term may decrease. */
    if (rule_is_broken(config->broken_rules, RULE_STABLE_STORAGE))
        return true;
    if (rule_is_broken(config->broken_rules, RULE_TERM_ORDER))
        return true;

    for (uint8_t i = 0; i < config->node_count; i++) {
        const struct elect *elect = &state->node[i].elect;
        /* A follower can only be elected in a later term than its own. */
        const uint32_t lowest = elect->hard_state.term + (elect->role == ROLE_FOLLOWER ? 1 : 0);
        if (i != node && lowest <= term)
            return true;
    }

    return false;
}

static void save_history(const struct safety_checker *checker, struct explore_state *state) {
    struct grants *grants = &state->grants;
    grants->count = 0;
    for (uint8_t at = 0; at < checker->node_count; at++) {
        struct explore_node *node = &state->node[at];
        const struct elect *elect = &node->elect;
        /* Only a valid lease has a membership, and only a candidate or leader has voters.  Clearing
         * the rest merges more states. */
        node->members = holds_lease(state, at) ? checker->node[at].members : SET_EMPTY;
        node->voters = SET_EMPTY;

        for (uint8_t i = 0; elect->role != ROLE_FOLLOWER && i < checker->node_count; i++) {
            if (!term_set_has(&checker->node[i].vote_terms[at], elect->hard_state.term))
                continue;
            node->voters = set_with(node->voters, i);
        }

        /* Discard a grant once nothing can conflict with it, but not while its leader may renew it,
         * since a renewal is not a new grant. */
        const struct term_set led = checker->node[at].led_terms;

        /* Bit `age` of the mask stands for the term led.top - age. */
        for (uint32_t age = 0; age < 64 && led.mask >> age != 0; age++) {
            const uint32_t term = led.top - age;
            const bool renews = elect->role == ROLE_LEADER && elect->hard_state.term == term;
            if ((led.mask >> age & 1) == 0 || !(renews || is_term_contestable(state, term, at)))
                continue;

            state->has_overflowed |= grants->count == GRANTS_MAX;
            if (state->has_overflowed)
                return;

            grants->items[grants->count].term = term;
            grants->items[grants->count++].node = at;
        }
    }

    /* The highest grant, too, is kept only while another node could conflict with it.  Without a
     * quorum policy, grants need not come in the order of their terms. */
    const bool is_contestable =
        checker->policy != QUORUM_NONE &&
        is_term_contestable(state, checker->granted_term, checker->granted_node);
    grants->highest_term = is_contestable ? checker->granted_term : 0;
    grants->highest_node = is_contestable ? checker->granted_node : NODE_NONE;
}

bool state_checker_check_move(struct safety_checker *checker, struct explore_state *state,
                              const struct move_log *log, struct violation *out) {
    struct violations found;
    found.count = 0;
    for (int i = 0; i < log->count; i++)
        safety_checker_handle_event(checker, &log->event[i], &found);
    if (log->has_forged_heartbeat) {
        found.now_us = state->now_us;
        violations_add(&found, PROPERTY_KNOWN_LEADER,
                       "a node forwards a heartbeat that its leader never sent");
    }

    save_history(checker, state);
    for (int i = 0; i < found.count; i++) {
        if (!explore_checks_property(state->config, found.items[i].property))
            continue;
        if (!property_applies(found.items[i].property, &subject_builtin,
                              state->config->cluster.policy))
            continue;
        *out = found.items[i];
        return true;
    }

    return false;
}

/* ---- liveness ---- */

/* Returns the running nodes that are connected to `node` if they are cleanly partitioned from all
 * other running nodes, or else the empty set. */
static struct node_set component_of(const struct explore_state *state, struct node_set running,
                                    uint8_t node) {
    const struct node_set component = set_minus(running, state->blocked[node]);
    /* Every node inside must reach exactly the component, and no node outside may reach into it. */
    for (uint8_t i = 0; i < state->config->cluster.node_count; i++) {
        if (!set_has(running, i))
            continue;

        const struct node_set reached = set_minus(running, state->blocked[i]);
        const bool inside = set_has(component, i);
        if (inside && !set_equal(reached, component))
            return SET_EMPTY;
        if (!inside && !set_is_empty(set_intersect(reached, component)))
            return SET_EMPTY;
    }

    return component;
}

static bool is_leader_acknowledged(const struct explore_state *state, uint8_t leader,
                                   struct node_set among) {
    for (uint8_t i = 0; i < state->config->cluster.node_count; i++) {
        if (!set_has(among, i))
            continue;
        if (!elect_accepts_leader(&state->node[i].elect, leader, local_us(state, i)))
            return false;
    }

    return true;
}

enum agreement state_checker_agreement(const struct explore_state *state) {
    const enum quorum_policy policy = state->config->cluster.policy;
    const uint8_t nodes = state->config->cluster.node_count;
    struct node_set members = set_all(nodes), running = SET_EMPTY, leaders = SET_EMPTY;
    if (policy == QUORUM_ACTIVE) { /* the list as it will be after its pending changes */
        members = set_minus(state->active_list.members, membership_leaving(&state->active_list));
        members = set_union(members, membership_joining(&state->active_list));
    }

    for (uint8_t i = 0; i < nodes; i++) {
        if (state->node[i].status == EXPLORE_NODE_UP)
            running = set_with(running, i);
        if (holds_lease(state, i))
            leaders = set_with(leaders, i);
    }

    /* The first component with a quorum of the members decides.  It must contain its leader. */
    for (uint8_t i = 0; i < nodes; i++) {
        const struct node_set component =
            set_has(running, i) ? component_of(state, running, i) : SET_EMPTY;
        if (set_is_empty(component) || !quorum_reached(policy, nodes, members, component))
            continue;

        for (uint8_t leader = 0; leader < nodes; leader++) {
            if (!set_has(set_intersect(component, leaders), leader))
                continue;
            if (is_leader_acknowledged(state, leader, component))
                return AGREEMENT_REACHED;
        }

        return AGREEMENT_MISSING;
    }

    /* A leader is required only if a quorum of running nodes is connected in both directions. */
    if (!quorum_is_connected(policy, nodes, members, running, state->blocked))
        return AGREEMENT_NOT_REQUIRED;

    return set_is_empty(leaders) ? LEADER_MISSING : LEADER_PRESENT;
}

/* Returns true if a leader that all nodes acknowledge has just resigned, and nothing else is
 * pending. */
static bool is_handing_over(const struct explore_state *state) {
    const struct cluster_config *config = &state->config->cluster;
    const struct inflight_message *flight = &state->inflight[0];
    const struct message *release = &flight->message;
    if (state->inflight_count != 1 || flight->is_late)
        return false;
    /* The only message must be the resigned leader's resignation, on its first hop. */
    if (release->kind != MESSAGE_RESIGNATION || release->from != release->origin)
        return false;
    if (flight->to != config->next[release->origin])
        return false; /* not the first attempt */
    for (uint8_t i = 0; i < config->node_count; i++) {
        const struct explore_node *node = &state->node[i];
        if (node->status != EXPLORE_NODE_UP || !set_is_empty(state->blocked[i]))
            return false;
        /* The only pending hop must be that of the resignation. */
        if (node->elect.pending_hop_count != (i == release->origin ? 1 : 0))
            return false;
    }

    return is_leader_acknowledged(state, release->origin, set_all(config->node_count));
}

int state_checker_recovery_ticks(const struct explore_state *state) {
    const struct timers *timers = &state->config->cluster.timers;
    const int64_t tick_us = state->config->tick_us, slow = PPM_PER_ONE - timers->drift_ppm;
    int64_t bound_us =
        is_handing_over(state) ? timers_handover_us(timers) : timers_recovery_us(timers);

    const struct node_set all = set_all(state->config->cluster.node_count);
    /* As in a trace, cuts that do not partition the ring cleanly may split the vote once.  Only
     * cuts of single links (BOUND_CUTS) can do that. */
    if (state->config->bound[BOUND_CUTS] > 0 && set_is_empty(component_of(state, all, 0)))
        bound_us = timers_partial_partition_recovery_us(timers);
    if (state->config->cluster.policy == QUORUM_ACTIVE) { /* the list may still have to change */
        bound_us += state->active_list.pending_count * timers_membership_delay_us(timers);
        if (!set_is_empty(membership_joining(&state->active_list)))
            bound_us += timers_join_delay_us(timers);
    }

    /* The slowest clock counts `slow` microseconds in a million.  Both divisions round up. */
    bound_us = (bound_us * PPM_PER_ONE + slow - 1) / slow;
    return (int)((bound_us + tick_us - 1) / tick_us);
}
