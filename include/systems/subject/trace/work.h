/* Measures downtime and split brain from the work that a service reports in its output.
 *
 * A service is the user's program, whose instances compete for a lock in a lock store such as etcd.
 * The lock itself is not observed: an instance that works is presumed to hold it.  An outage is a
 * period in which no instance works, and downtime is the sum of the outages.  An overlap is a
 * period in which several instances work, and split-brain time is the sum of the overlaps.
 *
 * With --works, each output line that matches the regex is a piece of work.  The time between two
 * such lines is a gap.  An instance counts as working during a gap that is within the idle timeout.
 * With --begins and --ends, an instance counts as working between the two lines, even if it makes
 * no progress, unless it is paused or down.
 *
 * If the regex has a named capture group `job`, only instances that run the same job overlap; see
 * jobs.h.  A capture group `lock` distinguishes several locks, which are measured separately.
 * Times are cluster time.  A time is TIME_DISTANT_PAST (minus infinity) if the event has not
 * happened.  A struct work can be copied by assignment.
 */
#pragma once

#include <stdint.h>

#include "core/base/node.h"
#include "core/base/time.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/overlap_sum.h"
#include "systems/subject/trace/system_setup.h"
#include "systems/subject/trace/open_jobs.h"

enum { WORK_LOCKS_MAX = 8 };
#define WORK_DEFAULT_OVERLAP_US US_PER_S /* default of --overlap */
/* Approximate maximum delay between an output line and its event.  Lines are buffered so that those
 * of all instances can be sorted by time. */
#define WORK_LAG_US (150 * US_PER_MS)

/* Roles of a service's instances.  An instance that works under lock[0], the first lock seen in the
 * output, has the role "leader" instead. */
#define ROLE_NAME_STANDBY "standby"
#define ROLE_NAME_WORKING "working" /* works, but not under lock[0] */
#define ROLE_NAME_RESTARTING "restarting"

/* Classifies an overlap by the network partition at its start.  Applies only if
 * work.nodes_elect_leader is set.  Otherwise every overlap is OVERLAP_UNCLASSIFIED. */
enum overlap_kind {
    OVERLAP_UNCLASSIFIED,
    OVERLAP_SINCE_STARTUP,   /* began during startup and outlasted the first election */
    OVERLAP_NEW_IN_MINORITY, /* the new holder was partitioned from the majority */
    OVERLAP_OLD_IN_MINORITY,
    /* Each holder was connected to a majority, but not to the other holder. */
    OVERLAP_TWO_MAJORITIES,
    OVERLAP_NO_PARTITION, /* both were connected to a majority and to each other */
};

/* A period in which several instances worked under one lock.  old_holder began to work before
 * new_holder. */
struct work_overlap {
    uint32_t number; /* counts the run's overlaps from 1; 0 means no overlap */
    uint8_t lock_index;
    uint8_t kind; /* enum overlap_kind */
    uint8_t old_holder, new_holder;
    struct node_set nodes; /* both holders, and any other overlapping instances */
    /* old_holder was paused while working, and the overlap began when it resumed. */
    bool after_pause;
    /* With --works: old_holder had stopped, and began again only after new_holder had begun. */
    bool after_stop;
    bool is_old_holder_offline; /* for some of its lines; see struct work_line */
    int64_t from_us, until_us;
    int64_t length_us; /* 0 if only a single line fell within the other instance's work */
    /* An old holder may keep working with gaps longer than the idle timeout, for example if each
     * lock renewal times out.  slow_gap_us is the latest such gap.  has_slow_holder is set once
     * consecutive gaps are similar in length, and the gaps then count toward length_us. */
    int64_t slow_gap_us;
    bool has_slow_holder;
};

struct work_period {
    int64_t from_us, length_us;
};

struct work_lock {
    char name[EVENT_WORD_BYTES]; /* value of the capture group `lock`, or "" */
    int64_t first_us, last_us;   /* first and last work of any instance */
    /* With --begins: busy_us and split_brain_us are current up to this time. */
    int64_t summed_until_us;
    struct node_set open; /* with --begins: instances that have begun and not ended */

    uint8_t last_worker;     /* the instance that printed the last --works or --begins line */
    uint32_t handover_count; /* changes of last_worker before the first fault */

    /* With --works.  A turn is a gap in which others worked, but may have held the lock. */
    uint32_t turn_count;
    bool has_leader;     /* an instance keeps the lock, instead of taking it for each job */
    int64_t handover_us; /* the last change of last_worker */
    /* --every if specified.  Otherwise the longest early gap in which nobody else worked, or 0. */
    int64_t solo_gap_us;
    uint8_t worker_at_fault; /* last_worker when the last fault began */
    bool is_disturbed;       /* nobody has kept the others out since the last fault or repair */

    /* The cadence, or how often work is printed, is learned during warm-up (before EVENT_READY).
     * It determines the idle timeout. */
    bool is_cadence_learned;
    uint32_t sampled_gap_count;
    uint32_t begin_count;
    int64_t last_begin_us;
    /* --every if specified.  Otherwise the longest gap, or time between two --begins lines, seen
     * while learning. */
    int64_t max_normal_gap_us;

    int64_t downtime_us, split_brain_us;
    int64_t longest_gap_us; /* of those that ended after the warm-up */
    int64_t busy_us;        /* with --begins: total time in which any instance worked */
    struct work_period longest_outage, last_outage; /* completed outages only */
    struct work_overlap overlap;                    /* the latest overlap */
    /* Summed length of the overlaps since the last fault, including `overlap`. */
    struct overlap_sum overlap_sum;
    struct work_interval {
        /* Bounds of this instance's latest uninterrupted period of work. */
        int64_t first_us, last_us;
        int64_t held_since_us; /* when the instance presumably acquired the lock */
        bool is_closed;        /* the next line begins a new interval */
        bool after_pause;
        bool is_offline;    /* as in struct work_line, for its last line */
        bool repeats_token; /* its last two lines have the same fencing token */
        bool is_in_batch;   /* no other instance printed between its last two lines */
        /* It cannot have taken the lock again since before the last line of another instance. */
        bool has_held;
        uint32_t token_hash;             /* of its last line; 0: none */
        uint32_t last_gap_us;            /* 0 after a fault, pause or restart */
        int64_t steady_cadence_since_us; /* consecutive gaps have been similar since this time */
    } interval[NODES_MAX];
};

struct work_instance {
    int64_t worked_us;       /* time of the last --works or --begins line */
    int64_t ended_us;        /* time of the last --ends line */
    int64_t first_packet_us; /* 0 if it has sent none */
    int64_t paused_us;
    int64_t resumed_us;
    /* Time of the last start.  If the program exited since then and is restarted, time of that
     * exit. */
    int64_t started_us;
    uint32_t exit_count;         /* exits that no fault caused */
    int64_t store_wait_since_us; /* start of a pending request to the lock store, or TIME_NEVER */
    struct work_period longest_store_wait; /* completed waits only */
};

struct work {
    /* The instances elect a leader among themselves, without a lock store. */
    bool nodes_elect_leader;
    bool has_reset_cadence; /* learning restarted after the first election */
    bool uses_begin_end;
    int64_t every_us;                   /* --every, or 0 */
    int64_t configured_idle_timeout_us; /* --set idle; if 0, the timeout is learned */
    int64_t ready_us;      /* time of EVENT_READY (the end of warm-up), or TIME_NEVER */
    int64_t last_fault_us; /* 0 before the first fault */
    int64_t disturbed_us;  /* the last fault or repair */
    /* Instances without a link to the store.  A caller that knows the links sets this. */
    struct node_set cut_off;
    struct pattern_groups groups;
    struct node_set running;
    struct work_instance instance[NODES_MAX];
    struct open_jobs open_jobs;
    uint32_t overlap_count;
    struct work_overlap longest_overlap; /* the earliest, if several are equally long */
    uint8_t lock_count;
    /* In order of first appearance in the output.  Locks beyond WORK_LOCKS_MAX are ignored. */
    struct work_lock lock[WORK_LOCKS_MAX];
};

void work_init(struct work *self, const struct trace_header *header);
/* Events of kind SYSTEM_EVENT_WORK must arrive in the order of their printed_us. */
void work_handle_event(struct work *self, const struct event *event);

/* Returns the index of the lock with this name, or lock_count if there is none yet. */
uint8_t work_find_lock(const struct work *self, const char *name);
/* Returns the idle timeout of a lock.  An instance that prints no work for longer has stopped
 * working. */
int64_t work_idle_timeout_us(const struct work *self, uint8_t lock_index);
/* Returns true if enough work was seen by now_us to know the cadence of every lock. */
bool work_cadence_is_known(const struct work *self, int64_t now_us);

/* Returns the instances working under a lock at now_us.  After a quick handover, the old holder is
 * included until the idle timeout expires, so two workers do not imply a split brain. */
struct node_set work_workers(const struct work *self, uint8_t lock_index, int64_t now_us);
/* Returns true if the options declare that the service runs discrete jobs: by --every, or by a
 * capture group `job`. */
static inline bool work_is_scheduled(const struct work *self) {
    return self->groups.has_job || self->every_us > 0;
}
/* Returns the instances with the role `leader` at now_us, which are those working under lock[0].
 * If the instances take turns, returns at most one.  Between two jobs, the instance that ran
 * the last job remains the leader until the idle timeout expires. */
struct node_set work_leaders(const struct work *self, int64_t now_us);
struct node_set work_all_workers(const struct work *self, int64_t now_us);
/* Returns the start of the instance's current work interval, or now_us if it has none.  An interval
 * counts as current for WORK_LAG_US after it seems to end, because lines arrive late. */
int64_t work_interval_start_us(const struct work *self, uint8_t node, int64_t now_us);
/* Returns the instance that printed the last work line, or NODE_NONE. */
uint8_t work_last_worker(const struct work *self);
/* Returns the instances whose work overlaps at now_us. */
struct node_set work_split_brain_nodes(const struct work *self, int64_t now_us);
/* Returns work_lock.overlap of a lock.  An ongoing overlap is extended to now_us. */
struct work_overlap work_overlap_at(const struct work *self, uint8_t lock_index, int64_t now_us);
/* Returns work_lock.overlap_sum of a lock.  An ongoing overlap is extended to now_us. */
struct overlap_sum work_overlap_sum_at(const struct work *self, uint8_t lock_index, int64_t now_us);

/* With several locks, downtime_us and split_brain_us are each the maximum over all locks. */
struct work_metrics {
    int64_t downtime_us, split_brain_us;
    /* last_outage is ongoing if is_down is set.  A length of 0 means no outage. */
    struct work_period longest_outage, last_outage;
    bool is_down;
    int64_t longest_gap_us; /* between --works lines since the warm-up; 0 with --begins */
    int64_t worked_us;      /* minimum of work_lock.last_us over all locks */
    int64_t down_at_us;     /* when downtime begins if no more work is done, or TIME_NEVER */
    struct work_overlap longest_overlap, last_overlap;
};
/* Returns the metrics up to now_us, which must not precede the last event. */
struct work_metrics work_metrics(const struct work *self, int64_t now_us);
/* Returns the metrics of one lock.  The longest overlap is not tracked per lock, so longest_overlap
 * is set to last_overlap. */
struct work_metrics work_metrics_of_lock(const struct work *self, uint8_t lock_index,
                                         int64_t now_us);

/* Returns true if the overlap is only the work that was in flight when the old holder was paused.
 * No lock can prevent that. */
static inline bool work_overlap_is_in_flight(const struct work_overlap *self) {
    return self->after_pause && self->length_us == 0;
}
/* Returns true if the instances take turns, so that their --works lines show neither an
 * overlap nor its absence. */
bool work_lock_is_undecided(const struct work *self, uint8_t lock_index);
/* Returns true if the work under a lock consists of discrete jobs with idle time between them.
 * Unlike work_is_scheduled(), also returns true if --begins and --ends lines showed such idle time
 * during warm-up, or if work_lock_is_undecided(). */
bool work_lock_is_intermittent(const struct work *self, uint8_t lock_index);
/* Returns true if the overlap shows that the service needs fencing tokens but has none. */
bool work_needs_fencing(const struct work *self, const struct work_overlap *overlap);
#define WORK_FENCING_ADVICE                                                                        \
    "No lock can stop work that is in flight: send a fencing token with each write, and let the "  \
    "resource reject old ones."
