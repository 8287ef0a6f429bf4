/* Checks the properties of a run (PROPERTIES in trace/property.h), event by event.
 *
 * Every run, sweep and replay feeds its events to a monitor.  It numbers and counts them, folds
 * them into the state and passes them on, each violation right after the event that caused it,
 * or at the time at which its deadline passed.
 * Pure and fixed-size.  Times are cluster time in microseconds.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "base/node.h"
#include "base/text.h"
#include "judge/idle_faults.h"
#include "judge/judge_busy.h"
#include "judge/judge_common.h"
#include "judge/judge_liveness.h"
#include "judge/judge_programs.h"
#include "judge/judge_safety.h"
#include "judge/judge_stability.h"
#include "judge/judge_work.h"
#include "judge/unjudged.h"
#include "judge/violations.h"
#include "trace/command.h"
#include "trace/event.h"
#include "trace/header.h"
#include "trace/stale.h"
#include "trace/state.h"

struct monitor {
    struct event_sink sink; /* for engines: calls monitor_event() */
    struct event_sink *to;  /* borrowed, or NULL; gets each event before `state` changes */

    /* Settings, to be changed after monitor_init().  Bit i is enum property i. */
    uint32_t judged;         /* violations of other properties are dropped; default: all */
    uint32_t expected;       /* the scenario asks for their violation */
    struct node_set may_end; /* programs that may exit without breaking N1 (program) */
    bool strict_liveness;    /* missed liveness fails a run on threads, too */
    bool unnumbered;         /* `to` does not need event.seq: saves a copy of each event */

    uint64_t seq;                 /* of the last event */
    struct trace_verdict verdict; /* always up to date */
    struct main_failure main_failure;
    bool is_in_doubt; /* something has failed, but a busy machine can explain all of it */
    struct judge_busy busy;
    struct judge_work work;
    struct idle_faults idle_faults;
    bool has_expected_violation;
    bool has_error, error_ended; /* of the last EVENT_ERROR, */
    uint8_t error_node;          /* whose it was, */
    int64_t error_us;            /* and when */
    char warning[NOTE_BYTES];    /* see NOTE_WARNING */
    char gave_up[NOTE_BYTES];    /* the text of a NOTE_GAVE_UP, or "" */
    int64_t gave_up_us;          /* the time of that note */
    struct state state;          /* after all events so far */

    /* The rest belongs to the judges. */
    struct trace_header header;
    struct violations found;        /* for the current event */
    int64_t reported_outage_us;     /* when the last reported outage began, or TIME_PAST */
    uint64_t may_lose;              /* lost writes that are allowed, or have been reported */
    struct stale_stretch too_stale; /* the longest over `max-stale` since the last READ; or zero */
    int64_t reported_stale_us;      /* when the last such stretch that was reported began */
    struct judge_safety safety;
    struct judge_liveness liveness;
    struct judge_programs programs;
    struct judge_stability stability;
    struct judge_channel channel;
};

/* Prepares for a run.  The header is copied; `to` is borrowed, and may be NULL. */
void monitor_init(struct monitor *self, const struct trace_header *header, struct event_sink *to);
/* The next event; it gets the next sequence number.  The same fact is reported only once. */
void monitor_event(struct monitor *self, const struct event *event);
/* Time has reached now_us without another event: checks the deadlines.  Returns the next time at
 * which one can be missed if nothing happens, or TIME_NEVER.  A violation has the same time
 * whenever it is found, so a caller that is in no hurry may ignore that. */
int64_t monitor_time(struct monitor *self, int64_t now_us);
/* Adds a violation that the events alone do not show. */
void monitor_violation(struct monitor *self, const struct violation *violation);
/* An event that has been through a monitor before: counts and folds it, but passes nothing on.  Its
 * violations are in the trace already. */
void monitor_replay(struct monitor *self, const struct event *event);

/* How long a run must continue, without new commands, to decide what was open at asked_us: two
 * nodes have just begun to lead, say.  Ask again after each event.  TIME_PAST: nothing is open. */
int64_t monitor_open_us(const struct monitor *self, int64_t asked_us);
/* Tells which properties could not be judged in a run that ends at now_us, and why. */
struct unjudged monitor_unjudged(const struct monitor *self, int64_t now_us);
/* Does this VIOLATION event fail the run?  Not if it was expected, nor if it is of the liveness of
 * the built-in election on threads, which depends on the machine's load.  strict_liveness makes
 * that fail, too. */
bool monitor_fails(const struct monitor *self, const struct event *violation);
/* Explains why no program seems to lead: --leader-sends is missing or wrong, or a role is
 * misnamed.  For a real system, repeats the last warning.  False: there is no hint. */
bool monitor_hint(const struct monitor *self, struct text *out);
