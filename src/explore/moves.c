#include "explore/order.h"
#include "explore/normalize.h"
#include "explore/reduce.h"

struct moves {
    const struct explore_state *state;
    struct move *out;
    int count;
};

static void add(struct moves *moves, enum move_kind kind, uint8_t a, uint8_t b) {
    REQUIRE(moves->count < MOVES_MAX);
    moves->out[moves->count++] = (struct move){ .kind = (uint8_t)kind, .a = a, .b = b };
}

/* ---- channels -------------------------------------------------------------------- */

/* Of a channel only the first can arrive; of late messages any, but of equal ones one is enough.
 * Requires a normalized state. */
static bool is_head(const struct explore_state *self, int at) {
    if (at == 0) return true;
    const struct flight *flight = &self->flight[at], *before = &self->flight[at - 1];
    if (flight->late)
        return !before->late || essence_key(self, before) != essence_key(self, flight);
    return before->message.from != flight->message.from || before->to != flight->to;
}

/* The acknowledgement of a token that arrives would never be under way: losing it, or holding it
 * back, is then a move of its own. */
static bool takes_ack_at_once(const struct explore_state *self, const struct flight *flight) {
    const struct message *message = &flight->message;
    return message->kind != MESSAGE_HOPACK && !set_has(self->blocked[flight->to], message->from) &&
           reduce_ack_ends_waiting(self, message->from, message);
}

static void add_channel_faults(struct moves *moves, uint8_t at) {
    const uint8_t *left = moves->state->left;
    const struct flight *flight = &moves->state->flight[at];
    const bool at_once = takes_ack_at_once(moves->state, flight);
    if (left[BOUND_LOSSES] > 0 && at_once) add(moves, MOVE_DELIVER_UNHEARD, at, 0);
    if (left[BOUND_LATE] > 0 && at_once) add(moves, MOVE_DELIVER_LATE_ACK, at, 0);
    if (flight->late) return; /* held back for ever is as good as lost */
    if (left[BOUND_LOSSES] > 0) add(moves, MOVE_LOSE, at, 0);
    if (left[BOUND_LATE] > 0) add(moves, MOVE_HOLD, at, 0);
    if (left[BOUND_DUPLICATES] > 0 && flight->message.kind != MESSAGE_HOPACK) {
        add(moves, MOVE_DOUBLE, at, 0);
    }
}

/* True when a message must still arrive in this tick; *late: one that is held back could.  Behind a
 * head whose time is not up none is urgent yet; else the head is urgent itself. */
static bool add_deliveries(struct moves *moves, bool *late) {
    const struct explore_state *self = moves->state;
    bool urgent = false;
    for (uint8_t i = 0; i < self->flight_count; i++) {
        const struct flight *flight = &self->flight[i];
        if (self->node[flight->to].life != LIFE_UP || !is_head(self, i)) continue;
        add(moves, MOVE_DELIVER, i, 0);
        add_channel_faults(moves, i);
        if (flight->late) *late = true;
        else if (flight->rest == 0) urgent = true;
    }
    return urgent;
}

/* ---- nodes ------------------------------------------------------------------------- */

/* True when something is due in this tick. */
static bool add_timers(struct moves *moves) {
    const struct explore_state *self = moves->state;
    const struct elect_config *config = &self->config->elect;
    const int before = moves->count;
    for (uint8_t i = 0; i < config->nodes; i++) {
        if (self->node[i].life != LIFE_UP) continue;
        if (elect_deadline(&self->node[i].elect, config) > explore_local_us(self, i)) continue;
        add(moves, MOVE_TIMER, i, 0);
    }
    if (config->policy == QUORUM_ACTIVE && active_next_us(&self->active) <= self->now_us) {
        add(moves, MOVE_LIST, 0, 0);
    }
    return moves->count > before;
}

static void add_node_faults(struct moves *moves) {
    const struct explore_state *self = moves->state;
    for (uint8_t i = 0; i < self->config->elect.nodes; i++) {
        const struct explore_node *node = &self->node[i];
        if (node->life == LIFE_DOWN) add(moves, MOVE_REVIVE, i, 0);
        else if (self->left[BOUND_KILLS] > 0) add(moves, MOVE_KILL, i, 0);
        if (node->life == LIFE_STALLED) add(moves, MOVE_WAKE, i, 0);
        if (node->life != LIFE_UP) continue;
        const bool leads = elect_leads(&node->elect, explore_local_us(self, i));
        if (leads && self->left[BOUND_RESIGNS] > 0) add(moves, MOVE_RESIGN, i, 0);
        if (self->left[BOUND_STALLS] == 0) continue;
        add(moves, MOVE_STALL, i, 0);
        if (leads) add(moves, MOVE_STALL_DUTY, i, 0);
    }
}

static bool is_cut(const struct explore_state *self) {
    for (int i = 0; i < EXPLORE_NODES_MAX; i++) {
        if (!set_is_empty(self->blocked[i])) return true;
    }
    return false;
}

static void add_link_faults(struct moves *moves) {
    const struct explore_state *self = moves->state;
    const uint8_t nodes = self->config->elect.nodes;
    const bool cut = is_cut(self);
    REQUIRE(nodes >= NODES_MIN);
    if (cut) add(moves, MOVE_HEAL, 0, 0);
    if (!cut && self->left[BOUND_PARTITIONS] > 0) {
        /* the group of node 0, in every way but all */
        for (uint8_t rest = 0; rest + 1 < 1 << (nodes - 1); rest++) {
            add(moves, MOVE_PARTITION, (uint8_t)(rest << 1 | 1), 0);
        }
    }
    if (self->left[BOUND_CUTS] == 0) return;
    for (uint8_t from = 0; from < nodes; from++) {
        for (uint8_t to = 0; to < nodes; to++) {
            if (from == to || set_has(self->blocked[from], to)) continue;
            add(moves, MOVE_CUT, from, to);
        }
    }
}

/* ---- time ---------------------------------------------------------------------------- */

/* Reduction `time jump`: can nothing happen but that something becomes due? */
static bool only_waits(const struct explore_state *self) {
    if (!explore_reduces(self->config, REDUCE_JUMP) || !reduce_faults_are_spent(self)) return false;
    for (int i = 0; i < self->config->elect.nodes; i++) {
        if (self->node[i].life != LIFE_UP) return false;
    }
    return self->flight_count == 0 && !is_cut(self);
}

static uint8_t ticks_to_pass(const struct explore_state *self) {
    const struct elect_config *config = &self->config->elect;
    const int64_t tick_us = self->config->tick_us;
    if (!only_waits(self)) return 1;
    int64_t next_us = self->now_us + 100 * tick_us;
    for (uint8_t i = 0; i < config->nodes; i++) {
        const struct explore_node *node = &self->node[i];
        const int64_t due_us =
            node_clock_cluster(&node->clock, elect_deadline(&node->elect, config));
        if (due_us < next_us) next_us = due_us;
    }
    if (config->policy == QUORUM_ACTIVE && active_next_us(&self->active) < next_us) {
        next_us = active_next_us(&self->active);
    }
    const int64_t ticks = (next_us - self->now_us + tick_us - 1) / tick_us;
    return ticks < 1 ? 1 : (uint8_t)ticks;
}

int explore_moves(const struct explore_state *self, struct move out[MOVES_MAX]) {
    struct moves moves = { .state = self, .out = out };
    bool late = false;
    const bool arriving = add_deliveries(&moves, &late);
    const bool due = add_timers(&moves);
    if (!arriving && !due) add(&moves, late ? MOVE_TICK_LATE : MOVE_TICK, ticks_to_pass(self), 0);
    add_node_faults(&moves);
    add_link_faults(&moves);
    return arriving || due ? order_choose(self, out, moves.count) : moves.count;
}
