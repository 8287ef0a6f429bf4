/* The metrics of a run: failover time, downtime, split brain and lost writes.
 *
 * All code gets their values and text from here.  campaign/results_json.c writes them as JSON, and
 * assets/manual/results.md explains them to users.  The exact definitions follow.
 *
 * Failover time is the length of the longest failover (failovers.h).  Multi-primary systems have
 * none.
 *
 * Downtime counts from the first election, or from when a real system is ready.
 * - With clients, it is the time in which no surviving write is acknowledged, ignoring gaps of up
 *   to WRITES_GAP_US.  If one client runs outside the cluster, only its writes count.
 * - For a service, it is the time in which no instance works.
 * - Otherwise it is the time in which no leader can act (availability.h) and commit
 *   (state_can_commit()).
 *
 * Split brain is the time in which two nodes acted as the leader.
 * - With clients, both must have acknowledged writes.  A write whose leader the client cannot name
 *   counts for the client's node, but only once a partition separates two nodes that claim to lead.
 *   Multiple primaries count only if they are partitioned from each other.
 * - For a real system without clients, it is unmeasured if two nodes have claimed to lead.
 * - For a service, two instances must have worked concurrently.
 * - Otherwise both must have been able to act and commit.
 *
 * Lost writes were acknowledged, but missing from a later read.  The count is 0 only if the clients
 * have read back after the last fault.
 */
#pragma once

#include <stdint.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/trace/state.h"
#include "core/trace/subject.h"

#define SUMMARY_UNMEASURED INT64_C(-1) /* null in JSON */
/* Table cell prefix and legend for a failover that is still pending. */
#define SUMMARY_MORE_THAN ">"
#define SUMMARY_PENDING_MARK SUMMARY_MORE_THAN "T"
#define SUMMARY_PENDING_LEGEND                                                                     \
    "A lower bound: no failover had succeeded when the fault or the run ended."
/* The same for a downtime that the output cannot resolve. */
#define SUMMARY_LESS_THAN "<"
#define SUMMARY_UNRESOLVED_MARK SUMMARY_LESS_THAN "T"
#define SUMMARY_UNRESOLVED_LEGEND "No outage was seen, but the output had gaps of up to T."
/* Text, cell mark and legend for downtime or split brain that has not ended. */
#define SUMMARY_ONGOING "ongoing when the run ended"
#define SUMMARY_ONGOING_MARK "+"
#define SUMMARY_ONGOING_LEGEND "It was " SUMMARY_ONGOING "."

/* In display order.  The first three are times. */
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

/* What became of the leader by the end of the run.  Explains an unmeasured failover time. */
enum leadership_outcome {
    LEADERSHIP_UNKNOWN,     /* "failover not measured" */
    LEADERSHIP_NEVER,       /* no leader was elected, or the cluster never became ready */
    LEADERSHIP_UNCHANGED,   /* "no failover": the first leader still leads */
    LEADERSHIP_VACANT,      /* "no new leader": the last leader is lost and has no successor */
    LEADERSHIP_FAILED_OVER, /* there was a failover, and its new leader still leads */
    LEADERSHIP_SHARED,      /* "no failover": multi-primary, with primaries left */
};

/* How the user's application (--app) falls short of its baseline, its behaviour before the first
 * fault. */
enum app_symptom {
    APP_SYMPTOM_STOPPED, /* not served at all */
    APP_SYMPTOM_GAPS,    /* served, but with repeated gaps */
    APP_SYMPTOM_SLOW,
    APP_SYMPTOM_ERRORS, /* too many requests fail */
    APP_SYMPTOM_SILENT, /* a process or a --works pattern no longer succeeds */
};

struct app_metrics {
    double throughput; /* successes per second */
    double error_rate; /* of its requests, from 0 to 1 */
    int64_t longest_gap_us;
};

/* The user's application (--app), a client of the cluster.  struct app_summary is all zero if there
 * is no application or no baseline. */
#define SUMMARY_APP_NAME "app downtime"
#define SUMMARY_APP_KEY "app_downtime_us"
struct app_summary {
    bool is_measured;
    bool is_ongoing, is_busy, is_lower_bound, is_upper_bound; /* as in struct summary */
    int64_t downtime_us;                                      /* the total */
    int64_t waited_us;                                        /* as in struct summary */
    double control_throughput; /* in a run without the fault, or 0 if there was none */

    bool has_jobs;
    int64_t lost_jobs; /* may be SUMMARY_UNMEASURED */
    int64_t duplicate_jobs;

    /* The rest describes the application's worst outage. */
    int64_t worst_outage_us;
    /* The recovery limit that the application missed while the cluster was available, or 0. */
    int64_t missed_limit_us;
    enum app_symptom symptom;
    /* APP_SYMPTOM_SILENT: which source, if any (see systems/subject/trace/app_baseline.h), and
     * which pattern, or "". */
    uint8_t silent_source;
    char silent_pattern[56];
    struct app_metrics before, after;
};

/* Returns the downtime that was observed, which is 0 if downtime_us is only an upper bound. */
static inline int64_t summary_app_observed_us(const struct app_summary *self) {
    return self->is_upper_bound ? 0 : self->downtime_us;
}

/* How many scheduled jobs finished more than once, or never. */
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
    bool is_multi_primary; /* if set, claim_overlap_us is how long primaries were partitioned */
    bool counts_writes;    /* measured by client writes, which can be lost */
    bool stores_nothing;   /* writes are not stored, so lost_writes is unmeasured */
    uint64_t acknowledged_writes;
    int64_t repeated_writes; /* applied more than once; may be SUMMARY_UNMEASURED */
    uint64_t failover_count;
    int64_t failover_pending_us;       /* how long a failover has been pending, or 0 */
    struct outage longest_outage;      /* length 0: none */
    const char *downtime_place;        /* where downtime was measured, or NULL; static */
    int64_t claim_overlap_us;          /* how long two nodes claimed to lead, acting or not */
    struct node_set split_brain_nodes; /* the nodes of a split brain */
    /* There was a split brain, but it has no measurable length, so split_brain_us is 0.  For
     * example, B became leader in the same microsecond in which A stepped down, but just before. */
    bool is_split_instantaneous;
    /* The metric had not ended with the run; its value may still be 0. */
    bool is_ongoing[SUMMARY_TIME_METRIC_COUNT];
    bool is_longest_outage_ongoing;
    /* downtime_us is a lower bound, because the outage ended only when `survey` repaired the
     * fault. */
    bool is_lower_bound;
    /* downtime_us is an upper bound: no outage was seen, but one could hide between two lines of
     * output.  For example, an application that prints a line every 5 s cannot show an outage of 2
     * s. */
    bool is_upper_bound;

    struct app_summary app;
    struct job_summary jobs;

    /* Machine load; unavailable for log files. */
    bool has_load_data;
    bool machine_busy; /* CPU waits may have changed a metric or the verdict */
    bool is_busy[SUMMARY_TIME_METRIC_COUNT]; /* CPU waits may have lengthened this nonzero time */
    int64_t waited_us[SUMMARY_TIME_METRIC_COUNT]; /* how much of each time they can explain */
    int64_t cpu_wait_us;                          /* upper bound for the whole run */

    /* How the metrics were measured (summary_source.h), or NULL. */
    const struct summary_source *source;
    PRIVATE_STORAGE(240); /* further measurements of the source */
};

struct summary summary_unmeasured(void);
/* Returns the metrics from the start of the run to now_us, which must not precede the state's last
 * event. */
struct summary summary_of(const struct state *state, int64_t now_us);

/* Like summary_of(), for the lock store (the nodes with the role `store`).  Returns false,
 * with nothing measured, if the subject does not measure the lock store or the run has not
 * started. */
bool summary_of_store(const struct state *state, int64_t now_us, struct summary *out);

/* For a struct summary_source: computes the metrics from `availability`, which covers the time up
 * to now_us. */
struct summary summary_from_source(const struct summary_source *source, const struct state *state,
                                   const struct availability *availability, int64_t now_us);
/* Returns the nodes in a split brain at now_us, or the empty set.  Use this before calling two
 * leaders a split brain: merely claiming to lead is not enough. */
struct node_set summary_split_brain_at(const struct state *state, int64_t now_us);
/* Returns a metric: microseconds, a count of writes, or SUMMARY_UNMEASURED. */
int64_t summary_value(const struct summary *self, enum summary_metric metric);

/* Returns a summary that holds only the application's downtime, for display. */
struct summary summary_of_app(const struct summary *self);

/* Returns true if there is no failover time because the leader stayed or other primaries remain. */
bool summary_needed_no_failover(const struct summary *self);

/* Returns true if claim_overlap_us exceeds split_brain_us by at least a second, which neither a
 * handover nor polling explains.  The metrics alone then understate the problem. */
bool summary_has_excess_claims(const struct summary *self);

/* Returns claim_overlap_us if summary_has_excess_claims() holds in a single-leader cluster,
 * otherwise 0. */
int64_t summary_stale_leader_us(const struct summary *self);

/* Returns true until the writes are read back.  Downtime can still grow until then, because a lost
 * write counts as failed. */
bool summary_downtime_is_provisional(const struct summary *self);

/* ---- formatting ---- */

#define SUMMARY_BUSY_MARK "*" /* follows a time that machine load may have changed */

/* Formats a time metric: "2.5 s", "430 ms", "0.3 ms", "0 s". */
struct short_text summary_time(int64_t us);
/* Formats the length of the longest outage: "2.5 s", or "at least 2.5 s" if it has not ended. */
struct short_text summary_longest_outage(const struct summary *self);
/* Formats a metric for a table cell: "2.5 s", "134", "0", or "-" if unmeasured.  A failover is
 * "none" if it was not needed, and ">12.0 s" if it is still pending.  A time may be followed by
 * SUMMARY_BUSY_MARK and SUMMARY_ONGOING_MARK. */
struct short_text summary_cell(const struct summary *self, enum summary_metric metric);
/* Writes a metric with its name: "failover 2.5 s", "no failover", "no new leader", "no downtime",
 * "split brain not measured", "134 lost writes", "downtime 8.9 s*". */
void summary_describe_metric(const struct summary *self, enum summary_metric metric,
                             struct text *out);

enum summary_style {
    SUMMARY_ASCII = 1,     /* commas instead of middle dots */
    SUMMARY_WITH_LOST = 2, /* include lost writes, if writes are counted */
    SUMMARY_SHORT = 4,     /* compact: "failover 2.5s · down 3.3s · split 11.0s" */
};
/* Writes "failover 2.5 s · downtime 3.3 s · split brain 11.0 s", or "no leader was elected".  A
 * provisional downtime is followed by "so far", and an ongoing time by SUMMARY_ONGOING.  `style` is
 * a bitmask of enum summary_style. */
void summary_describe(const struct summary *self, unsigned style, struct text *out);
/* Writes the measured job counts, such as "2 repeated jobs" and "no skipped job", each after
 * `separator` unless *out is empty. */
void summary_describe_jobs(const struct summary *self, const char *separator, struct text *out);
/* Writes "your application had 3.2 s of downtime" or similar, and any lost or duplicate jobs.
 * Requires self->is_measured. */
void summary_describe_app(const struct app_summary *self, struct text *out);
/* Writes "134 of 551 acknowledged writes lost", "none of 551 acknowledged writes lost" or "551
 * acknowledged writes, not read back".  Writes nothing without counts_writes. */
void summary_describe_writes(const struct summary *self, struct text *out);

/* Writes "the store: ", its three times, and its lost writes or "lost writes not checked". */
void summary_describe_store(const struct summary *self, unsigned style, struct text *out);

/* Writes "two nodes claimed to lead for 11.2 s", or nothing if they never did.  If
 * summary_has_excess_claims(), adds why the split brain is shorter. */
void summary_describe_claims(const struct summary *self, struct text *out);

/* If machine_busy is set, writes how busy the machine was and what to do about it. */
void summary_describe_busy(const struct summary *self, struct text *out);

/* ---- intervals, for a timeline ---- */

struct summary_interval {
    enum summary_metric metric; /* downtime or split brain */
    int64_t from_us, until_us;
};

/* Collects intervals while events are applied to a state.  They add up to the metrics of
 * summary_of(), and arrive in order for each metric.  Zero-initialize it and set `put`. */
struct summary_intervals {
    void (*put)(struct summary_intervals *self, const struct summary_interval *interval);

    /* Private to summary.c and the summary source. */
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
/* For a struct summary_source: adds downtime or split brain.  Adjacent intervals are merged. */
void summary_intervals_add(struct summary_intervals *self, enum summary_metric metric,
                           int64_t from_us, int64_t until_us);
