/* Trace events.  Their JSON fields are listed in trace/jsonl.c. */
#pragma once

#include <stdint.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/election/elect.h"
#include "core/election/cluster_config.h"
#include "core/election/message.h"
#include "core/election/reasons.h"
#include "core/election/timers.h"
#include "core/trace/command.h"
#include "core/trace/subject.h"

enum event_trait {
    IS_CLUSTER_WIDE = 1, /* concerns all nodes */
    IS_STEP_OUTPUT = 2,  /* output of a node for a message or a timer */
    IS_ROUTINE = 4,      /* happens continually */
    ENDS_PROCESS = 8,    /* subject-defined events: a process exited, but its node is up */
};

/* Columns: symbol, JSON name, traits, help. */
#define EVENTS(X)                                                                                  \
    X(START, "start", 0, "the node started, or was revived")                                       \
    X(STOP, "stop", 0, "the node was killed or exited")                                            \
    X(PAUSE, "pause", 0, "the node was paused")                                                    \
    X(RESUME, "resume", 0, "the paused node resumed")                                              \
    X(PRE_VOTE, "pre_vote", IS_STEP_OUTPUT, "the node started a pre-vote (rule 1)")                \
    X(ROLE, "role", IS_STEP_OUTPUT, "the node's role or term changed")                             \
    X(VOTE, "vote", IS_STEP_OUTPUT | IS_ROUTINE,                                                   \
      "the node voted; the vote is valid until it expires")                                        \
    X(LEASE, "lease", IS_STEP_OUTPUT | IS_ROUTINE,                                                 \
      "the node was granted or renewed a lease (rule 4)")                                          \
    X(FOLLOW, "follow", IS_STEP_OUTPUT, "the node follows a leader")                               \
    X(RELEASE, "release", IS_STEP_OUTPUT,                                                          \
      "the node's vote expired early because its leader resigned (rule 9)")                        \
    X(LEADER_WRITE, "leader_write", IS_ROUTINE,                                                    \
      "the leader sent a write while its lease was valid")                                         \
    X(WRITE, "write", 0, "the shared resource accepted or rejected a leader's write")              \
    X(SEND, "send", IS_STEP_OUTPUT | IS_ROUTINE, "a message was sent")                             \
    X(DELIVER, "deliver", IS_ROUTINE, "a message arrived")                                         \
    X(DROP, "drop", IS_STEP_OUTPUT, "a message was lost, or had no effect")                        \
    X(SKIP, "skip", 0, "a node did not respond and was skipped (rule 7)")                          \
    X(MEMBERSHIP, "membership", IS_CLUSTER_WIDE,                                                   \
      "the membership changed, or a node is waiting to join or leave")                             \
    X(COMMAND, "command", 0, "a statement was executed")                                           \
    X(EXPECT, "expect", IS_CLUSTER_WIDE, "an expectation was met or failed")                       \
    X(VIOLATION, "violation", IS_CLUSTER_WIDE, "a property was violated")                          \
    X(CLOCK, "clock", IS_CLUSTER_WIDE,                                                             \
      "the clock skipped time in which the process was not running")                               \
    X(ALARM, "alarm", IS_ROUTINE, "a timer of a node's program fired")                             \
    X(STORE, "store", IS_STEP_OUTPUT, "a node's program wrote to its stable storage")              \
    X(HANG, "hang", IS_STEP_OUTPUT,                                                                \
      "a node's program is blocked on a hung disk, until its next `store`")                        \
    X(ERROR, "error", 0, "a node's program exited unexpectedly, or violated the protocol")         \
    X(READY, "ready", IS_CLUSTER_WIDE,                                                             \
      "the cluster has started: scenarios and measurements begin")                                 \
    X(VOTERS, "voters", IS_STEP_OUTPUT, "a node reported its view of the voters")                  \
    X(BUSY, "busy", IS_CLUSTER_WIDE | IS_ROUTINE, "a process of the run waited for a CPU")

enum event_kind {
#define X(symbol, ...) EVENT_##symbol,
    EVENTS(X)
#undef X
    EVENT_CUSTOM, /* subject-defined; see event.custom_info */
    EVENT_COUNT
};

struct event;

extern const struct event_info {
    const char *name;
    unsigned traits;
    const char *help;

    /* Required for subject-defined events, otherwise NULL. */
    const struct json_field *fields; /* see trace/fields.h */
    void (*describe)(const struct event *event, struct text *out);
} event_info[EVENT_CUSTOM];

/* A trace stores the first EVENT_BODY_BYTES of a program's message. */
enum { EVENT_TEXT_BYTES = 240, EVENT_WORD_BYTES = 24, EVENT_BODY_BYTES = 200 };

/* The role of a polled node (subject.is_polled) that did not respond. */
#define ROLE_NAME_UNKNOWN "unknown"
/* The role of a polled node before its first response in this incarnation. */
#define ROLE_NAME_STARTING "starting"
/* The role of a node that is up, but whose server has exited. */
#define ROLE_NAME_EXITED "exited"

/* Returns true if the role name means that the node did not respond. */
static inline bool role_is_unresponsive(const char *role_name) {
    return text_equal(role_name, ROLE_NAME_UNKNOWN) || text_equal(role_name, ROLE_NAME_STARTING);
}

/* One event.  Member comments name the kinds that use the member, without the prefix EVENT_.
 * Members of a union belong to different kinds, so check `kind` before reading one.
 *
 * Zero the whole struct first, because events are compared bytewise.  Values that a program did not
 * report are TERM_NONE, NODE_NONE or TIME_NEVER.
 */
struct event {
    /* Common to all kinds */
    int64_t t_us; /* never decreases within a trace */
    uint64_t seq; /* from 1; set by the monitor */
    enum event_kind kind;
    uint8_t node; /* where it happened, or NODE_NONE */

    /* Other nodes */
    union {
        uint8_t leader;    /* VOTE FOLLOW RELEASE: the node voted for or followed */
        uint8_t voted_for; /* START: the vote in its hard state, or NODE_NONE */
    };
    uint8_t from; /* SEND DELIVER DROP: the sender of the message */
    union {
        uint8_t to;      /* SEND DELIVER DROP: the receiver of the message */
        uint8_t skipped; /* SKIP: the node that did not acknowledge */
    };
    uint8_t origin; /* SEND DELIVER DROP SKIP: as in struct message */

    /* Enumerations and flags */
    enum message_kind message;    /* SEND DELIVER DROP SKIP */
    enum role role;               /* ROLE */
    enum reason reason;           /* PRE_VOTE ROLE VOTE LEASE FOLLOW RELEASE SEND */
    enum drop_reason drop_reason; /* DROP */
    uint8_t property;             /* VIOLATION: enum property */
    union {
        bool accepted;      /* WRITE */
        bool is_leaderless; /* EXPECT with span_from_us: it cannot be met without a leader */
    };
    bool met;               /* EXPECT */
    bool is_unexecuted;     /* EXPECT: a fault or a `wait` could not be executed */
    bool expected;          /* VIOLATION */
    bool reordered;         /* SEND: exempt from the link's FIFO order */
    bool revived;           /* START: a restart */
    bool direct;            /* SEND DELIVER DROP: bypasses the ring */
    bool of_candidate;      /* SEND DELIVER DROP of a heartbeat: it only requests votes */
    bool has_ended;         /* ERROR CUSTOM: the program exited */
    bool reports_no_leader; /* ROLE: the program has never reported a leader */
    bool routine;           /* SEND DELIVER DROP of packets: a sample of background traffic */

    /* Terms and counts */
    /* START PRE_VOTE ROLE VOTE LEASE FOLLOW RELEASE LEADER_WRITE WRITE SEND DELIVER DROP. */
    uint32_t term;
    uint32_t needed_term; /* SEND: as in struct message */
    uint32_t hop;         /* SEND: as in struct message */
    union {
        uint32_t write_number; /* LEADER_WRITE WRITE: counted from 1 in each term */
        uint32_t packets;      /* SEND of packets: count on the link since the last SEND */
    };
    uint32_t bytes;              /* SEND of packets: their total size */
    uint32_t highest_token;      /* WRITE: the highest fencing token accepted so far */
    uint32_t membership_version; /* MEMBERSHIP, and LEASE ROLE with the quorum `active` */
    union {
        uint32_t scenario_line; /* EXPECT: 0 if entered interactively */
        uint32_t cause_seq; /* VIOLATION: `seq` of the violating event; 0 for a missed deadline */
    };

    /* IDs and times */
    union {
        struct {
            uint64_t id;           /* SEND DELIVER DROP: of the message */
            uint64_t duplicate_of; /* SEND: ID of the duplicated message, or 0 */
            union {
                int64_t vote_until_us;  /* START VOTE: vote expiry */
                int64_t lease_until_us; /* LEASE: lease expiry */
                int64_t skipped_us;     /* CLOCK: the time that was skipped */
                int64_t began_us; /* VIOLATION: when it began, if that is before t_us; else 0 */
            };
            int64_t sent_us; /* SEND of a heartbeat: when it left its origin */
        };
        struct {
            /* EXPECT and ERROR in real time: the interval on whose timing the failure depends, or
             * both 0 if it does not depend on timing.  BUSY: the measured interval, which ends at
             * t_us.  CUSTOM: defined by the subject. */
            int64_t span_from_us, span_until_us;
            union {
                int64_t cpu_wait_us; /* BUSY: upper bound on CPU wait time in the span */
                PRIVATE_STORAGE(16);
            };
        };
    };

    const struct event_info *custom_info; /* CUSTOM: its row in the subject's table */

    /* Sets of nodes */
    union {
        struct node_set votes; /* LEASE SEND: the votes that were collected */
        /* VOTERS: the voters according to `node`; empty if it no longer reports them. */
        struct node_set voters;
    };
    union {
        struct node_set members;     /* MEMBERSHIP */
        struct node_set next_voters; /* VOTERS: the second list of a joint consensus, or empty */
    };
    struct node_set joining, leaving; /* MEMBERSHIP */

    /* Text and other large payloads */
    union {
        struct command command;              /* COMMAND */
        char statement[EVENT_TEXT_BYTES];    /* EXPECT: the expectation as written */
        char detail[EVENT_TEXT_BYTES];       /* VIOLATION ERROR: the description */
        char custom_text[EVENT_TEXT_BYTES];  /* CUSTOM */
        char stored_value[EVENT_TEXT_BYTES]; /* STORE: its first EVENT_BODY_BYTES */
        char body[EVENT_TEXT_BYTES];         /* SEND of a program: its first EVENT_BODY_BYTES */
        char explanation[EVENT_TEXT_BYTES];  /* ROLE LEASE FOLLOW of a program: its reason, or "" */
    };
    union {
        /* Empty in the built-in election, which uses `message` and `role`. */
        char message_type[EVENT_WORD_BYTES]; /* SEND DELIVER DROP of a program */
        char role_name[EVENT_WORD_BYTES];    /* ROLE of a program: as reported */
        char custom_name[EVENT_WORD_BYTES];  /* CUSTOM */
    };
};
static_assert(sizeof(struct event) <= 400, "a history holds millions of events: keep them small");

/* Receives events in order. */
struct event_sink {
    void (*put)(struct event_sink *self, const struct event *event);
};

static inline const struct event_info *event_info_of(const struct event *event) {
    return event->kind == EVENT_CUSTOM ? event->custom_info : &event_info[event->kind];
}
/* Returns the name of the event's kind in a trace; static storage. */
static inline const char *event_name(const struct event *event) {
    return event_info_of(event)->name;
}
/* Returns true if a message event of the built-in election is about a heartbeat that its origin
 * sent as the leader. */
static inline bool event_is_leader_heartbeat(const struct event *event) {
    return event->message == MESSAGE_HEARTBEAT && !event->of_candidate;
}
/* Returns when an EVENT_VIOLATION began, which may be before it was detected. */
static inline int64_t event_violation_start_us(const struct event *violation) {
    return violation->began_us > 0 ? violation->began_us : violation->t_us;
}
/* Maps a program's role name to a role.  Anything but `leader` and `candidate` is a follower. */
enum role role_by_name(const char *name);
/* Returns true if `role` is a common name for a follower, or is "" (nothing reported yet). */
bool role_is_follower(const char *role);
/* Appends a statement with multiples of timers converted to times.  For example, "within 20P" (20
 * vote timeouts) becomes "within 10.71 s". */
void event_append_statement(const char *statement, const struct timers *timers, struct text *out);
