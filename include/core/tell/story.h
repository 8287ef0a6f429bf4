/* The story of the last incident, in five to ten steps.
 *
 * An incident begins with a cause and is over when a node leads steadily again: "partition: AB |
 * CDE, heartbeat lost, A's lease expires, a vote for A expires, C starts a pre-vote, C requests
 * votes, C leads term 2".  A step is a claim about its time, and knows the events that it rests on;
 * tests/oracles/output/incident.py holds every claim against the trace.  tell/story_words.h has the
 * sentences.  Copy a story with `=`.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "core/base/node.h"
#include "core/base/time.h"
#include "core/trace/event.h"
#include "core/trace/state.h"
#include "core/trace/subject.h"

enum story_trait {
    IS_CAUSE = 1,         /* it was done to the cluster, or a node has failed */
    IS_REPAIR = 2,        /* a cause that can only help */
    IS_DAMAGE = 4,        /* it never begins an incident, and does not prolong one */
    IS_CONTEXT = 8,       /* it helps to understand later incidents, too */
    IS_ALARMING = 16,     /* a report makes it stand out */
    IS_WORST_DAMAGE = 32, /* a story that is cut down keeps it before any other damage */
    IS_QUOTATION = 64,    /* its short form is rather cut off than made brief */
};
#define STORY_HARM (IS_CAUSE | IS_CONTEXT)
#define STORY_HELP (IS_CAUSE | IS_REPAIR | IS_CONTEXT)

/* The styles of the dashboard that a step's glyph can have. */
#define STORY_STYLES(X)                                                                            \
    X(FOLLOWER) X(PRE_VOTE) X(CANDIDATE) X(LEADER) X(HEARTBEAT) X(PAUSED) X(CUT) X(WARN) X(BAD)

enum story_style {
#define X(symbol) STORY_STYLE_##symbol,
    STORY_STYLES(X)
#undef X
};

/* symbol, the name of its claim in JSON, glyph, its style, traits */
#define STORY_KINDS(X)                                                                             \
    X(START, "start", "▸", FOLLOWER, IS_CAUSE)                                                     \
    X(KILL, "killed", "✖", WARN, STORY_HARM)                                                       \
    X(CRASH, "crashed", "✖", WARN, STORY_HARM)                                                     \
    X(SHUTDOWN, "shutting-down", "○", WARN, STORY_HARM)                                            \
    X(SHUT_DOWN, "shut-down", "✖", WARN, STORY_HARM)                                               \
    X(ENDED, "ended", "✖", BAD, STORY_HARM)                                                        \
    X(ERROR, "protocol-error", "✗", BAD, STORY_HARM | IS_ALARMING)                                 \
    X(REVIVE, "revived", "●", FOLLOWER, STORY_HELP)                                                \
    X(RESTART, "restarted", "▸", FOLLOWER, STORY_HELP) /* where a start takes time */              \
    X(BACK, "back", "●", FOLLOWER, IS_CONTEXT)         /* and reports a role again */              \
    X(WIPED, "starts-empty", "▸", WARN, STORY_HARM)    /* it is revived after a `wipe` */          \
    X(PAUSE, "paused", "‖", PAUSED, STORY_HARM)                                                    \
    X(HANG, "waits-for-disk", "‖", PAUSED, STORY_HARM)                                             \
    X(RESUME, "resumed", "▸", FOLLOWER, STORY_HELP)                                                \
    X(RESIGN, "resigned", "○", FOLLOWER, STORY_HARM)                                               \
    X(ASKED_TO_RESIGN, "asked-to-resign", "○", FOLLOWER, STORY_HARM)                               \
    X(TELL, "told", "»", FOLLOWER, STORY_HARM)                                                     \
    X(PARTITION, "partition", "✂", CUT, STORY_HARM)                                                \
    X(CUT, "links-cut", "✂", CUT, STORY_HARM)                                                      \
    X(HOLD, "links-held", "‖", PAUSED, STORY_HARM)                                                 \
    X(RELEASE, "held-released", "▸", FOLLOWER, STORY_HELP)                                         \
    X(DISCARD, "held-lost", "✂", CUT, STORY_HARM)                                                  \
    X(UNPLUG, "unplugged", "✂", CUT, STORY_HARM)                                                   \
    X(PLUG, "plugged-in", "·", FOLLOWER, STORY_HELP)                                               \
    X(HEAL, "all-healed", "·", FOLLOWER, STORY_HELP)                                               \
    X(HEAL_SOME, "links-healed", "·", FOLLOWER, STORY_HELP)                                        \
    X(LINK_FAULT, "link-fault", "·", FOLLOWER, STORY_HARM) /* delay, loss and the like */          \
    X(DRIFT, "drift", "·", FOLLOWER, STORY_HARM)                                                   \
    X(CLOCK, "clock", "·", FOLLOWER, STORY_HARM)                                                   \
    X(DISK, "disk", "·", FOLLOWER, STORY_HARM)                                                     \
    X(JOIN, "joined", "·", WARN, STORY_HARM)                                                       \
    X(VOTERS, "voters", "·", FOLLOWER, IS_CONTEXT)                                                 \
    X(VIEW, "own-voters", "·", WARN, IS_CONTEXT) /* a list of voters that does not count yet */    \
    X(HEARTBEAT, "heartbeat-lost", "✗", BAD, 0)                                                    \
    X(NO_MAJORITY, "heartbeat-without-quorum", "✗", BAD, 0)                                        \
    X(LAPSE, "lease-expired", "☆", WARN, 0)                                                        \
    X(NO_LEASE, "no-lease", "☆", WARN, 0) /* a program says that it leads without one */           \
    X(NEW_LEASE, "new-lease", "★", LEADER, 0)                                                      \
    X(FREE, "vote-expired", "·", FOLLOWER, 0)                                                      \
    X(STUCK, "no-quorum", "✗", BAD, 0)                                                             \
    X(ALL_DOWN, "all-down", "✗", BAD, 0)                                                           \
    X(ADJUST, "no-quorum-yet", "·", WARN, 0)                                                       \
    X(PRE_VOTE, "pre-vote", "◇", PRE_VOTE, 0)                                                      \
    X(ASK, "requests-votes", "◉", HEARTBEAT, 0)                                                    \
    X(CANDIDATE, "candidate", "◆", CANDIDATE, 0)                                                   \
    X(AGAIN, "candidate-again", "◆", CANDIDATE, 0)                                                 \
    X(NO_CANDIDATE, "no-candidate", "✗", BAD, 0) /* when something fails for lack of a leader */   \
    X(OWN_ROLE, "own-role", "·", FOLLOWER, 0)                                                      \
    X(DENY, "vote-refused", "✗", WARN, 0)                                                          \
    X(DENY_PRE_VOTE, "pre-vote-refused", "✗", WARN, 0)                                             \
    X(GIVE_UP, "gave-up", "✗", BAD, 0)                                                             \
    X(LEAD, "leads", "★", LEADER, IS_CONTEXT)                                                      \
    X(STILL_LEAD, "still-leads", "★", LEADER, 0)                                                   \
    X(PRIMARIES, "primaries", "★", LEADER, 0) /* in place of STILL_LEAD, where many lead */        \
    X(APART, "primaries-apart", "!", WARN, 0) /* and this in place of TWO_LEADERS */               \
    X(FOLLOW, "follows", "●", FOLLOWER, 0)                                                         \
    X(STEP_DOWN, "stepped-down", "☆", WARN, IS_CONTEXT)                                            \
    X(SILENT, "no-answer", "☆", WARN, IS_CONTEXT) /* a leader that is polled */                    \
    X(TWO_LEADERS, "claim-to-lead", "!", WARN, 0) /* but may not be able to commit */              \
    X(SPLIT_BRAIN, "split-brain", "!", BAD, IS_CONTEXT | IS_ALARMING)                              \
    X(RIVAL, "second-leader", "!", BAD, 0) /* only from story_fit() */                             \
    X(REFUSED, "write-refused", "✗", WARN, IS_DAMAGE)                                              \
    X(VIOLATION, "violation", "!", BAD, IS_DAMAGE | IS_ALARMING)

enum story_kind {
#define X(symbol, ...) STORY_##symbol,
    STORY_KINDS(X)
#undef X
        STORY_OWN /* the first of those that a subject adds; see subject_tell.steps */
};

struct sentence;

extern const struct story_info {
    const char *claim;
    const char *glyph; /* one column wide */
    enum story_style style;
    unsigned traits;

    /* Only for a subject's own rows, which need either patterns (`full` may be NULL), or a
     * function that writes the whole sentence.  See tell/story_words.h. */
    const char *brief, *full;
    void (*describe)(const struct sentence *sentence);
} story_info[STORY_OWN];

/* What is known about why a step has happened. */
enum story_reason {
    BECAUSE_UNKNOWN,
    BECAUSE_OF_MESSAGE,     /* it followed the message `text` from `other` */
    BECAUSE_OF_TIMER,       /* it followed the program's timer */
    BECAUSE_IT_SAYS,        /* `text` is the program's own explanation */
    BECAUSE_OF_VOTE,        /* DENY...: the vote for `other` is still valid */
    BECAUSE_OF_TERM,        /* DENY: the candidate's term is not above theirs */
    BECAUSE_BOTH_COMMIT,    /* RIVAL: the split brain has begun by this time */
    BECAUSE_LASTS_TOO_LONG, /* VIOLATION of S2: the limit `overlap` has passed */
};

enum { STORY_TEXT_BYTES = 74, STORY_BASIS_MAX = NODES_MAX + 2 };

/* A comment that begins with kinds (STORY_...) says which steps have the member; a subject uses
 * them as it likes in its own.  A step has no padding and is zeroed first, so that it can be
 * compared as bytes. */
struct story_step {
    int64_t t_us;              /* the time at which its sentence is true */
    int64_t first_us, last_us; /* when it happened first and last, to any of its nodes */
    uint64_t first, last; /* its events, numbered from 0; for what time alone did, the next event */
    union {
        int64_t amount;  /* LINK_FAULT DRIFT CLOCK: see command_amount(); 0: the fault ends */
        int64_t disk_us; /* DISK: its delay; 0: it works; or one of STORY_DISK_... */
    };
    union {
        /* The row of a subject's own kind, or one that gives a common kind other words; or NULL. */
        const struct story_info *own_info;
        int64_t no_padding; /* where pointers are shorter */
    };
    int kind;                        /* enum story_kind, or above STORY_OWN */
    uint32_t term;                   /* of the lease, election or vote that it is about, or 0 */
    uint32_t times;                  /* how often it happened; only TELL and AGAIN say so */
    uint32_t basis[STORY_BASIS_MAX]; /* the numbers of the events that show its claim */
    union {
        struct node_set
            link[NODES_MAX]; /* CUT to DISCARD, HEAL to LINK_FAULT: [from] has each `to` */
        struct node_set side[NODES_MAX]; /* PARTITION: as of cuts_sides(); the rest is empty */
        struct node_set list;            /* VOTERS VIEW: the voters */
        struct {
            struct node_set mute;      /* AGAIN: they got its request, and sent it nothing */
            struct node_set unreached; /* AGAIN: they were sent it, and have not got it */
        };
    };
    struct node_set who; /* the nodes of which it says something */
    uint8_t node;        /* the one node that it is about, or NODE_NONE */
    uint8_t other;       /* see `reason`; FREE: the voter; or NODE_NONE */
    uint8_t rival;       /* LEAD RIVAL: another node that leads, or NODE_NONE */
    uint8_t basis_count;
    uint8_t reason; /* enum story_reason */
    union {
        uint8_t votes;     /* LEAD STILL_LEAD: those of the leader */
        uint8_t command;   /* LINK_FAULT: enum command_kind */
        uint8_t property;  /* VIOLATION */
        uint8_t own_flags; /* a step that has `own_info` */
    };
    uint8_t nodes, voters, need; /* the size of the ring, of those who vote and of a quorum; the
                                    last two are 0 for programs */
    bool needs_others;           /* `node` cannot lead by its own vote alone */
    bool hits_leader;            /* a cause: it happened to a leader, or cut one off */
    bool text_is_cut;
    char text[STORY_TEXT_BYTES]; /* a stranger's words.  TELL: the body; OWN_ROLE: the role;
                                    AGAIN: its request; see `reason` */
};
#define STORY_DISK_HANGS TIME_NEVER
#define STORY_DISK_FAILS (-1)
#define STORY_DISK_FULL (-2)

/* A program's candidacies since the last cause or new leader. */
struct story_candidacy {
    uint32_t count;
    uint64_t first; /* the event of the first */
    int64_t first_us;
    char request[EVENT_WORD_BYTES]; /* the type of message that it sent when it stood, or "" */
    struct node_set asked, reached; /* to whom it has sent that, and who has got it */
    struct node_set answered;       /* who has sent it anything */
};

/* What a story has to remember of a node, beyond its state.  Events are numbers. */
struct story_node {
    uint64_t lease_event, vote_event; /* its last ones */
    struct {
        enum story_reason kind; /* BECAUSE_OF_MESSAGE, BECAUSE_OF_TIMER, or else unknown */
        uint64_t event;
        int64_t t_us;
        uint8_t from;
        char message[EVENT_WORD_BYTES];
    } input; /* the last thing that a program was handed */
    struct {
        char message[EVENT_WORD_BYTES];
        struct node_set to;
    } output; /* the last type of message that it has sent since, other than back to the sender */
    char role[EVENT_WORD_BYTES]; /* its last word for its role */
    bool has_led;                /* it has had a valid lease in its present role */
    bool is_returning;           /* it was restarted, and has reported no role since */
    struct story_candidacy candidacy;
};

enum { STORY_STEPS_MAX = 24 };

/* Gets each step that a story lets go of: one that gives way in a full story, or else all of an
 * incident when the next begins. */
struct story_sink {
    void (*put_dropped)(struct story_sink *self, const struct story_step *step);
    void (*put_incident)(struct story_sink *self, const struct story_step *steps, int count);
};

struct story {
    int64_t began_us;
    bool over; /* the next disturbance begins a new incident */
    int count;
    struct story_step step[STORY_STEPS_MAX]; /* in the order of time; the first is never dropped */

    /* The rest is for those who add steps, but for `sink`, which may be set and is borrowed. */
    struct story_sink *sink;
    struct story_step early_loss; /* a heartbeat lost while all was well; times 0: none */
    /* The last step about several leaders that had to make space, so that it is not told again.
     * There is none if `times` is 0. */
    struct story_step dropped_leaders;
    uint64_t change_event; /* the last that may have changed who has a quorum */
    int64_t change_us;
    uint64_t arrival_event;    /* the last message that was delivered or dropped */
    struct node_set voters;    /* as last told; empty: all */
    struct node_set bad_disks; /* slow, failing or hung */
    struct story_node node[NODES_MAX];
    OWN_ROOM(32);
};

/* Starts a story without steps. */
void story_init(struct story *self);
/* The next event, with the state before it. */
void story_event(struct story *self, const struct state *before, const struct event *event);
/* Adds what time alone has done by now.  Use it on a copy: the next event does the same. */
void story_time(struct story *self, const struct state *state, int64_t now_us);
/* Returns the story cut down to at most `rows` steps.  It keeps the step `picked` (-1: none), the
 * failures with their faults, and the new leader; then the outcome, the other causes and the
 * newest steps.  index[i] is set to the place in `self` of step i of the result. */
struct story story_fit(const struct story *self, int rows, int picked,
                       int index[static STORY_STEPS_MAX]);
/* Are two steps the same in all their fields? */
bool story_step_equal(const struct story_step *one, const struct story_step *other);

/* Returns the row that describes the step. */
static inline const struct story_info *story_info_of(const struct story_step *step) {
    return step->own_info != NULL ? step->own_info : &story_info[step->kind];
}
static inline bool story_step_has(const struct story_step *step, enum story_trait trait) {
    return (story_info_of(step)->traits & trait) != 0;
}
/* Is the step something that was done to the cluster, such as a kill, rather than an effect? */
static inline bool story_step_is_cause(const struct story_step *step) {
    return story_step_has(step, IS_CAUSE);
}
/* Does a step of this kind tell of messages that are held back, or were? */
static inline bool story_is_about_holding(int kind) {
    return kind == STORY_HOLD || kind == STORY_RELEASE || kind == STORY_DISCARD;
}
