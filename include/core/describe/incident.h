/* Summarizes the latest incident in five to ten steps.
 *
 * An incident begins with a cause, such as an injected fault, and ends when there is a steady
 * leader again: "partition: AB | CDE, heartbeat lost, A's lease expires, a vote for A expires, C
 * starts a pre-vote, C requests votes, C leads term 2".  Each step states a fact about a point in
 * time, and lists the events that are its evidence.  tests/oracles/output/incident.py checks every
 * step against the trace.  describe/incident_text.h formats the steps.  An incident can be copied
 * by assignment.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "core/base/node.h"
#include "core/base/time.h"
#include "core/trace/event.h"
#include "core/trace/state.h"
#include "core/trace/subject.h"

enum incident_flag {
    IS_CAUSE = 1,         /* an injected command, or a node's failure */
    IS_REPAIR = 2,        /* a cause that ends a fault */
    IS_DAMAGE = 4,        /* a violation or loss; never begins or prolongs an incident */
    IS_CONTEXT = 8,       /* also relevant to later incidents */
    IS_HIGHLIGHTED = 16,  /* highlighted in reports */
    IS_WORST_DAMAGE = 32, /* retained before any other damage when condensing */
    IS_QUOTATION = 64,    /* quotes text, which is truncated rather than abbreviated */
};
#define INCIDENT_FAULT_FLAGS (IS_CAUSE | IS_CONTEXT)
#define INCIDENT_REPAIR_FLAGS (IS_CAUSE | IS_REPAIR | IS_CONTEXT)

/* The dashboard styles for a step's glyph. */
#define INCIDENT_STYLES(X)                                                                         \
    X(FOLLOWER) X(PRE_VOTE) X(CANDIDATE) X(LEADER) X(HEARTBEAT) X(PAUSED) X(CUT) X(WARN) X(BAD)

enum incident_style {
#define X(symbol) INCIDENT_STYLE_##symbol,
    INCIDENT_STYLES(X)
#undef X
};

/* X(symbol, name in JSON, glyph, style, flags) */
#define INCIDENT_KINDS(X)                                                                          \
    X(START, "start", "▸", FOLLOWER, IS_CAUSE)                                                     \
    X(KILL, "killed", "✖", WARN, INCIDENT_FAULT_FLAGS)                                             \
    X(CRASH, "crashed", "✖", WARN, INCIDENT_FAULT_FLAGS)                                           \
    X(ASKED_TO_SHUT_DOWN, "shutting-down", "○", WARN, INCIDENT_FAULT_FLAGS)                        \
    X(SHUT_DOWN, "shut-down", "✖", WARN, INCIDENT_FAULT_FLAGS)                                     \
    X(EXITED, "ended", "✖", BAD, INCIDENT_FAULT_FLAGS)                                             \
    X(ERROR, "protocol-error", "✗", BAD, INCIDENT_FAULT_FLAGS | IS_HIGHLIGHTED)                    \
    X(REVIVE, "revived", "●", FOLLOWER, INCIDENT_REPAIR_FLAGS)                                     \
    X(RESTART, "restarted", "▸", FOLLOWER, INCIDENT_REPAIR_FLAGS) /* if startup takes time */      \
    X(RETURNED, "returned", "●", FOLLOWER, IS_CONTEXT)            /* reports a role again */       \
    X(WIPED, "starts-empty", "▸", WARN, INCIDENT_FAULT_FLAGS)     /* revived after a `wipe` */     \
    X(BACKUP, "backed-up", "○", FOLLOWER, IS_CAUSE)                                                \
    X(RESTORED, "starts-from-backup", "▸", WARN, INCIDENT_FAULT_FLAGS)                             \
    X(PAUSE, "paused", "‖", PAUSED, INCIDENT_FAULT_FLAGS)                                          \
    X(HANG, "waits-for-disk", "‖", PAUSED, INCIDENT_FAULT_FLAGS)                                   \
    X(RESUME, "resumed", "▸", FOLLOWER, INCIDENT_REPAIR_FLAGS)                                     \
    X(RESIGN, "resigned", "○", FOLLOWER, INCIDENT_FAULT_FLAGS)                                     \
    X(ASKED_TO_RESIGN, "asked-to-resign", "○", FOLLOWER, INCIDENT_FAULT_FLAGS)                     \
    X(TELL, "sent", "»", FOLLOWER, INCIDENT_FAULT_FLAGS)                                           \
    X(PARTITION, "partition", "✂", CUT, INCIDENT_FAULT_FLAGS)                                      \
    X(CUT, "links-cut", "✂", CUT, INCIDENT_FAULT_FLAGS)                                            \
    X(HOLD, "links-held", "‖", PAUSED, INCIDENT_FAULT_FLAGS)                                       \
    X(RELEASE, "held-released", "▸", FOLLOWER, INCIDENT_REPAIR_FLAGS)                              \
    X(DISCARD, "held-lost", "✂", CUT, INCIDENT_FAULT_FLAGS)                                        \
    X(UNPLUG, "unplugged", "✂", CUT, INCIDENT_FAULT_FLAGS)                                         \
    X(PLUG, "plugged-in", "·", FOLLOWER, INCIDENT_REPAIR_FLAGS)                                    \
    X(HEAL, "all-healed", "·", FOLLOWER, INCIDENT_REPAIR_FLAGS)                                    \
    X(HEAL_SOME, "links-healed", "·", FOLLOWER, INCIDENT_REPAIR_FLAGS)                             \
    X(LINK_FAULT, "link-fault", "·", FOLLOWER,                                                     \
      INCIDENT_FAULT_FLAGS) /* delay, loss and the like */                                         \
    X(DRIFT, "drift", "·", FOLLOWER, INCIDENT_FAULT_FLAGS)                                         \
    X(CLOCK, "clock", "·", FOLLOWER, INCIDENT_FAULT_FLAGS)                                         \
    X(DISK, "disk", "·", FOLLOWER, INCIDENT_FAULT_FLAGS)                                           \
    X(JOIN, "joined", "·", WARN, INCIDENT_FAULT_FLAGS)                                             \
    X(VOTERS, "voters", "·", FOLLOWER, IS_CONTEXT)                                                 \
    X(LOCAL_VOTERS, "own-voters", "·", WARN, IS_CONTEXT) /* one node's view, not yet in effect */  \
    X(HEARTBEAT, "heartbeat-lost", "✗", BAD, 0)                                                    \
    X(NO_MAJORITY, "heartbeat-without-quorum", "✗", BAD, 0)                                        \
    X(LEASE_EXPIRED, "lease-expired", "☆", WARN, 0)                                                \
    X(NO_LEASE, "no-lease", "☆", WARN, 0) /* a node program claims to lead without a lease */      \
    X(NEW_LEASE, "new-lease", "★", LEADER, 0)                                                      \
    X(VOTE_EXPIRED, "vote-expired", "·", FOLLOWER, 0)                                              \
    X(NO_QUORUM, "no-quorum", "✗", BAD, 0)                                                         \
    X(ALL_DOWN, "all-down", "✗", BAD, 0)                                                           \
    X(QUORUM_PENDING, "no-quorum-yet", "·", WARN, 0)                                               \
    X(PRE_VOTE, "pre-vote", "◇", PRE_VOTE, 0)                                                      \
    X(REQUEST_VOTES, "requests-votes", "◉", HEARTBEAT, 0)                                          \
    X(CANDIDATE, "candidate", "◆", CANDIDATE, 0)                                                   \
    X(CANDIDATE_AGAIN, "candidate-again", "◆", CANDIDATE, 0)                                       \
    X(NO_CANDIDATE, "no-candidate", "✗", BAD, 0) /* a check failed because there was no leader */  \
    X(CUSTOM_ROLE, "own-role", "·", FOLLOWER, 0)                                                   \
    X(DENY, "vote-refused", "✗", WARN, 0)                                                          \
    X(DENY_PRE_VOTE, "pre-vote-refused", "✗", WARN, 0)                                             \
    X(GIVE_UP, "gave-up", "✗", BAD, 0)                                                             \
    X(LEAD, "leads", "★", LEADER, IS_CONTEXT)                                                      \
    X(STILL_LEAD, "still-leads", "★", LEADER, 0)                                                   \
    X(PRIMARIES, "primaries", "★", LEADER, 0)           /* STILL_LEAD with multiple primaries */   \
    X(PRIMARIES_SPLIT, "primaries-apart", "!", WARN, 0) /* TWO_LEADERS with multiple primaries */  \
    X(FOLLOW, "follows", "●", FOLLOWER, 0)                                                         \
    X(STEP_DOWN, "stepped-down", "☆", WARN, IS_CONTEXT)                                            \
    X(NO_RESPONSE, "no-answer", "☆", WARN, IS_CONTEXT) /* a leader stops responding to polls */    \
    X(TWO_LEADERS, "claim-to-lead", "!", WARN, 0)      /* possibly unable to commit */             \
    X(SPLIT_BRAIN, "split-brain", "!", BAD, IS_CONTEXT | IS_HIGHLIGHTED)                           \
    X(SECOND_LEADER, "second-leader", "!", BAD, 0) /* only from incident_condense() */             \
    X(WRITE_REFUSED, "write-refused", "✗", WARN, IS_DAMAGE)                                        \
    X(VIOLATION, "violation", "!", BAD, IS_DAMAGE | IS_HIGHLIGHTED)

enum incident_step_kind {
#define X(symbol, ...) INCIDENT_##symbol,
    INCIDENT_KINDS(X)
#undef X
    INCIDENT_CUSTOM /* the first subject-defined kind; see subject_describe.steps */
};

struct sentence;

extern const struct incident_step_info {
    const char *json_name;
    const char *glyph; /* one column wide */
    enum incident_style style;
    unsigned flags;

    /* Only for kinds that a subject (the system under test) defines.  Set either the
     * sentence_expand() patterns, of which `full` may be NULL, or `describe`, which appends the
     * whole sentence. */
    const char *brief, *full;
    void (*describe)(const struct sentence *sentence);
} incident_step_info[INCIDENT_CUSTOM];

/* Why a step happened. */
enum incident_reason {
    BECAUSE_UNKNOWN,
    BECAUSE_OF_MESSAGE,       /* it followed the message `text` from `other` */
    BECAUSE_OF_TIMER,         /* it followed the program's timer */
    BECAUSE_REPORTED,         /* `text` is the program's own explanation */
    BECAUSE_OF_VOTE,          /* DENY, DENY_PRE_VOTE: the vote for `other` is still valid */
    BECAUSE_OF_TERM,          /* DENY: the candidate's term is too low */
    BECAUSE_BOTH_COMMIT,      /* SECOND_LEADER: the split brain has already begun */
    BECAUSE_OVERLAP_EXCEEDED, /* single-leader VIOLATION: the `overlap` limit has passed */
};

enum { INCIDENT_TEXT_BYTES = 78, INCIDENT_EVIDENCE_MAX = NODES_MAX + 2 };

/* One step of an incident.  A field comment that starts with step kinds applies only to those
 * kinds.  Subject-defined kinds may use the fields freely.  Steps are zeroed and have no padding,
 * so they can be compared with memcmp(). */
struct incident_step {
    int64_t t_us;              /* the time that the step describes */
    int64_t first_us, last_us; /* first and last occurrence, on any of its nodes */
    /* Range of event numbers, counted from 0.  A timeout has no event, and uses the number of the
     * next one. */
    uint64_t first_event, last_event;
    union {
        int64_t amount;  /* LINK_FAULT, DRIFT, CLOCK: see command_amount(); 0 ends the fault */
        int64_t disk_us; /* DISK: the delay, 0 if repaired, or INCIDENT_DISK_* */
    };
    union {
        /* The definition of a subject-defined kind, or an override of a common kind's text.  May be
         * NULL. */
        const struct incident_step_info *custom_info;
        int64_t pointer_padding; /* avoids padding with 32-bit pointers */
    };
    int kind;              /* enum incident_step_kind, or INCIDENT_CUSTOM and above */
    uint32_t term;         /* of the lease, election or vote concerned, or 0 */
    uint32_t repeat_count; /* shown only for TELL and CANDIDATE_AGAIN */
    uint32_t evidence[INCIDENT_EVIDENCE_MAX]; /* numbers of the events that support the step */
    union {
        /* CUT to DISCARD, HEAL to LINK_FAULT: the receivers, per sender. */
        struct node_set link[NODES_MAX];
        /* PARTITION: from cuts_split_into_groups(); unused entries are empty. */
        struct node_set side[NODES_MAX];
        struct node_set voter_set;          /* VOTERS, LOCAL_VOTERS */
        char custom_name[EVENT_WORD_BYTES]; /* for steps with custom_info; untrusted */
        struct {
            /* CANDIDATE_AGAIN: received the request, but sent nothing. */
            struct node_set unresponsive;
            struct node_set unreached; /* CANDIDATE_AGAIN: did not receive the request */
        };
    };
    struct node_set nodes; /* all nodes concerned */
    uint8_t node;          /* the main node, or NODE_NONE */
    /* For VOTE_EXPIRED, the voter.  Otherwise the node that `reason` refers to, or NODE_NONE. */
    uint8_t other;
    uint8_t competing_leader; /* LEAD, SECOND_LEADER: another leader, or NODE_NONE */
    uint8_t evidence_count;
    uint8_t reason; /* enum incident_reason */
    union {
        uint8_t votes;        /* LEAD, STILL_LEAD: the leader's votes */
        uint8_t command;      /* LINK_FAULT: enum command_kind */
        uint8_t property;     /* VIOLATION */
        uint8_t custom_flags; /* for steps with custom_info */
    };
    /* voter_count and quorum_size are 0 unless subject->has_known_rules. */
    uint8_t node_count, voter_count, quorum_size;
    bool needs_other_votes; /* `node` cannot lead by its own vote alone */
    bool affects_leader;    /* for a cause: it affected or isolated a leader */
    bool is_text_truncated;
    /* Untrusted.  TELL: the message body.  CUSTOM_ROLE: the role name.  CANDIDATE_AGAIN: the
     * request type.  Some values of `reason` use it too. */
    char text[INCIDENT_TEXT_BYTES];
};
#define INCIDENT_DISK_HANGS TIME_NEVER
#define INCIDENT_DISK_FAILS (-1)
#define INCIDENT_DISK_FULL (-2)

/* A node program's attempts to get elected since the last cause or new leader. */
struct incident_election_attempts {
    uint32_t count;
    uint64_t first_event; /* of the first attempt */
    int64_t first_us;
    char request[EVENT_WORD_BYTES];     /* the message type of its vote request, or "" */
    struct node_set requested, reached; /* nodes that were sent the request, and that received it */
    struct node_set responded;          /* nodes that have sent the candidate anything */
};

/* Per-node data that is not in struct state.  Events are referred to by number. */
struct incident_node {
    uint64_t lease_event, vote_event; /* the most recent ones */
    struct {
        enum incident_reason kind; /* BECAUSE_OF_MESSAGE, BECAUSE_OF_TIMER or BECAUSE_UNKNOWN */
        uint64_t event;
        int64_t t_us;
        uint8_t from;
        char message[EVENT_WORD_BYTES];
    } input; /* the last input delivered to the program */
    struct {
        char message[EVENT_WORD_BYTES];
        struct node_set to;
    } output;                    /* the last message type sent since `input`, excluding replies */
    char role[EVENT_WORD_BYTES]; /* the last reported role */
    bool has_led;                /* has had a valid lease in its current role */
    bool is_returning;           /* restarted, and has reported no role since */
    struct incident_election_attempts attempts;
};

enum { INCIDENT_STEPS_MAX = 24 };

/* Receives discarded steps: a single step when the incident is full, and all steps when the next
 * incident begins. */
struct incident_sink {
    void (*on_step_dropped)(struct incident_sink *self, const struct incident_step *step);
    void (*on_incident_end)(struct incident_sink *self, const struct incident_step *steps,
                            int count);
};

struct incident {
    int64_t began_us;
    bool is_over; /* the next fault begins a new incident */
    int count;
    struct incident_step steps[INCIDENT_STEPS_MAX]; /* chronological; the first is never dropped */

    /* The remaining fields are internal, except `sink`, which is optional and borrowed. */
    struct incident_sink *sink;
    /* A heartbeat lost outside an incident; unset if repeat_count is 0. */
    struct incident_step pending_loss;
    /* The last dropped step about multiple leaders, remembered so that it is not added again.
     * Unset if repeat_count is 0. */
    struct incident_step dropped_conflict;
    uint64_t quorum_change_event; /* the last event that may have changed who has a quorum */
    int64_t quorum_change_us;
    uint64_t arrival_event;    /* the last delivery or drop of a message */
    struct node_set voters;    /* as of the last VOTERS step; empty means all nodes */
    struct node_set bad_disks; /* slow, failing or hung */
    struct incident_node node[NODES_MAX];
    PRIVATE_STORAGE(32);
};

void incident_init(struct incident *self);
/* Updates the incident with `event`; `before` is the state that precedes the event. */
void incident_handle_event(struct incident *self, const struct state *before,
                           const struct event *event);
/* Adds steps for the leases and votes that expire up to `now_us`.  Call this on a copy, because
 * incident_handle_event() adds the same steps again. */
void incident_handle_time(struct incident *self, const struct state *state, int64_t now_us);
/* Returns a copy with at most `max_steps` steps.  Retains, in order of priority: the step
 * `selected` (-1 for none), failures with their faults, the new leader, the outcome, other causes,
 * and the newest steps.  index[i] is set to the position in `self` of the result's step i. */
struct incident incident_condense(const struct incident *self, int max_steps, int selected,
                                  int index[static INCIDENT_STEPS_MAX]);
bool incident_step_equal(const struct incident_step *one, const struct incident_step *other);

static inline const struct incident_step_info *
incident_step_info_of(const struct incident_step *step) {
    return step->custom_info != NULL ? step->custom_info : &incident_step_info[step->kind];
}
static inline bool incident_step_has_flag(const struct incident_step *step,
                                          enum incident_flag flag) {
    return (incident_step_info_of(step)->flags & flag) != 0;
}
/* Returns true if the step is a cause, such as a kill, rather than an effect. */
static inline bool incident_step_is_cause(const struct incident_step *step) {
    return incident_step_has_flag(step, IS_CAUSE);
}
/* Returns true for the kinds that hold, release or discard messages. */
static inline bool incident_kind_is_hold(int kind) {
    return kind == INCIDENT_HOLD || kind == INCIDENT_RELEASE || kind == INCIDENT_DISCARD;
}
