/* Conditions: "leader in A B", "lease < 200ms".
 *
 * `expect`, `wait` and the dashboard's breakpoints share them.  A new one needs a row here, and a
 * case in holds() of condition.c.  tests/refuted/table.txt then asks for an input on which it
 * fails.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "base/node.h"
#include "base/reader.h"
#include "base/text.h"
#include "base/time.h"
#include "scenario/anchor.h"
#include "trace/command.h"
#include "trace/event.h"
#include "trace/header.h"
#include "trace/property.h"
#include "trace/state.h"
#include "trace/subject.h"
#include "trace/writes.h"

/* symbol, words, what follows them, is it only for `expect`?, the syntax of the rest, help */
#define CONDITIONS(X)                                                                              \
    X(LEADER, "leader", LEADER, false, " [WHO] [in WHO...]",                                       \
      "some node (of WHO; among WHO...) leads: holds an unexpired lease, or says so")              \
    X(NO_LEADER, "no leader", GROUP, false, " [in WHO...]", "nobody (among WHO...) leads")         \
    X(SINGLE, "single leader", NOTHING, false, "",                                                 \
      "exactly one node that is awake claims to lead; of many primaries, none are apart")          \
    X(AGREEMENT, "agreement", GROUP, false, " [in WHO...]",                                        \
      "all nodes (among WHO...) that are not down or paused follow one leader that reaches them")  \
    X(READY, "ready", NODES, false, " [WHO]",                                                      \
      "all nodes (or WHO) are back: each is the only leader, follows it, or is a witness")         \
    X(WRITES, "writes", NODES, false, " [WHO]",                                                    \
      "a real system acknowledges a new write (of each client beside WHO)")                        \
    X(STABLE, "stable", NOTHING, false, " for D",                                                  \
      "someone leads, and keeps leading without its lease ever expiring, for D")                   \
    X(ROLE, "role", ROLE, false, " WHO ROLE",                                                      \
      "each of WHO is follower, pre-candidate, candidate, leader, down, paused, "                  \
      "or a word of its own")                                                                      \
    X(TERM, "term", TERM, false, " [WHO >=] K", "some node, or each of WHO, has reached term K")   \
    X(LEASE, "lease", LIMIT, false, " < D", "a leader's lease lasts less than D")                  \
    X(VIOLATION, "violation", PROPERTY, false, " [PROPERTY]",                                      \
      "the property (or any) is violated; a run that expects it does not fail")                    \
    X(WRITE_REFUSED, "write refused", NOTHING, false, "",                                          \
      "a write is refused for its fencing token, after the line before was carried out")           \
    X(OUTAGE, "outage below", DURATION, true, " D",                                                \
      "every outage was shorter than D, since the last such line or the start")                    \
    X(NEVER, "never leader", GROUP, true, " [in WHO...]",                                          \
      "nobody (of WHO...) leads until the run ends, or `for D`; the lines below go on meanwhile")  \
    X(FENCED, "fenced", NODES, true, " [WHO]",                                                     \
      "a real system has fenced some node, or each of WHO, since the last such line or the start") \
    X(UNFENCED, "never fenced", NODES, true, " [WHO]",                                             \
      "no node (of WHO) is fenced until the run ends, or `for D`; the lines below go on")          \
    X(UNSERVED, "no writes", NODES, true, " [WHO] for D",                                          \
      "a real system acknowledges no new write (of any client beside WHO) for D")                  \
    X(LOGGED, "log", SOUGHT, true, " [WHO] \"TEXT\"",                                              \
      "a real system's node (of WHO) has logged TEXT since the last command")                      \
    X(UNLOGGED, "no log", SOUGHT, true, " [WHO] \"TEXT\"", "none has, since the start")            \
    X(QUIET, "no new log", SOUGHT, true, " [WHO] \"TEXT\"", "none has, since the last command")    \
    X(SUCCEEDS, "action succeeds", NOTHING, true, "",                                              \
      "the last `call` or `resign` of a real system succeeds on each of its nodes")                \
    X(FAILS, "action fails", NOTHING, true, "", "it fails on each, or does not end in time")       \
    X(KEPT, "nothing lost", NOTHING, true, "",                                                     \
      "a real system's clients read back all acknowledged writes, by default within --patience")   \
    X(FRESH, "no stale reads", NOTHING, true, "",                                                  \
      "no read of these clients has lacked a write that was acknowledged before, and is kept")     \
    X(UNSPLIT, "no split brain", NOTHING, true, "", "the run has had none so far")

enum condition_kind {
    CONDITION_NONE, /* a statement without one */
#define X(symbol, ...) CONDITION_##symbol,
    CONDITIONS(X)
#undef X
    CONDITION_COUNT
};

/* Members that the kind does not use are 0. */
struct condition {
    enum condition_kind kind;
    struct node_set who, among; /* the names in `WHO` and in `in WHO...` */
    struct unresolved words;    /* `leader`, `others` and so on: [0] of `who`, [1] of `among` */
    int role;                   /* an index into the roles of condition.c */
    char own_role[EVENT_WORD_BYTES]; /* or else this word of the nodes' own */
    char sought[SOUGHT_BYTES];       /* in the logs */
    uint32_t term;
    enum property property; /* PROPERTY_COUNT: any */
    struct duration limit;
    bool lasting;          /* `for`: it must hold without a break */
    struct duration span;  /* of `for`, or else of `within` */
    bool has_within;       /* it belongs to an `expect`, and does not last */
    bool has_default_span; /* there is no `within`, and the run's patience stands for it */
};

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

/* Returns the programs that may exit on their own, because the condition asks for them to be
 * `down`.  Only names and `all` count. */
struct node_set condition_may_end(const struct condition *self);

/* Does it begin with `never`?  The lines below such an expectation do not wait for it. */
static inline bool condition_is_never(const struct condition *self) {
    return self->kind == CONDITION_NEVER || self->kind == CONDITION_UNFENCED;
}

/* Is it `fenced` or `never fenced`? */
static inline bool condition_is_about_fencing(const struct condition *self) {
    return self->kind == CONDITION_FENCED || self->kind == CONDITION_UNFENCED;
}

/* Must the condition hold until the run ends?  That is `never` without `for`. */
static inline bool condition_is_endless(const struct condition *self) {
    return condition_is_never(self) && self->span.amount == 0;
}

/* Is it `writes` or `no writes`?  These are judged in hindsight. */
static inline bool condition_is_about_writes(const struct condition *self) {
    return self->kind == CONDITION_WRITES || self->kind == CONDITION_UNSERVED;
}

/* Is it `action succeeds` or `action fails`? */
static inline bool condition_is_about_action(const struct condition *self) {
    return self->kind == CONDITION_SUCCEEDS || self->kind == CONDITION_FAILS;
}

/* Is it `log`, `no log` or `no new log`? */
static inline bool condition_is_about_logs(const struct condition *self) {
    return self->kind == CONDITION_LOGGED || self->kind == CONDITION_UNLOGGED ||
           self->kind == CONDITION_QUIET;
}

/* What `writes` asks of the clients.  The times are those of writes, whose events come later. */
struct write_demand {
    struct node_set who; /* each of their clients; empty: the outside client, or else any one */
    int64_t from_us;     /* only a write that was asked for since then counts */
    int64_t by_us;       /* it must have been acknowledged by then; TIME_NEVER: at any time */
    int64_t for_us;      /* writes must go on for so long without a pause */
    bool is_met[CLIENTS_MAX];
};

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
    uint64_t broken_any;             /* the same for a `violation` that names no property */
    int64_t outages_from_us;         /* nor do outages before this */
    struct outage outage;            /* the longest that has ended */
    uint64_t stale_reads;            /* those that an earlier `no stale reads` has answered for */
    uint64_t search_number;          /* of the search in the logs that it has asked for; 0: none */
    struct write_demand demand;      /* only of `writes` */
    uint32_t fence_count[NODES_MAX]; /* so many fencings of each node do not count */
    struct node_set fence_targets;   /* WHO of a condition about fencing, once it means any node */
};

/* Starts a watch; only what happens from now on counts. */
void condition_watch(struct condition_watch *self, const struct state *state);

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

/* Can this subject have the role that the condition asks for, if it asks for one?  Only nodes that
 * report their roles have words of their own.  If not, it fills in *error. */
bool condition_knows_role(const struct condition *self, enum subject subject,
                          struct statement_error *error);

/* Some conditions can be judged only after a command: `read`, or `search-log`.  Call this after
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
/* Is this a `no leader` or `never leader` whose words stand for no node that can lead?  It has then
 * tested nothing, and is not met. */
bool condition_is_vacuous(const struct condition *self, const struct condition_watch *watch,
                          const struct state *state, int64_t now_us);
