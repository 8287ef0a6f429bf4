/* judge.h - checks the properties of a run, event by event. */
#ifndef JUDGE_H
#define JUDGE_H

#include "trace.h"

/* ---- what could not be judged ------------------------------------------------------------ */

/* symbol, why */
#define UNJUDGED_REASONS(X)                                                                        \
    X(TERM, "no node tells a term")                                                                \
    X(LEASE, "no node tells a lease")                                                              \
    X(LEADER, "no node tells whom it follows")                                                     \
    X(RECOVER, "give --recover")                                                                   \
    X(LIVENESS, "give --liveness")                                                                 \
    X(STILL, "answers depend on `now_ms` or `seed`, which stand still here")                       \
    X(MANY, "some states have too many ways on to try all")                                        \
    X(SWEEP, "check has no clock for leases")                                                      \
    X(QUORUM, "quorum none")                                                                       \
    X(TIMERS, "the timers break an inequality")                                                    \
    X(FAULTS, "faults last to the end")                                                            \
    X(OVERLAP, "give --overlap")                                                                   \
    X(CLIENT, "give --client")                                                                     \
    X(ALONE, "this system's leaders need no majority")                                             \
    X(WINNERS, "no line tells both of a win and of its term")                                      \
    X(UNPROVEN, "two may have led at once, but the logs do not prove it")                          \
    X(LOGS, "logs do not tell enough")                                                             \
    X(UNSTARTED, "the cluster has not started")                                                    \
    X(UNREAD, "not read back: that takes one leader, a confirmed write and a `read` that works")

enum unjudged_reason {
    UNJUDGED_NOT, /* it was judged, or has no meaning here */
#define X(symbol, says) UNJUDGED_##symbol,
    UNJUDGED_REASONS(X)
#undef X
    UNJUDGED_COUNT
};

/* Why each property was not judged. */
struct unjudged {
    enum unjudged_reason why[PROPERTY_COUNT];
};

const char *unjudged_reason(enum unjudged_reason why); /* not of UNJUDGED_NOT */
/* Of those that had to be?  wanted: a bit each; PROPERTY_COUNT stands for all. */
bool unjudged_any(const struct unjudged *self, uint64_t wanted);
/* "S1, S3 (no node tells a term), L1 (give --recover)"; nothing where all was judged. */
void unjudged_say(const struct unjudged *self, struct text *out);
/* Of two runs: what neither could judge. */
void unjudged_add(struct unjudged *self, const struct unjudged *other);

struct violation {
    enum property property;
    int64_t t_us;
    char detail[EVENT_TEXT_BYTES];
};
enum { VIOLATIONS_MAX = 8 }; /* of one event */

struct violations {
    int64_t t_us; /* of those that are added next */
    int count;
    struct violation v[VIOLATIONS_MAX];
};

/* Appends a violation; if the list is full, it replaces the last one.  The detail is the name of
 * the property, then the formatted text.  Returns the detail, so that the caller can add to it. */
struct text violations_add(struct violations *self, enum property property, const char *format, ...)
    __attribute__((format(printf, 3, 4)));

/* ==== Judges S7: every delivery was sent, in channel order,
 * not across a cut, not to a dead node; sent = delivered + dropped + in flight.
 *
 * Drops for reasons that arrived (drop_reason_arrived) are about tokens, not
 * messages, and are left out of the balance.
 */

struct flying {
    uint64_t id;
    uint32_t generation;
    uint8_t from, to;
    bool reordered;
    bool ended; /* only its place is left */
};
enum { FLYING_MAX = 8192 }; /* more in flight than all pipes and inboxes of ten nodes hold */

struct judge_channel {
    struct cuts cuts;
    struct node_set live;
    uint64_t last_id;                              /* ids rise in the order of sending */
    uint64_t last_delivered[NODES_MAX][NODES_MAX]; /* [from][to], reordered ones left out */
    uint64_t sent, delivered, dropped;
    uint32_t flying_count, ended_count;
    struct flying flying[FLYING_MAX]; /* [0, flying_count + ended_count), by id */
};

void judge_channel_init(struct judge_channel *self, const struct trace_header *header);
void judge_channel_event(struct judge_channel *self, const struct event *event,
                         struct violations *out);

/* ==== Judges L1-L3: does it end well once faults stop?
 *
 * A phase begins with each disturbance (a command, a start, a stop, a change of
 * the active list) and is judged only when it is calm: no link fault, clocks
 * within rho, and some running nodes that make a quorum and all reach each other.
 *
 *   L1  Cuts that part the ring cleanly, or none: one leader, acknowledged by the whole
 *       group that holds a quorum, within L+P+max(E+4R, 2H+2R) of the disturbance
 *       (P+E+3R when it was the crash of an agreed leader, 3R when all acknowledged a leader that
 *       resigned); `active`: plus L per queued
 *       change of the list, plus P+H+R for a joining node.  After delays are taken
 *       back: counted from when the last late message is in.
 *       Any other cuts: the ring is half-connected.  Within the same (longer) bound
 *       somebody leads, no matter who, and leads on without a gap until the next
 *       disturbance; a node that the leader does not reach may stay unserved.  Some
 *       heartbeat is always lost there: with L < 2H + R, not judged.
 *   L2  all start together and nothing else happens: a lease within 2R + N*D.
 *   L3  in an undisturbed ring, reviving nodes and crashing followers neither
 *       depose the leader nor let its lease lapse.  A crash may swallow one
 *       heartbeat: with L < 2H + R, or after a second crash within L, not judged
 *       until the next renewal; nor after any other fault, whose remains a running
 *       lease may be.
 *
 * Not judged with timers that break an inequality.
 */

struct judge_liveness {
    bool judged;               /* policy and timers allow it */
    bool faulty;               /* messages are delayed, lost, doubled or shuffled, by statements */
    bool half_connected;       /* L1: this phase is judged as such a ring's */
    int64_t deadline_us;       /* L1; TIME_NEVER: not judged, or agreed in this phase */
    int64_t start_deadline_us; /* L2; TIME_NEVER: over */
    int64_t bound_us;          /* how deadline_us was reckoned, for the words */
    int64_t slowest_us;        /* longest extra delay that is or was set */
    int64_t late_us;           /* no message is late any more from here on */
    int64_t crash_us;          /* last stop, TIME_PAST for none */
    uint8_t agreed;            /* leader the group agreed on in this phase, or NODE_NONE */
    bool shaky;                /* L3: rests until the agreed leader renews its lease */
    uint8_t steady;            /* L3, L1: leader that must lead on, or NODE_NONE */
};

void judge_liveness_init(struct judge_liveness *self, const struct trace_header *header);
/* Cluster time has reached now_us.  state: the ring as it was until now; before an event ask this
 * first. */
void judge_liveness_time(struct judge_liveness *self, const struct state *state, int64_t now_us,
                         struct violations *out);
/* state: the ring after the event. */
void judge_liveness_event(struct judge_liveness *self, const struct state *state,
                          const struct event *event, struct violations *out);

/* ==== Judges S1-S6 and S8 from events.
 *
 * Small, fixed-size, without pointers: the explorer keeps one in every state.
 * What it knows of a term it keeps for the 64 terms below the highest seen; a
 * correct run never looks further back.
 */

/* A set of terms: `top` and a mask of the 64 terms up to it (bit 0 is top). */
struct term_set {
    uint32_t top;
    uint64_t mask; /* 0: empty */
};
static inline void term_set_add(struct term_set *self, uint32_t term) {
    if (self->mask == 0) {
        *self = (struct term_set){ .top = term, .mask = 1 };
    } else if (term > self->top) {
        self->mask = term - self->top >= 64 ? 1 : self->mask << (term - self->top) | 1;
        self->top = term;
    } else if (self->top - term < 64) {
        self->mask |= UINT64_C(1) << (self->top - term);
    }
}
static inline bool term_set_has(const struct term_set *self, uint32_t term) {
    return self->mask != 0 && term <= self->top && self->top - term < 64 &&
           (self->mask >> (self->top - term) & 1) != 0;
}
/* Too far below the highest to be remembered: it may have been there. */
static inline bool term_set_forgot(const struct term_set *self, uint32_t term) {
    return self->mask != 0 && term < self->top && self->top - term >= 64;
}

struct judged_node {
    uint32_t term;             /* the one it is in */
    uint8_t voted;             /* whom it signed for in term, NODE_NONE for none */
    uint8_t promised_to;       /* of its last promise, NODE_NONE for none */
    int64_t promise_us;        /* end of that promise */
    int64_t lease_us;          /* TIME_PAST: holds none */
    uint32_t lease_term;       /* the number its duties are to show; says nothing without a lease */
    struct node_set members;   /* the active list its lease was counted by */
    struct node_set overlaps;  /* S2 already reported against these */
    bool uncovered;            /* S5 already reported for this lease */
    struct term_set led;       /* terms it was granted */
    struct term_set announced; /* terms it sent its own LEADER token in */
    struct term_set worked;    /* numbers its duties showed */
    struct term_set signed_for[NODES_MAX]; /* [leader] */
};

struct judge_safety {
    uint8_t nodes;
    enum quorum_policy policy;
    struct node_set members; /* active list now */
    uint32_t version;
    uint32_t granted_term;     /* greatest granted so far */
    uint8_t granted_node;      /* to whom; NODE_NONE before the first */
    uint32_t fence;            /* highest fencing token accepted */
    uint8_t fence_node;        /* whose; NODE_NONE: none yet, or nobody else can show it again */
    struct node_set restating; /* clocks changed: SIGN and LEASE follow at once with new times */
    struct judged_node node[NODES_MAX];
};

void judge_safety_init(struct judge_safety *self, const struct trace_header *header);
/* As judge_event(); appends to out from *count on, never beyond VIOLATIONS_MAX. */
void judge_safety_event(struct judge_safety *self, const struct event *event,
                        struct violations *out);

/* How much of it is in use: its nodes come last, and the ring may be small.  What lies
 * behind may be left out of a copy. */
static inline size_t judge_safety_bytes(uint8_t nodes) {
    return offsetof(struct judge_safety, node) + nodes * sizeof(struct judged_node);
}

/* ==== Judges a recording that is made of log files.
 *
 * Nobody is accused by what is inferred.  So only these are judged:
 *   S1  where a leader needs a majority: two members have each logged that they won the same term
 *   S2  two could act at once, by their own lines, however their clocks differ
 */

struct judge_logs {
    struct logs_header logs;
    struct names names;
    struct term_set won[NODES_MAX];
    bool any_won;
    bool proven, suspected; /* that two could act at once */
};

void judge_logs_init(struct judge_logs *self, const struct trace_header *header);
void judge_logs_event(struct judge_logs *self, const struct event *event, struct violations *out);
struct unjudged judge_logs_unjudged(const struct judge_logs *self);

/* ==== Judges nodes that are other people's programs, by what they tell.
 *
 * Each property is judged for those it can be judged for:
 *   N1  all programs: none ends by itself, none breaks the protocol
 *   S1  who tell `term`: one leader in a term
 *   S2  who tell `lease_ms`: two leases never run at once.  Who tells no term either has no way to
 *       know an old leader: two lead at once for no longer than `overlap`
 *   S3  who tell `term`: it never falls, in a new life neither
 *   S6  who tell `leader`: whom they follow leads there, or will as soon as it hears of it
 *       (trace.h).  It has a second for that, in which it runs, once the messages have
 *       arrived that were on their way to it; if one was lost, nobody can know
 *   L1  with `recover`: a leader within that time once faults have stopped
 * Members of a real system tell nothing, they are asked now and then: of them only N1, L1 and, with
 * `overlap`, S2 are judged. S7 is judge_channel.h's.  Times are cluster time in microseconds.
 * Fixed-size, without pointers.
 */

enum { QUESTIONS_MAX = 32 }; /* of S6, open at once; more are not asked */

/* A node has said that it follows another, which has not led there so far. */
struct question {
    uint8_t follower, leader;
    uint32_t term; /* TERM_NONE: without one */
    int64_t asked_us;
    uint64_t last_id; /* of the messages sent by then: later ones have no part in it */
    uint32_t coming;  /* … of which so many are still on their way to the leader */
    int64_t due_us;   /* it is wrong if the leader has not said so by then */
    bool missed;      /* what would have told the leader may be lost */
};

struct judged_program {
    bool hung, hung_sender;   /* waits for its disk; … in an answer that has sent something */
    uint32_t term;            /* the last it told; TERM_NONE: none */
    bool stored;              /* ever */
    bool restarted;           /* and has told no term since */
    struct term_set led;      /* terms it led in */
    bool ever_led;            /* in a term or without */
    int64_t sent_us;          /* its last message … */
    uint32_t sent_term;       /* … and the term in that */
    struct term_set unsaid;   /* terms it may have led in, but died before it could say so */
    bool ever_unsaid;         /* the same, in a term or without */
    bool unsaid_anywhere;     /* its last messages named no term */
    uint32_t coming;          /* messages on their way to it */
    int64_t missed_us;        /* when it last died, or a message to it was lost */
    int64_t leads_us;         /* since when it leads and runs; TIME_NEVER: it does not … */
    int64_t lease_us;         /* … and for how long, if it says nothing more */
    struct node_set overlaps; /* S2 already reported against these */
};

struct judge_programs {
    bool judged;  /* the nodes are programs */
    bool checked; /* the run is from `check`, which has judged itself what a full link means */
    int64_t overlap_us;                         /* S2, without terms */
    int64_t recover_us;                         /* L1; 0: not judged */
    bool tells;                                 /* some node has told how it stands, or stored */
    bool tells_term, tells_lease, tells_leader; /* some node has */
    int64_t faulted_us;                         /* last fault, start or end of a node */
    int64_t unled_us; /* since when nobody leads whom most nodes reach; TIME_NEVER */
    int64_t late_us;  /* L1 is reported for the time without a leader since then */
    uint64_t last_id; /* of all messages sent so far */
    int question_count;
    struct question question[QUESTIONS_MAX]; /* [0, question_count) */
    char misnamed[EVENT_WORD_BYTES]; /* a role that may mean `leader`, but does not say so */
    struct judged_program node[NODES_MAX];
};

void judge_programs_init(struct judge_programs *self, const struct trace_header *header);
/* state: the ring after the event. */
void judge_programs_event(struct judge_programs *self, const struct state *state,
                          const struct event *event, struct violations *out);
void judge_programs_time(struct judge_programs *self, const struct state *state, int64_t now_us,
                         struct violations *out);

/* By when all is answered that was open at asked_us; TIME_PAST: nothing is.  A run that ends before
 * leaves it unanswered. */
int64_t judge_programs_open_us(const struct judge_programs *self, const struct state *state,
                               int64_t asked_us);

/* Adds what could not be judged up to now, and why. */
void judge_programs_unjudged(const struct judge_programs *self, const struct state *state,
                             int64_t now_us, struct unjudged *out);

/* ==== Judges a run, event by event.
 *
 * Some of the judges ask how the ring stands.  It is not theirs: whoever keeps it lends it.
 */

struct monitor;

void judge_init(struct monitor *self, const struct trace_header *header);
/* Feed the next event, and fold it into `state`: deadlines are judged by how the ring stood until
 * then, the rest by how it stands now.  Returns how many properties were broken
 * (0..VIOLATIONS_MAX), written to out.  EXPECT and VIOLATION events tell of the run and are no part
 * of it: only time passes.
 * A property is reported each time it is broken anew, not again for the same fact. */
int judge_event(struct monitor *self, struct state *state, const struct event *event,
                struct violations *out);
/* Cluster time has reached now_us without a further event: deadlines. */
int judge_time(struct monitor *self, const struct state *state, int64_t now_us,
               struct violations *out);
/* Until when a run has to go on, without new commands, so that all is answered that was open at
 * asked_us: two have just begun to lead, or somebody follows a node that has not said that it
 * leads.  Ask again after each event: the answer may have come.  TIME_PAST: nothing is open. */
int64_t monitor_open_us(const struct monitor *self, int64_t asked_us);

/* What could not be judged up to now, and why. */
struct unjudged monitor_unjudged(const struct monitor *self, int64_t now_us);

/* ==== What comes of a run: each event is numbered, counted, folded and judged once.
 *
 * Events go in as they happen and come out at `to`, each violation right behind the event that
 * caused it.  How the ring stands is kept here, for everybody: at `to` it is still as it was
 * before the event.  Session, sweep, `check` and `verify` all keep this one; what differs between
 * them are the settings below.
 */

struct monitor {
    struct event_sink sink; /* for engines: puts into monitor_event() */
    struct event_sink *to;  /* borrowed; NULL: nobody listens */
    enum engine_kind engine;
    char leader_sends[EVENT_WORD_BYTES]; /* of programs that report no role; "": they do */

    /* settings, to be changed behind monitor_init(); bit i is enum property i */
    uint32_t judged;         /* all; violations of others are not told */
    uint32_t expected;       /* none; whose violation the scenario asks for */
    struct node_set may_end; /* nobody; whose program may end by itself: N1 does not fail the run */
    bool strict_liveness;    /* false; L1-L3 fail a run on threads, too */

    uint64_t seq;                 /* of the last event */
    struct trace_verdict verdict; /* up to date at any time */
    char warning[NOTE_BYTES];     /* see NOTE_WARNING */
    struct state state;           /* the ring after all events so far */
    struct judge_safety safety;
    struct judge_channel channel;
    struct judge_liveness liveness;
    struct judge_programs programs; /* instead of `safety`, which knows the built-in election */
    struct judge_logs logs;         /* instead of all others */
    int64_t max_outage_us;          /* O1; 0: not judged */
    int64_t too_long_us;            /* when the outage began that O1 was reported for; TIME_PAST */
    uint64_t may_lose; /* W1: so many writes are allowed to be gone, or have been reported */
};

void monitor_init(struct monitor *self, const struct trace_header *header, struct event_sink *to);

/* It happens now: its number is the next. */
void monitor_event(struct monitor *self, const struct event *event);
/* Cluster time has reached now_us without a further event. */
void monitor_time(struct monitor *self, int64_t now_us);
/* A violation found by somebody who knows more than the events tell. */
void monitor_violation(struct monitor *self, const struct violation *violation);
/* It was taken before, in this run or by another monitor: counted as it stands there, known to
 * the judges, and not handed on. */
void monitor_replay(struct monitor *self, const struct event *event);

/* Does this VIOLATION fail the run?  Not when it was expected, nor L1-L3 on threads, where they
 * depend on real time; for programs somebody has set a limit to that. */
bool monitor_fails(const struct monitor *self, const struct event *violation);

/* Programs have run, and nothing tells who of them leads: since --leader-sends is missing or wrong,
 * or a role only looks like `leader`.  Says so; of a real system, the last warning.  False: it is
 * not that. */
bool monitor_hint(const struct monitor *self, struct text *out);

#endif
