/* Applies link faults, crashes, pauses and clock drift to nodes of any kind. */
#include "core/network/network.h"

#include <string.h>

#include "core/base/node.h"
#include "core/base/require.h"
#include "core/base/rng.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/election/membership.h"
#include "core/election/cluster_config.h"
#include "core/election/message.h"
#include "core/election/reasons.h"
#include "core/network/elect_node.h"
#include "core/network/frame.h"
#include "core/network/make_event.h"
#include "core/network/node_clock.h"
#include "core/trace/command.h"
#include "core/trace/cuts.h"
#include "core/trace/event.h"

/* Node clocks start far apart, so that using the wrong clock is immediately visible. */
#define CLOCK_SPACING_US INT64_C(7000003)
/* A reordered message is held back by up to this many hop delays. */
enum { REORDER_HOPS_MAX = 4 };

void network_init(struct network *self, const struct cluster_config *config) {
    REQUIRE(config->node_count >= 1 && config->node_count <= NODES_MAX);

    memset(self, 0, sizeof *self);
    self->config = *config;
    self->kind = &elect_node_kind;
    membership_init(&self->membership, config->node_count, &config->timers, config->broken_rules);
    cuts_init(&self->cuts, config->node_count);

    for (uint8_t i = 0; i < config->node_count; i++) {
        self->node[i].hard_state.voted_for = NODE_NONE;
        self->node[i].clock.local_us = (i + 1) * CLOCK_SPACING_US;
    }
}

void network_emit(struct network *self, const struct event *event) {
    self->event_count++;
    if (self->sink != NULL)
        self->sink->put(self->sink, event);
}

void network_emit_node(struct network *self, enum event_kind kind, uint8_t node) {
    struct event event;
    make_event(&event, self->now_us, kind, node);
    network_emit(self, &event);
}

/* ---- messages ----------------------------------------------------------------------- */

/* Emits a frame's event with the body's type and, for EVENT_SEND, its size and a prefix of its
 * content. */
static void emit_with_body(struct network *self, struct event *event,
                           const struct frame_body *body) {
    if (body->unreported)
        return;

    memcpy(event->message_type, body->type, sizeof event->message_type);
    /* Routine packets are background traffic that views may hide. */
    event->routine = body->routine;

    if (event->kind == EVENT_SEND) {
        struct text text = text_init(event->body, EVENT_BODY_BYTES + 1);
        event->packets = body->packets;
        event->bytes = body->bytes;
        if (body->detail != NULL)
            text_append(&text, body->detail);
        else
            text_append_n(&text, body->json, body->length);
    }

    network_emit(self, event);
}

/* The frames of the built-in election have no body. */
static inline void emit_frame(struct network *self, struct event *event,
                              const struct frame_body *body) {
    if (body == NULL)
        network_emit(self, event);
    else
        emit_with_body(self, event, body);
}

void network_drop(struct network *self, const struct frame *frame, uint8_t node,
                  enum drop_reason reason) {
    const struct envelope envelope = { frame->id, frame->to };
    struct event event;
    make_event_drop(&event, self->now_us, &frame->message, envelope, node, reason);
    emit_frame(self, &event, frame->body);
}

/* Assigns an ID, emits EVENT_SEND and queues the frame; drops it if `lost` is set or the queue is
 * full.  copy_of is the ID of the duplicated frame, or 0. */
static void send_frame(struct network *self, struct frame *frame, uint64_t copy_of, bool lost) {
    const struct message *message = &frame->message;
    struct event event;
    frame->id = ++self->last_message_id;
    make_event_send(&event, self->now_us, message, (struct envelope){ frame->id, frame->to },
                    &self->node[message->origin].clock);
    event.reordered = frame->reordered;
    event.duplicate_of = copy_of;
    emit_frame(self, &event, frame->body);
    if (lost || !self->transport(self, frame))
        network_drop(self, frame, message->from, lost ? DROP_LOSS : DROP_FULL);
}

uint64_t network_send(struct network *self, uint8_t to, const struct message *message,
                      const struct frame_body *body) {
    struct network_link *link = &self->link[message->from][to];
    const int64_t hop_us = self->config.timers.hop_us;
    const uint64_t first = self->last_message_id + 1;
    struct frame frame = { .message = *message, .to = to, .body = body };
    if (rng_chance_ppm(self->rng, link->loss_ppm)) {
        send_frame(self, &frame, 0, true);
        return first;
    }

    const int copies = rng_chance_ppm(self->rng, link->duplicate_ppm) ? 2 : 1;
    frame.generation = self->cuts.generation[message->from][to];
    for (int i = 0; i < copies; i++) {
        frame.due_us = self->now_us + hop_us + link->delay_us;
        frame.reordered = rng_chance_ppm(self->rng, link->reorder_ppm);

        if (frame.reordered) {
            /* Delay by 1 to span_us microseconds.  rng_below() needs a positive 32-bit bound. */
            const int64_t span_us = time_min(REORDER_HOPS_MAX * hop_us, INT32_MAX);
            frame.due_us += rng_below(self->rng, span_us > 0 ? (uint32_t)span_us : INT32_MAX) + 1;
        } else {
            /* FIFO order: arrive no earlier than the previous frame, unless a cut has dropped that
             * frame. */
            if (link->generation == frame.generation)
                frame.due_us = time_max(frame.due_us, link->last_due_us);
            link->last_due_us = frame.due_us;
            link->generation = frame.generation;
        }

        send_frame(self, &frame, i == 0 ? 0 : first, false);
    }

    return first;
}

uint64_t network_duplicate(struct network *self, const struct frame *frame) {
    struct frame copy = *frame;
    copy.due_us = self->now_us;
    copy.reordered = true;
    send_frame(self, &copy, frame->id, false);
    return copy.id;
}

bool network_receive(struct network *self, const struct frame *frame) {
    const uint8_t from = frame->message.from, to = frame->to;
    /* A frame from a node to itself crosses no link. */
    const bool cut = from != to && (!cuts_can_reach(&self->cuts, from, to) ||
                                    self->cuts.generation[from][to] != frame->generation);
    struct event event;
    if (!self->node[to].alive || cut) {
        network_drop(self, frame, to, self->node[to].alive ? DROP_PARTITION : DROP_DOWN);
        return false;
    }

    make_event_deliver(&event, self->now_us, &frame->message, (struct envelope){ frame->id, to });
    emit_frame(self, &event, frame->body);
    self->kind->receive(self, to, frame);
    return true;
}

/* ---- timers and lifecycle ---- */

void network_run_timers(struct network *self, uint8_t node) {
    REQUIRE(network_is_running(self, node));
    self->kind->on_timer(self, node);
}

int64_t network_next_timer_us(const struct network *self, uint8_t node) {
    const struct network_node *state = &self->node[node];
    if (!state->alive)
        return TIME_NEVER;
    return node_clock_to_cluster(&state->clock, self->kind->next_timer_local_us(self, node));
}

void network_start(struct network *self, uint8_t node) {
    struct network_node *state = &self->node[node];
    struct event event;
    if (state->alive)
        return;

    make_event(&event, self->now_us, EVENT_START, node);
    event.revived = state->incarnations > 0;
    state->alive = true; /* start() may read it */
    state->alive = self->kind->start(self, node, &event);
    /* A failed start does not count as an incarnation. */
    state->incarnations += state->alive;
    state->is_wiped &= !state->alive;
    state->is_restored &= !state->alive;
}

void network_kill(struct network *self, uint8_t node) {
    struct network_node *state = &self->node[node];
    if (!state->alive)
        return;

    state->alive = false;
    state->paused = false;
    state->is_waiting_for_disk = false;
    network_emit_node(self, EVENT_STOP, node);
    self->kind->stop(self, node);
}

/* ---- commands: a new fault needs a case in one of these two switches ---- */

bool network_set_links(struct network *self, const struct command *command) {
    if (cuts_apply(&self->cuts, command))
        return true;

    for (uint8_t from = 0; from < self->config.node_count; from++) {
        for (uint8_t to = 0; to < self->config.node_count; to++) {
            struct network_link link = self->link[from][to];

            switch (command->kind) {
            case COMMAND_DELAY:
                link.delay_us = command->delay_us;
                break;
            case COMMAND_LOSS:
                link.loss_ppm = command->ppm;
                break;
            case COMMAND_DUPLICATE:
                link.duplicate_ppm = command->ppm;
                break;
            case COMMAND_REORDER:
                link.reorder_ppm = command->ppm;
                break;
            default:
                return false;
            }

            if (command->from == NODE_NONE || (command->from == from && command->to == to))
                self->link[from][to] = link;
        }
    }

    return true;
}

/* Pauses or resumes a live node, with an event if that is a change. */
static void set_paused(struct network *self, uint8_t node, bool paused) {
    struct network_node *state = &self->node[node];
    if (!state->alive || state->paused == paused)
        return;
    state->paused = paused;
    network_emit_node(self, paused ? EVENT_PAUSE : EVENT_RESUME, node);
}

/* Steps a node's wall clock, and warns if the offset is clamped. */
static void step_clock(struct network *self, uint8_t node, const struct command *command) {
    const int64_t before_us = self->node[node].clock_offset_us;
    const int64_t after_us = command_clock_offset_us(command, before_us);
    self->node[node].clock_offset_us = after_us;
    if (command->step_us == 0 || after_us - before_us == command->step_us)
        return;

    struct event event;
    const struct command note =
        command_note(NOTE_WARNING, text_temp("%s's clock offset is limited to %s", node_name(node),
                                             short_offset(after_us).data));
    make_event_command(&event, self->now_us, &note);
    network_emit(self, &event);
}

void network_command(struct network *self, const struct command *command) {
    struct event event;
    make_event_command(&event, self->now_us, command);
    network_emit(self, &event);
    if (self->kind->before_command != NULL)
        self->kind->before_command(self, command);
    if (command->kind == COMMAND_CUSTOM && self->kind->handle_custom_command != NULL)
        self->kind->handle_custom_command(self, command);
    if (network_set_links(self, command)) {
        if (self->kind->links_changed != NULL)
            self->kind->links_changed(self, command);
        return;
    }

    for (uint8_t node = 0; node < self->config.node_count; node++) {
        if (!set_has(command->nodes, node))
            continue;

        switch (command->kind) {
        case COMMAND_PAUSE: /* network_run_leader_write() handles `before-write` */
            if (!command->before_write || !self->kind->has_leader_write)
                set_paused(self, node, true);
            break;
        case COMMAND_RESUME:
            set_paused(self, node, false);
            break;
        case COMMAND_WIPE:
        case COMMAND_RESTORE:
            self->node[node].is_wiped = command->kind == COMMAND_WIPE;
            self->node[node].is_restored = command->kind == COMMAND_RESTORE;
            break;
        case COMMAND_DRIFT:
            node_clock_set_rate(&self->node[node].clock, self->now_us, command->drift_ppm);
            break;
        case COMMAND_CLOCK:
            step_clock(self, node, command);
            break;
        default:
            break;
        }

        self->kind->handle_command(self, node, command);
    }
}

void network_emit_note(struct network *self, enum note_kind kind, const char *text) {
    const struct command note = command_note(kind, text);
    network_command(self, &note);
}
