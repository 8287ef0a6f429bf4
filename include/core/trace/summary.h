/* The four numbers of a run: failover time, downtime, split brain and lost writes.
 *
 * This is the only place to ask for them and their words.  campaign/results_json.c writes them
 * as JSON.  assets/manual/results.md explains them to users, and these are the exact rules.
 *
 * The failover time is that of the longest failover, as failovers.h defines it.  Where many lead
 * there is none.
 *
 * Downtime counts from the first election, or from when a real system is ready.
 * - With clients, it is the time in which no write is acknowledged that lasts, except for gaps of
 *   up to WRITES_GAP_US.  If one client belongs to no node, only its writes count.
 * - For a service, it is the time in which no copy works.
 * - Otherwise it is the time in which no leader can act (availability.h) and commit
 *   (state_can_commit()).
 *
 * Split brain is the time in which two nodes acted as the leader.
 * - With clients, both must have acknowledged writes.  A write whose leader the client cannot name
 *   counts for the node beside the client, but only once a partition separates two that claim to
 *   lead.  Where many lead, only those count that are partitioned from each other.
 * - For a real system without clients, it is not measured if two have claimed to lead.
 * - For a service, two copies must have worked at once.
 * - Otherwise both must have been able to act and commit.
 *
 * Lost writes were acknowledged, and a later read did not find them.  The number is 0 only if the
 * clients have read back after the last fault.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/trace/state.h"
#include "core/trace/subject.h"

#define SUMMARY_UNMEASURED INT64_C(-1) /* null in JSON */
/* How the cell of a failover that had not come begins, and how legends show and explain it. */
#define SUMMARY_MORE_THAN ">"
#define SUMMARY_PENDING_MARK SUMMARY_MORE_THAN "T"
#define SUMMARY_PENDING_LEGEND                                                                     \
    "A lower bound: no failover had succeeded when the fault or the run ended."
/* What is said of a downtime or a split brain that has not ended, and its mark in a cell. */
#define SUMMARY_ONGOING "still going on when the run ended"
#define SUMMARY_ONGOING_MARK "+"
#define SUMMARY_ONGOING_LEGEND "It was " SUMMARY_ONGOING "."

/* In the order in which they are always shown.  The first three are times. */
enum summary_metric {
    SUMMARY_FAILOVER,
    SUMMARY_DOWNTIME,
    SUMMARY_SPLIT_BRAIN,
    SUMMARY_LOST_WRITES,
    SUMMARY_METRIC_COUNT,
    SUMMARY_TIME_METRIC_COUNT = SUMMARY_LOST_WRITES
};

extern const struct summary_info {
    const char *name; /* "split brain" */
    const char *key;  /* in JSON: "split_brain_us" */
} summary_info[SUMMARY_METRIC_COUNT];

/* What became of the leadership.  It tells why a failover time is not measured. */
enum leadership_outcome {
    LEADERSHIP_UNKNOWN, /* "failover not measured" */
    LEADERSHIP_NEVER,   /* no leader was elected, or the cluster never became ready */
    LEADERSHIP_STAYED,  /* "no failover": the only leader that there was still leads */
    LEADERSHIP_VACANT,  /* "no new leader": the last leader is lost, and nobody has taken over */
    LEADERSHIP_MOVED,   /* there was a failover, and its new leader still leads */
    LEADERSHIP_SHARED,  /* "no failover": many lead, so none has to take over, and some are left */
};

/* How an application falls short of its baseline. */
enum app_symptom {
    APP_SYMPTOM_STOPPED, /* it is not served */
    APP_SYMPTOM_GAPS,    /* it is served, but stalls again and again */
    APP_SYMPTOM_SLOW,
    APP_SYMPTOM_ERRORS, /* too many requests fail */
    APP_SYMPTOM_SILENT, /* one of its processes no longer works */
};

struct app_metrics {
    double throughput; /* successes per second */
    double error_rate; /* of its requests, from 0 to 1 */
    int64_t longest_gap_us;
};

/* An application that uses the cluster.  It is all zero without one, or without its baseline. */
#define SUMMARY_APP_NAME "app downtime"
#define SUMMARY_APP_KEY "app_downtime_us"
struct app_summary {
    bool is_measured;
    bool is_ongoing, is_busy; /* as in struct summary */
    int64_t downtime_us;      /* the total */

    bool has_jobs;
    int64_t lost_jobs; /* may be SUMMARY_UNMEASURED */
    int64_t duplicate_jobs;

    /* Its worst outage. */
    int64_t worst_us;
    int64_t missed_limit_us; /* it was not back although the cluster served so long; else 0 */
    enum app_symptom symptom;
    uint8_t silent_source; /* see systems/subject/trace/app_baseline.h */
    struct app_metrics before, after;
};

/* How many scheduled jobs were finished more than once, and how many never. */
struct job_summary {
    bool applies;              /* the subject can have jobs; otherwise all is zero */
    int64_t repeated, skipped; /* each may be SUMMARY_UNMEASURED */
};

struct summary {
    /* Each of these four may be SUMMARY_UNMEASURED. */
    int64_t failover_us;    /* see `longest` in struct failovers */
    int64_t downtime_us;    /* the total */
    int64_t split_brain_us; /* the total */
    int64_t lost_writes;

    enum leadership_outcome leadership;
    bool has_many_leaders; /* then claim_overlap_us is for how long primaries were apart */
    bool counts_writes;    /* it is measured by writes, so that some can be lost */
    bool stores_nothing;   /* the writes are not kept, so lost_writes stays unmeasured */
    uint64_t acknowledged_writes;
    int64_t repeated_writes; /* carried out more than once; may be SUMMARY_UNMEASURED */
    uint64_t failovers;
    int64_t failover_due_us;      /* for how long the leader has been lost or struck; else 0 */
    struct outage longest_outage; /* the longest stretch of the downtime; length 0: none */
    const char *downtime_place;   /* a word for where it was measured, or NULL; static storage */
    int64_t claim_overlap_us;     /* for how long two nodes claimed to lead, acting or not */
    struct node_set split_nodes;  /* the nodes of a split brain */
    bool is_split_instantaneous;  /* S2 is violated or two led for an instant, yet the time is 0 */
    bool is_ongoing[SUMMARY_TIME_METRIC_COUNT]; /* an outage or a split brain has not ended; its
                                                   time may be 0 */
    bool is_lower_bound; /* of the downtime: only the repair by `survey` has ended the outage */

    struct app_summary app;
    struct job_summary jobs;

    /* A busy machine.  Log files do not tell of one. */
    bool has_load_data;
    bool machine_busy; /* waiting for a core can have changed a number or the verdict */
    bool
        is_busy[SUMMARY_TIME_METRIC_COUNT]; /* it can have lengthened this time, which is above 0 */
    int64_t cpu_wait_us;                    /* in the whole run, at most */

    const struct summary_source *source; /* what has measured it, or NULL */
    PRIVATE_STORAGE(240);                /* what else that has measured */
};

/* Returns a summary in which nothing is measured. */
struct summary summary_unmeasured(void);
/* Returns the numbers from the start of the run to now_us, which must not be before the state's
 * last event. */
struct summary summary_of(const struct state *state, int64_t now_us);

/* Likewise for the nodes with the role `store`.  Returns false, with nothing measured, if the
 * subject does not measure them, or the run has not started. */
bool summary_of_store(const struct state *state, int64_t now_us, struct summary *out);

/* For a source: the numbers of the leaders in `availability`, which is summed up to now_us. */
struct summary summary_from_source(const struct summary_source *source, const struct state *state,
                                   const struct availability *availability, int64_t now_us);
/* Returns the nodes that are in a split brain at now_us, or none.  Whatever calls two leaders a
 * split brain asks here: nodes that merely claim to lead are not in one. */
struct node_set summary_split_brain_at(const struct state *state, int64_t now_us);
/* Returns one of the four: microseconds, a count of writes, or SUMMARY_UNMEASURED. */
int64_t summary_value(const struct summary *self, enum summary_metric metric);

/* Returns a summary that has only a downtime, the application's, to be shown like any other. */
struct summary summary_of_app(const struct summary *self);

/* Is there no failover time because the leader has stayed, or because primaries are left? */
bool summary_needed_no_failover(const struct summary *self);

/* Did two nodes claim to lead for at least a second more than the split brain, which neither a
 * handover nor polling explains?  The numbers alone then look better than the run was. */
bool summary_has_excess_claims(const struct summary *self);

/* Returns claim_overlap_us if that is so in a cluster that should have one leader, or else 0. */
int64_t summary_stale_leader_us(const struct summary *self);

/* Can the downtime still rise?  It can until the writes are read back, because a write that turns
 * out to be lost counts as failed. */
bool summary_downtime_is_provisional(const struct summary *self);

/* ---- words ---- */

#define SUMMARY_BUSY_MARK "*" /* after a time that a busy machine can have changed */

/* Returns a time as the numbers show it: "2.5 s", "430 ms", "0.3 ms", "0 s". */
struct short_text summary_time(int64_t us);
/* Returns a number for a table's cell: "2.5 s", "8.9 to 11.1 s", "134", "0"; "none" for
 * a failover that was not needed, and ">12.0 s" for one that had not come by the end; "-" if it is
 * not measured.  A time may have SUMMARY_BUSY_MARK, and then SUMMARY_ONGOING_MARK. */
struct short_text summary_cell(const struct summary *self, enum summary_metric metric);
/* Writes a number with its name: "failover 2.5 s", "no failover", "no new leader", "no downtime",
 * "split brain not measured", "134 lost writes", "downtime 8.9 s*". */
void summary_describe_metric(const struct summary *self, enum summary_metric metric,
                             struct text *out);

enum summary_style {
    SUMMARY_ASCII = 1,     /* commas instead of middle dots */
    SUMMARY_WITH_LOST = 2, /* the lost writes too, if writes are counted */
    SUMMARY_SHORT = 4,     /* for narrow places: "failover 2.5s · down 3.3s · split 11.0s" */
};
/* Writes "failover 2.5 s · downtime 3.3 s · split brain 11.0 s", or "no leader was elected".
 * A provisional downtime is followed by "so far", and a time that has not ended by
 * SUMMARY_ONGOING.  `style` is a sum of enum summary_style. */
void summary_describe(const struct summary *self, unsigned style, struct text *out);
/* Writes "2 repeated jobs" and "no skipped job", or an application's lost and duplicate jobs, each
 * after `separator`, as far as they are measured. */
void summary_describe_jobs(const struct summary *self, const char *separator, struct text *out);
/* Writes "your application had 3.2 s of downtime", or that it had none or had not recovered, and
 * the jobs that it has lost or duplicated.  Requires self->is_measured. */
void summary_describe_app(const struct app_summary *self, struct text *out);
/* Writes "134 of 551 acknowledged writes lost", "none of 551 acknowledged writes lost" or "551
 * acknowledged writes, not read back".  Writes nothing without counts_writes. */
void summary_describe_writes(const struct summary *self, struct text *out);

/* Writes "the store: ", its three times, and its lost writes or "lost writes not checked". */
void summary_describe_store(const struct summary *self, unsigned style, struct text *out);

/* Writes "two nodes claimed to lead for 11.2 s", and if summary_has_excess_claims() why the split
 * brain is shorter.  Nothing if no two did. */
void summary_describe_claims(const struct summary *self, struct text *out);

/* Writes two sentences: how busy the machine was, and what to do.  Nothing without machine_busy. */
void summary_describe_busy(const struct summary *self, struct text *out);

/* ---- the intervals behind the numbers, for a timeline ---- */

struct summary_interval {
    enum summary_metric metric; /* downtime or split brain */
    int64_t from_us, until_us;
};

/* Finds the intervals while a state is folded.  They add up to the numbers of summary_of(), and
 * those of one number come in order.  Begin with zeroes and `put`. */
struct summary_intervals {
    void (*put)(struct summary_intervals *self, const struct summary_interval *interval);

    /* The rest is private to summary.c and to the source of the numbers. */
    int64_t now_us, downtime_us, split_brain_us;
    struct summary_interval open[SUMMARY_TIME_METRIC_COUNT];
    PRIVATE_STORAGE(10 * 1024);
};

/* Call this before each state_apply_event(), with the time of that event. */
void summary_intervals_advance(struct summary_intervals *self, const struct state *state,
                               int64_t t_us);
/* Call this once after the last event, with the time at which the run ended. */
void summary_intervals_end(struct summary_intervals *self, const struct state *state,
                           int64_t now_us);
/* For a source: adds downtime or split brain.  Stretches that touch become one interval. */
void summary_intervals_add(struct summary_intervals *self, enum summary_metric metric,
                           int64_t from_us, int64_t until_us);
