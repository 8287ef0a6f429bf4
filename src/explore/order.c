#include "explore/order.h"

#include "explore/reduce.h"
#include "explore/normalize.h"

bool order_is_calm(const struct explore_state *self) {
    bool dead = false;
    if (!reduce_faults_are_spent(self) || self->config->delay_ticks > 0) return false;
    if (reduce_release_may_come(self)) return false;
    for (int i = 0; i < self->config->elect.nodes; i++) {
        if (self->node[i].life == LIFE_STALLED || !set_is_empty(self->blocked[i])) return false;
        if (self->node[i].elect.backoff > 0) return false;
        dead = dead || self->node[i].life == LIFE_DOWN;
    }
    for (int i = 0; i < self->flight_count; i++) {
        /* nor may an acknowledgement teach its receiver patience */
        const struct essence essence = essence_of_flight(self, &self->flight[i]);
        const int64_t age_us = essence.age * self->config->unit_us;
        if (self->flight[i].late || age_us > self->config->elect.timers.hop_timeout_us)
            return false;
    }
    /* every step reads the active list: it must not change, nor may a revival change it */
    if (self->config->elect.policy != QUORUM_ACTIVE) return true;
    return !dead && active_next_us(&self->active) > self->now_us;
}

/* ---- who may do what in this tick ------------------------------------------------- */

/* Is nothing judged when this node takes the token?  Who is bound by a promise stays bound to the
 * same node until time passes: it signs for nobody else (rule 3) and is not elected (rule 2).  With
 * quorum none it may still step down. */
static bool is_in_vain(const struct explore_state *state, const struct message *message,
                       uint8_t node) {
    const struct elect *elect = &state->node[node].elect;
    if (message->kind == MESSAGE_ELECTION && message->origin != node) return true;
    if (state->node[node].life != LIFE_UP || elect_free(elect, explore_local_us(state, node))) {
        return false;
    }
    if (message->kind == MESSAGE_ELECTION) return true;
    return state->config->elect.policy != QUORUM_NONE && elect->stable.voted != message->origin;
}

/* The token is under way to a node, or will be once a hop is given up, and may go on to any. */
static void note_token(struct dependence *self, const struct explore_state *state,
                       const struct message *message, uint8_t to) {
    for (uint8_t i = 0; i < self->nodes; i++) {
        if (!is_in_vain(state, message, i)) self->tokens[i] = set_with(self->tokens[i], to);
    }
}

static void note_hops(struct dependence *self, const struct explore_state *state, uint8_t at) {
    const struct elect *elect = &state->node[at].elect;
    for (int i = 0; i < elect->waiting_count; i++) {
        const struct waiting *waiting = &elect->waiting[i];
        if (waiting->deadline_us > explore_local_us(state, at)) continue;
        const uint8_t to = state->config->elect.next[waiting->to];
        self->overdue = set_with(self->overdue, at);
        self->sends[at] = set_with(self->sends[at], to);
        note_token(self, state, &waiting->message, to);
    }
}

/* Will the node send a token of its own in this tick, or could it once revived? */
static bool may_start_token(const struct explore_state *state, uint8_t at) {
    const struct explore_node *node = &state->node[at];
    const struct elect *elect = &node->elect;
    if (node->life == LIFE_DOWN) return elect->stable.voted == NODE_NONE;
    return (elect->role == ROLE_FOLLOWER ? elect_stand_deadline(elect, &state->config->elect)
                                         : elect->beat_us) <= explore_local_us(state, at);
}

/* Does the node send that token to everybody, if at all? */
static bool asks_directly(const struct explore_state *state, uint8_t at) {
    const struct elect *elect = &state->node[at].elect;
    if (state->config->elect.policy == QUORUM_NONE || state->node[at].life == LIFE_DOWN)
        return false;
    return elect->role == ROLE_FOLLOWER ? elect->stood_us != TIME_PAST
                                        : !set_is_empty(elect->answers);
}

/* Can any token go round the ring in this tick? */
static bool is_ring_used(const struct explore_state *state) {
    for (int i = 0; i < state->flight_count; i++) {
        const struct message *message = &state->flight[i].message;
        if (message->kind != MESSAGE_HOPACK && !message->direct) return true;
    }
    for (uint8_t i = 0; i < state->config->elect.nodes; i++) {
        if (state->node[i].life != LIFE_DOWN && reduce_hop_is_overdue(state, i)) return true;
        if (!may_start_token(state, i)) continue;
        if (!asks_directly(state, i) || state->node[i].elect.role != ROLE_FOLLOWER) return true;
    }
    return false;
}

/* The node asks everybody directly in this tick, as often as answers let it, and all may answer. */
static void note_asker(struct dependence *self, uint8_t at) {
    self->sends[at] = set_all(self->nodes);
    for (uint8_t i = 0; i < self->nodes; i++) self->sends[i] = set_with(self->sends[i], at);
}

static void note_node(struct dependence *self, const struct explore_state *state, uint8_t at) {
    const struct explore_node *node = &state->node[at];
    if (node->life == LIFE_DOWN) {
        self->dead = set_with(self->dead, at);
        self->judged = set_with(self->judged, at);
        return;
    }
    if (elect_deadline(&node->elect, &state->config->elect) > explore_local_us(state, at)) return;
    self->busy = set_with(self->busy, at);
    note_hops(self, state, at);
    if (node->elect.role != ROLE_FOLLOWER) self->judged = set_with(self->judged, at);
    /* it may stand, and that token may come home */
    self->tokens[at] = set_or(self->tokens[at], self->sends[at]);
}

void order_survey(struct dependence *self, const struct explore_state *state) {
    const bool ring = is_ring_used(state);
    *self = (struct dependence){ .nodes = state->config->elect.nodes };
    for (uint8_t i = 0; ring && i < self->nodes; i++) {
        self->sends[i] = set_of(state->config->elect.next[i]);
    }
    for (uint8_t i = 0; i < self->nodes; i++) {
        if (may_start_token(state, i) && asks_directly(state, i)) {
            note_asker(self, i);
        }
    }
    for (int i = 0; i < state->flight_count; i++) {
        if (state->flight[i].message.direct) note_asker(self, state->flight[i].message.origin);
    }
    for (uint8_t i = 0; i < self->nodes; i++) note_node(self, state, i);
    for (int i = 0; i < state->flight_count; i++) {
        const struct message *message = &state->flight[i].message;
        const uint8_t to = state->flight[i].to;
        self->full[to] = set_with(self->full[to], message->from);
        if (!set_has(self->dead, to)) self->busy = set_with(self->busy, to);
        if (message->kind == MESSAGE_HOPACK) continue;
        note_token(self, state, message, to);
        /* from anybody else the acknowledgement is taken at once, and only ends a wait */
        if (set_has(self->overdue, message->from)) {
            self->sends[to] = set_with(self->sends[to], message->from);
        }
    }
}

bool order_may_be_judged(const struct dependence *self, struct node_set set) {
    if (!set_is_empty(set_and(self->judged, set))) return true;
    for (uint8_t i = 0; i < self->nodes; i++) {
        if (set_has(set, i) && !set_is_empty(set_and(self->tokens[i], set))) return true;
    }
    return false;
}

/* Do all judged steps of this tick bring one and the same node nearer to a lease? */
static bool is_about_one_leader(const struct explore_state *state) {
    struct node_set about = SET_EMPTY; /* whose tokens there are, or may be */
    for (int i = 0; i < state->flight_count; i++) {
        const struct message *message = &state->flight[i].message;
        if (message->kind != MESSAGE_HOPACK) about = set_with(about, message->origin);
    }
    for (uint8_t i = 0; i < state->config->elect.nodes; i++) {
        const struct elect *elect = &state->node[i].elect;
        if (may_start_token(state, i)) about = set_with(about, i);
        if (state->node[i].life == LIFE_DOWN) continue;
        if (elect->role != ROLE_FOLLOWER) about = set_with(about, i);
        for (int k = 0; k < elect->waiting_count; k++) {
            const struct waiting *waiting = &elect->waiting[k];
            if (waiting->deadline_us > explore_local_us(state, i)) continue;
            about = set_with(about, waiting->message.origin);
        }
    }
    return state->config->elect.policy != QUORUM_NONE && set_count(about) <= 1;
}

/* ---- who goes first ------------------------------------------------------------------ */

/* Whose steps must not come before one of the node's. */
static struct node_set rivals_of(const struct dependence *self, uint8_t node) {
    struct node_set rivals = set_and(self->sends[node], self->dead);
    for (uint8_t i = 0; i < self->nodes; i++) {
        if (!set_has(self->sends[i], node)) continue;
        if (!set_has(self->full[node], i)) rivals = set_with(rivals, i);
    }
    return rivals;
}

/* The smallest set with the node that no rival is outside of. */
static struct node_set close_set(const struct node_set rivals[], uint8_t nodes, uint8_t node) {
    struct node_set set = set_of(node), before = SET_EMPTY;
    while (!set_equal(set, before)) {
        before = set;
        for (uint8_t i = 0; i < nodes; i++) {
            if (set_has(before, i)) set = set_or(set, rivals[i]);
        }
    }
    return set;
}

uint8_t order_mover(const struct explore_state *state, struct move move) {
    return move.kind == MOVE_DELIVER ? state->flight[move.a].to : move.a;
}

static int keep(const struct explore_state *state, struct node_set set, struct move *moves,
                int count) {
    int kept = 0;
    for (int i = 0; i < count; i++) {
        if (set_has(set, order_mover(state, moves[i]))) moves[kept++] = moves[i];
    }
    return kept;
}

int order_choose(const struct explore_state *state, struct move *moves, int count) {
    struct dependence order;
    struct node_set rivals[EXPLORE_NODES_MAX], first = SET_EMPTY;
    uint8_t load[EXPLORE_NODES_MAX] = { 0 };
    if (count < 2 || !explore_reduces(state->config, REDUCE_ORDER) || !order_is_calm(state))
        return count;
    order_survey(&order, state);
    const bool free_order = is_about_one_leader(state);
    for (uint8_t i = 0; i < order.nodes; i++) rivals[i] = rivals_of(&order, i);
    for (int i = 0; i < count; i++) load[order_mover(state, moves[i])]++;
    int fewest = count;
    for (uint8_t i = 0; i < order.nodes; i++) {
        if (!set_has(order.busy, i)) continue;
        const struct node_set set = close_set(rivals, order.nodes, i);
        int sum = 0;
        for (uint8_t k = 0; k < order.nodes; k++) sum += set_has(set, k) ? load[k] : 0;
        if (sum >= fewest) continue;
        if (!free_order && order_may_be_judged(&order, set) &&
            order_may_be_judged(&order, set_minus(set_all(order.nodes), set))) {
            continue;
        }
        fewest = sum;
        first = set;
    }
    return fewest == count ? count : keep(state, first, moves, count);
}
