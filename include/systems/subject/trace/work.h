/* Measures the work of a service's instances.  Downtime means that no instance works; split brain
 * means that two do.
 *
 * With --works, each matching line is a piece of work, and an instance works from the first to the
 * last line of an interval.  With --begins and --ends, an instance counts as working between two
 * such lines unless it is paused or down, even if it makes no progress.
 *
 * With the group `job`, only instances that run the same job overlap; see also jobs.h.  The group
 * `lock` distinguishes several locks, which are measured separately.  Times are cluster time, and
 * TIME_DISTANT_PAST means "never happened".  A struct work can be copied by assignment.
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
#define WORK_DEFAULT_OVERLAP_US US_PER_S /* the default of --overlap */
/* The approximate maximum delay between a line and its event.  Lines are held back to order
 * them. */
#define WORK_LAG_US (150 * US_PER_MS)

/* The roles of a service's nodes.  An instance that works under the first lock has the role
 * "leader". */
#define ROLE_NAME_STANDBY "standby"
#define ROLE_NAME_WORKING "working" /* under other locks only */
#define ROLE_NAME_RESTARTING "restarting"

/* The network situation when an overlap began.  OVERLAP_UNCLASSIFIED is for services, the others
 * for custom systems that elect a leader. */
enum overlap_kind {
    OVERLAP_UNCLASSIFIED,
    OVERLAP_SINCE_STARTUP,   /* began during startup and outlasted the first election */
    OVERLAP_NEW_IN_MINORITY, /* the newer worker reached no majority */
    OVERLAP_OLD_IN_MINORITY,
    OVERLAP_TWO_MAJORITIES, /* each reached a majority, but not the other */
    OVERLAP_NO_PARTITION,   /* both reached a majority and each other */
};

/* A period in which several instances worked under one lock. */
struct work_overlap {
    uint32_t number; /* from 1 in each run; 0: none */
    uint8_t lock_index;
    uint8_t kind; /* enum overlap_kind */
    uint8_t old_holder, new_holder;
    struct node_set nodes; /* both holders, and any other overlapping instances */
    bool after_pause; /* this is the old holder's first work after being paused while working */
    int64_t from_us, until_us;
    int64_t length_us; /* 0: a single piece of work fell within the other instance's work */
    /* An old holder may keep working slowly, for example if each lock renewal times out.
     * slow_gap_us is the gap since its previous work.  is_slow means that such gaps count as part
     * of the overlap. */
    int64_t slow_gap_us;
    bool has_slow_holder;
};

/* A period in which no instance worked under a lock. */
struct work_period {
    int64_t from_us, length_us;
};

struct work_lock {
    char name[EVENT_WORD_BYTES]; /* "" without a group `lock` */
    int64_t first_us, last_us;   /* first and last work of any instance */
    int64_t summed_until_us;     /* with --begins: the totals are current up to this time */
    struct node_set open;        /* with --begins: instances that have begun and not ended */

    uint8_t last_worker;     /* instance that most recently began or did work */
    uint32_t handover_count; /* changes of `worker` before any fault */

    /* The cadence of the work is learned until the run is ready. */
    bool is_cadence_learned;
    uint32_t sampled_gap_count;
    uint32_t begin_count;      /* lines that matched --begins */
    int64_t last_begin_us;     /* time of the last --begins line */
    int64_t max_normal_gap_us; /* longest normal gap or time between --begins lines; or --every */

    int64_t downtime_us, split_brain_us;
    int64_t busy_us; /* with --begins: total time in which any instance worked */
    struct work_period longest_outage, last_outage; /* completed gaps */
    struct work_overlap overlap;                    /* the latest */
    struct overlap_sum overlap_sum;                 /* the total that includes `overlap` */
    struct work_interval {
        int64_t first_us, last_us; /* bounds of this instance's latest work interval */
        int64_t held_since_us;     /* since when the instance may consider itself the holder */
        bool is_closed;            /* the next line begins a new interval */
        bool after_pause;
        uint32_t last_gap_us;            /* between the last two lines; 0 after an interruption */
        int64_t steady_cadence_since_us; /* since this time, consecutive gaps have been similar */
    } interval[NODES_MAX];
};

struct work_instance {
    int64_t worked_us; /* last line that matched --works or --begins */
    int64_t ended_us;  /* last line that matched --ends */
    int64_t paused_us;
    int64_t resumed_us;
    int64_t started_us;          /* last start, or exit before a restart */
    uint32_t exit_count;         /* number of spontaneous exits */
    int64_t store_wait_since_us; /* start of a pending request to the store, or TIME_NEVER */
    struct work_period longest_store_wait; /* among completed waits */
};

struct work {
    bool nodes_elect_leader; /* the workers are the nodes of a custom system, without a store */
    bool has_reset_cadence;  /* the cadence was reset after the first election */
    bool uses_begin_end;     /* --begins and --ends rather than --works */
    int64_t every_us;        /* --every, or 0 */
    int64_t configured_idle_timeout_us; /* --set idle; 0: learned */
    int64_t ready_us;                   /* TIME_NEVER until the run is ready */
    int64_t last_fault_us;              /* when the last fault began, or 0 */
    struct pattern_groups groups;
    struct node_set running;
    struct work_instance instance[NODES_MAX];
    struct open_jobs open_jobs;
    uint32_t overlap_count;
    struct work_overlap longest_overlap; /* the longest so far; the first in a tie */
    uint8_t lock_count;
    /* In order of first appearance; further locks are ignored. */
    struct work_lock lock[WORK_LOCKS_MAX];
};

void work_init(struct work *self, const struct trace_header *header);
/* Handles the next event.  Work events must arrive in the order of printed_us. */
void work_handle_event(struct work *self, const struct event *event);

/* Returns the number of the lock with this name, or lock_count if there is none yet. */
uint8_t work_find_lock(const struct work *self, const char *name);
/* Returns the idle time: an instance that prints nothing for longer has stopped working, and the
 * gap is downtime. */
int64_t work_idle_timeout_us(const struct work *self, uint8_t lock_index);
/* Returns true if enough work was seen by now_us to know the normal gaps under every lock. */
bool work_cadence_is_known(const struct work *self, int64_t now_us);

/* Returns the instances working at now_us under lock `number`.  After a quick handover, the old
 * holder is included until its idle time has passed, so two workers do not imply a split brain. */
struct node_set work_workers(const struct work *self, uint8_t lock_index, int64_t now_us);
/* Returns true if the service is known to work in discrete jobs with idle time between them. */
static inline bool work_is_scheduled(const struct work *self) {
    return self->groups.has_job || self->every_us > 0;
}
/* Returns the instances with the role `leader` at now_us: those working under the first lock.  For
 * a scheduled service, returns the instance that runs a job, or ran the last one within the idle
 * time. */
struct node_set work_leaders(const struct work *self, int64_t now_us);
/* Returns the instances working under any lock at now_us. */
struct node_set work_all_workers(const struct work *self, int64_t now_us);
/* Returns the start of the instance's current work interval, or now_us if it has none.  An interval
 * is not considered ended within the last WORK_LAG_US, because lines may still arrive. */
int64_t work_interval_start_us(const struct work *self, uint8_t node, int64_t now_us);
/* Returns the instance that printed the last work line, or NODE_NONE. */
uint8_t work_last_worker(const struct work *self);
/* Returns the instances that are in a split brain at now_us. */
struct node_set work_split_brain_nodes(const struct work *self, int64_t now_us);
/* Returns the latest overlap under lock `number`, as of now_us. */
struct work_overlap work_overlap_at(const struct work *self, uint8_t lock_index, int64_t now_us);
/* Returns the total that includes that overlap, as of now_us. */
struct overlap_sum work_overlap_sum_at(const struct work *self, uint8_t lock_index, int64_t now_us);

/* Downtime and split brain up to some time.  With several locks, each total is the maximum over the
 * locks. */
struct work_metrics {
    int64_t downtime_us, split_brain_us;
    struct work_period longest_outage,
        last_outage; /* `last` is ongoing if is_down; length 0: none */
    bool is_down;
    int64_t worked_us;  /* the latest time at or after which there was work under every lock */
    int64_t down_at_us; /* when downtime begins if no more work is done, or TIME_NEVER */
    struct work_overlap longest_overlap, last_overlap;
};
/* Returns the metrics up to now_us, which must not precede the last event. */
struct work_metrics work_metrics(const struct work *self, int64_t now_us);
/* Returns the metrics of one lock.  `worst` is just the latest overlap. */
struct work_metrics work_metrics_of_lock(const struct work *self, uint8_t lock_index,
                                         int64_t now_us);

/* Returns true if the overlap is only the work that was in flight when the old holder was paused.
 * No lock can prevent that. */
static inline bool work_overlap_is_in_flight(const struct work_overlap *self) {
    return self->after_pause && self->length_us == 0;
}
/* Appends a text such as "A went on working for 2.1 s after B had begun to work". */
void work_describe_overlap(const struct work *self, const struct work_overlap *overlap,
                           struct text *out);
/* Like work_describe_overlap(), but without a struct work.  `lock` is the lock's name. */
void work_describe_overlap_by_lock_name(const struct work_overlap *self, const char *lock_name,
                                        bool uses_begin_end, struct text *out);
/* Appends " under the lock `NAME`", unless `name` is "". */
void work_append_lock_name(const char *name, struct text *out);
/* Returns true if the work under `lock` consists of discrete jobs with breaks between them. */
bool work_lock_is_intermittent(const struct work *self, uint8_t lock_index);
/* Returns true if the overlap shows that the service needs fencing tokens but has none. */
bool work_needs_fencing(const struct work *self, const struct work_overlap *overlap);
#define WORK_FENCING_ADVICE                                                                        \
    "No lock can stop work that is in flight: send a fencing token with each write, and let the "  \
    "resource reject old ones."
/* Appends a sentence on how the work was measured. */
void work_describe_method(const struct work *self, struct text *out);
/* Describes a SYSTEM_EVENT_WORK, SYSTEM_EVENT_EXIT or SYSTEM_EVENT_STORE_WAIT. */
void work_describe_event(const struct event *event, struct text *out);
