/* The work that the copies of a service do: downtime is nobody working, split brain is two.
 *
 * A service is measured in one of two ways.  With --works, each matching line is a piece of work,
 * and a copy works from the first to the last line of a stretch.  With --begins and --ends it
 * counts as working between two such lines while it is awake, which is only what it believes.
 *
 * With the group `job`, only copies that run the same job overlap; jobs.h has the rest about jobs.
 * The group `lock` of a pattern tells several locks apart, and each is measured on its own.  Times
 * are cluster time; one that has not happened is TIME_PAST.  Copy a struct work with `=`.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/overlap_sum.h"
#include "systems/subject/trace/setup.h"
#include "systems/subject/trace/open_jobs.h"

enum { WORK_LOCKS_MAX = 8 };
#define WORK_OVERLAP_US US_PER_S /* the default of --overlap */
/* A line becomes an event up to about this much later, when no earlier line can come any more. */
#define WORK_LAG_US (150 * US_PER_MS)

/* The roles of a service's nodes, besides "leader" for a copy that works under the first lock. */
#define ROLE_NAME_STANDBY "standby"
#define ROLE_NAME_WORKING "working" /* under other locks only */
#define ROLE_NAME_RESTARTING "restarting"

/* How two workers stood when they began to overlap.  All but the first are for an election. */
enum overlap_kind {
    OVERLAP_OF_LOCK,
    OVERLAP_FROM_START,      /* the first election has not ended it */
    OVERLAP_NEW_IN_MINORITY, /* the one that began later reached no majority */
    OVERLAP_OLD_IN_MINORITY,
    OVERLAP_TWO_MAJORITIES, /* each reached a majority, but not the other */
    OVERLAP_LINKED,         /* they reached each other, too */
};

/* A time in which several copies worked under one lock. */
struct work_overlap {
    uint32_t number; /* from 1 in each run; 0: there was none */
    uint8_t lock;
    uint8_t kind;                   /* enum overlap_kind */
    uint8_t old_holder, new_holder; /* who had worked first, and who took over from it */
    struct node_set nodes;          /* these two, and any that joined them */
    bool after_pause; /* the old holder was paused at work, and this is its first work since */
    int64_t from_us, until_us;
    int64_t length_us; /* 0: a single piece of work lay within the work of the other copy */
    /* An old holder may work on slowly, as when each try to renew its lock times out.  This is the
     * time from its work before, and is_slow says that such times have come to count. */
    int64_t slow_gap_us;
    bool is_slow;
};

/* A time in which no copy worked under a lock. */
struct work_gap {
    int64_t from_us, length_us;
};

struct work_lock {
    char name[EVENT_WORD_BYTES]; /* "" without a group `lock` */
    int64_t first_us, last_us;   /* of anybody's work */
    int64_t summed_until_us;     /* with --begins: all is summed up to here */
    struct node_set open;        /* with --begins: the copies that have begun and not ended */

    uint8_t worker;     /* the copy that has last begun to work, or worked */
    uint32_t handovers; /* how often that has changed before any fault */

    /* Its rhythm is learnt until the run is ready. */
    bool is_learned;
    uint32_t gaps;
    uint32_t begins;      /* lines that matched --begins */
    int64_t begun_us;     /* the last of them */
    int64_t usual_gap_us; /* the longest gap, or time from one such line to the next; or --every */

    int64_t downtime_us, split_us;
    int64_t busy_us;               /* with --begins: the time in which any copy has worked */
    struct work_gap longest, last; /* of those that have ended */
    struct work_overlap overlap;   /* the latest */
    struct overlap_sum sum;        /* that it belongs to */
    struct work_interval {
        int64_t first_us, last_us; /* of this copy's latest stretch of work */
        int64_t held_since_us;     /* since when it may take the lock for its own */
        bool is_closed;            /* its next line begins another stretch */
        bool after_pause;
        uint32_t gap_us;        /* between its last two lines; 0 if it was interrupted there */
        int64_t paced_since_us; /* since this line, each of its gaps has been like the one before */
    } interval[NODES_MAX];
};

struct work_instance {
    int64_t worked_us;  /* its last line that matched --works or --begins */
    int64_t ended_us;   /* its last line that matched --ends */
    int64_t paused_us;  /* when it was last paused, … */
    int64_t resumed_us; /* … resumed, … */
    int64_t started_us; /* … and started, or has ended to be started again */
    uint32_t exits;     /* how often it has ended by itself */
    int64_t
        store_wait_since_us; /* since when the store owes it an answer; TIME_NEVER: it does not */
    struct work_gap longest_store_wait; /* of the waits that have ended */
};

struct work {
    bool is_election;    /* the workers are the nodes of one's own system, and have no store */
    bool has_relearned;  /* the rhythm, after their first election */
    bool uses_begin_end; /* --begins and --ends, not --works */
    int64_t every_us;    /* --every, or 0 */
    int64_t configured_idle_us; /* --set idle; 0: it is learnt */
    int64_t ready_us;           /* TIME_NEVER until the run is ready */
    int64_t fault_us;           /* when the last fault began, or 0 */
    struct pattern_groups groups;
    struct node_set running;
    struct work_instance instance[NODES_MAX];
    struct open_jobs open_jobs;
    uint32_t overlap_count;
    struct work_overlap worst; /* the longest so far, or the first of several as long */
    uint8_t lock_count;
    struct work_lock lock[WORK_LOCKS_MAX]; /* in the order of their first lines; more are ignored */
};

/* Nobody has worked yet. */
void work_init(struct work *self, const struct trace_header *header);
/* Takes the next event.  Those of work come in the order of their printed_us. */
void work_event(struct work *self, const struct event *event);

/* Returns the number of the lock with this name, or lock_count if there is none yet. */
uint8_t work_find_lock(const struct work *self, const char *name);
/* A copy has stopped working, and a gap is downtime, if no line comes for longer than this. */
int64_t work_idle_us(const struct work *self, uint8_t lock);
/* Has enough work been seen by now_us to know how long the usual gaps are, under every lock? */
bool work_cadence_is_known(const struct work *self, int64_t now_us);

/* The copies that work at now_us under the lock of this number.  After a quick handover the old
 * holder is among them until it has been idle for long enough, so two of them need not be a split
 * brain. */
struct node_set work_workers(const struct work *self, uint8_t number, int64_t now_us);
/* Is it known to work in separate jobs, and to rest in between? */
static inline bool work_is_scheduled(const struct work *self) {
    return self->groups.has_job || self->every_us > 0;
}
/* The copies that have the role `leader` at now_us: those that work under the first lock.  Of a
 * scheduled service it is the one that runs a job, or ran the last and has not been idle since. */
struct node_set work_leaders(const struct work *self, int64_t now_us);
/* The copies that work under any lock at now_us. */
struct node_set work_all_workers(const struct work *self, int64_t now_us);
/* When the copy's present stretch of work began, or now_us if it has none.  No stretch ends within
 * the last WORK_LAG_US, since its lines may still be on their way. */
int64_t work_since_us(const struct work *self, uint8_t node, int64_t now_us);
/* The copy that has printed the last line of work, or NODE_NONE. */
uint8_t work_last_worker(const struct work *self);
/* The copies that are in a split brain at now_us, or none. */
struct node_set work_split_at(const struct work *self, int64_t now_us);
/* The latest overlap under the lock of this number, summed up to now_us. */
struct work_overlap work_overlap_at(const struct work *self, uint8_t number, int64_t now_us);
/* Likewise the sum that it belongs to. */
struct overlap_sum work_sum_at(const struct work *self, uint8_t number, int64_t now_us);

/* What a run has cost up to a time.  With several locks, each total is that of the worst. */
struct work_metrics {
    int64_t downtime_us, split_us;
    struct work_gap longest, last; /* `last` goes on if is_down; length 0: there was none */
    bool is_down;
    int64_t worked_us;  /* the latest time at or after which there was work under every lock */
    int64_t down_at_us; /* when it will be down if nobody works any more, or TIME_NEVER */
    struct work_overlap worst, latest;
};
/* now_us must not be before the last event. */
struct work_metrics work_metrics(const struct work *self, int64_t now_us);
/* The same for one lock, whose `worst` overlap is only its latest. */
struct work_metrics work_metrics_of_lock(const struct work *self, uint8_t lock, int64_t now_us);

/* Is it only the work that was under way when the old holder was paused?  No lock prevents that. */
static inline bool work_overlap_is_late_batch(const struct work_overlap *self) {
    return self->after_pause && self->length_us == 0;
}
/* Writes "A went on working for 2.1 s after B had taken over", or the like. */
void work_describe_overlap(const struct work *self, const struct work_overlap *overlap,
                           struct text *out);
/* The same without a struct work.  `lock` is the lock's name. */
void work_overlap_describe(const struct work_overlap *self, const char *lock, bool uses_begin_end,
                           struct text *out);
/* Adds " under the lock `NAME`", unless the name is "". */
void work_add_lock(const char *name, struct text *out);
/* Does the service do its work under this lock in separate jobs, with breaks between them? */
bool work_has_breaks(const struct work *self, uint8_t lock);
/* Does the overlap show that the service needs a fencing token, and has none? */
bool work_needs_fencing(const struct work *self, const struct work_overlap *overlap);
/* What to say then; a whole sentence. */
#define WORK_FENCING_ADVICE                                                                        \
    "No lock can stop work that is under way: send a fencing token with each write, and let the "  \
    "resource refuse old ones."
/* Writes in a sentence whether work or belief was judged, and how. */
void work_describe_method(const struct work *self, struct text *out);
/* Writes what an event of the kinds WORK, EXIT and UNANSWERED says. */
void work_describe_event(const struct event *event, struct text *out);
