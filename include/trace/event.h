/* Events.  Their JSON fields are listed in trace/jsonl.c. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "base/node.h"
#include "base/text.h"
#include "election/elect.h"
#include "election/message.h"
#include "election/reasons.h"
#include "election/rules.h"
#include "trace/command.h"

enum event_trait {
    OF_RING = 1,    /* it is about all nodes */
    OF_STEP = 2,    /* a node's response to a message or a timer */
    IS_ROUTINE = 4, /* it happens all the time */
};

/* symbol, JSON name, traits, help */
#define EVENTS(X)                                                                                  \
    X(START, "start", 0, "the node runs: boot or revival")                                         \
    X(STOP, "stop", 0, "the node was killed; its thread is gone")                                  \
    X(STALL, "stall", 0, "the node froze")                                                         \
    X(WAKE, "wake", 0, "the node wakes up")                                                        \
    X(STAND, "stand", OF_STEP, "the node stood for election (rule 1)")                             \
    X(ROLE, "role", OF_STEP, "the node's role or term changed")                                    \
    X(SIGN, "sign", OF_STEP | IS_ROUTINE, "the node voted, and promised its vote")                 \
    X(LEASE, "lease", OF_STEP | IS_ROUTINE, "the node was granted or renewed a lease (rule 4)")    \
    X(FOLLOW, "follow", OF_STEP, "the node acknowledges a leader")                                 \
    X(RELEASE, "release", OF_STEP,                                                                 \
      "the node's promise ended early: its leader has resigned (rule 9)")                          \
    X(DUTY, "duty", IS_ROUTINE, "the leader sent a write, while its lease ran")                    \
    X(WRITE, "write", 0, "the shared resource answered a leader's write")                          \
    X(SEND, "send", OF_STEP | IS_ROUTINE, "a message left")                                        \
    X(DELIVER, "deliver", IS_ROUTINE, "a message arrived")                                         \
    X(DROP, "drop", OF_STEP, "a message was lost, or had no effect")                               \
    X(SKIP, "skip", 0, "a node did not answer and was skipped (rule 7)")                           \
    X(LIST, "list", OF_RING, "the active list changed, or what waits to change it")                \
    X(COMMAND, "command", 0, "a statement was carried out")                                        \
    X(EXPECT, "expect", OF_RING, "an expectation was met or failed")                               \
    X(VIOLATION, "violation", OF_RING, "a property does not hold")                                 \
    X(CLOCK, "clock", OF_RING, "time in which the process did not run was left out")               \
    X(ALARM, "alarm", IS_ROUTINE, "a node's program is woken, as it had asked")                    \
    X(STORE, "store", OF_STEP, "a node's program wrote to its stable storage")                     \
    X(HANG, "hang", OF_STEP,                                                                       \
      "a node's program waits for a disk that hangs, until its next `store`")                      \
    X(ERROR, "error", 0, "a node's program ended by itself, or broke the protocol")                \
    X(READY, "ready", OF_RING, "a real system has started: scenarios and measurements begin")      \
    X(CONFIRM, "confirm", IS_ROUTINE, "a real system confirmed writes to its clients")             \
    X(LOST, "lost", 0, "confirmed writes are gone")                                                \
    X(READ, "read", OF_RING, "clients have read back what was confirmed")                          \
    X(LOG, "log", 0, "of log files: what a line says, or what is inferred from one")

enum event_kind {
#define X(symbol, ...) EVENT_##symbol,
    EVENTS(X)
#undef X
    EVENT_COUNT
};

extern const struct event_info {
    const char *name;
    unsigned traits;
    const char *help;
} event_info[EVENT_COUNT];

/* EVENT_BODY_BYTES: how much of a program's message a trace keeps. */
enum { EVENT_TEXT_BYTES = 240, EVENT_WORD_BYTES = 24, EVENT_BODY_BYTES = 200 };

/* What only an EVENT_LOG has. */
struct logged {
    char text[200]; /* the log line, or "" */
    char file[31];  /* the end of its path */
    uint8_t what;   /* enum logged_kind */
    uint8_t status; /* enum member_status of `node` after the event */
    bool cut_off;   /* `node` is probably cut off */
    bool inferred;  /* no line says so; it follows from this one */
    bool watcher;   /* the line was written by a watcher of `node` */
    bool own_term;  /* the line itself says that `node` has become the leader of `term` */
    bool caused;    /* the message `word` came from `from`, which logged sending it */
    bool shifted;   /* the line's own time differs, because its writer's clock does */
    bool assumed;   /* the duration holds only if the clocks agree */
};
_Static_assert(sizeof(struct logged) <= EVENT_TEXT_BYTES, "logs must not make every event longer");

/* Only the members listed for its kind have a meaning.  Zero the whole struct first: events are
 * compared as bytes.  What a program did not report is TERM_NONE, NODE_NONE or TIME_NEVER. */
struct event {
    int64_t t_us; /* never falls within a trace */
    uint64_t seq; /* from 1; set by the monitor */
    enum event_kind kind;
    uint8_t node;              /* whose event it is, or NODE_NONE */
    uint8_t leader;            /* SIGN FOLLOW RELEASE; START: whom it had voted for, or NODE_NONE */
    uint8_t from, to;          /* SEND DELIVER DROP; SKIP: to */
    uint8_t origin;            /* SEND DELIVER DROP: of the token, or of the acknowledged token */
    enum message_kind message; /* SEND DELIVER DROP */
    enum role role;            /* ROLE */
    enum reason why;           /* STAND ROLE SIGN LEASE FOLLOW RELEASE SEND */
    enum drop_reason reason;   /* DROP */
    uint8_t property;          /* VIOLATION: enum property */
    bool accepted;             /* WRITE */
    bool met;                  /* EXPECT */
    bool expected;             /* VIOLATION */
    bool reordered;            /* SEND: it may leave the order of its link */
    bool revived;              /* START: not the common start */
    bool direct;               /* SEND DELIVER DROP: not round the ring */
    bool ended;                /* ERROR: the program exited */
    bool silent;               /* ROLE: the program has never reported a leader */
    bool routine;              /* SEND DELIVER DROP of a real system: a heartbeat, or steady data */
    bool by_leader;   /* CONFIRM LOST: `node` took them as the leader, not as the client's node */
    uint32_t term;    /* START ROLE SIGN: the node's term from now on; LEASE to DROP: theirs */
    uint32_t need;    /* SEND */
    uint32_t hop;     /* SEND */
    uint32_t count;   /* DUTY WRITE: its number in the term; CONFIRM LOST: writes; SEND of a real
                         system: packets on the link since the last SEND */
    uint32_t bytes;   /* SEND of a real system: their size */
    uint32_t highest; /* WRITE: the highest fencing token accepted so far */
    uint32_t version; /* LIST; LEASE ROLE with `active`: the list it was counted by */
    uint32_t line;    /* EXPECT: in the scenario; VIOLATION: seq of its cause */
    union {
        struct {
            uint64_t id;      /* SEND DELIVER DROP */
            uint64_t copy_of; /* SEND: the id of the duplicated message, or 0 */
            int64_t until_us; /* START SIGN: promise end; LEASE: lease end; CLOCK: time left out;
                                 CONFIRM LOST: the last write; READ: checked up to then */
            int64_t sent_us;  /* SEND of LEADER: when it left home; CONFIRM LOST: the first write */
        };
        /* LOG.  It also uses `leader` (the other member it mentions), `line` (in its file), `to`
         * and `highest` (whom `node` now follows, in which term) and `count` (a timeout, in ms). */
        struct {
            int64_t earliest_us, latest_us; /* it happened between these */
            int64_t least_us, most_us;      /* how long it lasts; TIME_NEVER: beyond the logs */
        };
    };
    struct node_set signatures;                /* LEASE SEND; READ: whose clients read */
    struct node_set members, joining, leaving; /* LIST */
    union {
        struct command command; /* COMMAND */
        struct logged logged;   /* LOG */
        char
            text[EVENT_TEXT_BYTES]; /* EXPECT: the statement; VIOLATION ERROR: detail; STORE: the
                                       value; of programs: SEND: the body; ROLE LEASE FOLLOW: why */
    };
    char word[EVENT_WORD_BYTES]; /* of programs: the message's type or the role's name; else "" */
};

/* Receives events in the order in which they happen. */
struct event_sink {
    void (*put)(struct event_sink *self, const struct event *event);
};

static inline const char *event_name(enum event_kind kind) {
    return event_info[kind].name;
}
/* A program's role: `leader`, `candidate` (ROLE_ELECTED), or anything else for a follower. */
enum role role_by_name(const char *word);
/* "B votes for A in term 1 (promised for 270 ms)" */
void event_say(const struct event *event, struct text *out);
/* The same, without claiming the checks that a broken rule skips. */
void event_say_broken(const struct event *event, struct rule_set broken, struct text *out);
