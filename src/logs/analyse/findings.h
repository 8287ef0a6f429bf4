/* What the analysis finds in logs.  Each finding points at the lines on which it rests.
 *
 * analysis.c takes these steps, and none takes back what an earlier one has found:
 *
 *     system.c     which system wrote the logs; each of its facts becomes an entry
 *     writers.c    which node wrote each entry
 *     nodes.c      which node each name in an entry means
 *     clocks.c     how the clocks differ, and so the order of all entries
 *     groups.c     which election is told, if there are several
 *     leads.c      who led when, with waits.c: who had no leader meanwhile
 *     incidents.c  two leaders at once, and which incident is the gravest
 *     troubles.c   what the nodes complained of, and what of that came before an incident */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/base/time.h"
#include "logs/read/fact.h"
#include "logs/read/list.h"
#include "logs/read/rules.h"
#include "logs/read/string_pool.h"

enum { LOG_NODES_MAX = 100, LOG_CLOCKS_MAX = 128, NOBODY = UINT8_MAX };

/* The lines that several threads or nodes write about one event lie within this time. */
#define ONE_EVENT_US (3 * US_PER_S)
/* Lines that are further apart than this are not told as belonging together. */
#define NEARBY_US (60 * US_PER_S)

/* The name of the only node, if nothing gives it one. */
#define NAMELESS_NODE "this-node"

/* A fact in its context. */
struct log_entry {
    const struct fact *fact;
    const struct log *log;
    const char *group; /* its election, interned; "" if it belongs to all */
    int64_t at_us;     /* its stamp, on the common clock */
    int64_t order_us;  /* the same, but never less than that of an earlier line of its log */
    uint32_t means;    /* those of its rule, unless it speaks of its own writer */
    uint32_t term;     /* or FACT_NO_TERM */
    uint8_t node;      /* its writer; NOBODY in the log of a machine, or of the lock's store */
    uint8_t who;       /* the node that it speaks of, or NOBODY */
    uint8_t clock;     /* or NOBODY, as `node` */
    bool by_sentinel;  /* the process that wrote it monitors the nodes, and never leads */
    bool in_shutdown;  /* its writer has just logged that it shuts down */
    bool ends_lead;
};

static inline bool entry_means(const struct log_entry *self, uint32_t any) {
    return (self->means & any) != 0;
}

/* The time that its stamp leaves open: nearly a second for a stamp of whole seconds. */
static inline int64_t entry_grain_us(const struct log_entry *self) {
    return self->fact->line.at.to_us - self->fact->line.at.from_us;
}

/* One line makes an entry for each rule that it matches. */
static inline bool entry_same_line(const struct log_entry *a, const struct log_entry *b) {
    return a->log == b->log && a->fact->position == b->fact->position;
}

static inline bool entry_is_one_event(const struct log_entry *earlier,
                                      const struct log_entry *later) {
    return later->order_us - earlier->order_us <= ONE_EVENT_US;
}

struct log_node {
    const char *name;
    bool has_log;
    bool is_anonymous;           /* neither its file's name nor its lines say which node it is */
    struct span states_role;     /* from its first to its last line on its own role; may be empty */
    bool differs[LOG_NODES_MAX]; /* the logs show that it is not that node under another name */
};

/* A message whose sending and arrival are both logged.  The entries are copies. */
struct log_message {
    struct log_entry sent, received;
};

/* The clock of a node.  After stamps that run backwards it counts as another clock. */
struct log_clock {
    uint8_t node;
    int64_t ahead_us;  /* of the common clock; it is subtracted from the stamps */
    int64_t within_us; /* the error of that; TIME_NEVER unless messages went both ways */
    int64_t doubt_us;  /* by how much its stamps run backwards, or its messages disagree */
    bool varies;       /* no single offset puts all its messages in order */
    struct log_message evidence; /* for an offset other than 0, or for `varies` */
};

/* A time in which one node led. */
struct lead {
    uint8_t node;
    uint32_t term;                                /* or FACT_NO_TERM */
    const struct log_entry *first, *last;         /* that show it, by anybody's word */
    const struct log_entry *own_first, *own_last; /* by its own word, with `end`; or NULL */
    const struct log_entry *end;                  /* its own line that ends it, or NULL */
    /* without an end: its next line that is not a leader's, or NULL */
    const struct log_entry *sequel;
    const struct lead *displaced; /* the lead before it, if no line had missed or ended that */
};

/* Has its node said nothing against it?  `self` may be NULL. */
static inline bool lead_is_open(const struct lead *self) {
    return self != NULL && self->end == NULL && self->sequel == NULL;
}

static inline const struct log_entry *lead_until(const struct lead *self) {
    return self->end != NULL ? self->end : self->last;
}

/* The time from one line to another. */
struct interval {
    bool is_known;       /* not across stamps that run backwards, nor between doubtful clocks */
    bool assumes_clocks; /* the lines are by two clocks that no messages compare */
    int64_t length_us;
    int64_t error_us; /* from coarse stamps, and from the comparison of the clocks */
};

enum incident_kind {
    INCIDENT_OPEN,        /* `first` misses or ends a leader, and no later line shows one */
    INCIDENT_TWO_LEADERS, /* `node` and `other` both claim to lead from `first` to `last` */
    INCIDENT_FAILOVER,    /* `first` misses or ends `other`, and `last` shows that `node` leads */
    INCIDENT_ELECTION,    /* the same, where no other node is known to have led before */
    INCIDENT_NO_LEADER,   /* `node` alone has no leader from `first` to `last` */
    INCIDENT_KIND_COUNT
};

struct incident {
    enum incident_kind kind;
    uint8_t node, other; /* may be NOBODY; `other` of an open incident led last */
    const struct log_entry *first, *last;
    /* of `other`, if two leaders have no line of its so far; or NULL */
    const struct log_entry *claim;
    bool is_unannounced;        /* no line misses or ends the old leader: `first` only shows it */
    const struct lead *earlier; /* another node's lead before it, which may go on; or NULL */
    struct interval interval;

    /* Lines that show a trouble, or NULL. */
    const struct log_entry *cause;     /* the very line that ends the lead */
    const struct log_entry *before;    /* the last one shortly before `first` */
    const struct log_entry *meanwhile; /* the deepest from `first` on */
};

/* The lines of one writer of which the rules say the same. */
struct trouble {
    const struct log_entry *first, *last;
    const struct log_entry *worst; /* the first with the longest duration */
    uint64_t count;
    bool is_near_gravest; /* one came before the gravest incident, or during it */
};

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

    LIST(struct lead) leads;         /* the earliest first */
    LIST(struct incident) incidents; /* the gravest first */
    LIST(struct trouble) troubles;   /* the weightiest first */

    struct pool names;
    bool has_too_many_nodes, lacks_memory; /* either ends the analysis after the current step */
};

/* Does the entry belong to the election that is told? */
static inline bool analysis_tells(const struct analysis *self, const struct log_entry *entry) {
    return entry->group[0] == '\0' || self->group[0] == '\0' || entry->group == self->group;
}

/* The name of the node or other program that wrote an entry. */
static inline const char *analysis_writer(const struct analysis *self,
                                          const struct log_entry *entry) {
    if (entry->node != NOBODY)
        return self->nodes[entry->node].name;
    return entry->log->source[0] != '\0' ? entry->log->source : entry->log->stem;
}
