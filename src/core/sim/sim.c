/* The simulator: a ring of nodes in virtual time, which jumps from one thing that is due to the
 * next.  The ring (network/network.h) runs the nodes and reports events to a sink; this file is its
 * clock and its transport.
 *
 * A frame is a message with its receiver and the time at which it is due; a flight holds a frame on
 * its way.  The flights of one link are chained in order, and each node has a list, by due time, of
 * the first flights of the links to it.
 */
#include "core/sim/sim.h"

#include <string.h>

#include "core/base/node.h"
#include "core/base/require.h"
#include "core/base/rng.h"
#include "core/base/time.h"
#include "core/election/membership.h"
#include "core/election/config.h"
#include "core/election/reasons.h"
#include "core/network/elect_node.h"
#include "core/network/frame.h"
#include "core/network/network.h"
#include "core/trace/command.h"
#include "core/trace/cuts.h"
#include "core/trace/event.h"

/* ---- frames on their way ------------------------------------------------------------ */

/* Makes b follow a in the list of the node `to`.  NULL stands for either end of the list. */
static void join(struct sim *self, uint8_t to, struct sim_flight *a, struct sim_flight *b) {
    *(a != NULL ? &a->next : &self->first[to]) = b;
    *(b != NULL ? &b->previous : &self->end[to]) = a;
    if (a == NULL)
        self->receivers = (b != NULL ? set_with : set_without)(self->receivers, to);
}

/* The order of delivery: by due time, then by the order of sending. */
static bool is_before(const struct sim_flight *a, const struct sim_flight *b) {
    return a->due_us < b->due_us || (a->due_us == b->due_us && a->number < b->number);
}

/* Puts the first flight of a link into its node's list.  Reordering can make that hundreds long,
 * and a new frame belongs near the end, so the search starts there. */
static void enlist(struct sim *self, struct sim_flight *flight) {
    const uint8_t to = flight->frame.to;
    const bool is_held = cuts_hold(&self->ring.cuts, flight->frame.message.from, to);
    flight->due_us = is_held ? TIME_NEVER : flight->frame.due_us;

    struct sim_flight *previous = self->end[to];
    while (previous != NULL && is_before(flight, previous))
        previous = previous->previous;

    join(self, to, flight, previous != NULL ? previous->next : self->first[to]);
    join(self, to, previous, flight);
}

void sim_links_changed(struct ring *ring, const struct command *command) {
    struct sim *self = (struct sim *)ring; /* its first member */
    if (!command_changes_cuts(command))
        return;

    for (uint8_t to = 0; to < self->ring.config.nodes; to++) {
        struct sim_flight *flight = self->first[to];
        join(self, to, NULL, NULL);

        while (flight != NULL) {
            struct sim_flight *next = flight->next;
            enlist(self, flight);
            flight = next;
        }
    }
}

bool sim_carry(struct ring *ring, const struct frame *frame) {
    struct sim *self = (struct sim *)ring; /* its first member */
    struct sim_flight *flight = self->free, **last = &self->last[frame->message.from][frame->to];
    if (flight != NULL)
        self->free = flight->next;
    else if (self->frame_count == SIM_FRAMES_MAX)
        return false;
    else
        flight = &self->flight[self->frame_count]; /* all before it are on their way */
    self->frame_count++;

    /* enlist() sets the other members. */
    flight->frame = *frame;
    flight->number = self->sent++;
    flight->before = flight->after = NULL;
    if (!frame->reordered) { /* frames from before a cut hold up no later ones */
        if (*last != NULL && (*last)->frame.generation == frame->generation)
            flight->before = *last;
        *last = flight;
    }

    if (flight->before != NULL)
        flight->before->after = flight;
    else
        enlist(self, flight);
    return true;
}

/* Removes a flight from its link, frees it and returns its frame.  If it was in its receiver's
 * list, the next flight of the link enters that list. */
static struct frame take_frame(struct sim *self, struct sim_flight *flight) {
    struct sim_flight **last = &self->last[flight->frame.message.from][flight->frame.to];
    if (*last == flight)
        *last = flight->before;
    if (flight->after != NULL)
        flight->after->before = flight->before;

    if (flight->before != NULL) {
        flight->before->after = flight->after;
    } else {
        join(self, flight->frame.to, flight->previous, flight->next);
        if (flight->after != NULL)
            enlist(self, flight->after);
    }

    flight->next = self->free;
    self->free = flight;
    self->frame_count--;
    return flight->frame;
}

void sim_forget_frames(struct sim *self) {
    for (uint8_t to = 0; to < self->ring.config.nodes; to++) {
        while (self->first[to] != NULL)
            (void)take_frame(self, self->first[to]);
    }
}

void sim_init(struct sim *self, const struct elect_config *config, uint64_t seed) {
    /* The large array of flights is not cleared: each is written before it is used. */
    memset(self, 0, offsetof(struct sim, flight));
    ring_init(&self->ring, config);
    rng_init(&self->rng, seed);
    self->ring.transport = sim_carry;
    self->ring.rng = &self->rng;
}

/* ---- what is due -------------------------------------------------------------------- */

void sim_schedule(struct sim *self, uint8_t node) {
    self->time_us[node] = ring_next_time_us(&self->ring, node);
    /* Kinds of node that make no leader writes never have one due. */
    self->leader_write_us[node] = self->ring.kind->has_leader_write
                                      ? ring_next_leader_write_us(&self->ring, node)
                                      : TIME_NEVER;
    const bool will_write = self->leader_write_us[node] != TIME_NEVER;
    self->writers = (will_write ? set_with : set_without)(self->writers, node);
}

/* One thing that is due.  DUE_WRITE: a leader's write reaches the shared resource.  DUE_TIME: a
 * node's timer fires.  DUE_LEADER_WRITE: a leader is to begin a write. */
struct due {
    enum { DUE_MEMBERSHIP, DUE_WRITE, DUE_FRAME, DUE_TIME, DUE_LEADER_WRITE } kind;
    int64_t at_us;             /* TIME_NEVER: nothing is scheduled */
    uint8_t node;              /* DUE_TIME, DUE_LEADER_WRITE */
    struct sim_flight *flight; /* DUE_FRAME */
};

/* Returns the earliest frame that its receiver can take; of several, the one that was sent first.
 */
static struct due next_frame(const struct sim *self) {
    struct due due = { .kind = DUE_FRAME, .at_us = TIME_NEVER };
    for (struct node_set left = self->receivers; !set_is_empty(left);) {
        const uint8_t to = set_pop(&left);
        struct sim_flight *flight = self->first[to];
        if (self->ring.node[to].paused || self->ring.node[to].writes)
            continue;

        if (due.flight == NULL || is_before(flight, due.flight)) {
            due.flight = flight;
            due.at_us = flight->due_us;
        }
    }

    return due;
}

/* Returns the next thing that is due.  Ties are broken in the order that sim.h describes. */
static struct due next_due(const struct sim *self) {
    const struct ring *ring = &self->ring;
    struct due due = { .kind = DUE_MEMBERSHIP, .at_us = active_next_us(&ring->active) };
    if (ring_next_write_us(ring) < due.at_us)
        due = (struct due){ .kind = DUE_WRITE, .at_us = ring_next_write_us(ring) };

    const struct due frame = next_frame(self);
    if (frame.at_us < due.at_us)
        due = frame;

    for (uint8_t i = 0; i < ring->config.nodes; i++) {
        if (self->time_us[i] < due.at_us && ring_runs(ring, i))
            due = (struct due){ .kind = DUE_TIME, .at_us = self->time_us[i], .node = i };
    }
    for (struct node_set left = self->writers; !set_is_empty(left);) {
        const uint8_t i = set_pop(&left);
        const int64_t at_us = self->leader_write_us[i];
        if (at_us < due.at_us && ring_runs(ring, i))
            due = (struct due){ .kind = DUE_LEADER_WRITE, .at_us = at_us, .node = i };
    }

    return due;
}

int64_t sim_next_us(const struct sim *self) {
    return next_due(self).at_us;
}

/* ---- steps -------------------------------------------------------------------------- */

/* Follows each input to a node: collects its answer, if it is a kind of node that answers
 * separately (a program), and caches its new deadlines. */
static void let_answer(struct sim *self, uint8_t node) {
    if (self->ring.kind->answer != NULL)
        self->ring.kind->answer(&self->ring, node);
    sim_schedule(self, node);
}

/* Takes a frame off its link and hands it to its receiver, unless the ring drops it. */
static void receive(struct sim *self, struct sim_flight *flight) {
    const struct frame frame = take_frame(self, flight);
    if (ring_receive(&self->ring, &frame))
        let_answer(self, frame.to);
}

void sim_time(struct sim *self, uint8_t node) {
    ring_time(&self->ring, node);
    let_answer(self, node);
}

bool sim_step(struct sim *self, int64_t until_us, struct event_sink *sink) {
    struct ring *ring = &self->ring;
    const struct due due = next_due(self);
    REQUIRE(until_us >= ring->now_us);
    ring->sink = sink;

    if (due.at_us == TIME_NEVER || due.at_us > until_us) {
        /* A caller that sets no limit must know that something is due. */
        REQUIRE(until_us != TIME_NEVER);
        ring->now_us = until_us;
        return false;
    }

    /* Time never runs back, although what waited for a paused node was due in the past. */
    ring->now_us = time_max(ring->now_us, due.at_us);

    switch (due.kind) {
    case DUE_MEMBERSHIP:
        ring_update_membership(ring);
        break;
    case DUE_WRITE:
        ring_write_arrives(ring);
        break;
    case DUE_FRAME:
        receive(self, due.flight);
        break;
    case DUE_TIME:
        sim_time(self, due.node);
        break;
    case DUE_LEADER_WRITE:
        ring_leader_write(ring, due.node);
        sim_schedule(self, due.node);
        break;
    }

    return true;
}

void sim_rest(struct sim *self, struct event_sink *sink) {
    self->ring.sink = sink;
    if (self->ring.kind->idle != NULL)
        self->ring.kind->idle(&self->ring);
}

/* ---- lives and commands ------------------------------------------------------------- */

void sim_start(struct sim *self, struct event_sink *sink) {
    self->ring.sink = sink;
    for (uint8_t node = 0; node < self->ring.config.nodes; node++)
        ring_start(&self->ring, node);
    for (uint8_t node = 0; node < self->ring.config.nodes; node++)
        let_answer(self, node);
}

/* Starts a dead node again.  A program may fail to start; then it has no answer. */
static void revive(struct sim *self, uint8_t node) {
    if (self->ring.node[node].alive)
        return;
    ring_start(&self->ring, node);
    if (self->ring.node[node].alive)
        let_answer(self, node);
}

void sim_kill(struct sim *self, uint8_t node) {
    if (!self->ring.node[node].alive)
        return;

    while (self->first[node] != NULL && self->first[node]->due_us <= self->ring.now_us) {
        const struct frame frame = take_frame(self, self->first[node]);
        ring_drop(&self->ring, &frame, node, DROP_DOWN);
    }

    ring_kill(&self->ring, node);
}

/* Carries out the kills and revivals of a command, which the ring leaves to its driver, and
 * caches the deadlines of the nodes that it names.  A program that is to die in the middle of an
 * answer does so by itself. */
static void change_lives(struct sim *self, const struct command *command) {
    const bool mid_answer =
        command->kind == COMMAND_KILL && command->mid_answer && self->ring.kind->answer != NULL;
    for (uint8_t node = 0; node < self->ring.config.nodes; node++) {
        if (!set_has(command->who, node))
            continue;
        if (command->kind == COMMAND_REVIVE)
            revive(self, node);
        if (command_kills(command->kind) && !mid_answer)
            sim_kill(self, node);

        sim_schedule(self, node);
    }
}

void sim_command(struct sim *self, const struct command *command, struct event_sink *sink) {
    self->ring.sink = sink;
    ring_command(&self->ring, command);
    change_lives(self, command);
}

/* ---- driven by the model checker ---------------------------------------------------- */

/* The frame on its way that has this id, or NULL. */
static struct sim_flight *find_flight(const struct sim *self, uint64_t id) {
    for (uint8_t to = 0; to < self->ring.config.nodes; to++) {
        for (struct sim_flight *first = self->first[to]; first != NULL; first = first->next) {
            struct sim_flight *flight = first;
            while (flight != NULL && flight->frame.id != id)
                flight = flight->after;
            if (flight != NULL)
                return flight;
        }
    }

    return NULL;
}

bool sim_deliver(struct sim *self, uint64_t id) {
    struct sim_flight *flight = find_flight(self, id);
    if (flight == NULL || self->ring.node[flight->frame.to].paused ||
        cuts_hold(&self->ring.cuts, flight->frame.message.from, flight->frame.to))
        return false;

    receive(self, flight);
    return true;
}

bool sim_lose(struct sim *self, uint64_t id, uint8_t node, enum drop_reason reason) {
    struct sim_flight *flight = find_flight(self, id);
    if (flight == NULL)
        return false;
    const struct frame frame = take_frame(self, flight);
    ring_drop(&self->ring, &frame, node, reason);
    return true;
}

uint64_t sim_copy(struct sim *self, uint64_t id) {
    const struct sim_flight *flight = find_flight(self, id);
    return flight == NULL ? 0 : ring_copy(&self->ring, &flight->frame);
}
