/* Tracks the outages and the recovery of the application, the user's client program (--app) that
 * runs against a real system.
 *
 * The application is "served" whenever it reports a success.  Its successes before the first fault
 * form its baseline, with which later time windows are compared; see app_baseline.h and
 * assets/manual/applications.md.  Times are cluster time.
 *
 * Downtime is "quiet" if the application is merely slower, pauses or stops matching a pattern,
 * without errors, while the cluster is available.  It may do that by itself, so only a control
 * (struct app_control) can show that a fault is to blame.
 */
#pragma once

#include <stdint.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/state.h"
#include "core/trace/summary.h"
#include "systems/subject/trace/app_baseline.h"
#include "systems/subject/trace/app_connections.h"
#include "systems/subject/trace/app_jobs.h"
#include "systems/subject/trace/events.h"

#define APP_NAME "app" /* the application's $NODE, host name and log name */
#define APP_DEFAULT_LIMIT_US                                                                       \
    (120 * US_PER_S) /* default timeout for measuring the baseline, and for each recovery */
enum { APP_SPANS_MAX = 32 };

enum app_condition {
    APP_STARTING,
    APP_NO_BASELINE, /* too few successes for a baseline, so nothing is checked */
    APP_UNSTEADY,    /* slowed down before any fault, so nothing is checked */
    APP_CRASHED,     /* exited with an error before any fault, so nothing is checked */
    APP_RECOVERED,
    APP_RECOVERING, /* served, but not yet confirmed to be back at the baseline */
    APP_STOPPED,
    APP_DEGRADED,
};

/* The observations that may explain an outage. */
struct app_evidence {
    struct app_connection_history connections; /* during the outage so far */
    char error[APP_LINE_BYTES];                /* a recurring error line, or ""; untrusted */
    bool is_from_request;                      /* `error` comes from --request */
};

/* An outage lasts from a deviation from the baseline until the recovery.  The members were last
 * updated when the application was last stopped or degraded. */
struct app_outage {
    int64_t from_us, until_us;
    int64_t length_us;       /* excludes healthy periods in between */
    int64_t quiet_us;        /* the quiet part of length_us; 0 if there is a control */
    int64_t lag_us;          /* how long the cluster has been available since from_us */
    int64_t cluster_down_us; /* the cluster's longest outage in this period */
    bool is_quiet;           /* the latest downtime was added to quiet_us */
    bool is_overdue;         /* lag_us has reached app.recovery_limit_us */

    enum app_symptom symptom;
    uint32_t silent_signals;  /* bit set, for APP_SYMPTOM_SILENT */
    uint32_t gap_count;       /* gaps between successes that exceeded app_baseline_max_gap_us() */
    int64_t longest_gap_us;   /* excludes the gap that began the outage */
    struct app_window totals; /* counts since the first gap ended, or since the degradation began */
    struct app_evidence evidence;
};

/* Part of struct system_state.  All zero if the run has no application. */
struct app {
    bool is_present, has_jobs;
    uint8_t process_count, duplicate_processes; /* as in struct system_setup */
    int64_t recovery_limit_us;                  /* maximum time to recover after the cluster does */
    int64_t max_downtime_us;                    /* --max-downtime, or 0 */
    char works[PATTERN_BYTES];
    struct app_baseline baseline;
    struct app_control control;
    enum app_condition condition;

    /* Each of these forbids a pass.  So that the run can go on, its cause is then tolerated. */
    bool lacks_replies; /* successes without replies have lasted as long as an outage may */
    bool lacks_control; /* an outage was too long, but only with its quiet part */
    bool is_still_slow; /* the latest window needed that tolerance */
    uint32_t
        ended_signals; /* bit set of the patterns that are tolerated, or ended in the control */

    /* Last success of the application, and of the built-in clients. */
    int64_t served_us, cluster_served_us;
    int64_t signal_us[APP_SIGNALS]; /* last occurrence of each */
    int64_t resumed_us;             /* end of the gap that began the latest outage */
    int64_t error_us;               /* last failed request, failed exit or recurring error line */
    int64_t unanswered_us;          /* time with successes but no replies, since the recovery */
    int64_t longest_gap_us;         /* since the baseline, whether or not it was downtime */
    struct app_evidence evidence;   /* latest snapshot */
    struct node_set past_leaders;

    /* The current leaders, and those before the active fault.  A change restarts the
     * observation. */
    struct node_set leaders, leaders_before_fault;
    int64_t last_fault_us;  /* time of the last fault or repair, or 0 */
    int64_t disturbed_us;   /* when the cluster last changed, was unavailable or had a bad link */
    int64_t unavailable_us; /* when it was last unavailable */

    /* The observation that confirms a recovery.  It restarts after downtime, and whenever the
     * cluster changes. */
    struct app_window window; /* from_us is 0 until a success opens it */
    int64_t observed_since_us;
    double pace; /* the last window's share of the baseline's throughput if it was slow, else 1 */
    int good_points;               /* score of the latest consecutive windows near the baseline */
    int bad_count;                 /* number of consecutive windows below the baseline */
    struct app_window bad_windows; /* bad windows not yet counted as downtime */

    bool has_outage; /* `last` is ongoing */
    int64_t lag_us;
    struct app_window totals;
    struct app_outage last;
    /* The first overdue outage, or else the longest that fails, or else the longest. */
    struct app_outage worst;
    int64_t downtime_us, quiet_us;
    int64_t longest_quiet_us; /* in one outage */
    uint64_t outage_count, span_count;
    struct app_span {
        int64_t from_us, until_us;
    } recent_downtime[APP_SPANS_MAX]; /* ring buffer; see app_last_span() */

    struct app_jobs jobs;

    uint64_t exit_count;
    uint8_t exit_status, exit_source; /* these and exit_line describe the last exit */
    char exit_line[APP_LINE_BYTES];
};

/* Initializes the application's state, and raises the run's wait timeout to at least
 * recovery_limit_us. */
void app_init(struct state *state, const struct trace_header *header);
void app_handle_event(struct state *state, const struct event *event);
/* Implements measure_app() of struct subject_trace. */
struct app_summary app_measure(const struct state *state);

/* Returns true if there is a baseline to compare with. */
static inline bool app_is_checked(const struct app *self) {
    return self->condition >= APP_RECOVERED;
}
static inline bool app_is_down(const struct app *self) {
    return self->condition >= APP_STOPPED;
}
/* Returns true if a control could change the verdict or the downtime. */
bool app_needs_control(const struct app *self);
/* Returns the bit set of the --works patterns that have stopped matching. */
uint32_t app_ended_works(const struct app *self);
/* Returns true if a recovery requires the signal to occur again. */
bool app_expects_signal(const struct app *self, uint8_t signal);
/* Returns true if the outage, less its quiet part, exceeds the recovery limit or --max-downtime. */
bool app_outage_fails(const struct app *self, const struct app_outage *outage);
/* Returns true if the application is down, and not only quietly, although the cluster has
 * recovered, and app_outage_fails() holds for its worst outage. */
bool app_has_failed(const struct app *self);
/* Returns how long a wait for recovery can last. */
int64_t app_max_wait_us(const struct app *self);
/* Returns the deadline of a wait for recovery that began at from_us.  Returns TIME_DISTANT_PAST if
 * the application has recovered, has failed or cannot be checked. */
int64_t app_deadline_us(const struct app *self, int64_t from_us);
/* Returns true if the cluster recently acknowledged a write of the built-in clients.  Without
 * clients, returns true if it recently had a leader. */
bool app_cluster_is_available(const struct app *self, int64_t now_us);
/* Returns true if there is no point in waiting for the application any longer, because
 * app_deadline_us() has passed or the cluster is unavailable. */
bool app_has_settled(const struct app *self, int64_t from_us, int64_t now_us);

/* Returns the latest interval of downtime; all zero if there was none. */
struct app_span app_last_span(const struct app *self);
bool app_was_down(const struct app *self, int64_t from_us, int64_t until_us);

/* Returns "your application" if there is only one process, else a name such as "the second --app"
 * or "--request". */
struct short_text app_source_name(uint8_t process_count, uint8_t source);
/* Appends the name of a source, or a phrase such as "--works `order saved`". */
void app_append_signal_name(const struct app *self, uint8_t signal, struct text *out);
void app_describe_event(const struct event *event, struct text *out);
