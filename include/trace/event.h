/* The events of a trace.  Their JSON fields are listed in trace/jsonl.c. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "base/node.h"
#include "base/text.h"
#include "election/config.h"
#include "election/elect.h"
#include "election/message.h"
#include "election/reasons.h"
#include "election/timers.h"
#include "trace/command.h"

enum event_trait {
    OF_RING = 1,    /* it is about all nodes */
    OF_STEP = 2,    /* a node's response to a message or a timer */
    IS_ROUTINE = 4, /* it happens all the time */
};

/* symbol, JSON name, traits, help */
#define EVENTS(X)                                                                                  \
    X(START, "start", 0, "the node started, or was revived")                                       \
    X(STOP, "stop", 0, "the node was killed or has ended")                                         \
    X(PAUSE, "pause", 0, "the node was paused")                                                    \
    X(RESUME, "resume", 0, "the paused node resumed")                                              \
    X(PRE_VOTE, "pre_vote", OF_STEP, "the node started a pre-vote (rule 1)")                       \
    X(ROLE, "role", OF_STEP, "the node's role or term changed")                                    \
    X(VOTE, "vote", OF_STEP | IS_ROUTINE, "the node voted; the vote is valid until it expires")    \
    X(LEASE, "lease", OF_STEP | IS_ROUTINE, "the node was granted or renewed a lease (rule 4)")    \
    X(FOLLOW, "follow", OF_STEP, "the node acknowledges a leader")                                 \
    X(RELEASE, "release", OF_STEP,                                                                 \
      "the node's vote expired early: its leader has resigned (rule 9)")                           \
    X(LEADER_WRITE, "leader_write", IS_ROUTINE, "the leader sent a write, while its lease ran")    \
    X(WRITE, "write", 0, "the shared resource answered a leader's write")                          \
    X(SEND, "send", OF_STEP | IS_ROUTINE, "a message left")                                        \
    X(DELIVER, "deliver", IS_ROUTINE, "a message arrived")                                         \
    X(DROP, "drop", OF_STEP, "a message was lost, or had no effect")                               \
    X(SKIP, "skip", 0, "a node did not answer and was skipped (rule 7)")                           \
    X(MEMBERSHIP, "membership", OF_RING,                                                           \
      "the membership changed, or a node waits to join or leave")                                  \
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
    X(ACKNOWLEDGED, "acknowledged", IS_ROUTINE,                                                    \
      "a real system acknowledged writes to its clients")                                          \
    X(LOST, "lost", 0, "acknowledged writes were lost")                                            \
    X(READ, "read", OF_RING, "clients have read back the acknowledged writes")                     \
    X(SERVED, "served", IS_ROUTINE, "the acknowledged or lost writes of one client")               \
    X(STALE, "stale", 0, "reads lacked a write that was acknowledged before, and is kept")         \
    X(VOTERS, "voters", OF_STEP, "a node reports who the voters are, as it sees them")             \
    X(LACKS, "lacks", 0, "one of several leaders was read back on its own")                        \
    X(BUSY, "busy", OF_RING | IS_ROUTINE, "nodes, clients or ringleader waited for a core")        \
    X(EXEC, "exec", 0, "`ringleader exec` began a command inside a node of a real system")         \
    X(IMPACT, "impact", IS_ROUTINE, "what a fault has done to a node of a real system")            \
    X(ACTION, "action", 0, "an action of a real system's file began or ended")                     \
    X(MANAGER, "manager", 0, "the manager of a real system's node was struck, or is back")         \
    X(SERVER, "server", 0, "likewise its server")                                                  \
    X(FENCE, "fence", 0, "a real system has switched the power of one of its nodes")               \
    X(SEARCHED, "searched", 0, "what `search-log` has found")                                      \
    X(WORK, "work", IS_ROUTINE, "a service printed a line of work, or of its beginning or end")    \
    X(EXIT, "exit", 0, "a service ended by itself, and is started again")                          \
    X(UNANSWERED, "unanswered", 0,                                                                 \
      "a service's request to its store has no answer, or no longer waits")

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

/* Which pattern the line of an EVENT_WORK has matched: --works, --begins or --ends. */
enum work_kind { WORK_PIECE, WORK_BEGINS, WORK_ENDS };

/* What an EVENT_ACTION says.  Each BEGAN is followed by one of the next four. */
enum action_stage {
    ACTION_BEGAN,
    ACTION_DONE,        /* with status 0 */
    ACTION_FAILED,      /* with another */
    ACTION_TIMED_OUT,   /* and was killed */
    ACTION_INTERRUPTED, /* its node went down */
    ACTION_NOT_RUN,     /* its node was down, paused or busy with another */
    ACTION_STAGE_COUNT
};

/* What an EVENT_FENCE does to its node.  STOP and START follow, as far as it changes anything. */
enum fence_action { FENCE_OFF, FENCE_REBOOT, FENCE_ON, FENCE_ACTION_COUNT };
extern const char *const fence_action_words[FENCE_ACTION_COUNT];

/* The role of a real system's node that gave no answer when it was asked for it. */
#define ROLE_NAME_UNKNOWN "unknown"
/* The same, before its first answer in this life. */
#define ROLE_NAME_STARTING "starting"
/* Of one that is up, while its server has exited. */
#define ROLE_NAME_EXITED "exited"

/* Something that happened.  The comment at each member begins with the kinds of event that have it,
 * without their prefix EVENT_.  Members of a union share their bytes and belong to different kinds,
 * so look at `kind` before reading one, and initialise only one of them.
 *
 * Zero the whole struct first: events are compared as bytes.  What a program did not
 * report is TERM_NONE, NODE_NONE or TIME_NEVER. */
struct event {
    /* Every kind has these four. */
    int64_t t_us; /* never falls within a trace */
    uint64_t seq; /* from 1; set by the monitor */
    enum event_kind kind;
    uint8_t node; /* whose event it is, or NODE_NONE; see also client_of_node() */

    /* Other nodes */
    union {
        uint8_t leader;    /* VOTE FOLLOW RELEASE: whom `node` votes for, follows, is free of */
        uint8_t voted_for; /* START: the vote in its hard state, or NODE_NONE */
        uint8_t server;    /* STALE: the node that answered the reads, or NODE_NONE */
        uint8_t fenced_by; /* FENCE: the node that has asked for it */
    };
    uint8_t from; /* SEND DELIVER DROP: the sender of the message */
    union {
        uint8_t to;      /* SEND DELIVER DROP: the receiver of the message */
        uint8_t skipped; /* SKIP: the node that did not answer */
    };
    uint8_t origin; /* SEND DELIVER DROP SKIP: who began the message, or the acknowledged one */

    /* Enumerations and flags */
    enum message_kind message; /* SEND DELIVER DROP SKIP */
    enum role role;            /* ROLE */
    enum reason why;           /* PRE_VOTE ROLE VOTE LEASE FOLLOW RELEASE SEND */
    enum drop_reason reason;   /* DROP */
    union {
        uint8_t property;         /* VIOLATION: enum property */
        uint8_t work_kind;        /* WORK: enum work_kind */
        uint8_t impact;           /* IMPACT: enum impact */
        uint8_t exit_status;      /* EXIT: as a shell reports it */
        uint8_t search_result;    /* SEARCHED: enum search_result */
        uint8_t action_stage;     /* ACTION: enum action_stage */
        uint8_t fence_action;     /* FENCE: enum fence_action */
        uint8_t component_change; /* MANAGER SERVER: enum component_change */
    };
    union {
        bool accepted;     /* WRITE */
        bool is_lost;      /* SERVED: these writes, which were reported before, are lost */
        bool lacks_leader; /* EXPECT with a span: it could not be met while the cluster was down */
    };
    bool met;       /* EXPECT */
    bool expected;  /* VIOLATION */
    bool reordered; /* SEND: it may leave the order of its link */
    bool revived;   /* START: not the common start */
    bool direct;    /* SEND DELIVER DROP: not round the ring */
    bool ended;     /* ERROR: the program exited.  UNANSWERED: the wait is over */
    bool silent;    /* ROLE: the program has never reported a leader */
    bool routine;   /* SEND DELIVER DROP of a real system: a heartbeat, or steady data */
    bool by_leader; /* ACKNOWLEDGED LOST: `node` was the leader, not just the client's node */

    /* Terms and counts */
    uint32_t term; /* START PRE_VOTE ROLE VOTE LEASE FOLLOW RELEASE LEADER_WRITE WRITE SEND
                      DELIVER DROP: the term that the event is about */
    uint32_t need; /* SEND: as in struct message */
    uint32_t hop;  /* SEND: as in struct message */
    union {
        uint32_t write_number;  /* LEADER_WRITE WRITE: counted from 1 in each term */
        uint32_t write_count;   /* ACKNOWLEDGED LOST LACKS SERVED: how many writes */
        uint32_t read_count;    /* STALE: how many reads.  READ: the lookups answered so far */
        uint32_t packets;       /* SEND of a real system: those on the link since the last SEND */
        uint32_t merged_lines;  /* WORK: further lines just before it, which have no event */
        uint32_t process_count; /* MANAGER SERVER: how many were killed or paused */
        uint32_t impact_count;  /* IMPACT: how many, since the last such event of the node */
    };
    uint32_t bytes; /* SEND of a real system: the size of its `packets` */
    union {
        uint32_t highest_token; /* WRITE: the highest fencing token accepted so far */
        uint32_t action_status; /* ACTION MANAGER SERVER: as a shell reports an exit */
    };
    uint32_t membership_version; /* MEMBERSHIP, and LEASE ROLE with the quorum `active` */
    union {
        uint32_t scenario_line; /* EXPECT: where the expectation stands; 0: it was typed */
        uint32_t cause_seq;     /* VIOLATION: the `seq` of the event that broke the property; 0: a
                                   deadline passed */
    };

    /* Ids and times */
    union {
        struct {
            uint64_t id; /* SEND DELIVER DROP: of the message */
            union {
                uint64_t copy_of; /* SEND: the id of the duplicated message, or 0 */
                int64_t asked_us; /* SERVED, unless lost: when its last write was asked for */
            };
            union {
                int64_t vote_until_us;    /* START VOTE: when the node's vote ends */
                int64_t lease_until_us;   /* LEASE: when it ends */
                int64_t left_out_us;      /* CLOCK: how much time was left out */
                int64_t last_write_us;    /* ACKNOWLEDGED LOST LACKS SERVED: of the last write */
                int64_t checked_until_us; /* READ: the writes up to then were checked */
                int64_t printed_us;       /* WORK EXIT: when it happened, shortly before t_us */
                int64_t began_us; /* VIOLATION: when it began, if that is before t_us; else 0 */
            };
            union {
                int64_t sent_us;        /* SEND of a heartbeat: when it left its origin */
                int64_t first_write_us; /* ACKNOWLEDGED LOST LACKS SERVED: of the first write */
            };
        };
        struct {
            /* EXPECT ERROR of a run in real time: it has failed for what did or did not happen in
             * this span.  Both are 0 if it does not hang on time.  BUSY UNANSWERED: the span ends
             * at t_us.  STALE: the whole stretch so far, of which these reads are the latest. */
            int64_t span_from_us, span_until_us;
            int64_t core_wait_us; /* BUSY: for how long, at most, something waited in that span */
        };
    };

    /* Sets of nodes */
    union {
        struct node_set votes;   /* LEASE SEND: the votes that were collected */
        struct node_set readers; /* READ: the nodes whose clients have read */
        struct node_set voters;  /* VOTERS: as `node` sees them; empty: it no longer says */
    };
    union {
        struct node_set members;     /* MEMBERSHIP */
        struct node_set next_voters; /* VOTERS: the second list of a joint consensus, or empty */
    };
    struct node_set joining, leaving; /* MEMBERSHIP */

    /* Texts, and the large parts of single kinds */
    union {
        struct command command;              /* COMMAND */
        char statement[EVENT_TEXT_BYTES];    /* EXPECT: the expectation as it is written */
        char detail[EVENT_TEXT_BYTES];       /* VIOLATION ERROR: what went wrong */
        char command_line[EVENT_TEXT_BYTES]; /* EXEC: what runs, as a shell would take it */
        char output_line[EVENT_TEXT_BYTES];  /* WORK: how the line begins.  EXIT ACTION MANAGER
                                                SERVER: its last words, or the reason.  SEARCHED:
                                                the line that was found */
        char stored_value[EVENT_TEXT_BYTES]; /* STORE: its first EVENT_BODY_BYTES */
        char body[EVENT_TEXT_BYTES];         /* SEND of a program: its first EVENT_BODY_BYTES */
        char explanation[EVENT_TEXT_BYTES];  /* ROLE LEASE FOLLOW of a program: its own, or "" */
    };
    union {
        /* The built-in election leaves these "": it has `message` and `role`. */
        char message_type[EVENT_WORD_BYTES]; /* SEND DELIVER DROP of a program */
        char role_name[EVENT_WORD_BYTES];    /* ROLE of a program: its own word for the role */
        char lock_name[EVENT_WORD_BYTES];    /* WORK: what the named groups have matched, or "" */
        char action_name[EVENT_WORD_BYTES];  /* ACTION */
    };
};
_Static_assert(sizeof(struct event) == 392, "a history holds millions of events: keep them small");

/* Receives events in the order in which they happen. */
struct event_sink {
    void (*put)(struct event_sink *self, const struct event *event);
};

/* The name of this kind of event in a trace; static storage. */
static inline const char *event_name(enum event_kind kind) {
    return event_info[kind].name;
}
/* When an EVENT_VIOLATION began.  Some are known only later, as an outage of lost writes is. */
static inline int64_t event_violated_us(const struct event *violation) {
    return violation->began_us > 0 ? violation->began_us : violation->t_us;
}
/* A program's role: `leader`, `candidate` (ROLE_CANDIDATE), or anything else for a follower. */
enum role role_by_name(const char *word);
/* What comes before a program's word for a role in a sentence.  Only words that are known to be
 * nouns get an article: "is a follower" and "is an observer", but "is starting". */
const char *role_article(const char *word);
/* "B votes for A in term 1 (valid for 270 ms)" */
void event_describe(const struct event *event, struct text *out);
/* Like event_describe(), for a run with this configuration: it claims no check that a broken rule
 * skips, and gives the durations of an expectation in real time. */
void event_describe_in(const struct event *event, const struct elect_config *elect,
                       struct text *out);
/* Writes a statement with its multiples of timers in real time: "within 20P" as "within 10.71 s".
 */
void event_add_statement(const char *statement, const struct timers *timers, struct text *out);
