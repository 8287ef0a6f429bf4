/* Checks the properties of a run (PROPERTIES in trace/property.h), event by event.
 *
 * Every run and replay feeds its events to a monitor.  It numbers and counts them, folds
 * them into the state and passes them on, each violation right after the event that caused it,
 * or at the time at which its deadline passed.
 * Pure and fixed-size.  Times are cluster time in microseconds.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/checker/busy_checker.h"
#include "core/checker/common_checker.h"
#include "core/checker/liveness_checker.h"
#include "core/checker/program_checker.h"
#include "core/checker/safety_checker.h"
#include "core/checker/stability_checker.h"
#include "core/checker/unchecked.h"
#include "core/checker/violations.h"
#include "core/trace/command.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/state.h"
#include "core/trace/subject.h"

struct monitor {
    struct event_sink sink;        /* for engines: calls monitor_event() */
    struct event_sink *downstream; /* borrowed, or NULL; gets each event before `state` changes */

    /* Settings, to be changed after monitor_init().  Bit i is enum property i. */
    uint32_t checked_properties;  /* violations of other properties are dropped; default: all */
    uint32_t expected_violations; /* the scenario asks for their violation */
    struct node_set may_exit;     /* programs that may exit without breaking N1 (program) */
    bool strict_liveness;         /* missed liveness fails a run on threads, too */

    uint64_t seq;                 /* of the last event */
    struct trace_verdict verdict; /* always up to date */
    struct main_failure main_failure;
    bool is_failure_uncertain; /* something has failed, but a busy machine can explain all of it */
    struct busy_checker busy;
    bool has_expected_violation;
    bool has_error, error_is_exit; /* of the last EVENT_ERROR, */
    uint8_t error_node;            /* whose it was, */
    int64_t error_us;              /* and when */
    char warning[NOTE_BYTES];      /* see NOTE_WARNING */
    char gave_up[NOTE_BYTES];      /* the text of a NOTE_GAVE_UP, or "" */
    int64_t gave_up_us;            /* the time of that note */
    struct node_set damaged;       /* they may exit over their disks; the subject's judges set it */
    int64_t exempt_until_us; /* likewise: downtime until then does not count against its limit */
    PRIVATE_STORAGE(1024);   /* for the subject's judges */
    struct state state;      /* after all events so far */

    /* The rest belongs to the judges. */
    struct trace_header header;
    struct violations found;    /* for the current event */
    int64_t reported_outage_us; /* when the last reported outage began, or TIME_PAST */
    struct safety_checker safety;
    struct liveness_checker liveness;
    struct program_checker programs;
    struct stability_checker stability;
    struct channel_checker channel;
};

/* Prepares for a run.  The header is copied; `downstream` is borrowed, and may be NULL. */
void monitor_init(struct monitor *self, const struct trace_header *header,
                  struct event_sink *downstream);
/* The next event; it gets the next sequence number.  The same fact is reported only once. */
void monitor_event(struct monitor *self, const struct event *event);
/* Time has reached now_us without another event: checks the deadlines.  Returns the next time at
 * which one can be missed if nothing happens, or TIME_NEVER.  A violation has the same time
 * whenever it is found, so a caller that is in no hurry may ignore that. */
int64_t monitor_check_deadlines(struct monitor *self, int64_t now_us);
/* Adds a violation that the events alone do not show. */
void monitor_add_violation(struct monitor *self, const struct violation *violation);
/* An event that has been through a monitor before: counts and folds it, but passes nothing on.  Its
 * violations are in the trace already. */
void monitor_replay(struct monitor *self, const struct event *event);

/* How long a run must continue, without new commands, to decide what was open at planned_end_us:
 * two nodes have just begun to lead, say.  Ask again after each event.  TIME_PAST: nothing is open.
 */
int64_t monitor_pending_until_us(const struct monitor *self, int64_t planned_end_us);
/* Tells which properties could not be judged in a run that ends at now_us, and why. */
struct unchecked monitor_unchecked(const struct monitor *self, int64_t now_us);
/* Does this VIOLATION event fail the run?  Not if it was expected, nor if it is of the liveness of
 * the built-in election on threads, which depends on the machine's load.  strict_liveness makes
 * that fail, too. */
bool monitor_violation_fails_run(const struct monitor *self, const struct event *violation);
/* Explains what may be behind a failure, such as a misnamed role.  False: there is no hint. */
bool monitor_hint(const struct monitor *self, struct text *out);
/* Has any node sent a message with this type of the subject's own? */
bool monitor_has_sent(const struct monitor *self, const char *type);
/* Does the event only comment on the run?  It breaks nothing, but shows that time has passed. */
static inline bool monitor_is_annotation(const struct event *event) {
    return event->kind == EVENT_EXPECT || event->kind == EVENT_VIOLATION;
}
