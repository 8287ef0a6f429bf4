/* logs/analyse/steps.h - the steps from facts to an analysis, in the order in which they run.
 *
 * analysis.c  chooses the system and the election, and makes an entry of each fact
 * members.c   resolves logs and names to members
 * clocks.c    moves all entries to one clock
 * tenures.c   finds who led, and until when it could act; it asks failure.c when and how it failed
 * gaps.c      finds the periods with no leader or with two, and the failures of followers
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/error.h"
#include "base/node.h"
#include "base/time.h"
#include "logs/facts.h"

/* Lines that state the role of their writer. */
#define MEANS_ROLE                                                                                 \
    (MEANS(LEADER) | MEANS(LEADS) | MEANS(DOWN) | MEANS(RESIGNS) | MEANS(FOLLOWER) |               \
     MEANS(FOLLOWS) | MEANS(PROBES) | MEANS(CANDIDATE))
/* Lines whose {who} leads or has led. */
#define MEANS_WHO_LEADS                                                                            \
    (MEANS(FOLLOWS) | MEANS(NAMES) | MEANS(LOST) | MEANS(DEMOTES) | MEANS(RIVAL))
/* Lines that only give names and settings. */
#define MEANS_NOTHING (MEANS(NOTE) | MEANS(SAME) | MEANS(TIMEOUT) | MEANS(TIMES))
#define MEANS_CAMPAIGN (MEANS(PROBES) | MEANS(CANDIDATE))
#define HOUR_US (3600 * US_PER_S)

/* What is known about one `struct log`. */
struct log_info {
    uint8_t member; /* NODE_NONE: none, or several */
    bool watcher;
    int64_t back_us;       /* subtracted from its times, because its clock was set back later */
    struct entry *entries; /* valid until the entries are sorted by time */
    size_t count;
};

/* The state that the steps share. */
struct analyzer {
    struct analysis *analysis;
    struct log_info *logs; /* one for each log of the facts */
    LIST(struct clock_period) periods;
    struct span measured; /* the timeout T, narrowed by failures whose time is known */
    bool no_memory;
};

static inline const struct entry *entries_end(const struct analysis *self) {
    return self->entries.at + self->entries.count;
}
static inline bool entry_means(const struct entry *entry, uint32_t meanings) {
    return (entry->means & meanings) != 0;
}
/* Was it written by the member itself, and not by its watcher? */
static inline bool entry_is_of(const struct entry *entry, uint8_t member) {
    return entry->member == member && !entry->watcher;
}
/* Can a leader of this system act without a majority? */
static inline bool leads_alone(const struct analysis *self) {
    return self->system->leading != LEADS_BY_MAJORITY;
}
static inline int compare(int64_t a, int64_t b) {
    return a < b ? -1 : a > b;
}
static inline struct span span_at(int64_t t_us) {
    return (struct span){ t_us, t_us };
}

/* Binary search: the number of rows whose time, an int64_t at `offset`, is before t_us. */
size_t count_before(const void *rows, size_t count, size_t row_bytes, size_t offset, int64_t t_us);
/* The first entry that does not begin before t_us. */
const struct entry *entries_from(const struct analysis *self, int64_t t_us);
/* When a member next writes after t_us (or TIME_NEVER), and last wrote before (or TIME_PAST). */
int64_t member_next_us(const struct member *self, int64_t t_us);
int64_t member_last_us(const struct member *self, int64_t t_us);
/* The longest pause in its log shortly before a start: when it was down. */
struct span member_downtime(const struct member *self, const struct entry *start);
/* When the first thing went wrong, or TIME_NEVER. */
int64_t analysis_incident_us(const struct analysis *self);

/* ERR_TRACE: there are too many members. */
enum err members_find(struct analyzer *analyzer, struct err_info *info);
void clocks_align(struct analyzer *analyzer);
/* Widens a span measured on one member's clock by the uncertainty of another's.  Sets *assumed
 * instead if the logs do not relate the two clocks. */
struct span clocks_convert(const struct analyzer *self, struct span span, uint8_t from, uint8_t to,
                           bool *assumed);
void tenures_find(struct analyzer *analyzer);
void gaps_find(struct analyzer *self);

/* ---- failure.c ------------------------------------------------------------------------------- */

enum { SUSPICION_LINES_MAX = 4 };

/* Lines that show that the leader and one member have lost contact, and none since that it is back.
 */
struct suspicion {
    const struct entry *line[SUSPICION_LINES_MAX]; /* the first of each kind */
    int count;
    int64_t last_us;
};

/* The contact between a leader and the other members, up to some entry. */
struct contact {
    uint8_t leader;
    uint8_t clock;                         /* the member on whose clock results are given */
    int64_t since_us;                      /* the leader could act at least until then */
    struct suspicion suspicion[NODES_MAX]; /* the leader's own slot is for its watcher */
    struct node_set missed;                /* those that it or its watcher does not hear */
    bool unlogged;                         /* it has no log that would show it stepping down */
    bool won_before;          /* its successor won some time before the line that shows it */
    bool replaced;            /* the watchers have agreed on a failover */
    const struct entry *beat; /* its last `leads` */
};

/* When a leader failed. */
struct onset {
    struct span at;
    const struct entry *evidence; /* the most telling line */
    int64_t noticed_us;           /* the member `clock` noticed it at least this much later */
    bool closed;                  /* a connection was closed at that time */
    bool assumed;                 /* some clocks are assumed to agree */
};

/* How it failed. */
struct diagnosis {
    enum ending ending;
    struct span back;         /* it runs or is heard again; TIME_NEVER: not in these logs */
    const struct entry *line; /* the evidence for `back`, or NULL */
};

/* The range of a delay, given what is known of T. */
struct span delay_span(const struct analysis *analysis, const struct delay *delay);
/* The interval between a leader's `leads` lines. */
int64_t beat_interval_us(const struct analysis *analysis, const struct entry *beat);
/* After this time a suspicion that was not repeated may be out of date. */
int64_t suspicion_lasts_us(const struct analysis *analysis);
/* A leader that is cut off logs something within this time; TIME_NEVER: it need not. */
int64_t notices_within_us(const struct analysis *analysis);
/* How many members a leader must lose to lose its majority. */
int quorum_loss(const struct analysis *analysis);
bool system_has_rule(const struct log_system *system, uint32_t meanings);
/* Does this line of another writer show that the member runs? */
bool entry_hears(const struct entry *entry, uint8_t member);

void contact_update(struct contact *self, const struct analysis *analysis,
                    const struct entry *entry);
int contact_suspicions(const struct contact *self);
/* The number of other members that have a log. */
int contact_witnesses(const struct contact *self, const struct analysis *analysis);
/* Has the leader been without a majority for some time? */
bool contact_is_lost(const struct contact *self, const struct analysis *analysis, int64_t now_us);

/* Needs a suspicion, `own` or `won`.  Also narrows analyzer->measured.
 *   own       the leader's `woke` or `down`, or NULL
 *   won       the line that shows that another member leads, or NULL
 *   until_us  the failure has begun by then */
struct onset failure_onset(struct analyzer *analyzer, const struct contact *contact,
                           const struct entry *own, const struct entry *won, int64_t until_us);
/* DIED, FROZEN, CUT_OFF, SILENT or REPLACED, judged by later lines; these may narrow the onset.
 *   won    the line that shows that another member leads or that the failure is over, or NULL
 *   start  the leader's restart if it has not stepped down before, or NULL */
struct diagnosis failure_diagnose(const struct analysis *analysis, const struct contact *contact,
                                  struct onset *onset, const struct entry *won,
                                  const struct entry *start);
