/* Parses and evaluates conditions such as `leader in A B` or `lease < 200ms`.
 *
 * Conditions are used by the `expect` and `wait` statements and by the dashboard's breakpoints.  To
 * add one, add an entry to CONDITIONS, a case to holds() in condition.c, and a failing input to
 * tests/oracles/expectations/inputs.table.  A subject (system under test) can define custom
 * conditions; see scenario/subject_scenario.h.
 */
#pragma once

#include <stdint.h>

#include "core/base/node.h"
#include "core/base/reader.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/base/topic.h"
#include "core/scenario/anchor.h"
#include "core/trace/command.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/property.h"
#include "core/trace/state.h"
#include "core/trace/subject.h"

/* The arguments that follow a condition's keyword.  WHO is a node name or selector, D a duration,
 * and K a term. */
enum condition_arguments {
    ARGUMENTS_NOTHING,
    ARGUMENTS_LEADER,   /* [WHO] [in WHO...] */
    ARGUMENTS_GROUP,    /* [in WHO...] */
    ARGUMENTS_NODES,    /* [WHO] */
    ARGUMENTS_ROLE,     /* WHO ROLE */
    ARGUMENTS_TERM,     /* [WHO >=] K */
    ARGUMENTS_LIMIT,    /* < D */
    ARGUMENTS_PROPERTY, /* [PROPERTY] */
    ARGUMENTS_DURATION, /* D */
    ARGUMENTS_TEXT,     /* [WHO] "TEXT" */
};

enum condition_flag {
    EXPECT_ONLY = 1 << 0, /* not allowed in `wait` or breakpoints */
    NEEDS_FOR = 1 << 1,   /* requires `for D`, and rejects `within` */
    /* Must hold for D, or until the run ends, while the scenario continues. */
    IS_INVARIANT = 1 << 2,
    /* Checks the run so far; rejects `for`, and `within` only limits the wait for measurements. */
    CHECKS_HISTORY = 1 << 3,
    NEEDS_LEADER = 1 << 4,           /* cannot hold while the cluster is down */
    WAITS_AFTER_EXIT = 1 << 5,       /* the wait continues after all nodes have exited */
    HAS_CUSTOM_EXPLANATION = 1 << 6, /* the failure message does not list the leaders */
    READS_BACK = 1 << 7, /* is decided by reading the writes back, which takes a leader */
};

/* X(symbol, listing, keyword, arguments, flags, argument syntax, help) */
#define CONDITIONS(X)                                                                              \
    X(LEADER, COMMON(CONDITIONS), "leader", LEADER, NEEDS_LEADER, " [WHO] [in WHO...]",            \
      "some node (of WHO; among WHO...) leads: holds an unexpired lease, or claims to lead")       \
    X(NO_LEADER, COMMON(CONDITIONS), "no leader", GROUP, 0, " [in WHO...]",                        \
      "nobody (among WHO...) leads")                                                               \
    X(SINGLE, TOPIC(CONDITIONS), "single leader", NOTHING, NEEDS_LEADER, "",                       \
      "exactly one running node claims to lead; multiple primaries are not partitioned")           \
    X(AGREEMENT, TOPIC(CONDITIONS), "agreement", GROUP, NEEDS_LEADER, " [in WHO...]",              \
      "all nodes (among WHO...) that are not down or paused follow one leader that reaches them")  \
    X(READY, COMMON(CONDITIONS), "ready", NODES, 0, " [WHO]",                                      \
      "all nodes (or WHO) are back: each is the only leader, follows it, or is a witness")         \
    X(STABLE, TOPIC(CONDITIONS), "stable", NOTHING, NEEDS_LEADER | NEEDS_FOR, " for D",            \
      "someone leads, and keeps leading without its lease ever expiring, for D")                   \
    X(ROLE, TOPIC(CONDITIONS), "role", ROLE, 0, " WHO ROLE",                                       \
      "each of WHO is follower, pre-candidate, candidate, leader, down, paused, or in a custom "   \
      "role")                                                                                      \
    X(TERM, TOPIC(CONDITIONS), "term", TERM, 0, " [WHO >=] K",                                     \
      "some node, or each of WHO, has reached term K")                                             \
    X(LEASE, TOPIC(ELECTION), "lease", LIMIT, 0, " < D", "a leader's lease lasts less than D")     \
    X(VIOLATION, TOPIC(CONDITIONS), "violation", PROPERTY, 0, " [PROPERTY]",                       \
      "the property (or any) is violated; a run that expects it does not fail")                    \
    X(WRITE_REFUSED, TOPIC(ELECTION), "write refused", NOTHING, 0, "",                             \
      "a write is refused for its fencing token, after the previous line was executed")            \
    X(OUTAGE, TOPIC(CONDITIONS), "outage below", DURATION, EXPECT_ONLY | WAITS_AFTER_EXIT, " D",   \
      "every outage since the last such line, or the start, was shorter than D")                   \
    X(NEVER, TOPIC(CONDITIONS), "never leader", GROUP, EXPECT_ONLY | IS_INVARIANT, " [in WHO...]", \
      "nobody (of WHO...) leads until the run ends, or `for D`; later lines run meanwhile")

enum condition_kind {
    CONDITION_NONE, /* the statement has no condition */
#define X(symbol, ...) CONDITION_##symbol,
    CONDITIONS(X)
#undef X
    CONDITION_CUSTOM, /* defined by a subject; see condition.custom_info */
};

extern const struct condition_info {
    const char *keyword, *syntax, *help;
    enum condition_arguments arguments;
    unsigned flags;
    struct listing listing;

    /* The remaining fields apply only to custom conditions.  The strings may be NULL. */
    const struct condition_evaluator *evaluator;
    int64_t lag_us; /* how long after the deadline the deciding events may arrive */
    const char *unsupported_message; /* error message if the run's subject lacks this condition */
    const char *for_error;           /* error message if `for` is not allowed */
} condition_info[CONDITION_CUSTOM];

/* A parsed condition.  Fields that its kind does not use are 0. */
struct condition {
    enum condition_kind kind;
    const struct condition_info *custom_info; /* entry in the subject's table */
    struct node_set who, among;               /* nodes named in `WHO` and in `in WHO...` */
    struct unresolved_args selectors; /* `leader`, `others`, etc.: [0] for `who`, [1] for `among` */
    int role;                         /* index into roles[] in condition.c */
    char custom_role[EVENT_WORD_BYTES]; /* a system-specific role; overrides `role` */
    char text[SEARCH_TEXT_BYTES];       /* for ARGUMENTS_TEXT */
    uint32_t term;
    enum property property; /* PROPERTY_COUNT: any */
    struct duration limit;
    bool is_sustained;        /* has `for`: must hold without interruption */
    struct duration duration; /* the D of `for D` or `within D` */
    bool has_within; /* true in every `expect` without `for`, even if `within` is omitted */
    bool has_default_duration; /* `within` was omitted, so the wait timeout applies */
};

static inline const struct condition_info *condition_info_of(const struct condition *self) {
    return self->kind == CONDITION_CUSTOM ? self->custom_info : &condition_info[self->kind];
}

static inline bool condition_has_flag(const struct condition *self, enum condition_flag flag) {
    return (condition_info_of(self)->flags & flag) != 0;
}

/* Returns the duration of `for` or `within` in this run.  If `within` was omitted, returns the wait
 * timeout. */
int64_t condition_duration_us(const struct condition *self, const struct state *state);

/* Parses `text` as the condition of a `wait`, for a run of `nodes` nodes.  On failure it returns
 * false and fills in *error. */
bool condition_parse(const char *text, uint8_t nodes, struct condition *out,
                     struct statement_error *error);

/* Appends the canonical text, including `for D` but not `within`. */
void condition_print(const struct condition *self, struct text *out);

/* Returns a bit mask of the properties that the condition expects to be violated. */
uint32_t condition_expected_violations(const struct condition *self);

/* Returns the property that a `violation` names, or else PROPERTY_COUNT. */
static inline enum property condition_property(const struct condition *self) {
    return self->kind == CONDITION_VIOLATION ? self->property : PROPERTY_COUNT;
}

/* Returns the nodes that may exit on their own because the condition expects them to be `down`.
 * Only node names and `all` are considered. */
struct node_set condition_expected_exits(const struct condition *self);

/* Returns true for `never leader` without `for`, which must hold until the run ends. */
static inline bool condition_is_endless(const struct condition *self) {
    return condition_has_flag(self, IS_INVARIANT) && self->duration.amount == 0;
}

/* The state of a wait for a condition. */
struct condition_watch {
    struct anchor anchor;
    struct node_set primaries; /* multi-primary systems: the leaders at since_us */
    /* The node that the selector `follower` means during a `for`; empty if unknown. */
    struct node_set follower;
    uint8_t leader;       /* the leader at since_us */
    uint8_t first_leader; /* the leader at started_us */
    int64_t since_us;     /* when the condition became true; TIME_NEVER while it is false */
    int64_t recheck_us;   /* when the result may change without an event */
    int64_t started_us;   /* time of the first evaluation, or TIME_NEVER before that */
    /* Counts to compare with, so that earlier rejected writes and violations are ignored. */
    uint64_t rejected_writes, violations[PROPERTY_COUNT];
    uint64_t total_violation_count; /* likewise, for a `violation` without a property */
    int64_t outages_from_us;        /* outages before this time are ignored */
    struct outage outage;           /* the longest completed outage */
    bool has_requested_measurement; /* see struct condition_meter */
    bool checks_health;             /* `ready` has requested health checks from the subject */
    /* From the last `expect role` with a custom role. */
    char expected_role[NODES_MAX][EVENT_WORD_BYTES];
    PRIVATE_STORAGE(192); /* for custom conditions */
};

/* Initializes a watch.  Earlier violations, rejected writes and outages are ignored. */
void condition_watch_init(struct condition_watch *self, const struct state *state);

/* Returns the nodes that are still in the custom role, such as `exited`, that their last `expect
 * role` named. */
struct node_set condition_nodes_in_expected_role(const struct condition_watch *self,
                                                 const struct state *state);

/* Makes the watch ignore all outage time before `from_us`. */
void condition_reset_outages(struct condition_watch *self, int64_t from_us);
/* Returns the time at which the condition was satisfied, including its `for`, or TIME_NEVER.  Call
 * before and after each event, and at condition_recheck_us().  `now_us` must never decrease. */
int64_t condition_poll(struct condition_watch *self, const struct condition *condition,
                       const struct state *state, int64_t now_us);

/* Returns when the result of condition_poll() may change without an event, or TIME_NEVER. */
int64_t condition_recheck_us(const struct condition_watch *self, const struct state *state,
                             int64_t now_us);

/* `expect` accepts more conditions than `wait`, and also `within`. */
enum condition_place { CONDITION_IN_WAIT, CONDITION_IN_EXPECT };

/* Reads a condition.  On failure it returns false, and the error is in the reader. */
bool condition_read(struct reader *in, enum condition_place place, struct condition *out);

/* Returns a static message if this run does not support the condition, and otherwise NULL. */
const char *condition_unsupported_reason(const struct condition *self,
                                         const struct trace_header *run);

/* Returns true if `subject` knows the condition and its role, if any.  Custom roles require nodes
 * that report their roles.  Otherwise fills in *error; the condition must then not be watched. */
bool condition_check_known(const struct condition *self, const struct subject *subject,
                           struct statement_error *error);

/* Returns true if the command in *out must be submitted before the condition can be evaluated, for
 * example to request a measurement.  Call after condition_watch_reset(). */
bool condition_prepare(struct condition_watch *self, const struct condition *condition,
                       const struct state *state, int64_t now_us, struct command *out);

/* Updates the anchor and the longest outage.  Call after each event. */
void condition_handle_event(struct condition_watch *self, const struct state *state);

/* Prepares the watch for the next condition.  Keeps the counts of violations and rejected
 * writes. */
void condition_watch_reset(struct condition_watch *self);
/* Call when an `expect` has passed or failed, so that the violation or rejected write that
 * satisfied it cannot also satisfy a later `expect`. */
void condition_handle_result(struct condition_watch *self, const struct condition *condition,
                             const struct state *state, int64_t now_us);

/* Returns true if the condition can no longer become true. */
bool condition_is_unsatisfiable(const struct condition_watch *self,
                                const struct condition *condition, const struct state *state,
                                int64_t now_us);
/* The interval in which a failed condition should have become, or stayed, true.  Empty if the
 * failure does not depend on timing. */
struct condition_interval {
    int64_t from_us, until_us;
    bool needs_leader; /* the condition cannot hold while the cluster is down */
    /* Unless this is empty, the condition cannot hold unless one of these nodes leads or follows a
     * leader. */
    struct node_set needed_nodes;
};

/* Returns true if more time could have helped.  `viable` is monitor_viable_nodes(). */
static inline bool condition_interval_is_timed(const struct condition_interval *self,
                                               struct node_set viable) {
    return self->from_us < self->until_us &&
           (set_is_empty(self->needed_nodes) ||
            !set_is_empty(set_intersect(self->needed_nodes, viable)));
}
/* Returns the interval for a condition that was watched since `from_us` and failed at `now_us`. */
struct condition_interval condition_failure_interval(const struct condition *self,
                                                     const struct condition_watch *watch,
                                                     const struct state *state, int64_t from_us,
                                                     int64_t now_us);
/* Appends details such as " (A leads in term 3; B is paused)".  If `is_met`, appends only the nodes
 * whose agreement was assumed. */
void condition_explain(const struct condition *self, const struct condition_watch *watch,
                       bool is_met, const struct state *state, int64_t now_us, struct text *out);
/* Returns true if the condition tests nothing, such as `no leader` among nodes that cannot lead.  A
 * vacuous condition is not met. */
bool condition_is_vacuous(const struct condition *self, const struct condition_watch *watch,
                          const struct state *state, int64_t now_us);
