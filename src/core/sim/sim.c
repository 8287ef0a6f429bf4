/* The simulator: the virtual clock and the transport for a struct network.
 *
 * The queued frames of each link are chained in order.  Each receiver has a list, sorted by due
 * time, of the first entry of each inbound link.
 */
#include "core/sim/sim.h"

#include <string.h>

#include "core/base/node.h"
#include "core/base/require.h"
#include "core/base/rng.h"
#include "core/base/time.h"
#include "core/election/membership.h"
#include "core/election/cluster_config.h"
#include "core/election/reasons.h"
#include "core/network/elect_node.h"
#include "core/network/frame.h"
#include "core/network/network.h"
#include "core/trace/command.h"
#include "core/trace/cuts.h"
#include "core/trace/event.h"

/* ---- frame queues ---- */

/* Makes b follow a in the list of node `to`.  NULL stands for either end of the list. */
static void link_entries(struct sim *self, uint8_t to, struct sim_entry *a, struct sim_entry *b) {
    *(a != NULL ? &a->next : &self->head[to]) = b;
    *(b != NULL ? &b->previous : &self->tail[to]) = a;
    if (a == NULL)
        self->receivers = (b != NULL ? set_with : set_without)(self->receivers, to);
}

/* Delivery order: by due time, then by send order. */
static bool is_before(const struct sim_entry *a, const struct sim_entry *b) {
    return a->due_us < b->due_us || (a->due_us == b->due_us && a->seq < b->seq);
}

/* Inserts the first entry of a link into the receiver's list.  Reordering can make the list long,
 * so search from the tail, where new frames usually belong. */
static void insert_entry(struct sim *self, struct sim_entry *entry) {
    const uint8_t to = entry->frame.to;
    const bool is_held = cuts_is_held(&self->network.cuts, entry->frame.message.from, to);
    entry->due_us = is_held ? TIME_NEVER : entry->frame.due_us;

    struct sim_entry *previous = self->tail[to];
    while (previous != NULL && is_before(entry, previous))
        previous = previous->previous;

    link_entries(self, to, entry, previous != NULL ? previous->next : self->head[to]);
    link_entries(self, to, previous, entry);
}

void sim_links_changed(struct network *network, const struct command *command) {
    struct sim *self = (struct sim *)network; /* its first member */
    if (!command_changes_cuts(command))
        return;

    for (uint8_t to = 0; to < self->network.config.node_count; to++) {
        struct sim_entry *entry = self->head[to];
        link_entries(self, to, NULL, NULL);

        while (entry != NULL) {
            struct sim_entry *next = entry->next;
            insert_entry(self, entry);
            entry = next;
        }
    }
}

bool sim_enqueue(struct network *network, const struct frame *frame) {
    struct sim *self = (struct sim *)network; /* its first member */
    struct sim_entry *entry = self->free_list,
                     **last = &self->link_tail[frame->message.from][frame->to];
    if (entry != NULL)
        self->free_list = entry->next;
    else if (self->frame_count == SIM_FRAMES_MAX)
        return false;
    else
        entry = &self->entries[self->frame_count]; /* all earlier entries are in use */
    self->frame_count++;

    /* insert_entry() sets the other members. */
    entry->frame = *frame;
    entry->seq = self->sent_count++;
    entry->link_previous = entry->link_next = NULL;
    if (!frame->reordered) { /* frames from before a cut do not block later ones */
        if (*last != NULL && (*last)->frame.generation == frame->generation)
            entry->link_previous = *last;
        *last = entry;
    }

    if (entry->link_previous != NULL)
        entry->link_previous->link_next = entry;
    else
        insert_entry(self, entry);
    return true;
}

/* Frees an entry and returns its frame.  If it was in the receiver's list, the next entry of its
 * link replaces it there. */
static struct frame remove_frame(struct sim *self, struct sim_entry *entry) {
    struct sim_entry **last = &self->link_tail[entry->frame.message.from][entry->frame.to];
    if (*last == entry)
        *last = entry->link_previous;
    if (entry->link_next != NULL)
        entry->link_next->link_previous = entry->link_previous;

    if (entry->link_previous != NULL) {
        entry->link_previous->link_next = entry->link_next;
    } else {
        link_entries(self, entry->frame.to, entry->previous, entry->next);
        if (entry->link_next != NULL)
            insert_entry(self, entry->link_next);
    }

    entry->next = self->free_list;
    self->free_list = entry;
    self->frame_count--;
    return entry->frame;
}

void sim_clear_frames(struct sim *self) {
    for (uint8_t to = 0; to < self->network.config.node_count; to++) {
        while (self->head[to] != NULL)
            (void)remove_frame(self, self->head[to]);
    }
}

void sim_init(struct sim *self, const struct cluster_config *config, uint64_t seed) {
    /* The large entry array is not cleared: each entry is written before use. */
    memset(self, 0, offsetof(struct sim, entries));
    network_init(&self->network, config);
    rng_init(&self->rng, seed);
    self->network.transport = sim_enqueue;
    self->network.rng = &self->rng;
}

/* ---- scheduling ---- */

void sim_reschedule(struct sim *self, uint8_t node) {
    self->timer_us[node] = network_next_timer_us(&self->network, node);
    self->leader_write_us[node] = self->network.kind->has_leader_write
                                      ? network_next_leader_write_us(&self->network, node)
                                      : TIME_NEVER;
    const bool will_write = self->leader_write_us[node] != TIME_NEVER;
    self->writers = (will_write ? set_with : set_without)(self->writers, node);
}

/* A scheduled action.  DUE_WRITE: a write reaches the shared resource.  DUE_LEADER_WRITE: a leader
 * starts a write. */
struct due_action {
    enum { DUE_MEMBERSHIP, DUE_WRITE, DUE_FRAME, DUE_TIMER, DUE_LEADER_WRITE } kind;
    int64_t at_us;           /* TIME_NEVER: nothing is scheduled */
    uint8_t node;            /* DUE_TIMER, DUE_LEADER_WRITE */
    struct sim_entry *entry; /* DUE_FRAME */
};

/* Returns the earliest frame whose receiver can accept it. */
static struct due_action next_frame(const struct sim *self) {
    struct due_action due = { .kind = DUE_FRAME, .at_us = TIME_NEVER };
    for (struct node_set remaining = self->receivers; !set_is_empty(remaining);) {
        const uint8_t to = set_pop(&remaining);
        struct sim_entry *entry = self->head[to];
        if (self->network.node[to].paused || self->network.node[to].is_waiting_for_disk)
            continue;

        if (due.entry == NULL || is_before(entry, due.entry)) {
            due.entry = entry;
            due.at_us = entry->due_us;
        }
    }

    return due;
}

/* Returns the next action.  Ties are broken as described in sim.h. */
static struct due_action next_action(const struct sim *self) {
    const struct network *network = &self->network;
    struct due_action due = { .kind = DUE_MEMBERSHIP,
                              .at_us = membership_next_change_us(&network->membership) };
    if (network_next_write_us(network) < due.at_us)
        due = (struct due_action){ .kind = DUE_WRITE, .at_us = network_next_write_us(network) };

    const struct due_action frame = next_frame(self);
    if (frame.at_us < due.at_us)
        due = frame;

    for (uint8_t i = 0; i < network->config.node_count; i++) {
        if (self->timer_us[i] < due.at_us && network_is_running(network, i))
            due = (struct due_action){ .kind = DUE_TIMER, .at_us = self->timer_us[i], .node = i };
    }
    for (struct node_set remaining = self->writers; !set_is_empty(remaining);) {
        const uint8_t i = set_pop(&remaining);
        const int64_t at_us = self->leader_write_us[i];
        if (at_us < due.at_us && network_is_running(network, i))
            due = (struct due_action){ .kind = DUE_LEADER_WRITE, .at_us = at_us, .node = i };
    }

    return due;
}

int64_t sim_next_us(const struct sim *self) {
    return next_action(self).at_us;
}

/* ---- steps -------------------------------------------------------------------------- */

/* Called after each input to a node: collects its response, if it responds asynchronously, and
 * caches its new deadlines. */
static void collect_response(struct sim *self, uint8_t node) {
    if (self->network.kind->await_response != NULL)
        self->network.kind->await_response(&self->network, node);
    sim_reschedule(self, node);
}

static void receive(struct sim *self, struct sim_entry *entry) {
    const struct frame frame = remove_frame(self, entry);
    if (network_receive(&self->network, &frame))
        collect_response(self, frame.to);
}

void sim_fire_timer(struct sim *self, uint8_t node) {
    network_run_timers(&self->network, node);
    collect_response(self, node);
}

bool sim_step(struct sim *self, int64_t until_us, struct event_sink *sink) {
    struct network *network = &self->network;
    const struct due_action due = next_action(self);
    REQUIRE(until_us >= network->now_us);
    network->sink = sink;

    if (due.at_us == TIME_NEVER || due.at_us > until_us) {
        /* Without a time limit, an action must be scheduled. */
        REQUIRE(until_us != TIME_NEVER);
        network->now_us = until_us;
        return false;
    }

    /* Time never goes backwards, although actions of a paused node may be overdue. */
    network->now_us = time_max(network->now_us, due.at_us);

    switch (due.kind) {
    case DUE_MEMBERSHIP:
        network_update_membership(network);
        break;
    case DUE_WRITE:
        network_deliver_write(network);
        break;
    case DUE_FRAME:
        receive(self, due.entry);
        break;
    case DUE_TIMER:
        sim_fire_timer(self, due.node);
        break;
    case DUE_LEADER_WRITE:
        network_run_leader_write(network, due.node);
        sim_reschedule(self, due.node);
        break;
    }

    return true;
}

void sim_notify_idle(struct sim *self, struct event_sink *sink) {
    self->network.sink = sink;
    if (self->network.kind->notify_idle != NULL)
        self->network.kind->notify_idle(&self->network);
}

/* ---- lifecycle and commands ---- */

void sim_start(struct sim *self, struct event_sink *sink) {
    self->network.sink = sink;
    for (uint8_t node = 0; node < self->network.config.node_count; node++)
        network_start(&self->network, node);
    for (uint8_t node = 0; node < self->network.config.node_count; node++)
        collect_response(self, node);
}

/* A program may fail to start, and then has no response. */
static void revive(struct sim *self, uint8_t node) {
    if (self->network.node[node].alive)
        return;
    network_start(&self->network, node);
    if (self->network.node[node].alive)
        collect_response(self, node);
}

void sim_kill(struct sim *self, uint8_t node) {
    if (!self->network.node[node].alive)
        return;

    while (self->head[node] != NULL && self->head[node]->due_us <= self->network.now_us) {
        const struct frame frame = remove_frame(self, self->head[node]);
        network_drop(&self->network, &frame, node, DROP_DOWN);
    }

    network_kill(&self->network, node);
}

/* Performs the kills and revivals that the network leaves to its driver, and reschedules the
 * affected nodes.  The node kind handles `kill mid-answer` itself. */
static void kill_or_revive(struct sim *self, const struct command *command) {
    const bool mid_response = command->kind == COMMAND_KILL && command->mid_response &&
                              self->network.kind->await_response != NULL;
    for (uint8_t node = 0; node < self->network.config.node_count; node++) {
        if (!set_has(command->nodes, node))
            continue;
        if (command->kind == COMMAND_REVIVE)
            revive(self, node);
        if (command_kills(command->kind) && !mid_response)
            sim_kill(self, node);

        sim_reschedule(self, node);
    }
}

void sim_command(struct sim *self, const struct command *command, struct event_sink *sink) {
    self->network.sink = sink;
    network_command(&self->network, command);
    kill_or_revive(self, command);
}

/* ---- for the model checker ---- */

static struct sim_entry *find_entry(const struct sim *self, uint64_t id) {
    for (uint8_t to = 0; to < self->network.config.node_count; to++) {
        for (struct sim_entry *first = self->head[to]; first != NULL; first = first->next) {
            struct sim_entry *entry = first;
            while (entry != NULL && entry->frame.id != id)
                entry = entry->link_next;
            if (entry != NULL)
                return entry;
        }
    }

    return NULL;
}

bool sim_deliver(struct sim *self, uint64_t id) {
    struct sim_entry *entry = find_entry(self, id);
    if (entry == NULL || self->network.node[entry->frame.to].paused ||
        cuts_is_held(&self->network.cuts, entry->frame.message.from, entry->frame.to))
        return false;

    receive(self, entry);
    return true;
}

bool sim_drop(struct sim *self, uint64_t id, uint8_t node, enum drop_reason reason) {
    struct sim_entry *entry = find_entry(self, id);
    if (entry == NULL)
        return false;
    const struct frame frame = remove_frame(self, entry);
    network_drop(&self->network, &frame, node, reason);
    return true;
}

uint64_t sim_duplicate(struct sim *self, uint64_t id) {
    const struct sim_entry *entry = find_entry(self, id);
    return entry == NULL ? 0 : network_duplicate(&self->network, &entry->frame);
}
