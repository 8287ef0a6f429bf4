/* The properties that a run could not judge, and why. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/base/text.h"
#include "core/election/timers.h"
#include "core/trace/property.h"

/* symbol, words */
#define UNCHECKED_REASONS(X)                                                                       \
    X(NO_TERMS, "no node reports a term")                                                          \
    X(NO_DURABLE_TERMS, "the system has no durable terms")                                         \
    X(NO_LEASES, "no node reports a lease")                                                        \
    X(NO_LEADER_REPORTS, "no node reports whom it follows")                                        \
    X(NEEDS_RECOVER, "give --recover")                                                             \
    X(NEEDS_STABLE, "give --stable")                                                               \
    X(UNSETTLED, "no leader had an undisturbed majority")                                          \
    X(NEEDS_RUNS, "that takes runs, and not the model checker")                                    \
    X(NOT_SELECTED, "--set property names others")                                                 \
    X(NEEDS_LIVENESS, "give --set liveness")                                                       \
    X(STOPPED, "the search was stopped")                                                           \
    X(DEPENDS_ON_SEED, "the answers depend on `seed`, whose values are not explored")              \
    X(TOO_MANY_SUCCESSORS, "some states have too many successors to try them all")                 \
    X(TIME_BOUND, "the search with a clock ends at a fixed time")                                  \
    X(BOUNDS, "no node leads within the bounds of the search")                                     \
    X(NONDETERMINISTIC,                                                                            \
      "the same lines get different answers, as with a clock or random numbers of the program's "  \
      "own (use `now_ms` and `seed`)")                                                             \
    X(NO_QUORUM, "the quorum is `none`")                                                           \
    X(TIMERS, "the timers do not fit each other")                                                  \
    X(PERSISTENT_FAULT, "a fault lasts to the end of the run")                                     \
    X(NEEDS_OVERLAP, "give --overlap")                                                             \
    X(NOT_STARTED, "the cluster has not started")

enum unchecked_reason {
    UNCHECKED_NONE, /* it was judged, or does not apply */
#define X(symbol, ...) UNCHECKED_##symbol,
    UNCHECKED_REASONS(X)
#undef X
        UNCHECKED_CUSTOM, /* see `custom` in struct unchecked */
    UNCHECKED_COUNT
};

/* A reason that a subject brings.  All but `text` are optional. */
struct custom_unchecked_reason {
    const char *text;
    const char *report_text;       /* instead of them, for a reader who has not run the command */
    const char *caveat;            /* a sentence that follows the verdict */
    bool forbids_pass;             /* the run is inconclusive, even without --require */
    const char *inconclusive_text; /* the reason of an inconclusive verdict */
};

struct unchecked {
    enum unchecked_reason reason[PROPERTY_COUNT];
    const struct custom_unchecked_reason
        *custom; /* what UNCHECKED_CUSTOM stands for, or NULL; static */
};

/* Returns the words for one of the UNCHECKED_REASONS. */
const char *unchecked_reason(enum unchecked_reason reason);
/* Returns the words for one of the reasons in self->why, which may be UNCHECKED_CUSTOM. */
const char *unchecked_text(const struct unchecked *self, enum unchecked_reason reason);
/* Was a wanted property not judged?  wanted: one bit each; bit PROPERTY_COUNT means all. */
bool unchecked_any(const struct unchecked *self, uint64_t required);
/* "single leader: no node reports a lease"; nothing if no property has this reason. */
void unchecked_describe_reason(const struct unchecked *self, enum unchecked_reason reason,
                               struct text *out);
