/* ring.h - what happens to nodes of any kind: links, faults, crashes and clocks.
 *
 *   ring.c        messages and their faults, lives, stalls; the effect of every command
 *   elect_node.c  the built-in election as one kind of node
 *   describe.c    facts become events; the explorer shares this
 *   node_clock.c  a node's clock, which may drift
 *
 * Threads and simulator drive the same ring.  It is plain data without a lock: a driver sets now_us
 * and then calls it, and all events of that call carry this time, in the order of their effects.
 * Times are cluster time unless they are named local or are in struct elect or struct duty.
 */
#pragma once

#include "trace.h"

/* ==== A node's clock.  It runs at (1 + ppm/10^6) of the cluster's rate and never falls.  A change
 * of rate keeps the reading to the fraction, so that many changes add no error. */

struct node_clock {
    int64_t cluster_us; /* at this time … */
    int64_t local_us;   /* … it read this … */
    int32_t ppm;        /* -900,000..900,000 */
    uint32_t fraction;  /* … and so many millionths of a microsecond */
};

void node_clock_set_rate(struct node_clock *self, int64_t cluster_now_us, int32_t ppm);
/* The reading at a cluster time, rounded down; the earliest cluster time at which it reads at least
 * local_us.  TIME_PAST and TIME_NEVER map to themselves. */
int64_t node_clock_local(const struct node_clock *self, int64_t cluster_us);
int64_t node_clock_cluster(const struct node_clock *self, int64_t local_us);

/* ==== Messages on their way. */

/* The message of a program, or a packet of a real system.  Borrowed: a transport keeps a copy. */
struct body {
    bool unreported; /* causes no events: our error replies, most packets of a real system */
    char type[EVENT_WORD_BYTES];
    size_t length;
    const char *json;
    bool passed_on; /* its sender says that it is from `src`; NODE_NONE: from ringleader */
    uint8_t src;
    bool by_leader; /* it shows that `leader` leads, which need not be its sender */
    uint8_t leader;
    /* of a real system, whose `json` is an Ethernet frame: see struct event */
    const char *detail; /* shown in place of the frame; may be NULL */
    bool routine;
    uint32_t packets, bytes;
};

struct frame {
    struct message message;
    uint8_t to;
    uint64_t id;             /* unique in a run, rising in the order of sending */
    int64_t due_us;          /* not delivered before */
    uint32_t generation;     /* of its link when it was sent: a cut since then loses it */
    bool reordered;          /* may overtake and be overtaken */
    const struct body *body; /* NULL in the built-in election */
};

/* ==== Kinds of node. */

struct ring;

/* Every kind has the first six functions, and in real time change_lives() and close().  The others
 * may be NULL.  A driver may copy a kind and replace some. */
struct node_kind {
    /* ---- Called by the ring at now_us, in real time under a lock: they must not wait.  A node
     * acts by ring_send(), ring_emit() and ring_kill(), now or later. */
    /* Completes *start and emits it.  False: it cannot start; see ring->err. */
    bool (*start)(struct ring *ring, uint8_t node, struct event *start);
    void (*stop)(struct ring *ring, uint8_t node);                            /* after STOP */
    void (*take)(struct ring *ring, uint8_t node, const struct frame *frame); /* after DELIVER */
    /* When time() is due, on the node's clock; TIME_NEVER if it is not. */
    int64_t (*next_local_us)(const struct ring *ring, uint8_t node);
    void (*time)(struct ring *ring, uint8_t node);
    /* Every command that names the node, after the ring has done its own part. */
    void (*command)(struct ring *ring, uint8_t node, const struct command *command);
    bool has_duty; /* see ring_duty() */

    /* ---- Called by the simulator, for nodes that answer after take() has returned. */
    /* After start(), take() and time(): waits for the answer and carries it out. */
    void (*answer)(struct ring *ring, uint8_t node);
    /* While a run is retraced, answers are held back.  This carries them out up to the one that
     * caused `was`; false: none did.  replay_rest() carries out all that are left. */
    bool (*replay_answer)(struct ring *ring, const struct event *was);
    void (*replay_rest)(struct ring *ring);

    /* ---- Called by the owner of a cluster in real time; the first two without its lock. */
    bool (*begin)(struct ring *ring); /* starts all nodes at time 0.  False: not ready yet */
    /* Ends or starts lives for KILL and REVIVE; may wait.  Errors go to ring->err. */
    void (*change_lives)(struct ring *ring, const struct command *command);
    void (*freeze)(struct ring *ring); /* after a pause, a stall, or the end of either */
    /* Those that keep their own time, which neither speed nor `drift` can change. */
    struct node_set (*own_clocks)(struct ring *ring, struct node_set among);

    /* ---- Called by the owner of any ring. */
    /* No more commands will come.  If nothing else can happen either, the nodes may report that. */
    void (*idle)(struct ring *ring);
    /* The last line of a node's stderr, and the file with all of it. */
    void (*last_stderr)(struct ring *ring, uint8_t node, struct text *last, struct text *path);
    void (*close)(struct ring *ring);
};
extern const struct node_kind elect_nodes; /* the built-in election */

/* ==== The ring. */

/* One direction between two nodes. */
struct ring_link {
    int64_t delay_us; /* on top of the hop delay */
    uint32_t loss_ppm, duplicate_ppm, reorder_ppm;
    int64_t last_due_us; /* no later message arrives before this … */
    uint32_t generation; /* … unless the link has been cut since */
};

struct ring_node {
    bool alive, stalled; /* the driver keeps the messages for a stalled node, in order */
    bool writes;         /* a program waits for its disk, and takes no message meanwhile */
    uint32_t lives;      /* how often it was started */
    struct node_clock clock;
    /* ---- of the built-in election */
    bool stall_armed; /* will freeze in its next duty, between lease test and write */
    bool holds_write; /* froze there: `held` leaves when it wakes */
    struct duty_write held;
    struct stable stable;       /* survives a kill */
    struct node_set signatures; /* of its last lease */
    struct duty duty;
    struct elect elect;            /* meaningless unless alive */
    uint64_t attempt[WAITING_MAX]; /* message ids of elect.waiting[] */
};

enum { RING_WRITES_MAX = 32 }; /* beyond this, the oldest arrives early */

struct ring {
    struct elect_config config;
    /* borrowed; set before the first start */
    const struct node_kind *kind;
    struct chooser *chooser; /* draws the faults of messages; may be NULL while there are none */
    struct event_sink *sink; /* may be NULL */
    /* Keeps a frame until it is due; then the driver calls ring_receive().  False: no room. */
    bool (*transport)(struct ring *ring, const struct frame *frame);
    int64_t now_us;   /* set by the driver; never falls */
    uint64_t last_id; /* of a message */
    uint64_t events;  /* emitted so far */
    enum err err;     /* a node cannot go on (no process, no memory): the run is over */
    struct err_info info;
    struct cuts cuts;
    struct ring_link link[NODES_MAX][NODES_MAX]; /* [from][to] */
    struct ring_node node[NODES_MAX];
    /* ---- of the built-in election */
    struct fence fence;
    uint8_t write_count;
    struct ring_write { /* on its way to the shared resource, which takes one hop */
        struct duty_write write;
        int64_t due_us;
    } write[RING_WRITES_MAX];
    struct active active; /* kept under every policy: nodes that are off it are skipped at once */
};

/* Nodes of the built-in election, all dead, at time 0. */
void ring_init(struct ring *self, const struct elect_config *config);

/* ---- for drivers ---- */

/* A command for these nodes, or for all links. */
static inline struct command command_for(enum command_kind kind, struct node_set who) {
    return (struct command){ .kind = kind, .who = who, .x = NODE_NONE, .y = NODE_NONE };
}
/* Emits a command and carries it out.  KILL and REVIVE may take a thread's time, so for these the
 * driver goes on with ring_kill() or ring_start(). */
void ring_command(struct ring *self, const struct command *command);
/* The effect of a command on links, without an event.  False: it is not about links. */
bool ring_set_links(struct ring *self, const struct command *command);
void ring_start(struct ring *self, uint8_t node); /* no-op if it is alive */
/* No-op if it is dead.  The driver first drops the frames that are due for it. */
void ring_kill(struct ring *self, uint8_t node);
/* False: dropped, because the link was cut or the node is dead.  Requires: it is not stalled. */
bool ring_receive(struct ring *self, const struct frame *frame);
/* node: whose event it is. */
void ring_drop(struct ring *self, const struct frame *frame, uint8_t node, enum drop_reason reason);

/* A node's timers, and the leader's work.  Too early does no harm.  Both require ring_runs(). */
void ring_time(struct ring *self, uint8_t node);
void ring_duty(struct ring *self, uint8_t node);
/* When to call them next, or TIME_NEVER.  May be in the past. */
int64_t ring_next_time_us(const struct ring *self, uint8_t node);
int64_t ring_next_duty_us(const struct ring *self, uint8_t node);
void ring_write_arrives(struct ring *self); /* due at ring_next_write_us() */
void ring_update_list(struct ring *self);   /* due at active_next_us() */

static inline int64_t ring_next_write_us(const struct ring *self) {
    return self->write_count > 0 ? self->write[0].due_us : TIME_NEVER;
}
static inline bool ring_runs(const struct ring *self, uint8_t node) {
    return self->node[node].alive && !self->node[node].stalled;
}

/* ---- for kinds of node ---- */

/* Sends one copy, two or none, by the faults of the link.  Returns the id of the first. */
uint64_t ring_send(struct ring *self, uint8_t to, const struct message *message,
                   const struct body *body);
/* Sends another copy of a frame that is on its way, due now.  Returns its id. */
uint64_t ring_copy(struct ring *self, const struct frame *frame);
void ring_emit(struct ring *self, const struct event *event);
void ring_emit_node(struct ring *self, enum event_kind kind, uint8_t node);
void ring_note(struct ring *self, const char *text); /* emits a NOTE command */

static inline int64_t ring_local_us(const struct ring *self, uint8_t node) {
    return node_clock_local(&self->node[node].clock, self->now_us);
}

/* ==== Facts as events, the same for simulator, threads and explorer.  Node times become cluster
 * times here.  Each function overwrites all of *out, padding too: events are compared as bytes. */

struct envelope {
    uint64_t id;
    uint8_t to;
};

void describe(struct event *out, int64_t t_us, enum event_kind kind, uint8_t node);
void describe_start(struct event *out, int64_t t_us, const struct elect *elect,
                    const struct node_clock *clock, bool revived);
void describe_command(struct event *out, int64_t t_us, const struct command *command);
void describe_list(struct event *out, int64_t t_us, const struct active *active);
/* origin: the clock of the message's origin.  The caller adds `reordered` and `copy_of`. */
void describe_send(struct event *out, int64_t t_us, const struct message *message,
                   struct envelope envelope, const struct node_clock *origin);
void describe_deliver(struct event *out, int64_t t_us, const struct message *message,
                      struct envelope envelope);
void describe_drop(struct event *out, int64_t t_us, const struct message *message,
                   struct envelope envelope, uint8_t node, enum drop_reason reason);
void describe_duty(struct event *out, int64_t t_us, const struct duty_write *write);
/* highest: the greatest fencing token accepted so far. */
void describe_write(struct event *out, int64_t t_us, const struct duty_write *write, bool accepted,
                    uint32_t highest);
/* False, and *out untouched, for PERSIST and SEND.
 *   version   of the active list; 0 unless the policy is `active`
 *   envelope  of the message that an EFFECT_DROP is about */
bool describe_effect(struct event *out, int64_t t_us, const struct effect *effect, uint8_t node,
                     const struct node_clock *clock, uint32_t version, struct envelope envelope);
