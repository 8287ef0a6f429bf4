/* Conditions: "leader in A B", "lease < 200ms".
 *
 * `expect`, `wait` and the dashboard's breakpoints share them.  A new one needs a row here, and a
 * case in holds() of condition.c.  tests/oracles/expectations/inputs.table then asks for an input on
 * which it fails.  A subject can bring more: see scenario/subject_scenario.h.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/base/node.h"
#include "core/base/reader.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/scenario/anchor.h"
#include "core/trace/command.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/property.h"
#include "core/trace/state.h"
#include "core/trace/subject.h"

/* What follows the words of a condition. */
enum condition_shape {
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

enum condition_trait {
    EXPECT_ONLY = 1 << 0,    /* `wait` and breakpoints do not have it */
    NEEDS_FOR = 1 << 1,      /* it has `for D`, and no `within` */
    SAYS_NEVER = 1 << 2,     /* it must hold to the end or `for D`, while the lines below go on */
    LOOKS_BACK = 1 << 3,     /* it has no `for`, and `within` only limits the wait for the answer */
    NEEDS_LEADER = 1 << 4,   /* it cannot hold while the cluster is down */
    OUTLASTS_NODES = 1 << 5, /* it is waited for even when all nodes have ended */
    EXPLAINS_ITSELF = 1 << 6, /* who leads is no part of why it has failed */
};

/* symbol, words, shape, traits, the syntax of the rest, help */
#define CONDITIONS(X)                                                                              \
    X(LEADER, "leader", LEADER, NEEDS_LEADER, " [WHO] [in WHO...]",                                \
      "some node (of WHO; among WHO...) leads: holds an unexpired lease, or says so")              \
    X(NO_LEADER, "no leader", GROUP, 0, " [in WHO...]", "nobody (among WHO...) leads")             \
    X(SINGLE, "single leader", NOTHING, NEEDS_LEADER, "",                                          \
      "exactly one node that is awake claims to lead; of many primaries, none are apart")          \
    X(AGREEMENT, "agreement", GROUP, NEEDS_LEADER, " [in WHO...]",                                 \
      "all nodes (among WHO...) that are not down or paused follow one leader that reaches them")  \
    X(READY, "ready", NODES, 0, " [WHO]",                                                          \
      "all nodes (or WHO) are back: each is the only leader, follows it, or is a witness")         \
    X(STABLE, "stable", NOTHING, NEEDS_LEADER | NEEDS_FOR, " for D",                               \
      "someone leads, and keeps leading without its lease ever expiring, for D")                   \
    X(ROLE, "role", ROLE, 0, " WHO ROLE",                                                          \
      "each of WHO is follower, pre-candidate, candidate, leader, down, paused, "                  \
      "or a word of its own")                                                                      \
    X(TERM, "term", TERM, 0, " [WHO >=] K", "some node, or each of WHO, has reached term K")       \
    X(LEASE, "lease", LIMIT, 0, " < D", "a leader's lease lasts less than D")                      \
    X(VIOLATION, "violation", PROPERTY, 0, " [PROPERTY]",                                          \
      "the property (or any) is violated; a run that expects it does not fail")                    \
    X(WRITE_REFUSED, "write refused", NOTHING, 0, "",                                              \
      "a write is refused for its fencing token, after the line before was carried out")           \
    X(OUTAGE, "outage below", DURATION, EXPECT_ONLY | OUTLASTS_NODES, " D",                        \
      "every outage was shorter than D, since the last such line or the start")                    \
    X(NEVER, "never leader", GROUP, EXPECT_ONLY | SAYS_NEVER, " [in WHO...]",                      \
      "nobody (of WHO...) leads until the run ends, or `for D`; the lines below go on meanwhile")  \
    X(UNSPLIT, "no split brain", NOTHING, EXPECT_ONLY | LOOKS_BACK, "",                            \
      "the run has had none so far")

enum condition_kind {
    CONDITION_NONE, /* a statement without one */
#define X(symbol, ...) CONDITION_##symbol,
    CONDITIONS(X)
#undef X
        CONDITION_OWN, /* one of those that a subject adds; condition.own_info tells which */
};

extern const struct condition_info {
    const char *words, *syntax, *help;
    enum condition_shape shape;
    unsigned traits;

    /* Only for a subject's own.  The texts may be NULL. */
    const struct condition_judge *judge;
    int64_t lag_us;      /* the events that decide it may come so long after its span */
    const char *refusal; /* what a run of another subject says to it */
    const char *no_for;  /* why it cannot have `for` */
} condition_info[CONDITION_OWN];

/* Members that the kind does not use are 0. */
struct condition {
    enum condition_kind kind;
    const struct condition_info *own_info; /* its row in the subject's table */
    struct node_set who, among;            /* the names in `WHO` and in `in WHO...` */
    struct unresolved words; /* `leader`, `others` and so on: [0] of `who`, [1] of `among` */
    int role;                /* an index into the roles of condition.c */
    char own_role[EVENT_WORD_BYTES]; /* or else this word of the nodes' own */
    char text[SOUGHT_BYTES];         /* of ARGUMENTS_TEXT */
    uint32_t term;
    enum property property; /* PROPERTY_COUNT: any */
    struct duration limit;
    bool lasting;          /* `for`: it must hold without a break */
    struct duration span;  /* of `for`, or else of `within` */
    bool has_within;       /* it belongs to an `expect`, and does not last */
    bool has_default_span; /* there is no `within`, and the run's patience stands for it */
};

/* Returns the row that describes the condition's kind. */
static inline const struct condition_info *condition_info_of(const struct condition *self) {
    return self->kind == CONDITION_OWN ? self->own_info : &condition_info[self->kind];
}

static inline bool condition_has(const struct condition *self, enum condition_trait trait) {
    return (condition_info_of(self)->traits & trait) != 0;
}

/* Returns the length of its `for` or `within` in this run, or of the default limit. */
int64_t condition_span_us(const struct condition *self, const struct state *state);

/* Parses `text` as the condition of a `wait`, for a run of `nodes` nodes.  On failure it returns
 * false and fills in *error. */
bool condition_parse(const char *text, uint8_t nodes, struct condition *out,
                     struct statement_error *error);

/* Adds the canonical text, with `for D` but without `within`. */
void condition_print(const struct condition *self, struct text *out);

/* Returns a bit for each property whose violation the condition asks for. */
uint32_t condition_expected(const struct condition *self);

/* Returns the property that a `violation` names, or else PROPERTY_COUNT. */
static inline enum property condition_property(const struct condition *self) {
    return self->kind == CONDITION_VIOLATION ? self->property : PROPERTY_COUNT;
}

/* Returns the programs that may exit on their own, because the condition asks for them to be
 * `down`.  Only names and `all` count. */
struct node_set condition_may_end(const struct condition *self);

/* Must the condition hold until the run ends?  That is `never` without `for`. */
static inline bool condition_is_endless(const struct condition *self) {
    return condition_has(self, SAYS_NEVER) && self->span.amount == 0;
}

/* The state of a wait for a condition. */
struct condition_watch {
    struct anchor anchor;      /* what `next`, `others` and so on count from */
    struct node_set primaries; /* where many lead: those that led when `leader` was set */
    struct node_set follower;  /* what that word means during a `for`; empty: not known yet */
    uint8_t leader;            /* who led at since_us */
    int64_t since_us; /* it has held since then without a break; TIME_NEVER: it does not hold */
    int64_t again_us; /* when time alone may change that */
    int64_t begun_us; /* when it was first checked; TIME_NEVER: not yet */
    uint64_t refused, broken[PROPERTY_COUNT]; /* earlier writes and violations do not count */
    uint64_t broken_any;     /* the same for a `violation` that names no property */
    int64_t outages_from_us; /* nor do outages before this */
    struct outage outage;    /* the longest that has ended */
    bool has_requested;      /* a measurement of the subject's meter */
    bool checks_health;      /* `ready` has asked the subject to check the nodes */
    char expected_role[NODES_MAX]
                      [EVENT_WORD_BYTES]; /* by the last `expect role` with an own word */
    OWN_ROOM(192);                        /* for the subject's own conditions */
};

/* Starts a watch; only what happens from now on counts. */
void condition_watch(struct condition_watch *self, const struct state *state);

/* Returns the nodes that have a role such as `exited`, just as an `expect role` has asked. */
struct node_set condition_in_expected_role(const struct condition_watch *self,
                                           const struct state *state);

/* From now on only outages, or their parts, after from_us count. */
void condition_forget_outages(struct condition_watch *self, int64_t from_us);
/* Returns when the condition came true, its `for` included, or TIME_NEVER.  Call it before and
 * after each event, and at condition_again_us(); now_us must never decrease. */
int64_t condition_look(struct condition_watch *self, const struct condition *condition,
                       const struct state *state, int64_t now_us);

/* Returns when the answer of condition_look() may change without an event, or TIME_NEVER. */
int64_t condition_again_us(const struct condition_watch *self, const struct state *state,
                           int64_t now_us);

/* An `expect` may have more conditions than a `wait`, and `within`. */
enum condition_place { CONDITION_IN_WAIT, CONDITION_IN_EXPECT };

/* Reads a condition.  On failure it returns false, and the error is in the reader. */
bool condition_read(struct reader *in, enum condition_place place, struct condition *out);

/* Returns why the nodes of this run cannot be asked for the condition (static storage), or NULL
 * if they can. */
const char *condition_unsuitable(const struct condition *self, const struct trace_header *run);

/* Has this subject the condition, and any role that it asks for?  Only nodes that report their
 * roles have words of their own.  If not, it fills in *error, and the condition must not be
 * watched. */
bool condition_is_known(const struct condition *self, const struct subject *subject,
                        struct statement_error *error);

/* Some conditions can be judged only after a command.  Call this after
 * condition_next().  If it returns true, that command is in *out and has to be given. */
bool condition_prepare(struct condition_watch *self, const struct condition *condition,
                       const struct state *state, int64_t now_us, struct command *out);

/* Call after each event: an outage may have ended. */
void condition_event(struct condition_watch *self, const struct state *state);

/* Prepares the watch for another condition; what counts from its start goes on counting. */
void condition_next(struct condition_watch *self);
/* Call when an `expect` of the condition has been decided at now_us.  What has met it, such as a
 * violation or a refused write, does not meet a later one. */
void condition_decided(struct condition_watch *self, const struct condition *condition,
                       const struct state *state, int64_t now_us);

/* Is it certain that the condition can no longer come true? */
bool condition_is_lost(const struct condition_watch *self, const struct condition *condition,
                       const struct state *state, int64_t now_us);
/* The time within which something should have happened, or had to go on.  It is empty if a failure
 * does not hang on time. */
struct condition_span {
    int64_t from_us, until_us;
    bool lacks_leader; /* the condition cannot hold while the cluster is down */
};

/* Returns the span of a condition that was watched from from_us on, and has failed at now_us. */
struct condition_span condition_failed_span(const struct condition *self,
                                            const struct condition_watch *watch,
                                            const struct state *state, int64_t from_us,
                                            int64_t now_us);
/* Adds " (A leads in term 3; B is paused)", or if it was met any caveat that applies. */
void condition_explain(const struct condition *self, const struct condition_watch *watch, bool met,
                       const struct state *state, int64_t now_us, struct text *out);
/* Has it tested nothing, like a `no leader` whose words stand for no node that can lead?  It is
 * then not met. */
bool condition_is_vacuous(const struct condition *self, const struct condition_watch *watch,
                          const struct state *state, int64_t now_us);
