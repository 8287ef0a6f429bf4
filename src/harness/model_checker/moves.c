/* The next-state relation of the built-in election.  The reductions named here, such as `time
 * jump`, are described in reduce.c. */
#include "harness/model_checker/moves.h"

#include <stddef.h>
#include <string.h>

#include "harness/model_checker/explore_config.h"
#include "harness/model_checker/explore_state.h"
#include "harness/model_checker/partial_order.h"
#include "harness/model_checker/reduce.h"
#include "core/base/node.h"
#include "core/base/require.h"
#include "core/base/time.h"
#include "core/election/membership.h"
#include "core/election/cluster_config.h"
#include "core/election/elect.h"
#include "core/election/leader_write.h"
#include "core/election/message.h"
#include "core/election/quorum.h"
#include "core/election/reasons.h"
#include "core/network/make_event.h"
#include "core/network/node_clock.h"
#include "core/network/network.h"
#include "core/trace/command.h"
#include "core/trace/event.h"

/* ---- listing moves ---- */

struct move_list {
    const struct explore_state *state;
    struct move *out;
    int count;
};

static void add_move(struct move_list *moves, enum move_kind kind, uint8_t a, uint8_t b) {
    REQUIRE(moves->count < MOVES_MAX);
    moves->out[moves->count++] = (struct move){ (uint8_t)kind, a, b };
}

/* Returns true if inflight[at] can be delivered now.  Messages are sorted by link, and links are
 * FIFO.  A late message can arrive out of order; among equal late messages only the first is
 * listed. */
static bool can_arrive(const struct explore_state *self, int at) {
    const struct inflight_message *flight = &self->inflight[at];
    if (self->node[flight->to].status != EXPLORE_NODE_UP)
        return false;
    if (at == 0)
        return true;

    const struct inflight_message *before = flight - 1;
    if (!flight->is_late)
        return before->message.from != flight->message.from || before->to != flight->to;
    return !before->is_late ||
           reduce_inflight_key(self, before) != reduce_inflight_key(self, flight);
}

/* Adds the delivery of inflight[at] and each fault that can affect it.  Faults are chosen at
 * delivery time, since choosing earlier makes no difference. */
static void add_message_moves(struct move_list *moves, uint8_t at) {
    const struct explore_state *self = moves->state;
    const struct inflight_message *flight = &self->inflight[at];
    const struct message *message = &flight->message;
    /* Also true for direct messages, but no node waits for those, so the test below fails. */
    const bool needs_ack = message->kind != MESSAGE_ACKNOWLEDGEMENT;
    const bool may_lose = self->faults_left[BOUND_LOSSES] > 0,
               may_delay = self->faults_left[BOUND_LATE] > 0;
    add_move(moves, MOVE_DELIVER, at, 0);

    /* An acknowledgement that is delivered immediately is never in flight, so its faults are chosen
     * here.  On a cut link it is lost anyway. */
    if (needs_ack && (may_lose || may_delay) &&
        !set_has(self->blocked[flight->to], message->from) &&
        reduce_ack_completes_hop(self, message->from, message)) {
        if (may_lose)
            add_move(moves, MOVE_DELIVER_LOST_ACK, at, 0);
        if (may_delay)
            add_move(moves, MOVE_DELIVER_LATE_ACK, at, 0);
    }

    /* A late message gets no second fault. */
    if (flight->is_late)
        return; /* an unbounded delay subsumes a loss */
    if (may_lose)
        add_move(moves, MOVE_LOSE, at, 0);
    if (may_delay)
        add_move(moves, MOVE_DELAY, at, 0);
    if (needs_ack && self->faults_left[BOUND_DUPLICATES] > 0)
        add_move(moves, MOVE_DUPLICATE, at, 0);
}

/* Adds the one-way link cuts.  `due` means that an event must happen before time advances.
 *
 * Reduction `idle cuts`: within a tick, a link is cut only if that drops a message or its
 * acknowledgement.  Any other cut can be postponed without changing its effect.
 */
static void add_cuts(struct move_list *moves, bool due) {
    const struct explore_state *self = moves->state;
    const uint8_t nodes = self->config->cluster.node_count;
    const bool every = !due || !has_reduction(self->config, REDUCE_CUTS);
    /* A link is busy if a message is in flight on it, or will be acknowledged over it. */
    struct node_set busy[EXPLORE_NODES_MAX] = {}; /* [from] */
    for (int i = 0; i < self->inflight_count; i++) {
        const struct message *message = &self->inflight[i].message;
        const uint8_t from = message->from, to = self->inflight[i].to;
        busy[from] = set_with(busy[from], to);
        if (message->kind != MESSAGE_ACKNOWLEDGEMENT && !message->direct)
            busy[to] = set_with(busy[to], from);
    }

    for (uint8_t from = 0; from < nodes; from++) {
        for (uint8_t to = 0; to < nodes; to++) {
            if (from == to || set_has(self->blocked[from], to))
                continue;
            if (every || set_has(busy[from], to))
                add_move(moves, MOVE_CUT, from, to);
        }
    }
}

/* Adds the node and link faults that the budget allows, and the repairs, which are free. */
static void add_faults(struct move_list *moves, bool due) {
    const struct explore_state *self = moves->state;
    const uint8_t nodes = self->config->cluster.node_count, *left = self->faults_left;
    bool cut = false;

    for (uint8_t i = 0; i < nodes; i++) {
        const struct explore_node *node = &self->node[i];
        cut |= !set_is_empty(self->blocked[i]);
        if (node->status == EXPLORE_NODE_DOWN)
            add_move(moves, MOVE_REVIVE, i, 0);
        else if (left[BOUND_KILLS] > 0)
            add_move(moves, MOVE_KILL, i, 0);
        if (node->status == EXPLORE_NODE_PAUSED)
            add_move(moves, MOVE_RESUME, i, 0);
        if (node->status != EXPLORE_NODE_UP)
            continue;

        const bool leads = elect_is_leader(&node->elect, local_us(self, i));
        if (left[BOUND_RESIGNS] > 0 && leads)
            add_move(moves, MOVE_RESIGN, i, 0);
        if (left[BOUND_PAUSES] > 0)
            add_move(moves, MOVE_PAUSE, i, 0);
        if (left[BOUND_PAUSES] > 0 && leads)
            add_move(moves, MOVE_PAUSE_BEFORE_WRITE, i, 0);
    }

    if (cut)
        add_move(moves, MOVE_HEAL, 0, 0);
    /* A partition begins only while no link is cut; one move heals all links. */
    if (!cut && left[BOUND_PARTITIONS] > 0) {
        for (uint8_t group = 1; group < set_all(nodes).bits; group += 2)
            add_move(moves, MOVE_PARTITION, group, 0);
    }

    if (left[BOUND_CUTS] > 0)
        add_cuts(moves, due);
}

/* Returns the number of ticks to advance: one, or with `time jump` all ticks until the next event,
 * if no fault can begin or end meanwhile.  At most 100, to fit into a move. */
static uint8_t ticks_to_advance(const struct explore_state *self) {
    const struct cluster_config *config = &self->config->cluster;
    const int64_t tick_us = self->config->tick_us;
    if (!has_reduction(self->config, REDUCE_JUMP) || self->inflight_count > 0)
        return 1;
    if (!is_fault_budget_exhausted(self))
        return 1;

    /* Jump only if all nodes are up and connected: a revive, resume or heal could come in any
     * tick. */
    int64_t next_us = self->now_us + 100 * tick_us;
    for (uint8_t i = 0; i < config->node_count; i++) {
        const struct explore_node *node = &self->node[i];
        if (node->status != EXPLORE_NODE_UP || !set_is_empty(self->blocked[i]))
            return 1;
        const int64_t due_us = elect_deadline_us(&node->elect, config);
        next_us = time_min(next_us, node_clock_to_cluster(&node->clock, due_us));
    }

    /* The next change of the active list is due, too.  The result is rounded up to whole ticks. */
    if (config->policy == QUORUM_ACTIVE)
        next_us = time_min(next_us, membership_next_change_us(&self->active_list));
    return (uint8_t)time_max(1, (next_us - self->now_us + tick_us - 1) / tick_us);
}

int explore_enabled_moves(const struct explore_state *self, struct move out[MOVES_MAX]) {
    const struct cluster_config *config = &self->config->cluster;
    struct move_list moves = { .state = self, .out = out };
    bool late = false, due = false; /* due: an event must happen before time advances */
    for (uint8_t i = 0; i < self->inflight_count; i++) {
        if (!can_arrive(self, i))
            continue;

        add_message_moves(&moves, i);
        if (self->inflight[i].is_late)
            late = true;
        else if (self->inflight[i].ticks_left == 0)
            due = true;
    }

    for (uint8_t i = 0; i < config->node_count; i++) {
        if (self->node[i].status != EXPLORE_NODE_UP)
            continue;
        if (elect_deadline_us(&self->node[i].elect, config) > local_us(self, i))
            continue;
        add_move(&moves, MOVE_TIMER, i, 0);
        due = true;
    }

    if (config->policy == QUORUM_ACTIVE &&
        membership_next_change_us(&self->active_list) <= self->now_us) {
        add_move(&moves, MOVE_UPDATE_MEMBERS, 0, 0);
        due = true;
    }

    /* For the recovery check, advancing time while a message is delayed counts as a fault. */
    if (!due)
        add_move(&moves, late ? MOVE_TICK_LATE : MOVE_TICK, ticks_to_advance(self), 0);
    if (!due || !self->config->faults_only_between_ticks)
        add_faults(&moves, due);
    return due ? partial_order_reduce(self, out, moves.count) : moves.count;
}

/* ---- applying a move ---- */

struct move_context {
    struct explore_state *state;
    struct move_log *log;
    struct membership membership;
    uint32_t cause_id;   /* of the message that is being handled */
    enum move_kind kind; /* determines whether an acknowledgement is lost or delayed */
};

static struct event *append_event(const struct move_context *context) {
    REQUIRE(context->log->count < MOVE_EVENTS_MAX);
    return &context->log->event[context->log->count++];
}

/* ---- messages ---- */

/* Logs a send if all events are logged.  copy_of is the id of the duplicated message, or 0. */
static void log_send(const struct move_context *context, const struct inflight_message *flight,
                     uint32_t copy_of) {
    if (!context->log->logs_all)
        return;

    struct event *event = append_event(context);
    make_event_send(event, context->state->now_us, &flight->message,
                    (struct envelope){ flight->id, flight->to },
                    &context->state->node[flight->message.origin].clock);
    event->duplicate_of = copy_of;
}

static void log_deliver(const struct move_context *context, const struct inflight_message *flight) {
    if (!context->log->logs_all)
        return;
    make_event_deliver(append_event(context), context->state->now_us, &flight->message,
                       (struct envelope){ flight->id, flight->to });
}

static void log_drop(const struct move_context *context, const struct inflight_message *flight,
                     enum drop_reason reason) {
    if (!context->log->logs_all)
        return;

    make_event_drop(append_event(context), context->state->now_us, &flight->message,
                    (struct envelope){ flight->id, flight->to }, flight->to, reason);
}

/* Inserts a message at inflight[at], or sets has_overflowed if there is no space. */
static void insert_inflight(struct explore_state *self, int at,
                            const struct inflight_message *flight) {
    if (self->inflight_count == INFLIGHT_MAX) {
        self->has_overflowed = true;
        return;
    }

    for (int i = self->inflight_count++; i > at; i--)
        self->inflight[i] = self->inflight[i - 1];
    self->inflight[at] = *flight;
}

static void remove_inflight(struct explore_state *self, int at) {
    self->inflight_count--;
    for (int i = at; i < self->inflight_count; i++)
        self->inflight[i] = self->inflight[i + 1];
}

/* Drops messages in flight to `to`.  If `reason` is DROP_DOWN, drops all that are not late.
 * Otherwise drops those sent by `from`. */
static void drop_inflight(const struct move_context *context, uint8_t from, uint8_t to,
                          enum drop_reason reason) {
    for (int i = 0; i < context->state->inflight_count; i++) {
        const struct inflight_message *flight = &context->state->inflight[i];
        /* A cut also drops late messages. */
        const bool hit = reason == DROP_DOWN ? !flight->is_late : flight->message.from == from;
        if (flight->to != to || !hit)
            continue;
        log_drop(context, flight, reason);
        remove_inflight(context->state, i--);
    }
}

/* Delivers an acknowledgement immediately if a reduction allows it.  Returns true if it did. */
static bool try_deliver_ack(const struct move_context *context,
                            const struct inflight_message *ack) {
    if (ack->is_late || !reduce_ack_is_immediate(context->state, ack->to, &ack->message))
        return false;
    log_deliver(context, ack);
    /* This only completes the pending hop.  Unlike a full step, it fires no timer. */
    elect_handle_ack(&context->state->node[ack->to].elect, &context->state->config->cluster.timers,
                     &ack->message, local_us(context->state, ack->to));
    return true;
}

/* Sends a message.  It is dropped if its link is cut, its receiver is down or has a full queue, or
 * the move loses the acknowledgement.  Otherwise it is put in flight, unless it is an
 * acknowledgement that can be delivered immediately. */
static void send(const struct move_context *context, uint8_t from, uint8_t to,
                 const struct message *message) {
    struct explore_state *state = context->state;
    const bool ack = message->kind == MESSAGE_ACKNOWLEDGEMENT;
    struct inflight_message flight = { .message = *message,
                                       .to = to,
                                       .ticks_left = state->config->ticks.hop,
                                       .is_late = ack && context->kind == MOVE_DELIVER_LATE_ACK,
                                       .id = ++state->last_id };
    int queued = 0; /* only a paused node's messages pile up */
    for (int i = 0; state->node[to].status == EXPLORE_NODE_PAUSED && i < state->inflight_count; i++)
        queued += state->inflight[i].to == to && !state->inflight[i].is_late;

    log_send(context, &flight, 0);
    if (set_has(state->blocked[from], to))
        log_drop(context, &flight, DROP_PARTITION);
    else if (state->node[to].status == EXPLORE_NODE_DOWN)
        log_drop(context, &flight, DROP_DOWN);
    else if (queued >= state->config->queue_capacity)
        log_drop(context, &flight, DROP_FULL);
    else if (ack && context->kind == MOVE_DELIVER_LOST_ACK)
        log_drop(context, &flight, DROP_LOSS);
    else if (!ack || !try_deliver_ack(context, &flight))
        insert_inflight(state, state->inflight_count, &flight);
}

/* ---- steps of a node ---- */

/* Makes the leader `node` check its lease and prepare a write to the shared resource.  `count`
 * numbers its writes in this term; a state has at most two. */
static struct leader_write begin_leader_write(const struct move_context *context, uint8_t node,
                                              uint32_t count) {
    const struct explore_state *state = context->state;
    /* A new schedule makes a write due immediately, so the step fails only if the node does not
     * lead. */
    struct write_schedule write_schedule;
    struct leader_write write;
    leader_write_init(&write_schedule);
    REQUIRE(leader_write_step(&write_schedule, &state->config->cluster, &state->node[node].elect,
                              local_us(state, node), &write));
    write.number = count;
    make_event_leader_write(append_event(context), state->now_us, &write);
    return write;
}

/* Applies the write to the shared resource, whose fence rejects terms below the highest it has
 * seen. */
static void finish_leader_write(const struct move_context *context, struct leader_write write) {
    const bool accepted = fence_try_write(&context->state->fence, write.term);
    make_event_write(append_event(context), context->state->now_us, &write, accepted,
                     context->state->fence.highest_token);
}

/* Returns true for two hops or copies of the same message, ignoring the collected votes. */
static bool is_same_message(const struct message *a, const struct message *b) {
    return a->kind == b->kind && a->origin == b->origin && a->term == b->term &&
           a->sent_us == b->sent_us;
}

bool explore_forges_heartbeat(const struct effects *effects, uint8_t node,
                              const struct message *received, const struct pending_hop *pending,
                              int count) {
    for (int i = 0; i < effects->count; i++) {
        const struct message *sent = &effects->items[i].message;
        if (effects->items[i].kind != EFFECT_SEND || sent->kind != MESSAGE_HEARTBEAT)
            continue;

        bool known = sent->origin == node || (received != NULL && is_same_message(sent, received));
        for (int k = 0; k < count && !known; k++)
            known = is_same_message(sent, &pending[k].message);
        if (!known)
            return true;
    }

    return false;
}

/* Passes one input to the node's real election code, sends its messages and logs its events.
 * `message` is NULL except for INPUT_MESSAGE. */
static void step_node(const struct move_context *context, uint8_t node, enum input_kind kind,
                      const struct message *message) {
    struct explore_state *state = context->state;
    struct elect *elect = &state->node[node].elect;
    struct input input = { .kind = kind,
                           .now_us = local_us(state, node),
                           .membership = context->membership };
    struct effects effects;
    struct pending_hop pending[PENDING_HOPS_MAX]; /* a timeout sends these again */
    const int waiting = kind == INPUT_TIME ? elect->pending_hop_count : 0;
    memcpy(pending, elect->pending_hops, (size_t)waiting * sizeof pending[0]);
    if (message != NULL)
        input.message = *message;

    elect_step(elect, &state->config->cluster, &input, &effects);
    context->log->has_forged_heartbeat |=
        explore_forges_heartbeat(&effects, node, message, pending, waiting);

    bool leased = false;
    for (const struct effect *effect = effects.items; effect < effects.items + effects.count;
         effect++) {
        if (effect->kind == EFFECT_SEND) {
            send(context, node, effect->to, &effect->message);
            continue;
        }

        /* The invariants need only these effects.  Persisting is a no-op, because a kill preserves
         * elect.hard_state. */
        const bool checked = effect->kind == EFFECT_ROLE || effect->kind == EFFECT_VOTE ||
                             effect->kind == EFFECT_LEASE || effect->kind == EFFECT_FOLLOW ||
                             effect->kind == EFFECT_RELEASE;
        if (effect->kind == EFFECT_PERSIST || !(checked || context->log->logs_all))
            continue;

        /* The event carries the version of the active list and, for a drop, the message's id.  An
         * abandoned hop of the node itself gets id 0. */
        const bool uses_active_list = state->config->cluster.policy == QUORUM_ACTIVE;
        const bool is_own_hop = effect->message.from == node; /* a replay recovers these ids */
        (void)make_event_effect(append_event(context), state->now_us, effect, node,
                                &state->node[node].clock,
                                uses_active_list ? state->active_list.version : 0,
                                (struct envelope){ is_own_hop ? 0 : context->cause_id, node });
        if (effect->kind != EFFECT_LEASE)
            continue;

        /* The active list records the highest term granted, so that no other node is granted it. */
        membership_record_grant(&state->active_list, effect->term);
        leased = true;
    }

    /* The write follows the step, because the only node of a ring may be granted two terms in one
     * step. */
    if (leased)
        finish_leader_write(context, begin_leader_write(context, node, 1));
}

static void deliver(struct move_context *context, int at) {
    const struct inflight_message flight = context->state->inflight[at];
    remove_inflight(context->state, at);
    log_deliver(context, &flight);
    context->cause_id = flight.id;
    step_node(context, flight.to, INPUT_MESSAGE, &flight.message);
}

/* Starts the election code of a node.  A revived node recovers its stored term and vote. */
static void start_node(const struct move_context *context, uint8_t node, bool revived) {
    struct explore_node *self = &context->state->node[node];
    const struct hard_state blank = { .term = 0, .voted_for = NODE_NONE };
    struct effects effects;
    /* Hop numbers continue from the previous incarnation, so that old acknowledgements match
     * nothing.  The effects can be ignored: they only persist what self->elect already holds. */
    elect_start(&self->elect, &context->state->config->cluster, node,
                revived ? self->elect.hard_state : blank, self->elect.last_hop,
                self->clock.local_us, &effects);
    self->status = EXPLORE_NODE_UP;
}

/* Applies all due changes to the active list, and logs the list at least once. */
static void update_active_list(const struct move_context *context) {
    struct explore_state *state = context->state;
    bool changed = false;
    for (; membership_advance(&state->active_list, state->now_us); changed = true)
        make_event_membership(append_event(context), state->now_us, &state->active_list);
    if (!changed)
        make_event_membership(append_event(context), state->now_us, &state->active_list);
}

/* ---- faults ---- */

/* Kills, revives, pauses or resumes node `at`, or makes it resign.  A write delayed by a pause
 * reaches the resource on resume, and is lost on a kill. */
static void apply_node_fault(const struct move_context *context, uint8_t at) {
    static const enum command_kind commands[MOVE_COUNT] = {
        [MOVE_KILL] = COMMAND_KILL,     [MOVE_REVIVE] = COMMAND_REVIVE,
        [MOVE_PAUSE] = COMMAND_PAUSE,   [MOVE_PAUSE_BEFORE_WRITE] = COMMAND_PAUSE,
        [MOVE_RESUME] = COMMAND_RESUME, [MOVE_RESIGN] = COMMAND_RESIGN,
    };
    struct explore_state *state = context->state;
    struct explore_node *node = &state->node[at];
    const bool uses_active_list = state->config->cluster.policy == QUORUM_ACTIVE;
    /* Every fault here clears a pending write, except the pause that creates one. */
    const bool had_pending_write = node->has_pending_write;
    node->has_pending_write = context->kind == MOVE_PAUSE_BEFORE_WRITE;

    if (context->log->logs_all) {
        struct command command = command_for(commands[context->kind], set_of(at));
        command.before_write = node->has_pending_write;
        make_event_command(append_event(context), state->now_us, &command);
    }

    if (context->kind == MOVE_KILL) {
        /* A down node is stored as a follower with no pending hops.  The active list queues its
         * removal, or its join on a revive; update_active_list() applies the changes that are
         * due. */
        node->status = EXPLORE_NODE_DOWN;
        node->elect.pending_hop_count = 0;
        node->elect.role = ROLE_FOLLOWER;
        make_event(append_event(context), state->now_us, EVENT_STOP, at);
        drop_inflight(context, NODE_NONE, at, DROP_DOWN);
        if (uses_active_list) {
            membership_handle_kill(&state->active_list, at, state->now_us);
            update_active_list(context);
        }
    } else if (context->kind == MOVE_REVIVE) {
        start_node(context, at, true);
        make_event_start(append_event(context), state->now_us, &node->elect, &node->clock,
                         START_REVIVED);
        if (uses_active_list) {
            membership_handle_revive(&state->active_list, at, state->now_us);
            update_active_list(context);
        }
    } else if (context->kind == MOVE_RESIGN) {
        step_node(context, at, INPUT_RESIGN, NULL);
    } else if (context->kind == MOVE_RESUME) {
        if (context->log->logs_all)
            make_event(append_event(context), state->now_us, EVENT_RESUME, at);
        node->status = EXPLORE_NODE_UP;
        /* Write 1 was made when the lease was granted, so the delayed write is number 2. */
        const struct leader_write write = { .node = at, .term = node->write_term, .number = 2 };
        if (had_pending_write)
            finish_leader_write(context, write);
    } else {
        node->write_term = node->has_pending_write ? begin_leader_write(context, at, 2).term : 0;
        if (context->log->logs_all)
            make_event(append_event(context), state->now_us, EVENT_PAUSE, at);
        node->status = EXPLORE_NODE_PAUSED;
    }
}

/* Heals all links, cuts the link from move.operand to move.receiver, or partitions the nodes in the
 * bit set move.operand from the rest.  Messages in flight on a cut link are lost. */
static void apply_link_fault(const struct move_context *context, struct move move) {
    struct explore_state *state = context->state;
    const uint8_t nodes = state->config->cluster.node_count;
    const struct node_set group = { move.operand };
    if (context->log->logs_all) {
        struct command command = command_for(COMMAND_HEAL, SET_EMPTY);

        if (move.kind == MOVE_CUT) {
            command = (struct command){
                .kind = COMMAND_CUT, .from = move.operand, .to = move.receiver, .one_way = true
            };
        } else if (move.kind == MOVE_PARTITION) {
            command.kind = COMMAND_PARTITION;
            command.group_count = 2;
            command.group[0] = group;
            command.group[1] = set_minus(set_all(nodes), group);
        }

        make_event_command(append_event(context), state->now_us, &command);
    }

    if (move.kind == MOVE_HEAL) {
        memset(state->blocked, 0, sizeof state->blocked);
        return;
    }

    for (uint8_t from = 0; from < nodes; from++) {
        for (uint8_t to = 0; to < nodes; to++) {
            const bool cut = move.kind == MOVE_CUT ? from == move.operand && to == move.receiver
                                                   : set_has(group, from) != set_has(group, to);
            if (!cut)
                continue;
            state->blocked[from] = set_with(state->blocked[from], to);
            drop_inflight(context, from, to, DROP_PARTITION);
        }
    }
}

/* ---- dispatch ---- */

static void advance_time(struct explore_state *self, int ticks) {
    self->now_us += ticks * self->config->tick_us;
    for (uint8_t i = 0; i < self->config->cluster.node_count; i++) {
        struct node_clock *clock = &self->node[i].clock;
        clock->local_us = node_clock_to_local(clock, self->now_us);
        clock->cluster_us = self->now_us;
    }

    for (int i = 0; i < self->inflight_count; i++) {
        struct inflight_message *flight = &self->inflight[i];
        flight->ticks_left = flight->ticks_left > ticks ? (uint8_t)(flight->ticks_left - ticks) : 0;
    }
}

/* Delivers the messages in flight that need no move of their own.  The move may have used the last
 * fault or completed an overdue hop, which enables reductions for earlier messages. */
static void deliver_reducible_messages(struct move_context *context) {
    struct explore_state *state = context->state;
    context->kind = MOVE_DELIVER; /* only the move itself may lose an acknowledgement */
    /* `safe hops`: completes the hops whose acknowledgement is certain to arrive in this tick. */
    reduce_safe_hops(state);

    for (int i = 0; i < state->inflight_count; i++) {
        if (reduce_is_unused_message(state, &state->inflight[i]))
            deliver(context, i--);
    }

    /* While a fault can still affect messages in flight, acknowledgements stay in flight. */
    if (possible_mid_tick_faults(state) != 0)
        return;

    for (int i = 0; i < state->inflight_count; i++) {
        const struct inflight_message *flight = &state->inflight[i];
        if (flight->message.kind == MESSAGE_ACKNOWLEDGEMENT && try_deliver_ack(context, flight))
            remove_inflight(state, i--);
    }
}

void explore_apply(struct explore_state *self, struct move move, struct move_log *log) {
    /* The bound that each move counts against, plus one. */
    static const uint8_t costs[MOVE_COUNT] = {
        [MOVE_KILL] = 1 + BOUND_KILLS,
        [MOVE_PAUSE] = 1 + BOUND_PAUSES,
        [MOVE_PAUSE_BEFORE_WRITE] = 1 + BOUND_PAUSES,
        [MOVE_LOSE] = 1 + BOUND_LOSSES,
        [MOVE_DELIVER_LOST_ACK] = 1 + BOUND_LOSSES,
        [MOVE_DUPLICATE] = 1 + BOUND_DUPLICATES,
        [MOVE_DELAY] = 1 + BOUND_LATE,
        [MOVE_DELIVER_LATE_ACK] = 1 + BOUND_LATE,
        [MOVE_PARTITION] = 1 + BOUND_PARTITIONS,
        [MOVE_CUT] = 1 + BOUND_CUTS,
        [MOVE_RESIGN] = 1 + BOUND_RESIGNS,
    };
    const struct cluster_config *config = &self->config->cluster;
    struct move_context context = { .state = self, .log = log, .kind = (enum move_kind)move.kind };
    /* Under other policies the membership is always all nodes. */
    if (config->policy == QUORUM_ACTIVE)
        context.membership = membership_snapshot(&self->active_list);
    else
        context.membership = (struct membership){ .members = set_all(config->node_count) };

    log->count = 0;
    log->has_forged_heartbeat = false;
    if (costs[move.kind] > 0)
        self->faults_left[costs[move.kind] - 1]--;

    switch (move.kind) {
    case MOVE_DELIVER:
    case MOVE_DELIVER_LOST_ACK:
    case MOVE_DELIVER_LATE_ACK:
        deliver(&context, move.operand);
        break;
    case MOVE_TIMER:
        step_node(&context, move.operand, INPUT_TIME, NULL);
        break;
    case MOVE_UPDATE_MEMBERS:
        update_active_list(&context);
        break;
    case MOVE_TICK:
    case MOVE_TICK_LATE:
        advance_time(self, move.operand);
        break;
    case MOVE_DELAY:
        self->inflight[move.operand].is_late = true;
        break;
    case MOVE_LOSE:
        log_drop(&context, &self->inflight[move.operand], DROP_LOSS);
        remove_inflight(self, move.operand);
        break;
    case MOVE_DUPLICATE: {
        struct inflight_message copy = self->inflight[move.operand];
        copy.id = ++self->last_id;
        insert_inflight(self, move.operand + 1, &copy);
        log_send(&context, &copy, self->inflight[move.operand].id);
        break;
    }
    case MOVE_PARTITION:
    case MOVE_CUT:
    case MOVE_HEAL:
        apply_link_fault(&context, move);
        break;
    default:
        apply_node_fault(&context, move.operand);
        break;
    }

    deliver_reducible_messages(&context);
}

void explore_initial_state(struct explore_state *self, const struct explore_config *config,
                           uint64_t index, struct move_log *log) {
    /* With has_drift, the lowest bits of `index` choose fast or slow clocks.  With
     * has_arbitrary_start, the rest chooses the local states of the nodes. */
    const struct cluster_config *cluster = &config->cluster;
    const struct move_context context = { .state = self, .log = log };
    memset(self, 0, sizeof *self);
    self->config = config;
    self->grants.highest_node = NODE_NONE;
    memcpy(self->faults_left, config->bound, sizeof self->faults_left);
    membership_init(&self->active_list, cluster->node_count, &cluster->timers,
                    cluster->broken_rules);
    log->count = 0;
    log->has_forged_heartbeat = false;
    if (log->logs_all && cluster->policy == QUORUM_ACTIVE)
        update_active_list(&context);

    for (uint8_t i = 0; config->has_drift && i < cluster->node_count; i++, index /= 2)
        self->node[i].clock.drift_ppm = index % 2 != 0 ? DRIFT_PPM : -DRIFT_PPM;
    for (uint8_t i = 0; i < cluster->node_count; i++) {
        struct explore_node *node = &self->node[i];
        start_node(&context, i, false);

        /* Leave the first tick empty, so that faults can precede the first election. */
        if (config->faults_only_between_ticks)
            node->elect.vote_until_us += config->unit_us;
        if (config->has_arbitrary_start)
            explore_set_arbitrary_state(config, &index, &node->elect);

        make_event_start(append_event(&context), 0, &node->elect, &node->clock, START_FIRST);
    }
}

void explore_copy(struct explore_state *to, const struct explore_state *from) {
    /* This relies on the layout: inflight[] and node[] are the last members of a state, `elect` is
     * the last member of a node, and pending_hops[] is the last member of `elect`. */
    memcpy(to, from,
           offsetof(struct explore_state, inflight) +
               from->inflight_count * sizeof from->inflight[0]);
    for (int i = 0; i < from->config->cluster.node_count; i++) {
        const struct explore_node *node = &from->node[i];
        memcpy(&to->node[i], node,
               offsetof(struct explore_node, elect.pending_hops) +
                   node->elect.pending_hop_count * sizeof node->elect.pending_hops[0]);
    }
}
