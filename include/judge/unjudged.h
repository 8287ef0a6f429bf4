/* The properties that a run could not judge, and why. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "base/text.h"
#include "election/timers.h"
#include "trace/property.h"

/* symbol, reason */
#define UNJUDGED_REASONS(X)                                                                        \
    X(TERM, "no node tells a term")                                                                \
    X(LEASE, "no node tells a lease")                                                              \
    X(LEADER, "no node tells whom it follows")                                                     \
    X(RECOVER, "give --recover")                                                                   \
    X(LIVENESS, "give --liveness")                                                                 \
    X(STOPPED, "the search was stopped")                                                           \
    X(STILL, "answers depend on `now_ms` or `seed`, which stand still here")                       \
    X(MANY, "some states have too many ways on to try all")                                        \
    X(SWEEP, "check has no clock for leases")                                                      \
    X(QUORUM, "quorum none")                                                                       \
    X(TIMERS, "the timers break an inequality")                                                    \
    X(FAULTS, "faults last to the end")                                                            \
    X(OVERLAP, "give --overlap")                                                                   \
    X(CLIENT, "give --client")                                                                     \
    X(ALONE, "this system's leaders need no majority")                                             \
    X(WINNERS, "no line tells both of a win and of its term")                                      \
    X(UNPROVEN, "two may have led at once, but the logs do not prove it")                          \
    X(LOGS, "logs do not tell enough")                                                             \
    X(UNSTARTED, "the cluster has not started")                                                    \
    X(UNREAD, "not read back: that takes one leader, a confirmed write and a `read` that works")

enum unjudged_reason {
    UNJUDGED_NOT, /* it was judged, or does not apply */
#define X(symbol, reason) UNJUDGED_##symbol,
    UNJUDGED_REASONS(X)
#undef X
    UNJUDGED_COUNT
};

struct unjudged {
    enum unjudged_reason why[PROPERTY_COUNT];
};

/* Returns the words for a reason.  Requires why != UNJUDGED_NOT. */
const char *unjudged_reason(enum unjudged_reason why);
/* Was a wanted property not judged?  wanted: one bit each; bit PROPERTY_COUNT means all. */
bool unjudged_any(const struct unjudged *self, uint64_t wanted);
/* "S1, S3 (no node tells a term), L1 (give --recover)"; nothing if all were judged. */
void unjudged_describe(const struct unjudged *self, struct text *out);
/* Keeps only what neither of two runs could judge. */
void unjudged_add(struct unjudged *self, const struct unjudged *other);
