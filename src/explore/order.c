/* The reduction `order of steps`: where the order of steps does not matter, one order is enough.
 *
 * These are persistent sets (Godefroid, Partial-Order Methods for the Verification of Concurrent
 * Systems, LNCS 1032, 1996, chapter 4).  Once no fault is left, no link is cut, and no RELEASE can
 * end a promise, all that can happen within a tick is steps of single nodes and revivals.  Then a
 * set of nodes may go first if one of them has something to do before time passes, and if, until
 * one of them has moved, no step of the others
 *   - gives the set another message to take: links are FIFO, so each link into the set must hold a
 *     message already or stay unused in this tick;
 *   - decides what becomes of a message: the set sends to no dead node outside it, and no node
 *     outside sends to a dead one inside;
 *   - is judged, when a step of the set may be judged too.
 *
 * No state is missed.  Take any path through the rest of the tick.  The set moves on it, or the
 * tick would not end.  Its first move is possible right now, since nothing before it has given the
 * set anything or taken anything away, and making it first changes neither what the others do nor
 * where the path leads.  The rest of the path is one move shorter, and the same holds for it.
 *
 * No violation is missed.  Judged steps keep their order, so the judges see the same sequence of
 * events.  That is needed: when one step ends a lease and another grants one in the same tick, S2
 * is violated only if the grant comes first.  So elections and grants of different nodes are tried
 * in every order.  Agreement on a leader changes only in judged steps and with time, so recoveries
 * take as long as in any other order.
 *
 * Nothing is put off for ever.  A tick has no cycle, because each move uses up something that only
 * time gives back.  A node is revived once, as no kill is left; it stands once (E > 0); it sends a
 * LEADER token once for each of its ELECTION tokens that comes home and for each heartbeat (H > 0);
 * after giving up a hop it waits until a later tick (TH > 0); and each hop brings a token nearer to
 * its origin, where it ends. */
#include "explore/election_model.h"

/* Is nothing left in this tick but steps of nodes, and revivals that change no list? */
static bool is_calm(const struct explore_state *self) {
    const struct explore_config *config = self->config;
    bool dead = false;
    if (!faults_are_spent(self) || config->ticks.hop > 0) return false;
    if (reduce_release_may_come(self)) return false;
    for (int i = 0; i < config->elect.nodes; i++) {
        if (self->node[i].life == LIFE_STALLED || !set_is_empty(self->blocked[i])) return false;
        if (self->node[i].elect.backoff > 0) return false;
        dead |= self->node[i].life == LIFE_DOWN;
    }
    for (int i = 0; i < self->flight_count; i++) {
        /* a slow acknowledgement would raise its receiver's backoff */
        const int64_t age_us = essence_of_flight(self, &self->flight[i]).age * config->unit_us;
        if (self->flight[i].late || age_us > config->elect.timers.hop_timeout_us) return false;
    }
    /* every step reads the active list, so it must not change */
    if (config->elect.policy != QUORUM_ACTIVE) return true;
    return !dead && active_next_us(&self->active) > self->now_us;
}

/* Will the node send a token of its own in this tick, or could it once revived? */
static bool may_start_token(const struct explore_state *state, uint8_t at) {
    const struct elect *elect = &state->node[at].elect;
    if (state->node[at].life == LIFE_DOWN) return elect->stable.voted == NODE_NONE;
    if (elect->role != ROLE_FOLLOWER) return elect->beat_us <= local_us(state, at);
    return elect_stand_deadline(elect, &state->config->elect) <= local_us(state, at);
}

/* Notes where a token may be judged that is on its way to `to`, and may go on to any node.
 *
 * A node that is bound by a promise stays bound until time passes: it signs for no other node
 * (rule 3) and is not elected (rule 2).  With quorum none it may still step down. */
static void note_token(struct dependence *self, const struct explore_state *state,
                       const struct message *message, uint8_t to) {
    for (uint8_t i = 0; i < self->nodes; i++) {
        const struct elect *elect = &state->node[i].elect;
        if (message->kind == MESSAGE_ELECTION && message->origin != i) continue;
        if (state->node[i].life == LIFE_UP && !elect_free(elect, local_us(state, i))) {
            const bool quorum = state->config->elect.policy != QUORUM_NONE;
            if (message->kind == MESSAGE_ELECTION) continue;
            if (quorum && elect->stable.voted != message->origin) continue;
        }
        self->tokens[i] = set_with(self->tokens[i], to);
    }
}

/* Notes which links new tokens may use: the ring's, and those of nodes that ask all directly. */
static void note_links(struct dependence *self, const struct explore_state *state) {
    const struct elect_config *config = &state->config->elect;
    struct node_set askers = SET_EMPTY;
    bool ring = false;
    for (int i = 0; i < state->flight_count; i++) {
        const struct message *message = &state->flight[i].message;
        if (message->direct) askers = set_with(askers, message->origin);
        else ring |= message->kind != MESSAGE_HOPACK;
    }
    for (uint8_t i = 0; i < self->nodes; i++) {
        const struct elect *elect = &state->node[i].elect;
        ring = ring || reduce_hop_is_overdue(state, i);
        if (!may_start_token(state, i)) continue;
        const bool follower = elect->role == ROLE_FOLLOWER;
        const bool asks = config->policy != QUORUM_NONE && state->node[i].life != LIFE_DOWN &&
                          (follower ? elect->stood_us != TIME_PAST : !set_is_empty(elect->answers));
        if (asks) askers = set_with(askers, i);
        ring |= !asks || !follower;
    }
    for (uint8_t i = 0; i < self->nodes; i++) {
        self->sends[i] = set_has(askers, i) ? set_all(self->nodes) : askers;
        if (ring) self->sends[i] = set_with(self->sends[i], config->next[i]);
    }
}

bool order_survey(struct dependence *self, const struct explore_state *state) {
    const struct elect_config *config = &state->config->elect;
    if (!is_calm(state)) return false;
    *self = (struct dependence){ .nodes = config->nodes };
    note_links(self, state);

    for (uint8_t at = 0; at < self->nodes; at++) {
        const struct elect *elect = &state->node[at].elect;
        if (state->node[at].life == LIFE_DOWN) {
            self->dead = set_with(self->dead, at);
            self->judged = set_with(self->judged, at);
            continue;
        }
        if (elect_deadline(elect, config) > local_us(state, at)) continue;
        self->busy = set_with(self->busy, at);
        if (elect->role != ROLE_FOLLOWER) self->judged = set_with(self->judged, at);
        for (int i = 0; i < elect->waiting_count; i++) {
            const struct waiting *hop = &elect->waiting[i];
            if (hop->deadline_us > local_us(state, at)) continue;
            self->overdue = set_with(self->overdue, at);
            self->sends[at] = set_with(self->sends[at], config->next[hop->to]);
            note_token(self, state, &hop->message, config->next[hop->to]);
        }
        /* it may stand, and that token may come home */
        self->tokens[at] = set_or(self->tokens[at], self->sends[at]);
    }

    for (int i = 0; i < state->flight_count; i++) {
        const struct message *message = &state->flight[i].message;
        const uint8_t from = message->from, to = state->flight[i].to;
        self->full[to] = set_with(self->full[to], from);
        if (!set_has(self->dead, to)) self->busy = set_with(self->busy, to);
        if (message->kind == MESSAGE_HOPACK) continue;
        note_token(self, state, message, to);
        /* any other sender takes the acknowledgement at once, and it only ends a wait */
        if (set_has(self->overdue, from)) self->sends[to] = set_with(self->sends[to], from);
    }
    return true;
}

bool order_may_be_judged(const struct dependence *self, struct node_set set) {
    if (!set_is_empty(set_and(self->judged, set))) return true;
    for (uint8_t i = 0; i < self->nodes; i++) {
        if (set_has(set, i) && !set_is_empty(set_and(self->tokens[i], set))) return true;
    }
    return false;
}

/* Do all judged steps of this tick bring the same node nearer to a lease? */
static bool has_one_contender(const struct explore_state *state) {
    struct node_set origins = SET_EMPTY; /* of the tokens that exist, or may */
    for (int i = 0; i < state->flight_count; i++) {
        const struct message *message = &state->flight[i].message;
        if (message->kind != MESSAGE_HOPACK) origins = set_with(origins, message->origin);
    }
    for (uint8_t i = 0; i < state->config->elect.nodes; i++) {
        const struct elect *elect = &state->node[i].elect;
        if (elect->role != ROLE_FOLLOWER || may_start_token(state, i))
            origins = set_with(origins, i);
        for (int k = 0; k < elect->waiting_count; k++) {
            if (elect->waiting[k].deadline_us > local_us(state, i)) continue;
            origins = set_with(origins, elect->waiting[k].message.origin);
        }
    }
    return state->config->elect.policy != QUORUM_NONE && set_count(origins) <= 1;
}

int order_reduce(const struct explore_state *state, struct move *moves, int count) {
    struct dependence order;
    if (count < 2 || !reduces(state->config, REDUCE_ORDER)) return count;
    if (!order_survey(&order, state)) return count;

    /* needs[i]: the nodes that must be in any set with i, at first directly, then transitively */
    struct node_set needs[EXPLORE_NODES_MAX];
    for (uint8_t i = 0; i < order.nodes; i++) {
        needs[i] = set_with(set_and(order.sends[i], order.dead), i);
        for (uint8_t from = 0; from < order.nodes; from++) {
            if (!set_has(order.sends[from], i) || set_has(order.full[i], from)) continue;
            needs[i] = set_with(needs[i], from);
        }
    }
    for (uint8_t via = 0; via < order.nodes; via++) {
        for (uint8_t i = 0; i < order.nodes; i++) {
            if (set_has(needs[i], via)) needs[i] = set_or(needs[i], needs[via]);
        }
    }

    uint8_t mover[MOVES_MAX];
    for (int k = 0; k < count; k++)
        mover[k] = moves[k].kind == MOVE_DELIVER ? state->flight[moves[k].a].to : moves[k].a;
    struct node_set first = set_all(order.nodes);
    int fewest = count;
    for (uint8_t i = 0; i < order.nodes; i++) {
        if (!set_has(order.busy, i)) continue;
        int size = 0;
        for (int k = 0; k < count; k++) size += set_has(needs[i], mover[k]);
        if (size >= fewest) continue;
        const struct node_set others = set_minus(set_all(order.nodes), needs[i]);
        if (order_may_be_judged(&order, needs[i]) && order_may_be_judged(&order, others) &&
            !has_one_contender(state))
            continue;
        fewest = size;
        first = needs[i];
    }

    int kept = 0;
    for (int k = 0; k < count; k++) {
        if (set_has(first, mover[k])) moves[kept++] = moves[k];
    }
    return kept;
}
