/* Properties: what must always hold.
 *
 * To add one, add a row to PROPERTIES; judge/judge_common.c begins with an example of the check.
 * One that only some subject has is a row in the `own_properties` of that subject.
 */
#pragma once

#include <stdbool.h>

#include "core/election/quorum.h"
#include "core/trace/subject.h"

/* The traits of a property.  Most tell when it is judged in a subject that has it. */
enum {
    FOR_CHECK = 1,    /* also by `check` of the built-in election, which runs only judge_safety.c */
    NEEDS_TERMS = 2,  /* of programs that report no term it is "not judged" */
    NEEDS_QUORUM = 4, /* it does not apply with `quorum none` */
    ON_REQUEST = 8,   /* only if the run has a limit for it */
    GUARDS_DATA = 16, /* its violation is a loss of data, which is the worst that can happen */
};

/* symbol, name (S: safety, L: liveness), title, what a violation is called (at most 18 columns),
 * help, traits */
#define PROPERTIES(X)                                                                              \
    X(S1, "S1", "election safety", "term has 2 leaders",                                           \
      "at most one node becomes leader in a term", FOR_CHECK | NEEDS_TERMS)                        \
    X(S2, "S2", "single leader", "split brain",                                                    \
      "two nodes never lead (hold a valid lease) at the same time", FOR_CHECK)                     \
    X(S3, "S3", "vote and term", "wrong vote or term",                                             \
      "a node votes for one leader per term; its term never falls; granted terms rise",            \
      FOR_CHECK | NEEDS_TERMS)                                                                     \
    X(S4, "S4", "quorum certificate", "lease lacks votes",                                         \
      "every lease rests on the votes of a quorum, given in its term", NEEDS_QUORUM | FOR_CHECK)   \
    X(S5, "S5", "lease within votes", "lease is too long",                                         \
      "a lease expires before the votes that it rests on", NEEDS_QUORUM | FOR_CHECK)               \
    X(S6, "S6", "known leader", "follows non-leader",                                              \
      "a node only follows a leader that has sent it a heartbeat", FOR_CHECK)                      \
    X(S7, "S7", "channel", "impossible message",                                                   \
      "what arrives was sent, in order, and not across a partition or at a node that is down", 0)  \
    X(S8, "S8", "fencing", "fencing failed",                                                       \
      "a write shows its lease's term; accepted terms never fall, and each has one leader",        \
      FOR_CHECK)                                                                                   \
    X(L1, "L1", "recovery", "no leader in time",                                                   \
      "once faults stop, a connected quorum agrees on a leader in time", NEEDS_QUORUM)             \
    X(L2, "L2", "first election", "first leader late",                                             \
      "all start at once: a leader after two rounds of the ring", NEEDS_QUORUM)                    \
    X(L3, "L3", "stability", "leader disturbed",                                                   \
      "a rejoining node or a killed follower does not disturb a leader", NEEDS_QUORUM)             \
    X(N1, "N1", "node protocol", "a program fails",                                                \
      "a node's program keeps to the protocol and does not exit", 0)                               \
    X(O1, "O1", "outage limit", "outage is too long",                                              \
      "with `max-outage`: no outage is longer than that", ON_REQUEST)

enum property {
#define X(symbol, ...) PROPERTY_##symbol,
    PROPERTIES(X)
#undef X
    /* Those that subjects bring are numbered from here on, in the order of the subjects. */
    PROPERTY_OWN,
    PROPERTY_COUNT = PROPERTY_OWN + 4 /* the room for all; see properties_in_use() */
};

#define PROPERTY_BIT(symbol) (UINT32_C(1) << PROPERTY_##symbol)

struct event;
struct monitor;

struct property_info {
    const char *name, *title, *breach, *help;
    unsigned traits; /* bits of the first enum above */

    /* Only for a subject's own.  It follows the subject's judge at each event, and adds what
     * violates `property`, the number of this row, to monitor->found. */
    void (*check)(struct monitor *monitor, const struct event *event, enum property property);
};

/* Returns the number after that of the last property which this program has. */
enum property properties_in_use(void);
/* Returns the row of a property.  That of a number which is not in use has empty words. */
const struct property_info *property_info(enum property property);

/* The short name of a property, such as "S2"; static storage. */
static inline const char *property_name(enum property property) {
    return property_info(property)->name;
}
/* Does the property say that something good happens in time, rather than that nothing bad does? */
static inline bool property_is_liveness(enum property property) {
    return property_info(property)->name[0] == 'L';
}
/* Does it say that leaders or data never come to harm?  Limits on time do not, nor does N1. */
static inline bool property_is_safety(enum property property) {
    return property_info(property)->name[0] == 'S' ||
           (property_info(property)->traits & GUARDS_DATA) != 0;
}
/* Is it judged only if the run has a limit for it, as O1 (outage limit) is? */
static inline bool property_is_on_request(enum property property) {
    return (property_info(property)->traits & ON_REQUEST) != 0;
}
/* Returns the property with a name such as "S1", or PROPERTY_COUNT if there is none. */
enum property property_by_name(const char *name);
/* Is it judged in this subject?  `policy` counts only if the subject has a known quorum.  Never
 * true for one that is judged only on request. */
bool property_applies(enum property property, const struct subject *subject,
                      enum quorum_policy policy);
