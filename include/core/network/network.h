/* The network model for any kind of node: links, faults, crashes and clocks.
 *
 * It is run by a driver: the threads engine or the simulator.  It has no lock.  The driver sets
 * now_us before each call, and all events of that call carry this time, in causal order.  Times are
 * cluster time, unless they are named "local" or are in struct elect or struct write_schedule.
 */
#pragma once

#include <stdint.h>

#include "core/base/error.h"
#include "core/base/node.h"
#include "core/base/rng.h"
#include "core/base/time.h"
#include "core/election/membership.h"
#include "core/election/cluster_config.h"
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

/* A directed link between two nodes. */
struct network_link {
    int64_t delay_us; /* on top of the hop delay */
    uint32_t loss_ppm, duplicate_ppm, reorder_ppm;
    int64_t last_due_us; /* delivery time of the last message that was not reordered */
    /* cuts.generation when last_due_us was set; a later cut invalidates last_due_us. */
    uint32_t generation;
};

struct network_node {
    bool alive, paused;       /* the driver queues the messages of a paused node */
    bool is_waiting_for_disk; /* a program blocked on its disk receives no messages */
    bool is_wiped;            /* empty its disk before the next start */
    bool is_restored;         /* put its backup on its disk before the next start */
    uint32_t incarnations;    /* number of starts */
    struct node_clock clock;
    int64_t clock_offset_us; /* wall clock offset; survives a kill */
    /* ---- built-in election only ---- */
    bool pause_armed; /* `pause before-write`: pause between the next lease check and its write */
    bool holds_write; /* paused before a write; held_write is sent on resume */
    struct leader_write held_write;
    struct hard_state hard_state; /* survives a kill */
    struct node_set votes;        /* the votes behind the node's last lease */
    struct write_schedule write_schedule;
    struct elect elect;                         /* valid only while alive */
    uint64_t pending_hop_ids[PENDING_HOPS_MAX]; /* message IDs of elect.pending_hops[] */
};

enum { NETWORK_WRITES_MAX = 32 }; /* writes in flight; beyond this, the oldest arrives early */

struct network {
    struct cluster_config config;
    /* Borrowed; set these before the first start. */
    const struct node_kind *kind;
    struct rng *rng;         /* for message faults; may be NULL while there are none */
    struct event_sink *sink; /* may be NULL */
    /* Queues a frame until it is due; then the driver calls network_receive().  Returns false if
     * the queue is full. */
    bool (*transport)(struct network *network, const struct frame *frame);
    int64_t now_us; /* set by the driver; never decreases */
    uint64_t last_message_id;
    uint64_t event_count;
    enum err err; /* a fatal node error (such as no process) that ends the run */
    struct err_info info;
    struct cuts cuts;
    struct network_link link[NODES_MAX][NODES_MAX]; /* [from][to] */
    struct network_node node[NODES_MAX];
    /* ---- built-in election only ---- */
    struct fence fence;
    uint8_t write_count;
    struct network_write { /* in flight to the shared resource, for one hop */
        struct leader_write write;
        int64_t due_us;
    } write[NETWORK_WRITES_MAX];
    struct membership_manager membership; /* maintained under every policy, to skip absent nodes */
};

/* Initializes a network of built-in election nodes, all down, at time 0. */
void network_init(struct network *self, const struct cluster_config *config);

/* ---- for drivers ---- */

/* Emits and applies a command.  `kill` and `revive` may block on a thread, so the driver completes
 * them with network_kill() or network_start(). */
void network_command(struct network *self, const struct command *command);
/* Applies a link command without emitting an event.  If command->from is NODE_NONE, it applies to
 * all links.  Returns false, and changes nothing, for other commands. */
bool network_set_links(struct network *self, const struct command *command);
/* Starts or revives a node that is down.  The node stays down if it fails to start. */
void network_start(struct network *self, uint8_t node);
/* Kills a node; no-op if it is down.  The driver must first drop the frames that are due for it. */
void network_kill(struct network *self, uint8_t node);
/* Delivers a frame that is due.  Returns false if it is dropped because the receiver is down or the
 * link has been cut since the send. */
bool network_receive(struct network *self, const struct frame *frame);
void network_drop(struct network *self, const struct frame *frame, uint8_t node,
                  enum drop_reason reason);

/* Runs the node's timers.  An early call is harmless.  Requires network_is_running(). */
void network_run_timers(struct network *self, uint8_t node);
/* Returns when to next call network_run_timers(), possibly in the past, or TIME_NEVER. */
int64_t network_next_timer_us(const struct network *self, uint8_t node);

/* Returns when the oldest write in flight reaches the shared resource, or TIME_NEVER. */
static inline int64_t network_next_write_us(const struct network *self) {
    return self->write_count > 0 ? self->write[0].due_us : TIME_NEVER;
}

static inline bool network_is_running(const struct network *self, uint8_t node) {
    return self->node[node].alive && !self->node[node].paused;
}

/* ---- for node kinds ---- */

/* Sends a message, subject to the link's faults, and returns the ID of its first copy.  A message
 * on a cut link is sent anyway, and dropped when it is due. */
uint64_t network_send(struct network *self, uint8_t to, const struct message *message,
                      const struct frame_body *body);
/* Sends a duplicate of a frame in flight, due now and unordered.  Returns its ID. */
uint64_t network_duplicate(struct network *self, const struct frame *frame);

/* Passes an event to the sink, which copies what it needs. */
void network_emit(struct network *self, const struct event *event);

/* Emits an event that has only a kind and a node. */
void network_emit_node(struct network *self, enum event_kind kind, uint8_t node);
void network_emit_note(struct network *self, enum note_kind kind, const char *text);

static inline int64_t network_local_us(const struct network *self, uint8_t node) {
    return node_clock_to_local(&self->node[node].clock, self->now_us);
}
