/* trace/event.h - everything that can happen, as plain fixed-size data.
 *
 * Events are the only way out of an engine: the dashboard, the reports, the
 * trace file and the properties are folds of them.  One table gives the kinds and
 * their JSON names, trace/fields.h what a trace tells of each.
 * All times are cluster time in microseconds, whatever a node's clock says.
 */
#ifndef TRACE_EVENT_H
#define TRACE_EVENT_H

#include "election/elect.h"
#include "trace/command.h"

/* symbol, JSON name, help.  (CLOCK extends the agreed schema: the cluster clock
 * took out time during which the whole process did not run.) */
#define EVENTS(X)                                                                                  \
    X(START, "start", "the node runs: boot or revival")                                            \
    X(STOP, "stop", "the node was killed; its thread is gone")                                     \
    X(STALL, "stall", "the node froze")                                                            \
    X(WAKE, "wake", "the node wakes up")                                                           \
    X(STAND, "stand", "the node stood for election (rule 1)")                                      \
    X(ROLE, "role", "the node's role or term changed")                                             \
    X(SIGN, "sign", "the node voted, and promised its vote")                                       \
    X(LEASE, "lease", "the node was granted or renewed a lease (rule 4)")                          \
    X(FOLLOW, "follow", "the node acknowledges a leader")                                          \
    X(RELEASE, "release", "the node's promise ended early: its leader has resigned (rule 9)")      \
    X(DUTY, "duty", "the leader sent a write, while its lease ran")                                \
    X(WRITE, "write", "the shared resource answered a leader's write")                             \
    X(SEND, "send", "a message left")                                                              \
    X(DELIVER, "deliver", "a message arrived")                                                     \
    X(DROP, "drop", "a message was lost, or had no effect")                                        \
    X(SKIP, "skip", "a node did not answer and was skipped (rule 7)")                              \
    X(LIST, "list", "the active list changed, or what waits to change it")                         \
    X(COMMAND, "command", "a statement was carried out")                                           \
    X(EXPECT, "expect", "an expectation was met or failed")                                        \
    X(VIOLATION, "violation", "a property does not hold")                                          \
    X(CLOCK, "clock", "time in which the process did not run was left out")                        \
    X(ALARM, "alarm", "a node's program is woken, as it had asked")                                \
    X(STORE, "store", "a node's program wrote to its stable storage")                              \
    X(HANG, "hang", "a node's program waits for a disk that hangs, until its next `store`")        \
    X(ERROR, "error", "a node's program ended by itself, or broke the protocol")                   \
    X(READY, "ready", "a real system has started: scenarios and measurements begin")               \
    X(CONFIRM, "confirm", "a real system confirmed writes to its clients")                         \
    X(LOST, "lost", "confirmed writes are gone")                                                   \
    X(READ, "read", "clients have read back what was confirmed")                                   \
    X(LOG, "log", "of log files: what a line says, or what is inferred from one")

enum event_kind {
#define X(symbol, name, help) EVENT_##symbol,
    EVENTS(X)
#undef X
    EVENT_COUNT
};

enum {
    EVENT_TEXT_BYTES = 240,
    EVENT_WORD_BYTES = 24,
    EVENT_BODY_BYTES = 200, /* of a program's message, as much as a trace tells */
};
/* The term of a program that tells none. */
#define TERM_NONE UINT32_MAX
static inline bool term_is_newer(uint32_t term, uint32_t known) {
    return term != TERM_NONE && (known == TERM_NONE || term > known);
}
/* A program's term may have a node's name beside its number, [3, "B"]: of two with one number the
 * later name's is newer.  Packed so that a newer term is a greater number. */
enum { TERM_NAMES = 16, TERM_NUMBER_MAX = 100000000 };
#define TERM_NAMED UINT32_C(0x80000000)
static inline uint32_t term_with_name(uint32_t number, uint8_t node) {
    return TERM_NAMED + number * TERM_NAMES + (node == NODE_NONE ? 0 : node + 1u);
}
static inline bool term_is_named(uint32_t term) {
    return term != TERM_NONE && term >= TERM_NAMED;
}
static inline uint32_t term_number(uint32_t term) {
    return term_is_named(term) ? (term - TERM_NAMED) / TERM_NAMES : term;
}
static inline uint8_t term_name(uint32_t term) {
    const bool nobody = !term_is_named(term) || term % TERM_NAMES == 0;
    return nobody ? NODE_NONE : (uint8_t)(term % TERM_NAMES - 1);
}
struct short_text short_term(uint32_t term); /* "3", "3/B" */

/* What only an EVENT_LOG has (trace/logged.h). */
struct logged {
    char text[200]; /* of the line that it comes from; "": there is none */
    char file[31];  /* the end of its path */
    uint8_t what;   /* enum happening */
    uint8_t stands; /* enum standing_of_member: `node` after it … */
    bool cut_off;   /* … and probably cut off */
    bool inferred;  /* no line says so: it follows from this one */
    bool watcher;   /* the line is that of a watcher beside `node` */
    bool own_term;  /* the line itself says that `node` has become the leader of `term` */
    bool caused;    /* the message `word` has come from `from`, which has logged that it left */
    bool shifted;   /* the line's own stamp is another: the clock of its writer differs */
    bool assumed;   /* the length holds if the clocks agree */
};

/* Only the fields named for its kind mean anything; the rest are zero.  Zero the
 * whole struct first: events are compared and copied whole.
 *
 * Where nodes are other people's programs (trace/header.h, struct programs) a message has any type
 * and any body, a role any name and a reason any words; and what nobody told is TERM_NONE,
 * NODE_NONE or TIME_NEVER. */
struct event {
    int64_t t_us; /* never falls within a trace */
    uint64_t seq; /* 1, 2, 3, … in a trace; given when the event is taken from the engine */
    enum event_kind kind;
    uint8_t node;     /* whose event; NODE_NONE when nobody's */
    uint8_t leader;   /* SIGN FOLLOW RELEASE: of whom; START: voted (NODE_NONE for none) */
    uint8_t from, to; /* SEND DELIVER DROP (DELIVER, DROP repeat the SEND's); SKIP: to */
    uint8_t origin;   /* SEND DELIVER DROP: the token's; HOPACK: the acknowledged token's */
    enum message_kind message; /* SEND DELIVER DROP */
    enum role role;            /* ROLE */
    enum reason why;           /* STAND ROLE SIGN LEASE FOLLOW RELEASE SEND */
    enum drop_reason reason;   /* DROP */
    uint8_t property;          /* VIOLATION: enum property */
    bool accepted;             /* WRITE */
    bool met;                  /* EXPECT */
    bool expected;             /* VIOLATION */
    bool reordered;            /* SEND: may leave the channel's order */
    bool revived;              /* START: not the common start */
    bool direct;               /* SEND DELIVER DROP: not round the ring, see message.h */
    bool ended;                /* ERROR: the program ended by itself */
    bool silent;               /* ROLE: of a program that has never said whom it follows */
    bool routine;              /* SEND DELIVER DROP of a real system: a heartbeat, or steady data */
    bool by_leader;   /* CONFIRM LOST: `node` took them as the leader; else it is the client's */
    uint32_t term;    /* all from START to DROP that have one */
    uint32_t need;    /* SEND */
    uint32_t hop;     /* SEND */
    uint32_t count;   /* DUTY WRITE: number of the duty in its term; CONFIRM LOST: writes; SEND of a
                         real system: packets on its link since the last SEND … */
    uint32_t bytes;   /* … and their size */
    uint32_t highest; /* WRITE: greatest fencing token accepted so far */
    uint32_t version; /* LIST; LEASE, ROLE with `active`: the list it was counted by */
    uint32_t line;    /* EXPECT: of the scenario; VIOLATION: seq of the event that broke it */
    union {
        struct {
            uint64_t id;      /* SEND DELIVER DROP */
            uint64_t copy_of; /* SEND: the doubled message's id, or 0 */
            int64_t until_us; /* START SIGN: promise end; LEASE: lease end; CLOCK: time left out;
                                 CONFIRM LOST: the last write; READ: all until then was checked */
            int64_t sent_us;  /* SEND of LEADER: when the token left home; CONFIRM LOST: the first
                                 write */
        };
        struct { /* LOG; `leader` is the other of whom it speaks, `line` that of its file, `to` whom
                    its node follows after it, `highest` in which term; `count`: its line ends a
                    time-out, so many ms later */
            int64_t earliest_us, latest_us; /* it happened between them */
            int64_t least_us, most_us;      /* how long it lasts; TIME_NEVER: beyond the logs */
        };
    };
    struct node_set signatures;                /* LEASE SEND; READ: whose clients read */
    struct node_set members, joining, leaving; /* LIST */
    union {
        struct command command;      /* COMMAND */
        struct logged logged;        /* LOG */
        char text[EVENT_TEXT_BYTES]; /* EXPECT: the statement; VIOLATION, ERROR: detail; of
                                        programs: SEND: the body's beginning; STORE: the value's;
                                        ROLE LEASE FOLLOW: why */
    };
    char word[EVENT_WORD_BYTES]; /* of programs: SEND DELIVER DROP: the message's type; ROLE: its
                                    name; else "" */
};

_Static_assert(sizeof(struct logged) <= EVENT_TEXT_BYTES, "logs do not make every event longer");

const char *event_name(enum event_kind kind);
const char *event_help(enum event_kind kind);
/* A program's name for its role: `leader`, `candidate` (ELECTED); every other is a follower's. */
enum role role_said(const char *word);

/* The event in words for people: "B votes for A in term 1 (promised for 270 ms)". */
void event_say(const struct event *event, struct text *out);
/* The same in a run that breaks rules: what nobody asked for is not said to have held. */
void event_say_broken(const struct event *event, struct rule_set broken, struct text *out);

/* Where events go.  Called in the order of effects. */
struct event_sink {
    void (*put)(struct event_sink *self, const struct event *event);
};

#endif
