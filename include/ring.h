/* ring.h - what happens to nodes of any kind: links, faults, crashes, clocks. */
#ifndef RING_H
#define RING_H

#include <stdint.h>

#include "trace.h"

/* ==== A node's own clock as a function of cluster time.
 *
 * Runs at (1 + ppm/10^6) of the cluster's rate; a change of rate keeps the
 * reading continuous, to the fraction: however often it changes, a clock stays
 * within the bounds of its rates.  Pure arithmetic in 64 bits; a node's clock never falls.
 */

struct node_clock {
    int64_t cluster_us; /* reading taken here … */
    int64_t local_us;   /* … was this */
    int32_t ppm;        /* -900,000..900,000 */
    uint32_t fraction;  /* … and so many millionths of a microsecond */
};

/* Starts exact, reading start_us at cluster time 0. */
void node_clock_init(struct node_clock *self, int64_t start_us);
void node_clock_set_rate(struct node_clock *self, int64_t cluster_now_us, int32_t ppm);
/* The node's reading at a cluster time, rounded down.  TIME_PAST and TIME_NEVER map
 * to themselves. */
int64_t node_clock_local(const struct node_clock *self, int64_t cluster_us);
/* What that reading leaves out, in millionths of a microsecond. */
uint32_t node_clock_fraction(const struct node_clock *self, int64_t cluster_us);
/* The earliest cluster time at which the node's clock reads at least local_us. */
int64_t node_clock_cluster(const struct node_clock *self, int64_t local_us);

/* ==== What happens in a ring, as events.
 *
 * One place, so that the same thing reads the same whether it happened in the
 * simulator, to threads or on a path of the explorer.  Node times become cluster
 * times here.  Each function overwrites *out, padding included: events are
 * compared whole.
 */

/* What the channel knows of a message: its id, and to whom it went. */
struct envelope {
    uint64_t id;
    uint8_t to;
};

/* An event that says nothing but its kind, node and time: STOP, STALL, WAKE, or the
 * beginning of another. */
void describe(struct event *out, int64_t t_us, enum event_kind kind, uint8_t node);
/* START, once the node's elect was started. */
void describe_start(struct event *out, int64_t t_us, const struct elect *elect,
                    const struct node_clock *clock, bool revived);
void describe_command(struct event *out, int64_t t_us, const struct command *command);
void describe_list(struct event *out, int64_t t_us, const struct active *active);

/* origin: the clock of the token's origin.  The caller adds what is rare: `reordered`, `copy_of`.
 */
void describe_send(struct event *out, int64_t t_us, const struct message *message,
                   struct envelope envelope, const struct node_clock *origin);
void describe_deliver(struct event *out, int64_t t_us, const struct message *message,
                      struct envelope envelope);
/* node: whose doing it was. */
void describe_drop(struct event *out, int64_t t_us, const struct message *message,
                   struct envelope envelope, uint8_t node, enum drop_reason reason);

void describe_duty(struct event *out, int64_t t_us, const struct duty_write *write);
/* highest: the greatest fencing token accepted so far. */
void describe_write(struct event *out, int64_t t_us, const struct duty_write *write, bool accepted,
                    uint32_t highest);

/* One effect of a step; false (and *out untouched) for those that are no event of
 * their own: PERSIST, and SEND, which is told when the message has its id.
 *   version    of the active list the step read (0 unless the policy is `active`)
 *   passage    of the message that arrived or whose attempt was given up: what an
 *              EFFECT_DROP is told with */
bool describe_effect(struct event *out, int64_t t_us, const struct effect *effect, uint8_t node,
                     const struct node_clock *clock, uint32_t version, struct envelope envelope);

/* After a change of clock rate: SIGN and, for a leader, LEASE once more with the
 * new cluster times.  Returns how many were written (0..2).  signatures: those
 * of the last lease, as told before. */
int describe_rate_change(struct event out[2], int64_t t_us, const struct elect *elect,
                         const struct node_clock *clock, uint32_t version,
                         struct node_set signatures);

/* ==== The links between nodes and the faults of their messages.
 *
 * Pure: chance comes from a chooser, time from the caller, both on cluster time.
 * X -> Y is one direction; a link has two.
 */

struct link_state {
    int64_t delay_us; /* extra, on top of the hop delay */
    uint32_t loss_ppm, duplicate_ppm, reorder_ppm;
    int64_t last_due_us; /* channel order: nothing later arrives before this … */
    uint32_t generation; /* … unless the link was cut since: what was on it is lost */
};

struct links {
    uint8_t nodes;
    struct cuts cuts;
    struct link_state link[NODES_MAX][NODES_MAX]; /* [from][to] */
};

void links_init(struct links *self, uint8_t nodes);

/* Carry out PARTITION, ISOLATE, HEAL, CUT, DELAY, LOSS, DUPLICATE, REORDER.
 * False when the command is none of these (nothing done). */
bool links_command(struct links *self, const struct command *command);

/* What becomes of one message sent now. */
struct link_copy {
    int64_t due_us;
    uint32_t generation;
    bool reordered;
};
struct link_fate {
    bool lost;      /* copies is 0 */
    uint8_t copies; /* 1, or 2 with a duplicate */
    struct link_copy copy[2];
};
/* A message sent across a cut link is not lost here: it is dropped when due
 * (links_arrives), so that "sent" and "cut" stay two facts.  A reordered copy is
 * held back by up to four hop delays and takes no part in the channel's order. */
struct link_fate links_send(struct links *self, struct chooser *chooser, uint8_t from, uint8_t to,
                            int64_t now_us, int64_t hop_us);
/* At its due time: does the frame get through?  False: the link is cut, or was
 * cut since the frame was sent. */
bool links_arrives(const struct links *self, uint8_t from, uint8_t to, uint32_t generation);

/* ==== Links, messages, lives, stalls, clocks and commands of a ring, whatever its nodes
 * are.
 *
 * What a node does with a message is known to its kind (struct node_kind): the built-in election
 * (ring/elect_node.c) or another program (program/host.c).  Both answer by the same calls, one
 * before take() returns, the other when it likes.
 *
 * Threads and simulator drive this same code.  They differ in when a thing happens, in what carries
 * the frames, and in where the events go.  Plain data without a lock: the driver sets now_us, then
 * calls; all events of a call carry that time, in the order in which things took effect.
 *
 *   - Whether a link is cut is tested when a frame arrives.
 *   - A stalled node does nothing: the driver keeps what is sent to it, in order.
 *   - A node stalled mid-duty freezes between the test of its lease and its write; the write leaves
 *     when it wakes.
 *
 * All times here are cluster time unless they stand in struct elect or struct duty.
 */

/* What carries frames to where they arrive at due_us: the driver then calls ring_receive(). */
struct ring_transport {
    /* False: it has no room, the frame is dropped. */
    bool (*send)(struct ring_transport *self, const struct frame *frame);
};

struct ring;

/* What a program said: any type, any body.  Borrowed; whoever carries a frame keeps a copy. */
struct body {
    bool
        unreported; /* has no events: our error reply to a program; most packets of a real system */
    char type[EVENT_WORD_BYTES];
    size_t length;
    const char *json;
    bool passed_on; /* it is from `src`, as its sender says; NODE_NONE: from ringleader */
    uint8_t src;
    bool by_leader; /* this one leads, who may be another than its sender */
    uint8_t leader;
    /* of a real system, whose `json` is an Ethernet frame: see struct event */
    const char *detail; /* instead of it in SEND; NULL */
    bool routine;
    uint32_t packets, bytes;
};

/* What differs between kinds of node; run/nodes.c chooses one.  Each needs the first six functions.
 * The others may be NULL, but for change_lives() and close() in real time: there is nothing to do.
 * A driver may copy a kind and replace some. */
struct node_kind {
    /* ---- Called by the ring, at now_us; in real time under the cluster's lock, so they must not
     * wait.  A node acts by ring_send(), ring_emit() and ring_kill(), now or later. */
    /* A life begins.  Adds what it knows to *start, emits it.  False: it cannot, see ring->err. */
    bool (*start)(struct ring *ring, uint8_t node, struct event *start);
    void (*stop)(struct ring *ring, uint8_t node); /* its life is over; STOP was emitted */
    /* A message has arrived; DELIVER was emitted. */
    void (*take)(struct ring *ring, uint8_t node, const struct frame *frame);
    /* When the node wants to be woken, on its own clock (TIME_NEVER), and that it is. */
    int64_t (*next_local_us)(const struct ring *ring, uint8_t node);
    void (*time)(struct ring *ring, uint8_t node);
    /* A command names the node: what the ring has not done by itself, such as RESIGN. */
    void (*command)(struct ring *ring, uint8_t node, const struct command *command);
    bool has_duty; /* a leader works: see ring_duty() */

    /* ---- Called by the simulator (sim/sim.c), for nodes that answer after take() has returned. */
    /* After start(), take() and time(): waits for the answer and carries it out, at now_us. */
    void (*answer)(struct ring *ring, uint8_t node);
    /* The same while a recorded run is retraced (sim/retrace.c): answers are kept until the event
     * comes that they caused.  False: none did.  At the end all that is left is carried out. */
    bool (*replay_answer)(struct ring *ring, const struct event *was);
    void (*replay_rest)(struct ring *ring);
    /* Nothing is under way, nobody waits for anything, and no command is to come. */
    void (*idle)(struct ring *ring);

    /* ---- Called by the owner of a cluster in real time (threads/cluster.c), without its lock … */
    bool (*begin)(struct ring *ring); /* all lives, at time 0.  False: not all are ready yet */
    /* KILL and REVIVE, which may wait.  What fails goes to ring->err. */
    void (*change_lives)(struct ring *ring, const struct command *command);
    /* … and with it: time was paused or goes on, or nodes were stalled or woken. */
    void (*freeze)(struct ring *ring);
    /* Which of these have a clock of their own, that neither speed nor `drift` reach? */
    struct node_set (*own_clocks)(struct ring *ring, struct node_set among);

    /* ---- Called by the owner of any ring. */
    /* What a node wrote last to its stderr, and the file with all of it. */
    void (*words)(struct ring *ring, uint8_t node, struct text *last, struct text *path);
    void (*close)(struct ring *ring); /* releases all that the nodes have */
};
extern const struct node_kind elect_nodes; /* the built-in election */

struct ring_node {
    bool alive, stalled;
    bool writes;    /* a program's: waits for its disk, and takes no message before */
    uint32_t lives; /* how often it was started */
    struct node_clock clock;
    /* ---- of the built-in election --------------------------------------------------- */
    bool stall_armed; /* will freeze at its next duty */
    bool holds_write; /* froze there: `held` leaves when it wakes */
    struct duty_write held;
    struct stable stable;       /* what its storage holds; survives a kill */
    struct node_set signatures; /* of its last lease */
    struct duty duty;
    struct elect elect;            /* meaningless unless alive */
    uint64_t attempt[WAITING_MAX]; /* message ids of elect.waiting[0..waiting_count) */
};

/* A write on its way to the shared resource: it takes a hop's time. */
struct ring_write {
    struct duty_write write;
    int64_t due_us;
};
enum { RING_WRITES_MAX = 32 }; /* beyond: the oldest arrives early */

struct ring {
    struct elect_config config; /* constant */
    const struct node_kind *kind;
    /* borrowed; set before the first start */
    struct chooser *chooser; /* of message faults; may be NULL while none is set */
    struct event_sink *sink; /* NULL: nobody listens */
    struct ring_transport *transport;
    int64_t now_us;   /* the driver's to set; never falls */
    uint64_t last_id; /* of a message */
    uint64_t events;  /* told so far */
    enum err err;     /* a node cannot go on (no process, no memory): the run is over */
    struct err_info info;
    struct links links;
    struct ring_node node[NODES_MAX]; /* [0, config.nodes) */
    /* ---- of the built-in election --------------------------------------------------- */
    struct fence fence;
    uint8_t write_count;
    struct ring_write write[RING_WRITES_MAX]; /* [0, write_count), as they are due */
    struct active active; /* kept with every policy: who is off it is skipped at once */
};

/* Everybody dead, nothing sent, time 0; nodes of the built-in election. */
void ring_init(struct ring *self, const struct elect_config *config);

/* ---- one thing happens, now -------------------------------------------------------- */

/* A life begins, from stable storage; each after the first is a revival.  No-op for the living. */
void ring_start(struct ring *self, uint8_t node);
/* A life ends.  Before that, the driver calls ring_drop() for what waited for the node.  No-op for
 * the dead. */
void ring_kill(struct ring *self, uint8_t node);

/* A frame arrives: its node takes it, or (false) it is dropped, for the link was cut or the node is
 * dead.  Requires: the node is not stalled. */
bool ring_receive(struct ring *self, const struct frame *frame);
/* A frame is lost.  node: whose event that is. */
void ring_drop(struct ring *self, const struct frame *frame, uint8_t node, enum drop_reason reason);

/* Time has passed for a node; the leader's work, if that is due.  Too early does no harm.  Both
 * require ring_runs(). */
void ring_time(struct ring *self, uint8_t node);
void ring_duty(struct ring *self, uint8_t node);
/* When to call them next; TIME_NEVER.  May lie in the past. */
int64_t ring_next_time_us(const struct ring *self, uint8_t node);
int64_t ring_next_duty_us(const struct ring *self, uint8_t node);

/* The first write of write[] reaches the shared resource, which asks its fence. */
void ring_write_arrives(struct ring *self);
/* The active list makes the changes that are due (active_next_us). */
void ring_update_list(struct ring *self);

/* Record a command and carry it out, but for KILL and REVIVE: they take a thread's time, so the
 * driver follows with ring_kill() or ring_start() for each node.  A command that finds things so
 * already is recorded all the same. */
void ring_command(struct ring *self, const struct command *command);

/* ---- what a node does: for its kind ------------------------------------------------- */

/* One copy, two or none, as the faults of the link have it.  Returns the id of the first.  body:
 * may be NULL. */
uint64_t ring_send(struct ring *self, uint8_t to, const struct message *message,
                   const struct body *body);
/* One copy more of a message that is under way: it is due now.  Returns its id. */
uint64_t ring_copy(struct ring *self, const struct frame *frame);
void ring_emit(struct ring *self, const struct event *event);
/* An event of a node and nothing else. */
void ring_emit_node(struct ring *self, enum event_kind kind, uint8_t node);

/* Alive and not stalled. */
static inline bool ring_runs(const struct ring *self, uint8_t node) {
    return self->node[node].alive && !self->node[node].stalled;
}
/* The node's own clock, now. */
static inline int64_t ring_local_us(const struct ring *self, uint8_t node) {
    return node_clock_local(&self->node[node].clock, self->now_us);
}
/* When the first write is due; TIME_NEVER. */
static inline int64_t ring_next_write_us(const struct ring *self) {
    return self->write_count > 0 ? self->write[0].due_us : TIME_NEVER;
}

#endif
