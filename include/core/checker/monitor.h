/* The monitor checks the properties of a run (PROPERTIES in trace/property.h), event by event.
 *
 * Every run and replay feeds its events to a monitor, which numbers and counts them, applies them
 * to the state and forwards them.  A violation is emitted right after the event that caused it, or
 * at the time its deadline expired.  The monitor does no I/O and has a fixed size.  Times are
 * cluster time in microseconds.
 */
#pragma once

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
    struct event_sink sink; /* for engines: calls monitor_handle_event() */
    /* Receives each event before `state` changes.  Borrowed; may be NULL. */
    struct event_sink *downstream;

    /* Settings, which the caller may change after monitor_init().  In the two masks, bit i is enum
     * property i. */
    uint32_t checked_properties;  /* violations of other properties are dropped; default: all */
    uint32_t expected_violations; /* properties that the scenario expects to be violated */
    struct node_set may_exit; /* nodes that may exit without violating the node protocol property */
    bool strict_liveness;     /* liveness violations also fail a run on the threads engine */

    uint64_t seq;                 /* sequence number of the last event */
    struct trace_verdict verdict; /* always up to date */
    struct ranked_failure main_failure;
    bool is_failure_uncertain; /* machine load can explain every failure so far */
    struct busy_checker busy;
    /* Set by the subject's checker: whether any fault so far has found its process. */
    enum { FAULTS_NONE, FAULTS_ALL_MISSED, FAULTS_INJECTED } faults;
    bool has_expected_violation;
    bool has_error, error_is_exit; /* error_* describe the last EVENT_ERROR */
    uint8_t error_node;
    int64_t error_us;
    char warning[NOTE_BYTES];        /* see NOTE_WARNING */
    char gave_up_reason[NOTE_BYTES]; /* the text of a NOTE_GAVE_UP, or "" */
    int64_t gave_up_us;              /* the time of that note */
    /* Nodes that may exit because of disk damage.  Set by the subject's checker
     * (subject_checker.h). */
    struct node_set disk_damaged;
    /* Downtime before this time is not counted.  Set by the subject's checker. */
    int64_t exempt_until_us;
    PRIVATE_STORAGE(1024); /* for the subject's checker */
    struct state state;    /* after all events so far */

    /* Private to the checkers. */
    struct trace_header header;
    struct violations found;    /* for the current event */
    int64_t reported_outage_us; /* when the last reported outage began, or TIME_DISTANT_PAST */
    struct safety_checker safety;
    struct liveness_checker liveness;
    struct program_checker programs;
    struct stability_checker stability;
    struct channel_checker channel;
};

/* Initializes the monitor.  The header is copied; `downstream` is borrowed and may be NULL. */
void monitor_init(struct monitor *self, const struct trace_header *header,
                  struct event_sink *downstream);
/* Processes the next event and assigns its sequence number.  Each violation is reported once. */
void monitor_handle_event(struct monitor *self, const struct event *event);
/* Checks the deadlines up to now_us.  Returns the next deadline, or TIME_NEVER.  A violation's
 * timestamp does not depend on when it is detected, so callers may ignore the result. */
int64_t monitor_check_deadlines(struct monitor *self, int64_t now_us);
/* Adds a violation that cannot be derived from the events. */
void monitor_add_violation(struct monitor *self, const struct violation *violation);
/* Counts and applies a recorded event, but forwards nothing: its violations are already in the
 * trace. */
void monitor_replay_event(struct monitor *self, const struct event *event);

/* Returns the time until which a run must continue, without new commands, to decide the checks
 * pending at planned_end_us.  An example is a leader overlap that has just begun.  Returns
 * TIME_DISTANT_PAST if no check is pending.  Call it again after each event. */
int64_t monitor_pending_until_us(const struct monitor *self, int64_t planned_end_us);
/* Returns the properties that could not be checked in a run ending at now_us, with the reasons. */
struct unchecked monitor_unchecked(const struct monitor *self, int64_t now_us);
/* Returns true if this EVENT_VIOLATION fails the run.  An expected violation does not.  On the
 * threads engine, a liveness violation of the built-in election depends on machine load, so it
 * fails the run only if strict_liveness or an explicit recovery limit is set. */
bool monitor_violation_fails_run(const struct monitor *self, const struct event *violation);
/* Returns the nodes that the faults leave able to lead or to follow a leader.  If there are none,
 * as without a majority, no amount of CPU or time can end an outage. */
struct node_set monitor_viable_nodes(const struct monitor *self);
/* Writes a likely cause of a failure, such as a misnamed role.  Returns false if there is no
 * hint. */
bool monitor_hint(const struct monitor *self, struct text *out);
/* Returns true if any node has sent a message whose message_type is `type`. */
bool monitor_has_sent(const struct monitor *self, const char *type);
/* Returns true for events that only annotate the run.  They violate nothing, but do advance
 * time. */
static inline bool monitor_is_annotation(const struct event *event) {
    return event->kind == EVENT_EXPECT || event->kind == EVENT_VIOLATION;
}
