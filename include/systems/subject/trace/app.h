/* The user's application beside a real system: its outages, and whether it has recovered.
 * assets/manual/applications.md has the rules.  Times are cluster time. */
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

#define APP_NAME "app"                /* its $NODE, its host name, and the name of its log */
#define APP_LIMIT_US (120 * US_PER_S) /* by default, for its baseline and for each recovery */
enum { APP_SPANS_MAX = 32 };

enum app_condition {
    APP_STARTING,
    APP_NO_BASELINE, /* it had too few samples, so nothing is checked */
    APP_UNSTEADY,    /* it has left its baseline before any fault; likewise */
    APP_RECOVERED,
    APP_RECOVERING, /* it is served, but has yet to show that it is back at its baseline */
    APP_STOPPED,
    APP_DEGRADED,
};

/* What was seen of the application at one moment. */
struct app_evidence {
    struct app_connection_history connections; /* in the outage so far */
    char error[APP_LINE_BYTES];                /* a line that keeps coming, or ""; untrusted */
    bool is_of_request;                        /* that line is from --request */
};

/* The time from a departure from the baseline to the recovery.  All is as of the last moment at
 * which the application was stopped or degraded. */
struct app_outage {
    int64_t from_us, until_us;
    int64_t length_us;       /* without the times between in which it did well */
    int64_t lag_us;          /* for how long the cluster has served since from_us */
    int64_t cluster_down_us; /* the cluster's own longest outage meanwhile */
    bool is_overdue;         /* lag_us has reached the limit */

    enum app_symptom symptom;
    uint8_t silent_source;    /* for APP_SYMPTOM_SILENT */
    uint32_t gaps;            /* that were too long */
    int64_t gap_us;           /* the longest after the first */
    struct app_window totals; /* since its first gap ended, or since it was degraded */
    struct app_evidence evidence;
};

/* Part of the state; all zero without an application. */
struct app {
    bool is_present, has_jobs;
    uint8_t processes;
    int64_t limit_us;        /* how long it may stay behind the cluster */
    int64_t max_downtime_us; /* or 0 */
    struct app_baseline baseline;
    enum app_condition condition;

    int64_t served_us, cluster_served_us; /* the last times */
    int64_t worked_us[APP_SOURCES];       /* likewise */
    struct app_evidence evidence;         /* the latest */
    struct node_set past_leaders;

    /* Each change of the cluster asks for new evidence. */
    struct node_set leaders, leaders_before_fault;
    int64_t faulted_us; /* the last command that began or ended a fault; 0: none */

    /* The evidence since then, or since the last downtime. */
    struct app_window window; /* from_us is 0 until a success opens it */
    int64_t observed_us;      /* since when */
    int good_points;          /* of the latest windows in a row that were near the baseline */
    int bad_count;            /* those that were not, … */
    struct app_window bad;    /* … as far as they are not yet downtime */

    bool has_outage; /* `last` goes on */
    int64_t lag_us;
    struct app_window totals;
    struct app_outage last;
    struct app_outage worst; /* the first that was overdue, or else the longest */
    int64_t downtime_us;
    uint64_t outage_count, span_count;
    struct app_span {
        int64_t from_us, until_us;
    } recent[APP_SPANS_MAX]; /* the latest intervals of downtime; see app_last_span() */

    struct app_jobs jobs;

    uint64_t exits;
    uint8_t exit_status, exit_source; /* of the last exit, as is its output */
    char exit_line[APP_LINE_BYTES];
};

void app_begin(struct state *state, const struct trace_header *header);
/* Folds any event into the application's part of the state, after the writes have taken it. */
void app_fold(struct state *state, const struct event *event);
/* See subject_trace.measure_app(). */
struct app_summary app_measure(const struct state *state);

/* Is there a baseline to compare it with? */
static inline bool app_is_checked(const struct app *self) {
    return self->condition >= APP_RECOVERED;
}
/* Is it stopped or degraded just now? */
static inline bool app_is_down(const struct app *self) {
    return self->condition >= APP_STOPPED;
}
/* Has this outage exceeded the limit or --max-downtime? */
bool app_outage_fails(const struct app *self, const struct app_outage *outage);
/* Is it down although the cluster is back, and has this outage or an earlier one failed the run? */
bool app_has_failed(const struct app *self);
/* Returns when a wait for its recovery that began at from_us gives up, or TIME_PAST if it has
 * recovered or failed, or cannot be checked. */
int64_t app_deadline_us(const struct app *self, int64_t from_us);
/* Has the cluster served our own clients until just now, or without any had a leader? */
bool app_cluster_serves(const struct app *self, int64_t now_us);
/* Has that deadline passed, or has the cluster stopped serving? */
bool app_has_settled(const struct app *self, int64_t from_us, int64_t now_us);

/* Returns the latest interval of downtime; all zero if there was none. */
struct app_span app_last_span(const struct app *self);
/* Does one of the recent intervals of downtime have a part between these times? */
bool app_was_down(const struct app *self, int64_t from_us, int64_t until_us);

/* Returns "your application" for its only process, else "the second --app" or "--request". */
struct short_text app_source_name(uint8_t processes, uint8_t source);
/* Describes one of the events SYSTEM_EVENT_APP_*. */
void app_describe_event(const struct event *event, struct text *out);
