/* A ring of any kind of node in virtual time.  Programs in real time use it as their queue.
 *
 * The same seed gives the same events, to the byte, with every compiler.  Things that are due at
 * the same instant happen in this order: the active list, a write, frames as they were sent, the
 * nodes' timers, their leader writes.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/base/node.h"
#include "core/base/rng.h"
#include "core/election/config.h"
#include "core/election/reasons.h"
#include "core/network/frame.h"
#include "core/network/network.h"
#include "core/trace/command.h"
#include "core/trace/event.h"

enum { SIM_FRAMES_MAX = 2048 }; /* on their way; more are dropped as `full` */

/* A frame on its way.  A paused node may have a thousand waiting, so only the first of each link
 * is in its node's list; the others are chained behind it. */
struct sim_entry {
    struct frame frame;
    uint64_t seq;                      /* in the order of sending */
    int64_t due_us;                    /* in its node's list: the frame's, or never while held */
    struct sim_entry *previous, *next; /* in its node's list; `next` also in the free list */
    struct sim_entry *link_previous, *link_next; /* on its link, since that was last cut */
};

struct sim {
    struct network network;
    struct rng rng;                                          /* draws the faults of messages */
    int64_t timer_us[NODES_MAX], leader_write_us[NODES_MAX]; /* cached by sim_schedule() */
    struct node_set writers;   /* the nodes with a leader write scheduled */
    struct node_set receivers; /* the nodes with a frame on its way to them */
    uint64_t sent;
    uint32_t frame_count;                              /* on their way */
    struct sim_entry *head[NODES_MAX];                 /* [to]: its list, by due time */
    struct sim_entry *tail[NODES_MAX];                 /* the last of that list */
    struct sim_entry *link_tail[NODES_MAX][NODES_MAX]; /* [from][to], without reordered ones */
    struct sim_entry *free_list;                       /* each keeps its frame until it is reused */
    struct sim_entry entries[SIM_FRAMES_MAX];
};

/* Sets up a ring at time 0, with all nodes dead.  *self must not move afterwards. */
void sim_init(struct sim *self, const struct elect_config *config, uint64_t seed);

/* Starts all nodes.  Here and below, the events go to `sink`.  Their first answers are collected
 * only when all have started. */
void sim_start(struct sim *self, struct event_sink *sink);

/* Does the next thing that is due by until_us.  Returns false if there was none; then it is
 * until_us now.  Requires that until_us is not in the past, and is TIME_NEVER only if something
 * is due. */
bool sim_step(struct sim *self, int64_t until_us, struct event_sink *sink);

/* When the next thing is due, or TIME_NEVER.  In the past if a node was paused. */
int64_t sim_next_us(const struct sim *self);

/* Carries out a command, such as a kill or a cut, at the current time. */
void sim_command(struct sim *self, const struct command *command, struct event_sink *sink);

/* Tells the nodes that no more commands will come: see node_kind.idle. */
void sim_notify_idle(struct sim *self, struct event_sink *sink);

/* ---- for kinds of node ---- */

/* Computes anew when the node's timer and its next leader write are due.  Call it when they may
 * have changed outside sim_step() and sim_command(). */
void sim_schedule(struct sim *self, uint8_t node);

/* network_kill(), after dropping the frames that are due for the node.  Later ones stay on their
 * way. */
void sim_kill(struct sim *self, uint8_t node);

/* The ring's transport: puts a copy of the frame on its way.  Returns false if there is no
 * space. */
bool sim_enqueue(struct network *network, const struct frame *frame);

/* The `links_changed` of a kind whose links can be held. */
void sim_links_changed(struct network *network, const struct command *command);

/* Frees all flights, without events. */
void sim_clear_frames(struct sim *self);

/* ---- driven by the model checker instead of the clock ---- */

/* Delivers the frame with this id now, whenever it was due.  Returns false if there is none, its
 * receiver is paused, or its link is held. */
bool sim_deliver(struct sim *self, uint64_t id);

/* Drops the frame with this id at `node`.  Returns false if it is not on its way. */
bool sim_drop(struct sim *self, uint64_t id, uint8_t node, enum drop_reason reason);

/* Sends another copy of the frame with this id, due now.  Returns the copy's id, or 0 if there is
 * no such frame. */
uint64_t sim_duplicate(struct sim *self, uint64_t id);

/* Fires the node's timer now. */
void sim_fire_timer(struct sim *self, uint8_t node);
