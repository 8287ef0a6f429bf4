/* judge.h - checks the properties of a run (PROPERTIES in trace.h), event by event.
 *
 * Every run, sweep and replay feeds its events to a monitor.  It numbers and counts them, folds
 * them into the state and passes them on, each violation right after the event that caused it.
 * Pure and fixed-size.  Times are cluster time in microseconds.
 */
#pragma once

#include "trace.h"

/* ==== Violations */

struct violation {
    enum property property;
    int64_t t_us;
    char detail[EVENT_TEXT_BYTES];
};

enum { VIOLATIONS_MAX = 8 }; /* for one event */

struct violations {
    int64_t t_us; /* the time of those that are added next */
    int count;
    struct violation v[VIOLATIONS_MAX];
};

/* Appends a violation; if the list is full, it replaces the last one.  The detail is the name of
 * the property, then the formatted text.  Returns the detail, so that the caller can add to it. */
struct text violations_add(struct violations *self, enum property property, const char *format, ...)
    __attribute__((format(printf, 3, 4)));

/* ==== Properties that could not be judged */

/* symbol, reason */
#define UNJUDGED_REASONS(X)                                                                        \
    X(TERM, "no node tells a term")                                                                \
    X(LEASE, "no node tells a lease")                                                              \
    X(LEADER, "no node tells whom it follows")                                                     \
    X(RECOVER, "give --recover")                                                                   \
    X(LIVENESS, "give --liveness")                                                                 \
    X(STOPPED, "the search was stopped")                                                           \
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
    UNJUDGED_NOT, /* it was judged, or does not apply */
#define X(symbol, reason) UNJUDGED_##symbol,
    UNJUDGED_REASONS(X)
#undef X
    UNJUDGED_COUNT
};

struct unjudged {
    enum unjudged_reason why[PROPERTY_COUNT];
};

const char *unjudged_reason(enum unjudged_reason why); /* requires why != UNJUDGED_NOT */
/* Was a wanted property not judged?  wanted: one bit each; bit PROPERTY_COUNT means all. */
bool unjudged_any(const struct unjudged *self, uint64_t wanted);
/* "S1, S3 (no node tells a term), L1 (give --recover)"; nothing if all were judged. */
void unjudged_say(const struct unjudged *self, struct text *out);
/* Keeps only what neither of two runs could judge. */
void unjudged_add(struct unjudged *self, const struct unjudged *other);

/* ==== The judge of S1-S6 and S8 for the built-in election.  The explorer runs it on its own.
 *
 * It does not use struct state, so that a mistake there cannot hide a violation.
 */

/* The 64 terms up to `top`, which is bit 0.  A correct run never looks further back. */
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
    return term <= self->top && self->top - term < 64 &&
           (self->mask >> (self->top - term) & 1) != 0;
}

struct judged_node {
    uint32_t term;
    uint8_t voted;                         /* in `term`, or NODE_NONE */
    uint8_t promised_to;                   /* by its last promise, or NODE_NONE */
    int64_t promise_us;                    /* the end of that promise */
    int64_t lease_us;                      /* the end of its lease; TIME_PAST: it holds none */
    uint32_t lease_term;                   /* the fencing token that its writes must show */
    struct node_set members;               /* the active list that its lease was counted by */
    struct node_set overlaps;              /* S2 has been reported against these */
    bool uncovered;                        /* S5 has been reported for this lease */
    struct term_set led;                   /* terms it has led */
    struct term_set announced;             /* terms in which it sent a heartbeat */
    struct term_set worked;                /* fencing tokens it has written under */
    struct term_set signed_for[NODES_MAX]; /* [leader]: terms in which it voted for that node */
};

struct judge_safety {
    uint8_t nodes;
    enum quorum_policy policy;
    struct node_set members; /* the active list */
    uint32_t version;
    uint32_t granted_term;     /* the highest granted so far */
    uint8_t granted_node;      /* to whom; NODE_NONE before the first */
    uint32_t fence;            /* the highest fencing token accepted */
    uint8_t fence_node;        /* whose; NODE_NONE: none yet, or no other node can use it again */
    struct node_set restating; /* after `drift`: SIGN and LEASE follow at once with new times */
    struct judged_node node[NODES_MAX];
};

void judge_safety_init(struct judge_safety *self, const struct trace_header *header);
/* Appends to `out` what the event breaks. */
void judge_safety_event(struct judge_safety *self, const struct event *event,
                        struct violations *out);
/* The bytes in use for a ring of this size; a copy may leave out the rest. */
static inline size_t judge_safety_bytes(uint8_t nodes) {
    return offsetof(struct judge_safety, node) + nodes * sizeof(struct judged_node);
}

/* ==== The data of the other judges.  It is here only so that a monitor needs no heap. */

enum { FLYING_MAX = 8192 }; /* more than all pipes and inboxes of ten nodes hold */

struct judge_channel {
    uint64_t last_id;                              /* ids rise in the order of sending */
    uint64_t last_delivered[NODES_MAX][NODES_MAX]; /* [from][to], without reordered messages */
    uint64_t sent, delivered, dropped;
    uint32_t flying_count, ended_count;
    struct flying {
        uint64_t id;
        uint32_t generation; /* of its link when it was sent */
        uint8_t from, to;
        bool reordered;
        bool ended;       /* the slot is not freed yet */
    } flying[FLYING_MAX]; /* [0, flying_count + ended_count), sorted by id */
};

struct judge_liveness {
    bool judged;               /* policy and timers allow it */
    bool faulty;               /* the last command left a fault on some link */
    bool half_connected;       /* in this phase */
    bool unsettled;            /* L3 is suspended until the agreed leader renews its lease */
    uint8_t agreed;            /* the leader agreed on in this phase, or NODE_NONE */
    uint8_t steady;            /* the leader that must keep leading, or NODE_NONE */
    int64_t deadline_us;       /* L1; TIME_NEVER: not judged, or met in this phase */
    int64_t bound_us;          /* the time allowed up to deadline_us */
    int64_t start_deadline_us; /* L2; TIME_NEVER: over */
    int64_t slowest_us;        /* the longest extra delay ever set */
    int64_t late_us;           /* by then all delayed messages have arrived */
    int64_t idle_until_us;     /* before then, neither time nor a message changes anything here */
    int64_t crash_us;          /* the last stop, or TIME_PAST */
};

enum { CLAIMS_MAX = 32 }; /* open at once; further ones are not judged */

struct judge_programs {
    int64_t overlap_us; /* S2: how long two nodes without terms may both lead */
    bool reports;       /* some node has reported its state, or stored a value */
    bool reports_term, reports_lease, reports_leader;
    char misnamed[EVENT_WORD_BYTES]; /* a role that probably should be `leader` */
    int64_t faulted_us;              /* the last fault, start or stop */
    int64_t leaderless_us; /* since when no leader serves a majority; TIME_NEVER: one does */
    int64_t late_us;       /* L1 has been reported for the leaderless time that began then */
    int claim_count;
    /* S6: a node says that it follows a leader that has not yet said that it leads. */
    struct follow_claim {
        uint8_t follower, leader;
        uint32_t term; /* or TERM_NONE */
        int64_t made_us, due_us;
        uint64_t last_id; /* the last message sent before the claim */
        uint32_t coming;  /* how many of those are still on their way to the leader */
        bool missed;      /* the message that would have told the leader may be lost */
    } claim[CLAIMS_MAX];
    uint64_t last_id; /* of all messages sent so far */
    struct judged_program {
        uint32_t term;             /* the last one it reported, or TERM_NONE */
        bool stored;               /* ever */
        bool restarted;            /* and has reported no term since */
        bool hung, hung_sender;    /* waits for its disk; in an answer that has sent a message */
        bool ever_led;             /* with or without a term */
        bool maybe_ever_led;       /* it died while answering, perhaps before it could say so */
        bool maybe_led_any;        /* and its last message had no term */
        struct term_set maybe_led; /* terms it may have led without saying so */
        int64_t sent_us;           /* when it sent its last message */
        uint32_t sent_term;        /* the term in that message */
        uint32_t coming;           /* messages on their way to it */
        int64_t missed_us;         /* when it last died, or a message to it was lost */
        int64_t leads_us;          /* since when it leads and is awake, or TIME_NEVER */
        int64_t lease_us;          /* until when, unless it reports again */
        struct node_set overlaps;  /* S2 has been reported against these */
    } node[NODES_MAX];
};

struct judge_logs {
    bool any_won;           /* some member has logged that it won a term */
    bool proven, suspected; /* that two leaders could act at once */
};

/* ==== The monitor */

struct monitor {
    struct event_sink sink; /* for engines: calls monitor_event() */
    struct event_sink *to;  /* borrowed, or NULL; gets each event before `state` changes */

    /* Settings, to be changed after monitor_init().  Bit i is enum property i. */
    uint32_t judged;         /* violations of other properties are dropped; default: all */
    uint32_t expected;       /* the scenario asks for their violation */
    struct node_set may_end; /* programs that may exit without failing the run (N1) */
    bool strict_liveness;    /* L1-L3 fail a run on threads, too */
    bool unnumbered;         /* `to` does not need event.seq: saves a copy of each event */

    uint64_t seq;                 /* of the last event */
    struct trace_verdict verdict; /* always up to date */
    char warning[NOTE_BYTES];     /* see NOTE_WARNING */
    struct state state;           /* after all events so far */

    /* The rest belongs to the judges. */
    struct trace_header header;
    struct violations found;    /* for the current event */
    int64_t reported_outage_us; /* O1: when the last reported outage began, or TIME_PAST */
    uint64_t may_lose;          /* W1: lost writes that are allowed, or have been reported */
    struct judge_safety safety;
    struct judge_liveness liveness;
    struct judge_programs programs;
    struct judge_logs logs;
    struct judge_channel channel;
};

void monitor_init(struct monitor *self, const struct trace_header *header, struct event_sink *to);
/* The next event; it gets the next sequence number.  The same fact is reported only once. */
void monitor_event(struct monitor *self, const struct event *event);
/* Time has reached now_us without another event: checks the deadlines. */
void monitor_time(struct monitor *self, int64_t now_us);
/* Adds a violation that the events alone do not show. */
void monitor_violation(struct monitor *self, const struct violation *violation);
/* An event that has been through a monitor before: counts and folds it, but passes nothing on. */
void monitor_replay(struct monitor *self, const struct event *event);

/* How long a run must continue, without new commands, to decide what was open at asked_us: two
 * nodes have just begun to lead, say.  Ask again after each event.  TIME_PAST: nothing is open. */
int64_t monitor_open_us(const struct monitor *self, int64_t asked_us);
struct unjudged monitor_unjudged(const struct monitor *self, int64_t now_us);
/* Does this VIOLATION event fail the run?  Not if it was expected, nor L1-L3 of the built-in
 * election on threads, where they depend on the machine's load. */
bool monitor_fails(const struct monitor *self, const struct event *violation);
/* Explains why no program seems to lead: --leader-sends is missing or wrong, or a role is
 * misnamed.  For a real system, repeats the last warning.  False: there is no hint. */
bool monitor_hint(const struct monitor *self, struct text *out);
