/* sim.h - a ring in virtual time, and random faults for it.
 *
 *   sim.c         the clock jumps from one thing that is due to the next; or a trace drives it
 *   fault_plan.c  a plan of random faults, drawn from a seed
 *   trial.c       one plan, run and judged; a failing one made shorter
 *   sometimes.c   did the faults bring about the situations that matter?
 */
#pragma once

#include "judge.h"
#include "ring.h"

/* ==== A ring of any kind of node in virtual time.  Programs in real time use it as their queue.
 *
 * The same seed gives the same events, to the byte, with every compiler.  Things that are due at
 * the same instant happen in this order: the active list, a write, frames as they were sent, the
 * nodes' timers, their duties.  With `shuffle` the order is drawn, by a chooser of its own, so that
 * the faults of messages still depend only on the seed and the order of sending, as on threads.
 * The frames of one link keep their order either way.
 */

enum { SIM_FRAMES_MAX = 2048 }; /* on their way; more are dropped as `full` */

/* A frame on its way.  A stalled node may have a thousand waiting, so only the first of each link
 * is in its node's list; the others are chained behind it. */
struct sim_flight {
    struct frame frame;
    uint64_t number;                    /* in the order of sending */
    struct sim_flight *previous, *next; /* in its node's list; `next` also in the free list */
    struct sim_flight *before, *after;  /* on its link, since that was last cut */
};

struct sim {
    struct ring ring;
    struct chooser chance, ties;
    bool shuffle;
    int64_t time_us[NODES_MAX], duty_us[NODES_MAX]; /* cached by sim_schedule() */
    uint64_t sent;
    uint32_t frame_count;                          /* on their way */
    struct sim_flight *first[NODES_MAX];           /* [to]: its list, by due time */
    struct sim_flight *end[NODES_MAX];             /* the last of that list */
    int64_t frame_us[NODES_MAX];                   /* when its first is due, or TIME_NEVER */
    struct sim_flight *last[NODES_MAX][NODES_MAX]; /* [from][to], without reordered ones */
    struct sim_flight *free;                       /* each keeps its frame until it is reused */
    struct sim_flight flight[SIM_FRAMES_MAX];
};

/* At time 0, all nodes dead.  *self must not move. */
void sim_init(struct sim *self, const struct elect_config *config, uint64_t seed, bool shuffle);
void sim_start(struct sim *self, struct event_sink *sink); /* all nodes */
/* Does the next thing that is due by until_us.  False: there was none, and it is until_us now.
 * Requires: until_us is not in the past, and is TIME_NEVER only if something is due. */
bool sim_step(struct sim *self, int64_t until_us, struct event_sink *sink);
/* When the next thing is due, or TIME_NEVER.  In the past if a node was stalled. */
int64_t sim_next_us(const struct sim *self);
void sim_command(struct sim *self, const struct command *command, struct event_sink *sink);
void sim_rest(struct sim *self, struct event_sink *sink); /* see node_kind.idle */

/* ---- for kinds of node ---- */

/* Call it when a node's deadlines may have changed outside sim_step() and sim_command(). */
void sim_schedule(struct sim *self, uint8_t node);
/* ring_kill(), after dropping the frames that are due for the node. */
void sim_kill(struct sim *self, uint8_t node);
/* The ring's transport. */
bool sim_carry(struct ring *ring, const struct frame *frame);
/* Frees all flights, without events. */
void sim_forget_frames(struct sim *self);

/* ---- driven by a trace instead of the clock ----
 *
 * Events say when each message arrived, each timer fired and each command was given.  At these
 * times the ring does the same again, whether threads or the simulator made the trace.  Randomness
 * needs no record: the faults of messages are drawn from the seed in the order of sending.
 */

/* Repeats the cause of `was`, which is the first event of that cause; the caller compares what
 * comes out.  Not for EXPECT, VIOLATION and CLOCK.  False: it cannot happen here. */
bool retrace_event(struct sim *self, const struct event *was, struct event_sink *sink);
/* The trace ends at now_us, and the ring goes on by itself.
 *   last  the last command: kills and revivals that are left of it are done now */
void sim_go_on(struct sim *self, int64_t now_us, const struct command *last,
               struct event_sink *sink);
/* A frame arrives, is dropped, or is copied.  False or 0: it is not on its way, or cannot arrive
 * because its node is stalled. */
bool sim_deliver(struct sim *self, uint64_t id);
bool sim_lose(struct sim *self, uint64_t id, uint8_t node, enum drop_reason reason);
uint64_t sim_copy(struct sim *self, uint64_t id);
void sim_time(struct sim *self, uint8_t node); /* its timer fires */

/* ==== A plan of random faults: plain data that determines a run to the byte.
 *
 * Swarm testing (Groce et al., ISSTA 2012): each seed switches some kinds of fault on, so that one
 * run has only stalls and another has everything.  Clock rates and delays are pushed to extremes,
 * where bounds matter.  Only faults that the policy promises to survive are drawn.  At calm_us all
 * is healed and a leader is due.
 */

/* Sets of quorum policies. */
enum {
    BY_ACTIVE = 1 << QUORUM_ACTIVE,
    BY_QUORUM = BY_ACTIVE | 1 << QUORUM_MAJORITY,
    BY_ALL = BY_QUORUM | 1 << QUORUM_NONE,
};

/* symbol, name, policies, what is drawn.  `none` counts whatever comes home, so it survives only
 * faults that hide no live node.  Any change here changes the plan of every seed. */
#define FAULT_KINDS(X)                                                                             \
    X(CRASH, "crash", BY_ALL, "kill, and revive (not with `none`)")                                \
    X(STALL, "stall", BY_QUORUM, "stall and wake")                                                 \
    X(MID_DUTY, "mid-duty", BY_QUORUM, "stall between the test of the lease and the write")        \
    X(PARTITION, "partition", BY_QUORUM, "partition and heal")                                     \
    X(ISOLATE, "isolate", BY_QUORUM, "isolate and heal")                                           \
    X(CUT, "cut", BY_QUORUM, "links cut one way or both, healed one by one or all")                \
    X(HALF, "half", BY_QUORUM, "at the end one-way cuts that stay, around a connected quorum")     \
    X(DELAY, "delay", BY_ALL, "extra delays up to a promise long")                                 \
    X(LOSS, "loss", BY_QUORUM, "messages lost")                                                    \
    X(DUPLICATE, "duplicate", BY_ALL, "messages delivered twice")                                  \
    X(REORDER, "reorder", BY_QUORUM, "messages overtaken")                                         \
    X(DRIFT, "drift", BY_ALL, "clocks at the limits of what rho allows")                           \
    X(RESIGN, "resign", BY_ALL, "the leader hands over")

enum fault_kind {
#define X(symbol, name, policies, help) FAULT_##symbol,
    FAULT_KINDS(X)
#undef X
    FAULT_KIND_COUNT
};

struct fault {
    int64_t at_us;
    bool at_leader; /* hits the leader, if there is one then, in place of command.who */
    bool cure;      /* ends the faults: shrinking keeps it */
    struct command command;
};

enum { FAULTS_MAX = 190 };

struct fault_plan {
    uint64_t seed;
    struct elect_config config;
    uint8_t ring[NODES_MAX]; /* the order of the nodes */
    uint32_t kinds;          /* a bit for each enum fault_kind that is on */
    bool shuffle;            /* see struct sim */
    bool as_done; /* the commands as they were carried out: none is aimed, and none is added */
    int64_t calm_us, end_us;
    const struct programs *programs; /* borrowed; NULL: the built-in election */
    int64_t max_outage_us;           /* 0: any */
    uint16_t count;
    struct fault fault[FAULTS_MAX]; /* in the order of time */
};

/* What all seeds of a sweep have in common. */
struct plan_options {
    uint8_t nodes_min, nodes_max;
    enum quorum_policy policy;
    struct timers timers; /* for timers_derive() */
    struct rule_set broken;
    int64_t faults_us;               /* how long faults go on; 0: ten recoveries */
    const struct programs *programs; /* borrowed; NULL: the built-in election */
    int64_t max_outage_us;           /* 0: any */
    const char *const *messages;     /* borrowed: JSON bodies to `tell` programs */
    int message_count;
};

void plan_draw(struct fault_plan *self, const struct plan_options *options, uint64_t seed);
/* The same faults and timers without one node; later nodes move up a name.  False: too few. */
bool plan_without_node(struct fault_plan *self, uint8_t gone);
/* How long after calm_us there must be a leader (L1). */
int64_t plan_recovery_us(const struct fault_plan *self);
struct trace_header plan_header(const struct fault_plan *self, const char *program);

/* ==== Situations that random faults must bring about now and then.  Properties that always hold
 * prove little if the runs were tame, so a sweep reports what it never saw. */

/* symbol, name, policies that can show it, what it says */
#define SOMETIMES(X)                                                                               \
    X(NODE_DOWN, leader_elected_with_a_node_down, BY_ALL, "a leader was elected with a node down") \
    X(MINORITY, minority_leader_lost_lease, BY_QUORUM,                                             \
      "a leader cut off with a minority lost its lease")                                           \
    X(HALF_CONNECTED, leader_kept_in_a_half_connected_ring, BY_QUORUM,                             \
      "a leader was kept although the ring was half-connected")                                    \
    X(TWO_ELECTED, two_elected_at_once, BY_QUORUM, "two nodes were ELECTED at once")               \
    X(TWO_ROLES, two_leader_roles, BY_QUORUM,                                                      \
      "one was granted a lease while another, its lease over, had not noticed")                    \
    X(AT_HOME, token_discarded_at_home, BY_QUORUM, "a message came back and was of no use")        \
    X(EXTINCT, worse_candidate_discarded, BY_ALL, "a better node discarded a worse candidate")     \
    X(NEVER_LED, elected_never_led, BY_QUORUM, "an ELECTED node gave up without a quorum")         \
    X(TERM_NEEDED, higher_term_needed, BY_QUORUM, "somebody free to vote asked for a higher term") \
    X(BARE_QUORUM, lease_on_a_bare_quorum, BY_QUORUM,                                              \
      "a lease rested on the votes of just a quorum, not of all")                                  \
    X(LIST_QUEUED, list_queued_a_change, BY_ACTIVE, "the active list queued a change")             \
    X(LIST_EMPTY, list_was_empty, BY_ACTIVE, "the active list was empty")                          \
    X(LIST_JOIN, revived_node_joined_list, BY_ACTIVE, "a revived node joined the active list")     \
    X(ALL_DEAD, everybody_dead, BY_QUORUM, "all nodes were dead at once")                          \
    X(LATE_WRITE, late_write_refused, BY_QUORUM, "the resource refused a late write")              \
    X(MID_DUTY, frozen_mid_duty, BY_QUORUM, "a leader froze between test and write")               \
    X(WOKE_LATE, leader_woke_without_lease, BY_QUORUM,                                             \
      "a stalled leader woke with its lease over")                                                 \
    X(HANDED_OVER, leader_handed_over, BY_ALL, "a leader resigned, and its followers were free")   \
    X(LATE_RELEASE, release_of_an_earlier_term, BY_QUORUM,                                         \
      "a release met a promise for a later term, which went on")                                   \
    X(DUPLICATE, duplicate_delivered, BY_ALL, "both copies of a message were delivered")           \
    X(OVERTAKEN, message_overtaken, BY_QUORUM, "a message was delivered after a later one")        \
    X(LOST, message_lost, BY_QUORUM, "a link lost a message")                                      \
    X(LOST_ON_CUT, message_lost_on_a_cut, BY_QUORUM, "a message was lost to a cut")                \
    X(SKIPPED_LIVE, running_node_skipped, BY_QUORUM, "a node that runs was skipped as silent")     \
    X(SUPERSEDED, token_superseded, BY_QUORUM, "a newer message replaced one still waiting")       \
    X(FAST_AND_SLOW, lease_under_fast_and_slow_clocks, BY_ALL,                                     \
      "a lease was granted while one clock ran fast and another slow")

enum sometimes_kind {
#define X(symbol, name, policies, help) SOMETIMES_##symbol,
    SOMETIMES(X)
#undef X
    SOMETIMES_COUNT
};
_Static_assert(SOMETIMES_COUNT <= 64, "`seen` has a bit for each");

extern const struct sometimes_row {
    const char *name, *help;
    int policies;
} sometimes_table[SOMETIMES_COUNT];

enum { SOMETIMES_COPIES_MAX = 256 };

/* Zeroed at the start of a run. */
struct sometimes {
    uint64_t seen;                                /* a bit for each enum sometimes_kind */
    struct node_set fast, slow;                   /* clocks */
    struct node_set kept;                         /* have led ever since … */
    int64_t cut_us;                               /* … links were last cut or healed */
    uint64_t delivered_max[NODES_MAX][NODES_MAX]; /* the highest id */
    struct sometimes_copy {
        uint64_t id, other; /* a message and its duplicate */
        bool delivered;
    } copy[SOMETIMES_COPIES_MAX]; /* recent ones, at id % SOMETIMES_COPIES_MAX */
    struct node_set duty_node;    /* who did the last duty, and when */
    int64_t duty_us;
};

void sometimes_event(struct sometimes *self, const struct state *before, const struct event *event);
static inline bool sometimes_saw(const struct sometimes *self, enum sometimes_kind kind) {
    return (self->seen >> kind & 1u) != 0;
}
static inline bool sometimes_applies(enum sometimes_kind kind, enum quorum_policy policy) {
    return (sometimes_table[kind].policies >> policy & 1) != 0;
}

/* ==== One plan, run and judged up to its first violation.  Half a megabyte; reusable. */

struct trial {
    struct event_sink sink;    /* of the monitor */
    struct event_sink *to;     /* borrowed: where events go from here; may be NULL */
    bool (*interrupted)(void); /* set by the owner, asked now and then; may be NULL */
    /* Set by the owner if the nodes are programs: runs self->plan into self->sink, and sets the
     * monitor, err, broken_off, ended_us and recovered_us. */
    void (*play)(struct trial *self, const struct trace_header *header);
    enum err err; /* why it could not be run; implies broken_off */
    struct err_info info;
    const struct fault_plan *plan; /* borrowed while it runs */
    struct fault_plan done;        /* the same run, as its commands were carried out */
    struct sim sim;                /* of the built-in election */
    const struct state *state;     /* before the current event */
    struct monitor monitor;
    struct sometimes sometimes;
    uint64_t steps;
    int lives;       /* START events */
    bool broken_off; /* interrupted: nothing is known about the plan */
    bool failed;
    struct violation violation; /* the first, if failed */
    bool by_time;               /* no event caused it */
    int64_t ended_us;           /* how far it was played */
    int64_t recovered_us;       /* from calm_us until there was a leader; -1: not in time */
};

/* True: nothing was violated. */
bool trial_run(struct trial *self, const struct fault_plan *plan, struct event_sink *to);
/* Shortens a plan that has just failed here, as long as it breaks the same property: fewer faults,
 * fewer nodes, an earlier end.  Replaces *plan and self->violation.
 *   effort  at most so many runs; for programs, so many starts of a node
 * Returns the effort that it used. */
int trial_shrink(struct trial *self, struct fault_plan *plan, struct fault_plan *scratch,
                 int effort);
