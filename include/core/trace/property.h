/* The properties that runs are checked against.
 *
 * To add one, add a row to PROPERTIES; checker/common_checker.c has an example of a check.  A
 * subject-specific property is a row in that subject's `custom_properties` instead.
 */
#pragma once

#include "core/election/quorum.h"
#include "core/trace/subject.h"

enum {
    IS_MODEL_CHECKED = 1, /* also checked in the model of the built-in election */
    NEEDS_TERMS = 2,      /* unchecked for programs that report no term */
    NEEDS_QUORUM = 4,     /* does not apply with `quorum none` */
    ON_REQUEST = 8,       /* checked only if the run sets a limit */
    GUARDS_DATA = 16,     /* a violation means data loss, the most severe failure */
    IS_SAFETY = 32,
    IS_LIVENESS = 64,
};

/* Columns: symbol, then code, name, title, violation label, help and traits as in struct
 * property_info. */
#define PROPERTIES(X)                                                                              \
    X(ELECTION_SAFETY, "S1", "election-safety", "election safety", "term has 2 leaders",           \
      "at most one node becomes leader in a term", IS_SAFETY | IS_MODEL_CHECKED | NEEDS_TERMS)     \
    X(SINGLE_LEADER, "S2", "single-leader", "single leader", "split brain",                        \
      "two nodes never lead (hold a valid lease) at the same time", IS_SAFETY | IS_MODEL_CHECKED)  \
    X(VOTE_AND_TERM, "S3", "vote-and-term", "vote and term", "wrong vote or term",                 \
      "a node votes for one leader per term; its term never decreases; granted terms increase",    \
      IS_SAFETY | IS_MODEL_CHECKED | NEEDS_TERMS)                                                  \
    X(QUORUM_CERTIFICATE, "S4", "quorum-certificate", "quorum certificate", "too few votes",       \
      "every lease is backed by a quorum of votes from its term",                                  \
      IS_SAFETY | NEEDS_QUORUM | IS_MODEL_CHECKED)                                                 \
    X(LEASE_WITHIN_VOTES, "S5", "lease-within-votes", "lease within votes", "lease is too long",   \
      "a lease expires before the votes that back it",                                             \
      IS_SAFETY | NEEDS_QUORUM | IS_MODEL_CHECKED)                                                 \
    X(KNOWN_LEADER, "S6", "known-leader", "known leader", "follows non-leader",                    \
      "a node only follows a leader that has sent it a heartbeat", IS_SAFETY | IS_MODEL_CHECKED)   \
    X(CHANNEL, "S7", "channel", "channel", "impossible message",                                   \
      "messages arrive only if sent, in order, never across a partition or at a node that is "     \
      "down",                                                                                      \
      IS_SAFETY)                                                                                   \
    X(FENCING, "S8", "fencing", "fencing", "fencing failed",                                       \
      "a write carries its lease's term; accepted terms never decrease, and each has one leader",  \
      IS_SAFETY | IS_MODEL_CHECKED)                                                                \
    X(RECOVERY, "L1", "recovery", "recovery", "recovery too slow",                                 \
      "once faults stop, a connected quorum agrees on a leader in time",                           \
      IS_LIVENESS | NEEDS_QUORUM)                                                                  \
    X(FIRST_ELECTION, "L2", "first-election", "first election", "first leader late",               \
      "if all nodes start together, there is a leader within two rounds of the ring",              \
      IS_LIVENESS | NEEDS_QUORUM)                                                                  \
    X(STABILITY, "L3", "stability", "stability", "leader disturbed",                               \
      "a rejoining node or a killed follower does not disturb a leader",                           \
      IS_LIVENESS | NEEDS_QUORUM)                                                                  \
    X(NODE_PROTOCOL, "N1", "node-protocol", "node protocol", "a program fails",                    \
      "a node's program follows the protocol and does not exit", 0)                                \
    X(DOWNTIME_LIMIT, "O1", "downtime-limit", "downtime limit", "outage is too long",              \
      "no outage is longer than `max-downtime`, if that is set", ON_REQUEST)

enum property {
#define X(symbol, ...) PROPERTY_##symbol,
    PROPERTIES(X)
#undef X
    /* Subject-defined properties are numbered from here, in subject order. */
    PROPERTY_FIRST_CUSTOM,
    PROPERTY_COUNT = PROPERTY_FIRST_CUSTOM + 9 /* capacity; see property_count_in_use() */
};

#define PROPERTY_BIT(symbol) (UINT32_C(1) << PROPERTY_##symbol)

struct event;
struct monitor;

struct property_info {
    const char *code;            /* used only in traces */
    const char *name;            /* "single-leader": in options, scenarios and JSON results */
    const char *title;           /* "single leader": in sentences */
    const char *violation_label; /* at most 18 columns */
    const char *help;
    unsigned traits;

    /* Subject-defined properties only.  Runs after the subject's checker for each event, and adds
     * violations of `property` (this row's number) to monitor->found. */
    void (*check)(struct monitor *monitor, const struct event *event, enum property property);
};

/* Returns the number of properties, including subject-defined ones. */
enum property property_count_in_use(void);
/* Returns the row of a property.  An unused number has a row of empty strings. */
const struct property_info *property_info(enum property property);

static inline const char *property_code(enum property property) {
    return property_info(property)->code;
}
static inline const char *property_title(enum property property) {
    return property_info(property)->title;
}
static inline const char *property_name(enum property property) {
    return property_info(property)->name;
}
static inline bool property_is_liveness(enum property property) {
    return (property_info(property)->traits & IS_LIVENESS) != 0;
}
static inline bool property_is_safety(enum property property) {
    return (property_info(property)->traits & IS_SAFETY) != 0;
}
static inline bool property_is_on_request(enum property property) {
    return (property_info(property)->traits & ON_REQUEST) != 0;
}
/* Returns the property with this name, or PROPERTY_COUNT if there is none. */
enum property property_by_name(const char *name);
/* Returns true if the property is checked for this subject.  `policy` matters only if the subject
 * has a known quorum.  Always false for on-request properties. */
bool property_applies(enum property property, const struct subject *subject,
                      enum quorum_policy policy);
/* Returns true if the property is among the subject's `custom_properties`. */
bool property_is_defined_by(enum property property, const struct subject *subject);
