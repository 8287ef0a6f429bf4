/* The properties that a run could not judge, and why. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/base/text.h"
#include "core/election/timers.h"
#include "core/trace/property.h"

/* symbol, words */
#define UNJUDGED_REASONS(X)                                                                        \
    X(TERM, "no node reports a term")                                                              \
    X(DURABLE, "the system has no durable terms")                                                  \
    X(LEASE, "no node reports a lease")                                                            \
    X(LEADER, "no node reports whom it follows")                                                   \
    X(RECOVER, "give --recover")                                                                   \
    X(STABLE, "give --stable")                                                                     \
    X(UNSETTLED, "no leader had an undisturbed majority")                                          \
    X(RUNS, "that takes runs, and not the model checker")                                          \
    X(UNASKED, "--set property names others")                                                      \
    X(LIVENESS, "give --set liveness")                                                             \
    X(STOPPED, "the search was stopped")                                                           \
    X(STILL, "the answers depend on `seed`, whose values are not explored")                        \
    X(MANY, "some states have too many successors to try them all")                                \
    X(TIMED, "the search with a clock ends at a fixed time")                                       \
    X(BOUNDS, "no node leads within the bounds of the search")                                     \
    X(UNREPEATABLE,                                                                                \
      "the same lines get different answers, as with a clock or random numbers of the program's "  \
      "own (use `now_ms` and `seed`)")                                                             \
    X(QUORUM, "the quorum is `none`")                                                              \
    X(TIMERS, "the timers do not fit each other")                                                  \
    X(FAULTS, "a fault lasts to the end of the run")                                               \
    X(OVERLAP, "give --overlap")                                                                   \
    X(UNSTARTED, "the cluster has not started")

enum unjudged_reason {
    UNJUDGED_NOT, /* it was judged, or does not apply */
#define X(symbol, ...) UNJUDGED_##symbol,
    UNJUDGED_REASONS(X)
#undef X
        UNJUDGED_OWN, /* see `own` in struct unjudged */
    UNJUDGED_COUNT
};

/* A reason that a subject brings.  All but `words` are optional. */
struct own_reason {
    const char *words;
    const char *in_report; /* instead of them, for a reader who has not run the command */
    const char *caveat;    /* a sentence that follows the verdict */
    bool forbids_pass;     /* the run is inconclusive, even without --require */
    const char *doubt;     /* the reason of an inconclusive verdict */
};

struct unjudged {
    enum unjudged_reason why[PROPERTY_COUNT];
    const struct own_reason *own; /* what UNJUDGED_OWN stands for, or NULL; static */
};

/* Returns the words for one of the UNJUDGED_REASONS. */
const char *unjudged_reason(enum unjudged_reason why);
/* Returns the words for one of the reasons in self->why, which may be UNJUDGED_OWN. */
const char *unjudged_words(const struct unjudged *self, enum unjudged_reason why);
/* Was a wanted property not judged?  wanted: one bit each; bit PROPERTY_COUNT means all. */
bool unjudged_any(const struct unjudged *self, uint64_t wanted);
/* "single leader: no node reports a lease"; nothing if no property has this reason. */
void unjudged_describe_reason(const struct unjudged *self, enum unjudged_reason why,
                              struct text *out);
