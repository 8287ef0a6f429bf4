/* What the analysis finds in logs.  Each finding points at the lines on which it rests.
 *
 * analysis.c takes these steps, and none takes back what an earlier one has found:
 *
 *     system.c     which system wrote the logs; each of its facts becomes an entry
 *     writers.c    which node wrote each entry
 *     nodes.c      which node each name in an entry means
 *     clocks.c     how the clocks differ, and so the order of all entries
 *     groups.c     which election is told, if there are several
 *     leadership.c      who led when, by each node's own statements
 *     changes.c    the timeline of role changes, starts and stops
 *     problems.c   the known problems */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/base/time.h"
#include "logs/read/fact.h"
#include "logs/read/list.h"
#include "logs/read/rules.h"

enum { LOG_NODES_MAX = 100, LOG_CLOCKS_MAX = 128, LOG_NODE_NONE = UINT8_MAX };

/* The lines that several threads or nodes write about one event lie within this time. */
#define SAME_EVENT_US (3 * US_PER_S)

/* A fact in its context. */
struct log_entry {
    const struct fact *fact;
    const struct log *log;
    const char *writer; /* the name of the node or other program that wrote it */
    const char *group;  /* its election, interned; "" if it belongs to all */
    int64_t at_us;      /* its stamp, on the common clock; see `has_time` of the fact */
    int64_t order_us;   /* the same, but never less than that of an earlier line of its log */
    uint32_t meanings;  /* those of its rule, unless it speaks of its own writer */
    uint32_t term;      /* or FACT_NO_TERM */
    uint8_t node;       /* its writer; NOBODY in the log of a machine, or of the lock's store */
    uint8_t peer;       /* the node that it speaks of; NOBODY unless that has a log */
    uint8_t clock;      /* or NOBODY, as `node` */
    bool in_shutdown;   /* its writer has just logged that it shuts down */
    bool ends_leadership;
};

static inline bool entry_means(const struct log_entry *self, uint32_t any) {
    return (self->meanings & any) != 0;
}

/* Does the process that wrote it monitor the nodes, and never lead? */
static inline bool entry_is_from_sentinel(const struct log_entry *self) {
    return entry_means(self, MEANS(SENTINEL));
}

/* The time that its stamp leaves open: nearly a second for a stamp of whole seconds. */
static inline int64_t entry_resolution_us(const struct log_entry *self) {
    return self->fact->line.at.to_us - self->fact->line.at.from_us;
}

/* One line makes an entry for each rule that it matches. */
static inline bool entry_is_same_line(const struct log_entry *a, const struct log_entry *b) {
    return a->log == b->log && a->fact->position == b->fact->position;
}

static inline bool entry_is_same_event(const struct log_entry *earlier,
                                       const struct log_entry *later) {
    return later->order_us - earlier->order_us <= SAME_EVENT_US;
}

struct log_node {
    const char *name;
    bool has_time;          /* some line of its logs has a timestamp … */
    struct span time_range; /* … and these are the earliest and the latest, on the common clock */
    bool is_mixed;          /* its lines are those of several nodes, which no prefix names */
    bool shares_name[LOG_NODES_MAX]; /* that node states the same id or address as its own */
};

/* A message whose sending and arrival are both logged.  The entries are copies. */
struct log_message {
    struct log_entry sent, received;
};

/* The clock of a node.  After stamps that run backwards it counts as another clock. */
struct log_clock {
    uint8_t node;
    int64_t offset_us;      /* of the common clock; it is subtracted from the stamps */
    int64_t error_us;       /* the error of that; TIME_NEVER unless messages went both ways */
    int64_t uncertainty_us; /* by how much its stamps run backwards, or its messages disagree */
    bool is_inconsistent;   /* no single offset puts all its messages in order */
    struct log_message evidence; /* for an offset other than 0, or for `is_inconsistent` */
};

/* A time in which one node led.  All entries are its own, and all but `superseded_by` have a time.
 */
struct leadership {
    uint8_t node;
    uint32_t term;                        /* or FACT_NO_TERM */
    const struct log_entry *first, *last; /* that show it */
    bool is_ended;                        /* by `last` */
    const struct log_entry
        *superseded_by; /* if not: its next line that is not a leader's, or NULL */
};

/* Has its node said nothing against it?  `self` may be NULL. */
static inline bool leadership_is_ongoing(const struct leadership *self) {
    return self != NULL && !self->is_ended && self->superseded_by == NULL;
}

/* The time from one line to another. */
struct interval {
    bool is_known; /* not across stamps that run backwards, nor between doubtful clocks */
    int64_t length_us;
    int64_t error_us; /* from coarse stamps, and from the comparison of the clocks */
};

/* A time in which two nodes both say that they lead. */
struct overlap {
    const struct leadership *earlier, *later;
    const struct log_entry *first, *last;
    struct interval interval;
    bool assumes_clocks_agree; /* no messages compare the clocks of the two nodes */
};

/* A row of the timeline: a line, and the later lines of its process that say the same. */
struct change {
    const struct log_entry *first, *last;
    uint64_t count;
};

/* The lines of one writer of which the rules say the same, about the same peer. */
struct problem {
    const struct log_entry *first, *last;
    const struct log_entry *worst;         /* the first with the longest duration */
    const struct log_entry *first_of_kind; /* of all problems from the same block of rules */
    uint64_t count;
};

static inline const struct log_cause *problem_cause(const struct problem *self) {
    return self->first->fact->rule->cause;
}

struct analysis {
    const struct facts *facts;
    const struct log_system *system;
    const struct log_system *other_system; /* whose leaders the logs show, too; or NULL */
    const char *title;                     /* of the product that the lines show */
    const char *group;                     /* the election that is told, or "" */
    LIST(const char *) other_groups;       /* the most eventful first */

    LIST(struct log_entry) entries; /* log by log, and after clocks_merge() in order of time */
    struct log_node nodes[LOG_NODES_MAX];
    uint8_t node_count;
    struct log_clock clocks[LOG_CLOCKS_MAX]; /* the first belong to the nodes of the same index */
    uint8_t clock_count, common_clock;

    /* All are in order of time, but the problems of one kind follow the first of them. */
    LIST(struct leadership) leads;
    LIST(struct overlap) overlaps;
    LIST(struct change) changes;
    LIST(struct problem) problems;

    bool has_too_many_nodes, out_of_memory; /* either ends the analysis after the current step */
};

/* Does the entry belong to the election that is told? */
static inline bool analysis_includes(const struct analysis *self, const struct log_entry *entry) {
    return entry->group[0] == '\0' || self->group[0] == '\0' || entry->group == self->group;
}
