/* What the analysis of a cluster's logs finds: who led when, how long there was no leader, whether
 * two led at once, and how the clocks differ.
 *
 * Times are microseconds since 1970 (UTC if the logs have a zone) on the clock of the member
 * `reference`.  A time that is not known exactly is a span that contains it.
 *
 * A member is a node of the cluster.  A watcher is a process beside a member that watches the
 * leader and chooses the next one, as Redis Sentinel does.  T is the system's election timeout. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "base/duration_range.h"
#include "base/node.h"
#include "logs/analyse/ending.h"
#include "logs/read/fact.h"
#include "logs/read/list.h"
#include "logs/read/rules.h"

enum { MEMBER_NAME_BYTES = 64 };

/* The only writer of logs is called this if neither its lines nor its file have a name for it. */
#define NAMELESS_MEMBER "this-node"

/* A log line that matches a rule, with its names resolved to members and its times on the common
 * clock. */
struct entry {
    struct span at;
    int64_t last_us; /* of its last repetition */
    const struct fact *fact;
    const struct log *log;
    uint64_t means; /* as its rule says, except that a member that names itself `leads` */
    uint32_t term;  /* its own, or for `leader` that of the last candidacy; or FACT_NO_TERM */
    uint8_t member; /* who wrote it */
    uint8_t who;    /* whom it is about, or NODE_NONE */
    bool watcher;   /* written by the member's watcher, so no proof that the member runs */
    const struct entry *cause; /* for a received message the line that sent it, or NULL */
};

struct member {
    char name[MEMBER_NAME_BYTES];
    bool has_log;        /* otherwise it is only mentioned by others */
    bool only_watches;   /* a watcher without a known member: it never leads */
    struct span logs;    /* from its first line to its last, including its watcher's */
    struct span missing; /* the longest rotated part that is missing within that; or all 0 */
    span_list activity;  /* when the member itself wrote lines, oldest first */
    /* How far its clock is ahead of the reference at the end of the logs: the best guess, and the
     * bounds (TIME_PAST, TIME_NEVER: unbounded). */
    int64_t ahead_us;
    struct span ahead;
    int64_t jump_us, jumped_us; /* the largest jump of its clock (0: none), and about when */
    int jumps;                  /* how many steps.c has found */
    bool jump_guessed;          /* no messages prove the largest */
    bool jump_relative;         /* other clocks may have jumped the other way instead */
    bool jump_vague;            /* its size is not known */
    const struct member
        *jump_rival; /* whose clock may have jumped the other way instead; or NULL */
    bool disordered; /* its stamps go back, and nothing shows that its clock did */
};

/* An unbroken period in which one member could act as the leader. */
struct tenure {
    uint8_t member;
    uint32_t term;       /* or FACT_NO_TERM */
    struct span from;    /* it became the leader, or resumed */
    struct span ready;   /* it could act from here … */
    struct span until;   /* … to here */
    struct span claimed; /* it ran and believed that it led until here; not before `until` */
    int64_t seen_us;     /* the last evidence that it led; with ENDING_NONE the rest is unknown */
    enum ending ending;
    bool led_before; /* its election is not in the logs; `from` is the earliest that they show */
    bool hearsay;    /* only other members say that it led */
    bool resumed;    /* it continues after an interruption, without an election */
    struct span isolated; /* when it lost contact with the others yet led on; or all 0 */
    uint8_t other;        /* GAVE_WAY, RESIGNED, REPLACED: its successor, or NODE_NONE */
    uint8_t clock;        /* the member on whose clock `until` was measured */
    bool assumed;         /* `until` assumes that other clocks agree with that one */
    int64_t noticed_us;   /* that member noticed the end at least this much later */
    /* The evidence; each may be NULL, `began` only if it resumed. */
    const struct entry *began, *ended; /* for `from` and `until` */
    const struct entry *reason;        /* why it gave way, resigned or stopped; or its restart */
    const struct entry *quit;          /* its own line that shows that it no longer leads */
};

/* Did its leader fall silent, and write nothing more until a start without a shutdown?  That start
 * is its `reason`. */
static inline bool tenure_is_silent_until_restart(const struct tenure *self) {
    return self->ending == ENDING_SILENT && self->reason != NULL &&
           (self->reason->means & MEANS(START)) != 0;
}

/* A period in which no leader could act. */
struct gap {
    struct span from, until;
    struct duration_range length;
    const struct tenure *before, *after; /* NULL: the logs begin or end within the gap */
    bool one_side;                       /* only for those who could not reach `before` */
    bool unsure;                         /* a member whose log is missing may have led */
};

/* A period in which two members claimed to lead. */
struct overlap {
    const struct tenure *older, *newer;
    struct span from, until;
    struct duration_range length;
    bool can_have_acted; /* both; otherwise the older one had no majority */
    bool proven;         /* both can have acted, by their own lines and whatever the clocks */
};

/* An inferred failure of a member, leader or not. */
struct absence {
    uint8_t member;
    enum ending kind; /* PAUSED, DIED, PROBABLY_PAUSED, PARTITIONED or SILENT */
    struct span from;
    int64_t until_us; /* it is heard again or restarts; TIME_NEVER: not in these logs */
    const struct entry *evidence;
};

/* A period in which one member, or its watcher, had no leader by its own lines.  The other members
 * may have had one. */
struct wait {
    const struct entry *first; /* the first such line, whose writer it is */
    const struct entry *over;  /* its next line that shows a leader, or NULL */
    int64_t seen_us;           /* it lasted at least until then */
    uint8_t lost;              /* the leader that it lost, or NODE_NONE */
    bool has_holes;            /* a leader could have come and gone between two of its lines */
    bool after_start;          /* it has had no leader since it started */
};

enum { TROUBLE_NAMES_MAX = 4 };

struct trouble_names {
    const char *name[TROUBLE_NAMES_MAX];
    int count;
    bool has_more;
};

/* The lines of one writer that show the same cause, or a cause that is inferred. */
struct trouble {
    const struct log_cause *cause;
    const char *says;         /* its sentence in the rules */
    uint8_t member;           /* who has it; NODE_NONE: another program, such as the lock's store */
    const struct entry *line; /* the worst of them, or the first; NULL for the step of a clock */
    struct span at;           /* of the first */
    int64_t last_us;
    int64_t long_us; /* the longest duration that they state, or -1 */
    uint64_t times;
    struct trouble_names peers, groups; /* that they name */
    struct node_set about;              /* the peers that are members */
};

typedef LIST(struct trouble) trouble_list;

enum explanation_role {
    EXPLAINS_LIKELY,      /* why the leader was lost: it struck that member at that time */
    EXPLAINS_POSSIBLY,    /* the same, but only the time fits */
    EXPLAINS_NO_FAILOVER, /* why no other took over */
    EXPLAINS_DELAY,       /* why another took over late */
    EXPLAINS_NOTHING,     /* the deepest trouble of logs in which nothing else is explained */
    EXPLAINS_UNKNOWN,     /* that no line shows a cause, and where to look for one */
};

struct explanation {
    enum explanation_role role;
    struct trouble trouble;
    struct span incident; /* when that began which it explains */
};

enum { OTHER_GROUPS_MAX = 3 };

/* An election in the logs that was not analysed, and the last line on who leads it. */
struct other_group {
    const char *name;
    struct span at;
    uint8_t writer; /* NODE_NONE if there is no such line */
    uint8_t leader; /* NODE_NONE if the writer had none */
};

/* All lists are oldest first. */
struct analysis {
    const struct facts *facts; /* borrowed */
    const struct log_system *system;
    char title[LOG_WORDS_BYTES];   /* of the system, or of the product that its lines show */
    const struct log_system *also; /* another system with leaders in these logs, or NULL */
    const char *group;             /* the election that was analysed; "" if it needs no name */
    struct other_group other_group[OTHER_GROUPS_MAX]; /* the most eventful of the others … */
    int other_groups;                                 /* … and their number */
    struct node_set other_shards; /* the members that only witness this election */
    char shard_name[NODES_MAX][2 * MEMBER_NAME_BYTES]; /* the names of groups that are shards */
    struct member member[NODES_MAX];
    uint8_t members;   /* 1 or more; those with logs come first */
    uint8_t reference; /* whose clock is the common one */

    int members_left_out;          /* writers for which there was no space */
    bool zoned, dated, lacks_days; /* as in its `struct log` */
    int32_t zone_s;
    struct span logs;    /* from the first line to the last */
    struct span timeout; /* T, in microseconds */
    enum { TIMEOUT_ASSUMED, TIMEOUT_MEASURED, TIMEOUT_LOGGED, TIMEOUT_GIVEN } timeout_from;
    bool timeout_matters;       /* some duration depends on it */
    LIST(struct entry) entries; /* of this system and group */
    LIST(struct tenure) tenures;
    LIST(struct gap) gaps;
    LIST(struct overlap) overlaps;
    LIST(struct absence) absences;
    LIST(struct wait) waits;
    LIST(struct entry) warnings; /* the lines that show causes; their member may be NODE_NONE */
    trouble_list troubles;       /* of the whole logs, once the cluster has started */
    LIST(struct explanation) explanations; /* the causes, and then the obstacles */
};

/* Do all members of a Primary component take writes? */
static inline bool leads_together(const struct analysis *self) {
    return self->system->leading == LEADS_TOGETHER;
}

/* Can a leader of this system act without a majority? */
static inline bool leads_alone(const struct analysis *self) {
    return self->system->leading != LEADS_BY_MAJORITY;
}
