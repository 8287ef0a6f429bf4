#include "explore/judging.h"

#include <string.h>

/* ---- what can still matter ---------------------------------------------------------- */

/* A broken rule may let a node fall to an older term: then nothing of the past is forgotten. */
static bool terms_may_fall(const struct explore_config *config) {
    return rule_broken(config->elect.broken, RULE_STABLE_STORAGE) ||
           rule_broken(config->elect.broken, RULE_TERM_ORDER);
}

/* Can anybody but the node still be granted this term, or an older one?  Who is not elected yet
 * will be in a later term than its own. */
static bool is_term_open(const struct explore_state *state, uint32_t term, uint8_t node) {
    if (terms_may_fall(state->config)) return true;
    for (uint8_t i = 0; i < state->config->elect.nodes; i++) {
        const struct elect *elect = &state->node[i].elect;
        const uint32_t least = elect->stable.term + (elect->role == ROLE_FOLLOWER ? 1 : 0);
        if (i != node && least <= term) return true;
    }
    return false;
}

static bool holds_lease(const struct explore_state *state, uint8_t node) {
    return state->node[node].life != LIFE_DOWN &&
           elect_leads(&state->node[node].elect, explore_local_us(state, node));
}

/* ---- before a move --------------------------------------------------------------------- */

/* A token that exists was sent by its origin: explore_forges() holds every step to that. */
static void resume_token(struct judge_safety *judge, const struct message *message) {
    if (message->kind == MESSAGE_LEADER) {
        term_set_add(&judge->node[message->origin].announced, message->term);
    }
}

static void resume_node(struct judge_safety *judge, const struct explore_state *state, uint8_t at) {
    const struct explore_node *node = &state->node[at];
    const struct elect *elect = &node->elect;
    struct judged_node *judged = &judge->node[at];
    judged->term = elect->stable.term;
    judged->voted = elect->stable.voted;
    judged->promised_to = elect->stable.voted;
    judged->promise_us = node_clock_cluster(&node->clock, elect->promise_us);
    judged->members = node->members;
    judged->lease_us = TIME_PAST;
    if (holds_lease(state, at)) {
        judged->lease_us = node_clock_cluster(&node->clock, elect->lease_us);
        judged->lease_term = elect->lease_term;
    }
    if (node->holds_write) term_set_add(&judged->worked, node->write_term);
    for (uint8_t signer = 0; signer < judge->nodes; signer++) {
        if (!set_has(node->signers, signer)) continue;
        term_set_add(&judge->node[signer].signed_for[at], elect->stable.term);
    }
    if (node->life == LIFE_DOWN) return;
    for (int i = 0; i < elect->waiting_count; i++) resume_token(judge, &elect->waiting[i].message);
}

void judge_resume(struct judge_safety *judge, const struct explore_state *state) {
    const struct elect_config *config = &state->config->elect;
    const struct grants *grants = &state->grants;
    const bool listed = config->policy == QUORUM_ACTIVE;
    memset(judge, 0, judge_safety_bytes(config->nodes));
    judge->nodes = config->nodes;
    judge->policy = config->policy;
    judge->members = listed ? state->active.members : set_all(config->nodes);
    judge->version = listed ? state->active.version : 1;
    judge->granted_term = grants->highest_term;
    judge->granted_node = grants->highest_node;
    /* whoever is granted a lease writes at once: the greatest number is that of both */
    judge->fence_node = grants->highest_node;
    judge->fence =
        state->fence.highest > grants->highest_term ? state->fence.highest : grants->highest_term;
    for (uint8_t i = 0; i < config->nodes; i++) resume_node(judge, state, i);
    for (int i = 0; i < state->flight_count; i++) resume_token(judge, &state->flight[i].message);
    for (int i = 0; i < grants->count; i++) {
        term_set_add(&judge->node[grants->v[i].node].led, grants->v[i].term);
    }
}

/* ---- after it ----------------------------------------------------------------------------- */

static void keep_node(const struct judge_safety *judge, struct explore_state *state, uint8_t at) {
    struct explore_node *node = &state->node[at];
    node->members = holds_lease(state, at) ? judge->node[at].members : SET_EMPTY;
    node->signers = SET_EMPTY;
    if (node->life == LIFE_DOWN || node->elect.role == ROLE_FOLLOWER) return;
    for (uint8_t signer = 0; signer < judge->nodes; signer++) {
        if (term_set_has(&judge->node[signer].signed_for[at], node->elect.stable.term)) {
            node->signers = set_with(node->signers, signer);
        }
    }
}

/* A grant that nobody can clash with is forgotten; but not while its leader may renew it, for that
 * is no new grant. */
static bool is_grant_open(const struct explore_state *state, uint32_t term, uint8_t node) {
    const struct explore_node *leader = &state->node[node];
    return is_term_open(state, term, node) ||
           (leader->life != LIFE_DOWN && leader->elect.role == ROLE_LEADER &&
            leader->elect.stable.term == term);
}

static void keep_grants(const struct judge_safety *judge, struct explore_state *state) {
    struct grants *grants = &state->grants;
    grants->count = 0;
    for (uint8_t node = 0; node < judge->nodes; node++) {
        const struct term_set led = judge->node[node].led;
        for (uint32_t back = 0; back < 64 && led.mask >> back != 0; back++) {
            if ((led.mask >> back & 1) == 0) continue;
            if (!is_grant_open(state, led.top - back, node)) continue;
            if (grants->count == GRANTS_MAX) {
                state->overflow = true;
                return;
            }
            grants->v[grants->count].term = led.top - back;
            grants->v[grants->count++].node = node;
        }
    }
    grants->highest_term = judge->granted_term;
    grants->highest_node = judge->granted_node;
    if (judge->policy == QUORUM_NONE ||
        !is_term_open(state, judge->granted_term, judge->granted_node)) {
        grants->highest_term = 0;
        grants->highest_node = NODE_NONE;
    }
}

int judge_move(struct judge_safety *judge, struct explore_state *state, const struct move_log *log,
               struct violation out[VIOLATIONS_MAX]) {
    struct violations found;
    int kept = 0;
    found.count = 0;
    for (int i = 0; i < log->count; i++) judge_safety_event(judge, &log->event[i], &found);
    if (log->forged) {
        found.t_us = state->now_us;
        violations_add(&found, PROPERTY_S6,
                       "a node passes on a heartbeat that its leader has not sent");
    }
    for (uint8_t i = 0; i < judge->nodes; i++) keep_node(judge, state, i);
    keep_grants(judge, state);
    for (int i = 0; i < found.count; i++) {
        if ((state->config->properties >> found.v[i].property & 1) == 0) continue;
        if (!property_applies(found.v[i].property, &state->config->elect)) continue;
        out[kept++] = found.v[i];
    }
    return kept;
}

/* ---- agreement ------------------------------------------------------------------------------ */

/* The awake nodes that reach `node` and are reached by it, if they are cut off cleanly from all
 * other awake nodes; else nobody. */
static struct node_set island_of(const struct explore_state *state, struct node_set awake,
                                 uint8_t node) {
    const struct node_set island = set_minus(awake, state->blocked[node]);
    for (uint8_t i = 0; i < EXPLORE_NODES_MAX; i++) {
        if (!set_has(awake, i)) continue;
        const struct node_set reached = set_minus(awake, state->blocked[i]);
        const bool inside = set_has(island, i);
        if (inside && !set_equal(reached, island)) return SET_EMPTY;
        if (!inside && !set_is_empty(set_and(reached, island))) return SET_EMPTY;
    }
    return island;
}

static bool is_acknowledged(const struct explore_state *state, uint8_t leader,
                            struct node_set among) {
    for (uint8_t i = 0; i < EXPLORE_NODES_MAX; i++) {
        if (!set_has(among, i)) continue;
        if (!elect_acknowledges(&state->node[i].elect, leader, explore_local_us(state, i))) {
            return false;
        }
    }
    return true;
}

enum agreement explore_agreement(const struct explore_state *state) {
    const enum quorum_policy policy = state->config->elect.policy;
    const uint8_t nodes = state->config->elect.nodes;
    struct node_set members = set_all(nodes); /* once the list has changed as it will */
    struct node_set awake = SET_EMPTY, leaders = SET_EMPTY, island = SET_EMPTY;
    if (policy == QUORUM_ACTIVE) {
        members = set_minus(state->active.members, active_leaving(&state->active));
        members = set_or(members, active_joining(&state->active));
    }
    for (uint8_t i = 0; i < nodes; i++) {
        if (state->node[i].life == LIFE_UP) awake = set_with(awake, i);
        if (holds_lease(state, i)) leaders = set_with(leaders, i);
    }
    for (uint8_t i = 0; i < nodes && set_is_empty(island); i++) {
        if (!set_has(awake, i)) continue;
        const struct node_set candidate = island_of(state, awake, i);
        if (quorum_holds(policy, nodes, members, candidate)) island = candidate;
    }
    if (set_is_empty(island)) {
        if (!quorum_is_connected(policy, nodes, members, awake, state->blocked)) {
            return AGREEMENT_NOT_OWED;
        }
        return set_is_empty(leaders) ? LEADER_MISSING : LEADER_PRESENT;
    }
    for (uint8_t i = 0; i < nodes; i++) {
        if (set_has(set_and(island, leaders), i) && is_acknowledged(state, i, island)) {
            return AGREEMENT_REACHED;
        }
    }
    return AGREEMENT_MISSING;
}

/* Has a leader that all acknowledge just resigned, and nothing else goes on? */
static bool is_handing_over(const struct explore_state *state) {
    const struct elect_config *config = &state->config->elect;
    const struct flight *flight = &state->flight[0];
    const struct message *release = &flight->message;
    if (state->flight_count != 1 || flight->late) return false;
    if (release->kind != MESSAGE_RELEASE || release->from != release->origin) return false;
    if (flight->to != config->next[release->origin]) return false; /* the first try */
    for (uint8_t i = 0; i < config->nodes; i++) {
        const struct explore_node *node = &state->node[i];
        const bool resigned = i == release->origin;
        if (node->life != LIFE_UP || !set_is_empty(state->blocked[i])) return false;
        if (node->elect.waiting_count != (resigned ? 1 : 0)) return false;
        if (!elect_acknowledges(&node->elect, release->origin, explore_local_us(state, i))) {
            return false;
        }
    }
    return true;
}

int explore_bound_ticks(const struct explore_state *state) {
    const struct timers *t = &state->config->elect.timers;
    const int64_t tick_us = state->config->tick_us, slow = PPM_PER_ONE - t->drift_ppm;
    int64_t bound_us = is_handing_over(state) ? timers_hand_over_us(t) : timers_recovery_us(t);
    if (state->config->elect.policy == QUORUM_ACTIVE) {
        bound_us += state->active.pending_count * timers_hold_off_us(t);
        if (!set_is_empty(active_joining(&state->active))) bound_us += timers_join_us(t);
    }
    bound_us = (bound_us * PPM_PER_ONE + slow - 1) / slow;
    return (int)((bound_us + tick_us - 1) / tick_us);
}
