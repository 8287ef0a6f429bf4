/* Data structures of the log analysis.  Each finding points to the log lines that support it.
 *
 * analysis.c runs these steps in order.  No step revises the results of an earlier one.
 *
 *     system_detection.c  detects the system and creates an entry for each of its facts
 *     writers.c           finds the node that wrote each entry, with processes.c
 *     nodes.c             resolves the names in each entry to nodes
 *     clocks.c            estimates clock offsets and sorts the entries
 *     groups.c            selects one election, if there are several
 *     leadership.c        finds who led when, from each node's own log
 *     changes.c           builds the timeline of role changes, starts and stops
 *     problems.c          collects the known problems
 */
#pragma once

#include <stdint.h>

#include "core/base/time.h"
#include "logs/read/fact.h"
#include "logs/read/list.h"
#include "logs/read/log_rules.h"

enum { LOG_NODES_MAX = 100, LOG_CLOCKS_MAX = 128, LOG_NODE_NONE = UINT8_MAX };

/* Lines that different threads or nodes log about one event are at most this far apart. */
#define SAME_EVENT_US (3 * US_PER_S)

/* A fact (a line that matched a rule), with its writer (the node that logged it), its peer and its
 * time resolved. */
struct log_entry {
    const struct fact *fact;
    const struct log *log;
    const char *writer;
    const char *group; /* interned name of its election; "" if it applies to all */
    int64_t at_us;     /* timestamp on analysis->common_clock; only valid if fact->has_time */
    /* Sort key: at_us, but never less than that of an earlier line of the same log. */
    int64_t order_us;
    uint32_t meanings; /* MEANS() bits of the rule, adjusted if the peer is the writer itself */
    uint32_t term;     /* or FACT_NO_TERM */
    uint8_t node;  /* index of the writer; LOG_NODE_NONE in the log of a machine or a lock store */
    uint8_t peer;  /* the node that the line mentions; LOG_NODE_NONE if that node has no log */
    uint8_t clock; /* index into analysis->clocks; LOG_NODE_NONE if the entry has no node */
    bool in_shutdown;
    bool ends_leadership;
};

static inline bool entry_has_meaning(const struct log_entry *self, uint32_t mask) {
    return (self->meanings & mask) != 0;
}

/* Returns true if the writer is a process that only monitors the nodes and never leads, such as
 * Redis Sentinel. */
static inline bool entry_is_from_sentinel(const struct log_entry *self) {
    return entry_has_meaning(self, MEANS(SENTINEL));
}

/* Returns the resolution of the timestamp: just under a second if it has no fraction. */
static inline int64_t entry_resolution_us(const struct log_entry *self) {
    return self->fact->line.at.to_us - self->fact->line.at.from_us;
}

/* Returns true if both entries come from one line.  A line yields an entry for each rule it
 * matches. */
static inline bool entry_is_same_line(const struct log_entry *a, const struct log_entry *b) {
    return a->log == b->log && a->fact->position == b->fact->position;
}

static inline bool entry_is_same_event(const struct log_entry *earlier,
                                       const struct log_entry *later) {
    return later->order_us - earlier->order_us <= SAME_EVENT_US;
}

struct log_node {
    const char *name;
    bool has_time;          /* at least one line has a timestamp */
    struct span time_range; /* earliest and latest timestamp, on the common clock */
    bool is_mixed; /* the log mixes lines of several nodes, with no prefix to distinguish them */
    bool shares_name_with[LOG_NODES_MAX]; /* by node index: both nodes claim the same id or address
                                           */
};

/* A message whose send and receive were both logged.  The entries are copies. */
struct log_message {
    struct log_entry sent, received;
};

/* The clock of a node.  A new clock starts wherever the timestamps jump backwards. */
struct log_clock {
    uint8_t node;
    int64_t offset_us; /* how far it is ahead of analysis->common_clock */
    int64_t error_us;  /* error bound of the offset; TIME_NEVER unless messages went both ways */
    int64_t uncertainty_us; /* size of backward jumps, or of the disagreement between messages */
    bool is_inconsistent;   /* no single offset puts all messages in causal order */
    struct log_message evidence; /* the message that shows a nonzero offset or the inconsistency */
};

/* A period in which one node was the leader.  All entries are from that node's log.  `first` and
 * `last` have a timestamp. */
struct leadership {
    uint8_t node;
    uint32_t term;                        /* or FACT_NO_TERM */
    const struct log_entry *first, *last; /* the first and last lines that show the leadership */
    bool is_ended;                        /* `last` explicitly ends the leadership */
    /* If not ended: the first later line that contradicts the leadership, or NULL. */
    const struct log_entry *superseded_by;
};

/* Returns true if no line has ended or contradicted the leadership.  `self` may be NULL. */
static inline bool leadership_is_ongoing(const struct leadership *self) {
    return self != NULL && !self->is_ended && self->superseded_by == NULL;
}

struct interval {
    bool is_known; /* false across a backward clock jump, or if the clocks are too uncertain */
    int64_t length_us;
    int64_t error_us; /* from timestamp resolution and clock offset error */
};

/* A period in which two nodes both claim to be the leader. */
struct overlap {
    const struct leadership *earlier, *later;
    const struct log_entry *first, *last;
    struct interval interval;
    bool assumes_clocks_agree; /* no messages bound the clock offset of the two nodes */
};

/* A row of the timeline: a line and its later repetitions by the same process. */
struct role_change {
    const struct log_entry *first, *last;
    uint64_t count;
};

/* A known problem: the lines of one writer with the same problem description and the same peer. */
struct problem {
    const struct log_entry *first, *last;
    const struct log_entry *worst; /* the first line with the longest duration */
    /* The earliest line of all problems with the same problem_cause(). */
    const struct log_entry *first_of_kind;
    uint64_t count;
};

static inline const struct log_cause *problem_cause(const struct problem *self) {
    return self->first->fact->rule->cause;
}

struct analysis {
    const struct facts *facts;
    const struct log_system *system;
    /* Another system whose leaders appear in the logs, or NULL. */
    const struct log_system *other_system;
    const char *title;
    const char *group;               /* the selected election, or "" */
    LIST(const char *) other_groups; /* most events first */

    LIST(struct log_entry) entries; /* grouped by log; sorted by time after clocks_merge() */
    struct log_node nodes[LOG_NODES_MAX];
    uint8_t node_count;
    struct log_clock clocks[LOG_CLOCKS_MAX]; /* the first node_count clocks are indexed by node */
    uint8_t clock_count, common_clock;

    /* Sorted by time, except that problems from the same rule block stay together. */
    LIST(struct leadership) leaderships;
    LIST(struct overlap) overlaps;
    LIST(struct role_change) changes;
    LIST(struct problem) problems;

    bool has_too_many_nodes; /* the analysis then stops after writers_assign() */
};

static inline bool analysis_includes(const struct analysis *self, const struct log_entry *entry) {
    return entry->group[0] == '\0' || self->group[0] == '\0' || entry->group == self->group;
}
