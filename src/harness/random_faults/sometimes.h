/* Coverage of a test: situations that random faults should sometimes reach, like QuickCheck's
 * `cover`.  Passing properties prove little if the runs were too mild, so `test -v` reports the
 * situations that never occurred. */
#pragma once

#include <stdint.h>

#include "core/base/node.h"
#include "core/election/quorum.h"
#include "core/trace/event.h"
#include "core/trace/state.h"

/* Sets of quorum policies. */
enum {
    POLICIES_ACTIVE = 1 << QUORUM_ACTIVE,
    POLICIES_WITH_QUORUM = POLICIES_ACTIVE | 1 << QUORUM_MAJORITY,
    POLICIES_ALL = POLICIES_WITH_QUORUM | 1 << QUORUM_NONE,
};

/* symbol, policies under which it can occur, description */
#define SOMETIMES(X)                                                                               \
    X(NODE_DOWN, POLICIES_ALL, "a leader was elected with a node down")                            \
    X(MINORITY, POLICIES_WITH_QUORUM, "the lease of a leader in a minority partition expired")     \
    X(HALF_CONNECTED, POLICIES_WITH_QUORUM,                                                        \
      "a leader stayed in place although some links worked one way only")                          \
    X(TWO_CANDIDATES, POLICIES_WITH_QUORUM, "two nodes were candidates at the same time")          \
    X(TWO_ROLES, POLICIES_WITH_QUORUM,                                                             \
      "a node got a lease before the old leader noticed that its own had expired")                 \
    X(RETURNED_UNUSED, POLICIES_WITH_QUORUM, "a message returned to its sender and had no effect") \
    X(EXTINCT, POLICIES_ALL, "a higher-priority node discarded a lower-priority candidate")        \
    X(NEVER_LED, POLICIES_WITH_QUORUM, "a candidate gave up without a quorum")                     \
    X(TERM_NEEDED, POLICIES_WITH_QUORUM, "a node that was free to vote asked for a higher term")   \
    X(BARE_QUORUM, POLICIES_WITH_QUORUM, "a lease was granted by a bare quorum")                   \
    X(LIST_QUEUED, POLICIES_ACTIVE, "a membership change had to wait")                             \
    X(LIST_EMPTY, POLICIES_ACTIVE, "the membership was empty")                                     \
    X(LIST_JOIN, POLICIES_ACTIVE, "a revived node rejoined the membership")                        \
    X(ALL_DOWN, POLICIES_WITH_QUORUM, "all nodes were down at the same time")                      \
    X(LATE_WRITE, POLICIES_WITH_QUORUM, "the resource rejected a late write")                      \
    X(BEFORE_WRITE, POLICIES_WITH_QUORUM,                                                          \
      "a leader paused between checking its lease and writing")                                    \
    X(RESUMED_LATE, POLICIES_WITH_QUORUM, "a paused leader resumed after its lease had expired")   \
    X(RESIGNED, POLICIES_ALL, "a leader resigned and released its voters")                         \
    X(LATE_RELEASE, POLICIES_WITH_QUORUM, "a late resignation did not end a vote of a later term") \
    X(DUPLICATE, POLICIES_ALL, "both copies of a message were delivered")                          \
    X(OVERTAKEN, POLICIES_WITH_QUORUM, "a message was delivered after a later one")                \
    X(LOST, POLICIES_WITH_QUORUM, "a link lost a message")                                         \
    X(LOST_ON_CUT, POLICIES_WITH_QUORUM, "a message was lost to a partition or a cut link")        \
    X(SKIPPED_LIVE, POLICIES_WITH_QUORUM, "a running node was skipped because it did not reply")   \
    X(SUPERSEDED, POLICIES_WITH_QUORUM, "a newer message replaced a pending one")                  \
    X(FAST_AND_SLOW, POLICIES_ALL, "a lease was granted while one clock ran fast and another slow")

enum sometimes_kind {
#define X(symbol, policies, help) SOMETIMES_##symbol,
    SOMETIMES(X)
#undef X
    SOMETIMES_COUNT
};
static_assert(SOMETIMES_COUNT <= 64, "`seen` has a bit for each");

extern const struct sometimes_info {
    const char *description;
    int policies;
} sometimes_table[SOMETIMES_COUNT];

enum { SOMETIMES_DUPLICATES_MAX = 256 };

/* Zeroed at the start of a run. */
struct sometimes {
    uint64_t seen; /* a bit for each enum sometimes_kind */
    struct node_set fast_clocks, slow_clocks;
    struct node_set leading_since_cut; /* nodes that have led continuously since cut_us */
    int64_t cut_us;                    /* when links were last cut or healed */
    uint64_t max_delivered_id[NODES_MAX][NODES_MAX]; /* [from][to] */
    struct sometimes_duplicate {
        uint64_t id, other; /* a message and its duplicate */
        bool delivered;
        /* The most recent, at index id % SOMETIMES_DUPLICATES_MAX. */
    } duplicates[SOMETIMES_DUPLICATES_MAX];
    struct node_set leader_write_node; /* the node and time of the last leader write */
    int64_t leader_write_us;
};

/* Records the situations that an event shows.  `before` is the state before the event. */
void sometimes_handle_event(struct sometimes *self, const struct state *before,
                            const struct event *event);

static inline bool sometimes_applies(enum sometimes_kind kind, enum quorum_policy policy) {
    return (sometimes_table[kind].policies >> policy & 1) != 0;
}
