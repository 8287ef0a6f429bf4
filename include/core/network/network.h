/* What happens to nodes of any kind: links, faults, crashes and clocks.
 *
 * Threads and simulator drive the same ring.  It is plain data without a lock: a driver sets now_us
 * and then calls it, and all events of that call carry this time, in the order of their effects.
 * Times are cluster time unless they are named local or are in struct elect or struct
 * write_schedule.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/base/error.h"
#include "core/base/node.h"
#include "core/base/rng.h"
#include "core/base/time.h"
#include "core/election/membership.h"
#include "core/election/config.h"
#include "core/election/elect.h"
#include "core/election/leader_write.h"
#include "core/election/message.h"
#include "core/election/reasons.h"
#include "core/network/frame.h"
#include "core/network/node_clock.h"
#include "core/network/node_kind.h"
#include "core/trace/command.h"
#include "core/trace/cuts.h"
#include "core/trace/event.h"

/* One direction between two nodes. */
struct network_link {
    int64_t delay_us; /* on top of the hop delay */
    uint32_t loss_ppm, duplicate_ppm, reorder_ppm;
    int64_t last_due_us; /* no later message arrives before this … */
    uint32_t generation; /* … unless the link has been cut since */
};

struct network_node {
    bool alive, paused;       /* the driver keeps the messages for a paused node, in order */
    bool is_waiting_for_disk; /* a program waits for its disk, and takes no message meanwhile */
    bool is_wiped;            /* its disk is to be emptied before its next start */
    uint32_t incarnations;    /* how often it was started */
    struct node_clock clock;
    int64_t clock_offset_us; /* its wall clock is so far ahead; this survives a kill */
    /* ---- of the built-in election */
    bool pause_armed; /* will freeze in its next write, between lease test and write */
    bool holds_write; /* froze there: `held_write` leaves when it resumes */
    struct leader_write held_write;
    struct hard_state hard_state; /* survives a kill */
    struct node_set votes;        /* of its last lease */
    struct write_schedule write_schedule;
    struct elect elect;                         /* meaningless unless alive */
    uint64_t pending_hop_ids[PENDING_HOPS_MAX]; /* message ids of elect.waiting[] */
};

enum { NETWORK_WRITES_MAX = 32 }; /* beyond this, the oldest arrives early */

struct network {
    struct elect_config config;
    /* borrowed; set before the first start */
    const struct node_kind *kind;
    struct rng *rng;         /* draws the faults of messages; may be NULL while there are none */
    struct event_sink *sink; /* may be NULL */
    /* Keeps a frame until it is due; then the driver calls network_receive().  False: it is full.
     */
    bool (*transport)(struct network *network, const struct frame *frame);
    int64_t now_us;   /* set by the driver; never falls */
    uint64_t last_id; /* of a message */
    uint64_t events;  /* emitted so far */
    enum err err;     /* a node cannot go on (no process, no memory): the run is over */
    struct err_info info;
    struct cuts cuts;
    struct network_link link[NODES_MAX][NODES_MAX]; /* [from][to] */
    struct network_node node[NODES_MAX];
    /* ---- of the built-in election */
    struct fence fence;
    uint8_t write_count;
    struct network_write { /* on its way to the shared resource, which takes one hop */
        struct leader_write write;
        int64_t due_us;
    } write[NETWORK_WRITES_MAX];
    struct membership_manager
        membership; /* kept under every policy: nodes that are off it are skipped at once */
};

/* Nodes of the built-in election, all dead, at time 0. */
void network_init(struct network *self, const struct elect_config *config);

/* ---- for drivers ---- */

/* A command for these nodes, or for all links. */
static inline struct command command_for(enum command_kind kind, struct node_set nodes) {
    return (struct command){ .kind = kind, .nodes = nodes, .from = NODE_NONE, .to = NODE_NONE };
}
/* Emits a command and carries it out.  KILL and REVIVE may take a thread's time, so for these the
 * driver goes on with network_kill() or network_start(). */
void network_command(struct network *self, const struct command *command);
/* Applies a command, without an event, to the one link that it names or, if `from` is NODE_NONE, to
 * all.  Returns false, and changes nothing, if the command is not about links. */
bool network_set_links(struct network *self, const struct command *command);
/* Starts or revives a node, unless it is alive.  If its kind cannot start it, it stays dead. */
void network_start(struct network *self, uint8_t node);
/* No-op if it is dead.  The driver first drops the frames that are due for it. */
void network_kill(struct network *self, uint8_t node);
/* Delivers a frame that is due.  Returns false if it is dropped instead, because the receiver is
 * dead, or the link is cut or has been cut since it was sent. */
bool network_receive(struct network *self, const struct frame *frame);
/* Reports a frame as lost.  `node` is whose event it is. */
void network_drop(struct network *self, const struct frame *frame, uint8_t node,
                  enum drop_reason reason);

/* Runs the node's timers; a call that is too early does no harm.  Requires network_is_running(). */
void network_run_timers(struct network *self, uint8_t node);
/* When to call network_run_timers() next, or TIME_NEVER.  It may be in the past. */
int64_t network_next_timer_us(const struct network *self, uint8_t node);

/* When the oldest write in flight reaches the shared resource, or TIME_NEVER. */
static inline int64_t network_next_write_us(const struct network *self) {
    return self->write_count > 0 ? self->write[0].due_us : TIME_NEVER;
}

/* Is the node alive and not paused? */
static inline bool network_is_running(const struct network *self, uint8_t node) {
    return self->node[node].alive && !self->node[node].paused;
}

/* ---- for kinds of node ---- */

/* Sends one copy, two or none, by the faults of the link.  Returns the id of the first.  A message
 * across a cut link is sent all the same, and dropped when it is due. */
uint64_t network_send(struct network *self, uint8_t to, const struct message *message,
                      const struct body *body);
/* Sends another copy of a frame that is on its way, due now and out of order.  Returns its id. */
uint64_t network_duplicate(struct network *self, const struct frame *frame);

/* Hands an event to the sink, which copies what it needs. */
void network_emit(struct network *self, const struct event *event);

/* Emits an event of this time that has only a kind and a node. */
void network_emit_node(struct network *self, enum event_kind kind, uint8_t node);
/* Puts a note into the trace. */
void network_note(struct network *self, enum note_kind kind, const char *text);

/* What the node's clock reads now. */
static inline int64_t network_local_us(const struct network *self, uint8_t node) {
    return node_clock_local(&self->node[node].clock, self->now_us);
}
