/* sim.h - a ring in virtual time, and random faults for it. */
#ifndef SIM_H
#define SIM_H

#include "judge.h"
#include "ring.h"

/* ==== A ring in virtual time: the clock jumps from one thing that is due to the next.
 * Its nodes may be of any kind.  In real time it is what programs' messages wait in
 * (program/live.c).
 *
 * The same seed gives the same events, to the byte, with every compiler: there are only integers,
 * and chance comes from the one chooser.
 *
 * Things due at the same instant happen in the order of enum due_kind (then: order of sending,
 * node).  With `shuffle` it is drawn which comes first instead, so that a sweep sees other orders;
 * by a chooser of its own, so that the faults of messages are drawn as on real threads: by the seed
 * and the order of sending alone.  Frames of one link keep their channel's order either way.
 */

enum { SIM_FRAMES_MAX = 2048 }; /* under way; beyond: dropped as `full` */

/* A message under way.  A stalled node may have a thousand waiting; only what may come next is
 * looked at: of each link the first.  The others stand behind it. */
struct sim_flight {
    struct frame frame;
    uint64_t number;         /* in the order of sending */
    struct sim_flight *next; /* that may come; as they are due.  Or: the next free place */
    struct sim_flight *before, *after; /* of its link, since that was cut last; NULL: it may come */
};

struct sim {
    struct ring_transport transport; /* the ring's: sim_carry() */
    struct ring ring;
    struct chooser chance, ties;
    bool shuffle;
    /* ring_next_time_us() and ring_next_duty_us(), asked after each thing that happened to a node
     */
    int64_t time_us[NODES_MAX], duty_us[NODES_MAX];
    uint64_t sent;
    uint32_t frame_count;                          /* under way */
    struct sim_flight *first[NODES_MAX];           /* [to]: what may come next */
    struct sim_flight *last[NODES_MAX][NODES_MAX]; /* [from][to], reordered ones left out */
    struct sim_flight *free; /* an ended one keeps its frame until its place is taken again */
    struct sim_flight flight[SIM_FRAMES_MAX];
};

enum due_kind { DUE_LIST, DUE_WRITE, DUE_FRAME, DUE_TIME, DUE_DUTY };

struct due {
    enum due_kind kind;
    uint8_t node;              /* TIME, DUTY */
    struct sim_flight *flight; /* FRAME */
};

/* A ring at time 0, everybody dead.  *self must stay where it is. */
void sim_init(struct sim *self, const struct elect_config *config, uint64_t seed, bool shuffle);
/* Everybody starts. */
void sim_start(struct sim *self, struct event_sink *sink);
/* Let the next thing happen that is due by until_us, at the time when it was due (never less than
 * now).  False: there was none, and the time is until_us.
 * Requires: until_us >= now; TIME_NEVER is legal while anybody is alive. */
bool sim_step(struct sim *self, int64_t until_us, struct event_sink *sink);
/* No command is to come: if nothing else is, the nodes may say what is wrong with that. */
void sim_rest(struct sim *self, struct event_sink *sink);
/* sim_step until there is nothing left up to until_us. */
void sim_run(struct sim *self, int64_t until_us, struct event_sink *sink);
void sim_command(struct sim *self, const struct command *command, struct event_sink *sink);
/* What has piled up for a node is dropped, at most so many frames (it dies).  False: there are
 * more. */
bool sim_drop_due(struct sim *self, uint8_t node, int most);
/* Something has happened to the node from outside: when is it due next? */
void sim_schedule(struct sim *self, uint8_t node);

/* ---- messages under way --------------------------------------------------------- */

/* What the transport does.  False: no place is free. */
bool sim_carry(struct ring_transport *transport, const struct frame *frame);
/* NULL: it is not under way. */
struct sim_flight *sim_find(const struct sim *self, uint64_t id);
/* All places are free; nobody is told. */
void sim_forget_frames(struct sim *self);

/* ---- driven by a recording instead (sim/retrace.c) ------------------------------ */

/* This message arrives; it ends on its way.  False: it is not there, or its node is stalled. */
bool sim_deliver(struct sim *self, uint64_t id);
bool sim_lose(struct sim *self, uint64_t id, uint8_t node, enum drop_reason reason);
/* What ringleader answers its programs has no events: up to until_us it arrives when it is due. */
void sim_deliver_untold(struct sim *self, int64_t until_us);
/* It is doubled: the copy is in nobody's way.  Returns its id; 0: the message is not there. */
uint64_t sim_copy(struct sim *self, uint64_t id);
/* A node's time has come. */
void sim_time(struct sim *self, uint8_t node);
void sim_revive(struct sim *self, uint8_t node);
/* The ring was driven from outside, up to now_us; it goes on by itself.
 *   last  the last command that ended or began lives: what is left of it is done now */
void sim_go_on(struct sim *self, int64_t now_us, const struct command *last,
               struct event_sink *sink);

/* ---- looking ------------------------------------------------------------------- */

/* When the next thing is due; may lie in the past, for a node was stalled.  TIME_NEVER: nothing. */
int64_t sim_next_us(const struct sim *self);
/* All that is due now and may come first: of frames only the first of each link.  Returns how many,
 * at most max. */
int sim_due_now(const struct sim *self, struct due *out, int max);

/* ==== A run of random faults as plain data, drawn from one seed.
 *
 * Swarm testing (Groce et al., ISSTA 2012): each kind of fault is switched on by
 * chance per seed, so that some runs are all stalls and others have everything.
 * Clock rates and delays are forced to their extremes: middling values almost
 * never find what a bound is for.  Only what the policy promises to survive is
 * drawn.  After the faults comes calm: all is healed, and a leader is due.  With
 * `half` links are cut anew then, for good, around a quorum that stays connected.
 *
 * A plan is complete: the same plan gives the same run, to the byte.  That is
 * what is shortened, replayed and reported.
 */

/* For the tables: which policies promise to survive it (or can show it). */
enum {
    BY_ACTIVE = 1 << QUORUM_ACTIVE,
    BY_MAJORITY = 1 << QUORUM_MAJORITY,
    BY_NONE = 1 << QUORUM_NONE,
    BY_QUORUM = BY_ACTIVE | BY_MAJORITY,
    BY_ALL = BY_QUORUM | BY_NONE,
};

/* symbol, name, policies, what is drawn.  `none` counts whatever comes home, so
 * it survives only what hides no living node: crashes for good, and faults that
 * stay below half a hop timeout. */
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
    X(RESIGN, "resign", BY_ALL, "whoever leads hands over")

enum fault_kind {
#define X(symbol, name, policies, help) FAULT_##symbol,
    FAULT_KINDS(X)
#undef X
    FAULT_KIND_COUNT
};

/* One command of a plan. */
struct fault {
    int64_t at_us;
    bool at_leader; /* aimed at whoever leads then; at what it names when nobody does */
    bool cure;      /* part of what ends the faults: never left out by shortening */
    struct command command;
};

enum { FAULTS_MAX = 190 };

struct fault_plan {
    uint64_t seed;
    struct elect_config config;
    uint8_t ring[NODES_MAX]; /* config's ring in words */
    uint32_t kinds;          /* bit per enum fault_kind: what was switched on */
    bool shuffle;            /* ties are drawn (sim/sim.c) */
    bool as_done;            /* these commands are all: nothing is aimed, and programs do not die
                                beside them */
    int64_t calm_us;         /* faults end here: the cure, and cuts that stay */
    int64_t end_us;
    const struct programs *programs; /* borrowed; what the nodes run; NULL: the built-in election */
    int64_t max_outage_us;           /* as in the header of a trace */
    uint16_t count;
    struct fault fault[FAULTS_MAX]; /* [0, count), in the order of time */
};

/* What all seeds of a sweep have in common. */
struct plan_options {
    uint8_t nodes_min, nodes_max; /* drawn per seed */
    enum quorum_policy policy;
    struct timers timers; /* 0: derive, for the nodes drawn; drift_ppm as it is */
    struct rule_set broken;
    int64_t faults_us;               /* how long faults go on; 0: ten recoveries */
    const struct programs *programs; /* borrowed; NULL: the built-in election */
    int64_t max_outage_us;           /* 0: any */
    const char *const *messages;     /* borrowed: bodies that programs are told, JSON … */
    int message_count;               /* … and how many */
};

void plan_draw(struct fault_plan *self, const struct plan_options *wish, uint64_t seed);
/* The same faults and timers on a ring without `gone`; those behind it move up one
 * name.  False (and nothing done) when there are no more than NODES_MIN. */
bool plan_without_node(struct fault_plan *self, uint8_t gone);
/* How long after calm_us there is a leader at the latest (L1, with all that the
 * faults can have left behind). */
int64_t plan_recovery_us(const struct fault_plan *self);
/* As the header of a trace of this plan. */
struct trace_header plan_header(const struct fault_plan *self, const char *program);

/* ==== A run that was recorded, once more: driven by its events instead of by a clock.
 *
 * Events tell when everything happened: when a message arrived, when a node noticed that its time
 * had come, when a command was carried out.  At these times the same ring does the same again,
 * whether threads drove it or a simulator, and from any moment on it goes on by itself (sim_go_on).
 *
 * Chance needs no record: the faults of messages are drawn from the seed in the order of sending.
 * A path of the explorer cannot be retraced: its links, duties and hops are those of a model.
 */

/* What `was` tells first, of all that came of one cause, happens again: its cause, and so all that
 * comes of it, which goes to `sink`.  Whether that is the same is for the caller to compare.
 *   sim  has started; nothing but this has driven it since
 *   was  of any trace; EXPECT, VIOLATION and CLOCK are not for the ring
 * False: it cannot happen here, and nothing has. */
bool retrace_event(struct sim *sim, const struct event *was, struct event_sink *sink);

/* ==== Did it ever happen?  What a good search must have seen.
 *
 * "Always" properties are worth nothing if the runs were tame.  Each row is a
 * situation that random faults must bring about now and then; a sweep in which
 * one never happened says so.  Told by events alone.
 */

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
_Static_assert(SOMETIMES_COUNT <= 64, "a run's happenings fit one word");

const char *sometimes_name(enum sometimes_kind kind);
const char *sometimes_help(enum sometimes_kind kind);
bool sometimes_applies(enum sometimes_kind kind, enum quorum_policy policy);

enum { SOMETIMES_COPIES_MAX = 256 };

struct sometimes {
    uint64_t seen;              /* bit per enum sometimes_kind */
    struct node_set fast, slow; /* clocks */
    struct node_set kept;       /* have led since links were last cut or healed … */
    int64_t cut_us;             /* … then */
    uint64_t delivered_max[NODES_MAX][NODES_MAX]; /* highest id */
    struct {
        uint64_t id, other;       /* a message and its double */
        bool delivered;           /* one of the two */
    } copy[SOMETIMES_COPIES_MAX]; /* [id % …]: recent ones */
    int64_t duty_t_us;            /* of the last duty, and whose */
    uint8_t duty_node;
};

void sometimes_init(struct sometimes *self);
/* before: the state of the ring before the event. */
void sometimes_event(struct sometimes *self, const struct state *before, const struct event *event);
static inline bool sometimes_saw(const struct sometimes *self, enum sometimes_kind kind) {
    return (self->seen >> kind & 1u) != 0;
}

/* ==== One plan, run and judged: faults first, then calm and a leader.
 *
 * Large (about half a megabyte: ring and judge), fixed-size, reusable.  A run
 * ends at its first violation.
 * L1 is judged twice: by the judge, which does not know when faults stop for good, and here, at
 * calm_us + plan_recovery_us().  Where links stay cut, a leader is due when a quorum is connected
 * both ways.
 */

struct trial {
    struct event_sink sink;    /* the monitor tells here */
    struct event_sink *to;     /* borrowed: where its events go on to; may be NULL */
    bool (*interrupted)(void); /* for its owner to set: asked now and then; NULL: never */
    /* For its owner to set where the nodes run programs: runs self->plan, tells self->sink, and
     * sets the monitor, err, broken_off, ended_us and recovered_us. */
    void (*play)(struct trial *self, const struct trace_header *header);
    enum err err; /* why it could not be played; then broken_off */
    struct err_info info;
    const struct fault_plan *plan; /* borrowed while it runs */
    struct fault_plan done;        /* the same run, by the commands as they were carried out */
    struct sim sim;                /* of the built-in election */
    const struct state *state;     /* the ring before the event that is told */
    struct monitor monitor;
    struct sometimes sometimes;
    uint64_t steps;
    int lives;       /* of all nodes: how often one started */
    bool broken_off; /* because interrupted() said so: nothing is known about the plan */
    bool failed;
    struct violation violation; /* the first, when failed */
    bool by_time;               /* no event brought it about */
    int64_t ended_us;           /* up to which it was played */
    int64_t recovered_us;       /* from calm to the leader due, -1: none was */
};

/* Run the whole plan, unless it is broken off.  True when nothing was violated. */
bool trial_run(struct trial *self, const struct fault_plan *plan, struct event_sink *to);

/* Make a plan that has just failed here shorter while it keeps failing with the same property:
 * fewer faults, fewer nodes, an earlier end.
 *   plan     is replaced by the shorter one, self->violation by what that violates
 *   scratch  a second plan's room
 *   effort   no more attempts after so many; after so many lives of nodes that run programs, as
 *            starting those is what takes time
 * Returns how much of that it took. */
int trial_shrink(struct trial *self, struct fault_plan *plan, struct fault_plan *scratch,
                 int effort);

#endif
