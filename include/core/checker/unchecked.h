/* The properties that a run could not check, with the reasons. */
#pragma once

#include <stdint.h>

#include "core/base/text.h"
#include "core/election/timers.h"
#include "core/trace/property.h"

/* Columns: symbol, message. */
#define UNCHECKED_REASONS(X)                                                                       \
    X(NO_TERMS, "no node reports a term")                                                          \
    X(NO_DURABLE_TERMS, "the system has no durable terms")                                         \
    X(NO_LEASES, "no node reports a lease")                                                        \
    X(NO_LEADER_REPORTS, "no node reports its leader")                                             \
    X(NEEDS_RECOVER, "requires --recover")                                                         \
    X(NEEDS_STABLE, "requires --stable")                                                           \
    X(UNSETTLED, "no leader had an undisturbed majority")                                          \
    X(NEEDS_RUNS, "not supported by the model checker")                                            \
    X(NOT_SELECTED, "not selected by --set property")                                              \
    X(NEEDS_LIVENESS, "requires --set liveness")                                                   \
    X(STOPPED, "the search was stopped")                                                           \
    X(DEPENDS_ON_SEED, "the responses depend on `seed`, whose values are not explored")            \
    X(TOO_MANY_SUCCESSORS, "some states have too many successors to try them all")                 \
    X(TIME_BOUND, "the timed search ends at a fixed time")                                         \
    X(BOUNDS, "no node leads within the bounds of the search")                                     \
    X(NONDETERMINISTIC, "the same input gets different responses, e.g. because the program uses "  \
                        "its own clock or random numbers (use `now_ms` and `seed`)")               \
    X(NO_QUORUM, "the quorum is `none`")                                                           \
    X(TIMERS, "the timers are inconsistent")                                                       \
    X(PERSISTENT_FAULT, "a fault lasts to the end of the run")                                     \
    X(NEEDS_OVERLAP, "requires --overlap")                                                         \
    X(UNSYNCED_KEPT, "a power loss kept data that may not have been synced")                       \
    X(NOT_STARTED, "the cluster has not started")

enum unchecked_reason {
    UNCHECKED_NONE, /* checked, or not applicable */
#define X(symbol, ...) UNCHECKED_##symbol,
    UNCHECKED_REASONS(X)
#undef X
    UNCHECKED_CUSTOM, /* see unchecked.custom */
    UNCHECKED_COUNT
};

/* A subject-defined reason.  Only `text` is required. */
struct custom_unchecked_reason {
    const char *text;
    const char *report_text;       /* replaces `text` in reports */
    const char *caveat;            /* a sentence printed after the verdict */
    bool forbids_pass;             /* makes the run inconclusive even without --require */
    const char *inconclusive_text; /* the reason given for an inconclusive verdict */
};

struct unchecked {
    enum unchecked_reason reason[PROPERTY_COUNT];
    const struct custom_unchecked_reason *custom; /* for UNCHECKED_CUSTOM, or NULL; static */
};

/* Returns the message for one of UNCHECKED_REASONS. */
const char *unchecked_reason_text(enum unchecked_reason reason);
/* Like unchecked_reason_text(), but also accepts UNCHECKED_CUSTOM. */
const char *unchecked_text(const struct unchecked *self, enum unchecked_reason reason);
/* Returns true if a required property is unchecked.  In `required`, bit i is enum property i, and
 * bit PROPERTY_COUNT requires all properties. */
bool unchecked_any_required(const struct unchecked *self, uint64_t required);
/* Lists the properties with this reason, if any: "single leader: no node reports a lease". */
void unchecked_describe_reason(const struct unchecked *self, enum unchecked_reason reason,
                               struct text *out);
