/* A discrete-event simulator for any kind of node.  Programs in real time use it as their queue.
 *
 * The same seed gives byte-identical events with every compiler.  Simultaneous actions run in this
 * order: membership changes, write arrivals, frames in send order, node timers, leader writes.
 */
#pragma once

#include <stdint.h>

#include "core/base/node.h"
#include "core/base/rng.h"
#include "core/election/cluster_config.h"
#include "core/election/reasons.h"
#include "core/network/frame.h"
#include "core/network/network.h"
#include "core/trace/command.h"
#include "core/trace/event.h"

enum { SIM_FRAMES_MAX = 2048 }; /* in flight; more are dropped as `full` */

/* A queued frame.  A paused node may have a thousand of them, so only the first of each link is in
 * the receiver's list; the others are chained behind it. */
struct sim_entry {
    struct frame frame;
    uint64_t seq; /* send order */
    /* Sort key in the receiver's list; TIME_NEVER while its link is held (`hold`). */
    int64_t due_us;
    struct sim_entry *previous, *next; /* in the receiver's list; `next` also in the free list */
    /* Neighbours among the frames sent on this link since its last cut. */
    struct sim_entry *link_previous, *link_next;
};

struct sim {
    struct network network;
    struct rng rng;                                          /* for message faults */
    int64_t timer_us[NODES_MAX], leader_write_us[NODES_MAX]; /* cached by sim_reschedule() */
    struct node_set writers;   /* the nodes with a leader write scheduled */
    struct node_set receivers; /* the nodes with inbound frames */
    uint64_t sent_count;
    uint32_t frame_count;              /* in flight */
    struct sim_entry *head[NODES_MAX]; /* [to]: receiver's list, sorted by due time */
    struct sim_entry *tail[NODES_MAX];
    struct sim_entry *link_tail[NODES_MAX][NODES_MAX]; /* [from][to], excluding reordered frames */
    struct sim_entry *free_list; /* a freed entry retains its frame until reused */
    struct sim_entry entries[SIM_FRAMES_MAX];
};

/* Initializes the simulator at time 0, with all nodes down.  Do not copy or move it afterwards. */
void sim_init(struct sim *self, const struct cluster_config *config, uint64_t seed);

/* Starts all nodes, then collects their first responses.  Here and below, events go to `sink`. */
void sim_start(struct sim *self, struct event_sink *sink);

/* Runs the next action that is due by until_us.  If there is none, advances the time to until_us
 * and returns false.  until_us must not be in the past, and may be TIME_NEVER only if an action is
 * scheduled. */
bool sim_step(struct sim *self, int64_t until_us, struct event_sink *sink);

/* Returns when the next action is due, or TIME_NEVER.  It may be in the past after a pause. */
int64_t sim_next_us(const struct sim *self);

void sim_command(struct sim *self, const struct command *command, struct event_sink *sink);

/* Notifies the nodes that no more commands will come; see node_kind.notify_idle. */
void sim_notify_idle(struct sim *self, struct event_sink *sink);

/* ---- for node kinds ---- */

/* Recomputes when the node's timer and next leader write are due.  Call it if they may have changed
 * outside sim_step() and sim_command(). */
void sim_reschedule(struct sim *self, uint8_t node);

/* Drops the frames that are due for the node, then calls network_kill().  Later frames stay in
 * flight. */
void sim_kill(struct sim *self, uint8_t node);

/* The network's transport: queues a copy of the frame.  Returns false if the queue is full. */
bool sim_enqueue(struct network *network, const struct frame *frame);

/* Implements node_kind.links_changed for kinds whose links can be held. */
void sim_links_changed(struct network *network, const struct command *command);

/* Discards all queued frames without emitting events. */
void sim_clear_frames(struct sim *self);

/* ---- for the model checker ---- */

/* Delivers a frame now, regardless of its due time.  Returns false if it is not in flight, its
 * receiver is paused, or its link is held. */
bool sim_deliver(struct sim *self, uint64_t id);

/* Drops a frame at `node`.  Returns false if it is not in flight. */
bool sim_drop(struct sim *self, uint64_t id, uint8_t node, enum drop_reason reason);

/* Sends a duplicate of a frame, due now.  Returns the duplicate's ID, or 0 if the frame is not in
 * flight. */
uint64_t sim_duplicate(struct sim *self, uint64_t id);

void sim_fire_timer(struct sim *self, uint8_t node);
