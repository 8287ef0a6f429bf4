/* Properties: what must always hold.
 *
 * To add one, add a row to PROPERTIES; judge/judge_common.c begins with an example of the check.
 */
#pragma once

#include <stdbool.h>

#include "election/quorum.h"
#include "trace/subject.h"

/* The runs in which a property is judged: a bit for each subject, then further conditions. */
enum {
    FOR_BUILTIN = 1 << SUBJECT_BUILTIN,
    FOR_PROGRAMS = 1 << SUBJECT_PROGRAM,
    /* Real systems and services show too little for most properties. */
    FOR_SYSTEMS = 1 << SUBJECT_SYSTEM | 1 << SUBJECT_SERVICE,
    FOR_CHECK = 1 << SUBJECT_COUNT, /* `check` of the built-in election runs only judge_safety.c */
    NEEDS_TERMS = FOR_CHECK << 1,   /* of programs that report no term it is "not judged" */
    NEEDS_QUORUM = FOR_CHECK << 2,  /* it does not apply with `quorum none` */
    FOR_QUORUM = FOR_BUILTIN | NEEDS_QUORUM,
};

/* symbol, name (S: safety, L: liveness), title, what a violation is called (at most 18 columns),
 * help, where it is judged */
#define PROPERTIES(X)                                                                              \
    X(S1, "S1", "election safety", "term has 2 leaders",                                           \
      "at most one node becomes leader in a term",                                                 \
      FOR_BUILTIN | FOR_PROGRAMS | FOR_CHECK | NEEDS_TERMS)                                        \
    X(S2, "S2", "single leader", "split brain",                                                    \
      "two nodes never lead (hold a valid lease) at the same time",                                \
      FOR_BUILTIN | FOR_PROGRAMS | FOR_SYSTEMS | FOR_CHECK)                                        \
    X(S3, "S3", "vote and term", "wrong vote or term",                                             \
      "a node votes for one leader per term; its term never falls; granted terms rise",            \
      FOR_BUILTIN | FOR_PROGRAMS | FOR_CHECK | NEEDS_TERMS)                                        \
    X(S4, "S4", "quorum certificate", "lease lacks votes",                                         \
      "every lease rests on the votes of a quorum, given in its term", FOR_QUORUM | FOR_CHECK)     \
    X(S5, "S5", "lease within votes", "lease is too long",                                         \
      "a lease expires before the votes that it rests on", FOR_QUORUM | FOR_CHECK)                 \
    X(S6, "S6", "known leader", "follows non-leader",                                              \
      "a node only follows a leader that has sent it a heartbeat",                                 \
      FOR_BUILTIN | FOR_PROGRAMS | FOR_CHECK)                                                      \
    X(S7, "S7", "channel", "impossible message",                                                   \
      "what arrives was sent, in order, and not across a partition or at a node that is down",     \
      FOR_BUILTIN | FOR_PROGRAMS | FOR_SYSTEMS)                                                    \
    X(S8, "S8", "fencing", "fencing failed",                                                       \
      "a write shows its lease's term; accepted terms never fall, and each has one leader",        \
      FOR_BUILTIN | FOR_CHECK)                                                                     \
    X(L1, "L1", "recovery", "no leader in time",                                                   \
      "once faults stop, a connected quorum agrees on a leader in time",                           \
      FOR_QUORUM | FOR_PROGRAMS | FOR_SYSTEMS)                                                     \
    X(L2, "L2", "first election", "first leader late",                                             \
      "all start at once: a leader after two rounds of the ring", FOR_QUORUM)                      \
    X(L3, "L3", "stability", "leader disturbed",                                                   \
      "a rejoining node or a killed follower does not disturb a leader",                           \
      FOR_QUORUM | FOR_PROGRAMS | FOR_SYSTEMS)                                                     \
    X(N1, "N1", "node protocol", "a program fails",                                                \
      "a node's program keeps to the protocol and does not exit", FOR_PROGRAMS | FOR_SYSTEMS)      \
    X(O1, "O1", "outage limit", "outage is too long",                                              \
      "with `max-outage`: no outage is longer than that", 0)                                       \
    X(W1, "W1", "durability", "writes are lost",                                                   \
      "no write that a real system has acknowledged is lost", 1 << SUBJECT_SYSTEM)                 \
    X(R1, "R1", "fresh reads", "reads are stale",                                                  \
      "with `max-stale`: no client has stale reads for longer than that", 0)

enum property {
#define X(symbol, ...) PROPERTY_##symbol,
    PROPERTIES(X)
#undef X
    PROPERTY_COUNT
};

extern const struct property_info {
    const char *name, *title, *breach, *help;
    unsigned runs; /* FOR_ bits */
} property_info[PROPERTY_COUNT];

/* The short name of a property, such as "S2"; static storage. */
static inline const char *property_name(enum property property) {
    return property_info[property].name;
}
/* Does the property say that something good happens in time, rather than that nothing bad does? */
static inline bool property_is_liveness(enum property property) {
    return property_info[property].name[0] == 'L';
}
/* Does it say that leaders or data never come to harm?  Limits on time do not, nor does N1. */
static inline bool property_is_safety(enum property property) {
    return property_info[property].name[0] == 'S' || property == PROPERTY_W1;
}
/* Is it judged only if the run has a limit for it, as O1 (outage limit) and R1 (fresh reads) are?
 */
static inline bool property_is_on_request(enum property property) {
    return property_info[property].runs == 0;
}
/* Returns the property with a name such as "S1", or PROPERTY_COUNT if there is none. */
enum property property_by_name(const char *name);
/* Is it judged in this subject?  `policy` counts only if the subject has a known quorum.  Never
 * true for one that is judged only on request. */
bool property_applies(enum property property, enum subject subject, enum quorum_policy policy);
