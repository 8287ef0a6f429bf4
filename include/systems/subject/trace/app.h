/* Tracks the outages and the recovery of the user's application on a real system.  See
 * assets/manual/applications.md.  Times are cluster time. */
#pragma once

#include <stdbool.h>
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

#define APP_NAME "app" /* its $NODE, host name and log name */
#define APP_DEFAULT_LIMIT_US                                                                       \
    (120 * US_PER_S) /* default timeout for the baseline and for each recovery */
enum { APP_SPANS_MAX = 32 };

enum app_condition {
    APP_STARTING,
    APP_NO_BASELINE, /* too few samples; nothing is checked */
    APP_UNSTEADY,    /* deviated from the baseline before any fault; nothing is checked */
    APP_RECOVERED,
    APP_RECOVERING, /* served, but not yet confirmed to be back at the baseline */
    APP_STOPPED,
    APP_DEGRADED,
};

/* A snapshot of the application's symptoms. */
struct app_evidence {
    struct app_connection_history connections; /* during the outage so far */
    char error[APP_LINE_BYTES];                /* a recurring error line, or ""; untrusted */
    bool is_from_request;                      /* `error` comes from --request */
};

/* The time from a deviation from the baseline to the recovery.  All members are as of the last time
 * the application was stopped or degraded. */
struct app_outage {
    int64_t from_us, until_us;
    int64_t length_us;       /* excludes healthy periods in between */
    int64_t lag_us;          /* how long the cluster has served since from_us */
    int64_t cluster_down_us; /* the cluster's longest outage in this period */
    bool is_overdue;         /* lag_us has reached the limit */

    enum app_symptom symptom;
    uint8_t silent_source;    /* for APP_SYMPTOM_SILENT */
    uint32_t gap_count;       /* number of excessive gaps */
    int64_t longest_gap_us;   /* longest gap after the first */
    struct app_window totals; /* since the first gap ended, or the degradation began */
    struct app_evidence evidence;
};

/* Part of the state; all zero without an application. */
struct app {
    bool is_present, has_jobs;
    uint8_t process_count;
    int64_t recovery_limit_us; /* maximum time to recover after the cluster does */
    int64_t max_downtime_us;   /* or 0 */
    struct app_baseline baseline;
    enum app_condition condition;

    int64_t served_us, cluster_served_us;  /* time of the last success */
    int64_t source_served_us[APP_SOURCES]; /* last success of each source */
    struct app_evidence evidence;          /* latest snapshot */
    struct node_set past_leaders;

    /* Each change in the cluster restarts the observation. */
    struct node_set leaders, leaders_before_fault;
    int64_t last_fault_us; /* last fault or repair; 0: none */

    /* Observations since the last change or downtime. */
    struct app_window window;      /* from_us is 0 until a success opens it */
    int64_t observed_since_us;     /* start of the observation */
    int good_points;               /* score of the latest consecutive windows near the baseline */
    int bad_count;                 /* number of consecutive bad windows */
    struct app_window bad_windows; /* bad windows not yet counted as downtime */

    bool has_outage; /* `last` is ongoing */
    int64_t lag_us;
    struct app_window totals;
    struct app_outage last;
    struct app_outage worst; /* the first overdue outage, or else the longest */
    int64_t downtime_us;
    uint64_t outage_count, span_count;
    struct app_span {
        int64_t from_us, until_us;
    } recent_downtime[APP_SPANS_MAX]; /* latest downtime intervals; see app_last_span() */

    struct app_jobs jobs;

    uint64_t exit_count;
    uint8_t exit_status, exit_source; /* these and exit_line describe the last exit */
    char exit_line[APP_LINE_BYTES];
};

/* Initializes the application's state, and raises the run's wait timeout to the recovery limit. */
void app_init(struct state *state, const struct trace_header *header);
/* Applies an event to the application's state.  Call after writes_handle_event(). */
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
/* Returns true if the outage exceeds the recovery limit or --max-downtime. */
bool app_outage_fails(const struct app *self, const struct app_outage *outage);
/* Returns true if the application is down although the cluster has recovered, and some outage has
 * failed the run. */
bool app_has_failed(const struct app *self);
/* Returns the deadline of a wait for recovery that began at from_us, or TIME_DISTANT_PAST if the
 * application has recovered, has failed or cannot be checked. */
int64_t app_deadline_us(const struct app *self, int64_t from_us);
/* Returns true if the cluster has recently served the built-in clients or, without clients, had a
 * leader. */
bool app_cluster_is_available(const struct app *self, int64_t now_us);
/* Returns true if app_deadline_us() has passed or the cluster has stopped serving. */
bool app_has_settled(const struct app *self, int64_t from_us, int64_t now_us);

/* Returns the latest interval of downtime; all zero if there was none. */
struct app_span app_last_span(const struct app *self);
/* Returns true if a recent downtime interval overlaps (from_us, until_us). */
bool app_was_down(const struct app *self, int64_t from_us, int64_t until_us);

/* Returns "your application" if there is only one process, else a name such as "the second --app"
 * or "--request". */
struct short_text app_source_name(uint8_t process_count, uint8_t source);
/* Describes one of the events SYSTEM_EVENT_APP_*. */
void app_describe_event(const struct event *event, struct text *out);
