/* The user's application beside a real system: when it was served, and what was seen of it when it
 * was not.  assets/manual/applications.md has the rules. */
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

#define APP_NAME "app" /* its $NODE, its host name, and the name of its log */
enum { APP_LINE_BYTES = 160, APP_OUTAGES_MAX = 32 };

/* How often it is served while all is well.  It begins all zero. */
struct app_rhythm {
    uint64_t count;
    int64_t first_us, last_us, longest_gap_us;
};

/* Takes a time at which it was served before the cluster counted as started. */
void app_rhythm_add(struct app_rhythm *self, int64_t served_us);
/* Returns the longest gap that is no outage.  given_us is --set idle, or 0. */
int64_t app_rhythm_idle_us(const struct app_rhythm *self, int64_t given_us);

/* What was seen during an outage. */
struct app_evidence {
    uint8_t awaited; /* the node on which a connection waits, or NODE_NONE */
    bool awaits_old_leader;
    char error[APP_LINE_BYTES]; /* a line that keeps coming, or "" */
    bool is_of_request;         /* that line is from --request */
};

struct app_outage {
    int64_t from_us, length_us;
    int64_t behind_us;       /* for how much of it the cluster has served */
    int64_t cluster_down_us; /* the cluster's own longest outage meanwhile */
    bool is_overdue;         /* behind_us has reached the limit; the evidence is of that moment */
    struct app_evidence evidence;
};

/* Part of the state; all zero without an application. */
struct app {
    bool exists;
    int64_t limit_us; /* how long it may stay behind the cluster */
    int64_t given_idle_us;
    struct app_rhythm rhythm;
    int64_t served_us, cluster_served_us; /* the last times */
    struct node_set have_led;

    bool is_down; /* `last` goes on */
    struct app_outage last;
    struct app_outage worst; /* the first that was overdue, or else the longest */
    int64_t downtime_us;
    uint64_t outage_count;
    struct app_span {
        int64_t from_us, until_us;
    } recent[APP_OUTAGES_MAX]; /* the latest outages, in no order */

    uint64_t exits;
    uint8_t exit_status; /* of the last exit, as are the words */
    char last_words[APP_LINE_BYTES];
};

void app_begin(struct state *state, const struct trace_header *header);
/* Folds any event into the application's part of the state, after the writes have taken it. */
void app_fold(struct state *state, const struct event *event);
/* See subject_trace.measure_app(). */
struct app_summary app_measure(const struct state *state);

/* Is it served, and has it been since t_us?  An answer that was under way then does not count. */
bool app_is_served_since(const struct app *self, int64_t t_us);
/* Does an outage go on that has passed the limit? */
bool app_is_overdue(const struct app *self);
/* Has the cluster served our own clients until just now, or without any had a leader? */
bool app_cluster_serves(const struct app *self, int64_t now_us);
/* Is it served since since_us, or overdue, or has the cluster stopped serving? */
bool app_has_settled(const struct app *self, int64_t since_us, int64_t now_us);
/* Does one of the recent outages have a part between these times? */
bool app_was_down(const struct app *self, int64_t from_us, int64_t until_us);

/* Describes a SYSTEM_EVENT_APP_SERVED, SYSTEM_EVENT_APP_UNSERVED or SYSTEM_EVENT_APP_EXIT. */
void app_describe_event(const struct event *event, struct text *out);
