/* How the built-in election is judged: by safety_checker.c and liveness_checker.c together. */
#include "core/checker/election_checker.h"

#include "core/base/node.h"
#include "core/base/time.h"
#include "core/election/quorum.h"
#include "core/checker/busy_checker.h"
#include "core/checker/liveness_checker.h"
#include "core/checker/safety_checker.h"
#include "core/checker/monitor.h"
#include "core/checker/subject_checker.h"
#include "core/checker/unchecked.h"
#include "core/checker/violations.h"
#include "core/trace/availability.h"
#include "core/trace/event.h"
#include "core/trace/property.h"
#include "core/trace/state.h"

static void election_before(struct monitor *monitor, const struct event *event) {
    if (!monitor_is_annotation(event))
        safety_checker_event(&monitor->safety, event, &monitor->found);
}

static void election_after(struct monitor *monitor, const struct event *event) {
    /* Most events are messages.  While the liveness judge is idle, they cannot concern it. */
    const bool is_message =
        event->kind == EVENT_SEND || event->kind == EVENT_DELIVER || event->kind == EVENT_DROP;
    const bool idle = is_message && event->t_us < monitor->liveness.idle_until_us;
    if (monitor->liveness.is_enabled && !idle && !monitor_is_annotation(event))
        liveness_checker_event(monitor, event);
}

/* Up to idle_until_us, none of the liveness judge's deadlines can have passed. */
static void election_time(struct monitor *monitor, int64_t now_us) {
    (void)now_us;
    if (monitor->liveness.is_enabled &&
        violations_is_overdue(&monitor->found, monitor->liveness.idle_until_us))
        liveness_checker_time(monitor);
}

static struct timed_failure election_span(const struct monitor *monitor,
                                          const struct event *violation) {
    if (violation->property != PROPERTY_RECOVERY)
        return TIMED_FAILURE_CERTAIN;
    return timed_failure_from_limit(monitor->liveness.bound_us, event_violated_us(violation),
                                    OVERDUE_OUTAGE);
}

/* Returns the deadline of L1 (recovery) if its time had begun by planned_end_us, so that a run that
 * was to end then can wait for it.  Otherwise returns TIME_PAST. */
static int64_t election_pending_until_us(const struct monitor *monitor, int64_t planned_end_us) {
    const struct liveness_checker *liveness = &monitor->liveness;
    const bool was_running = liveness->deadline_us != TIME_NEVER &&
                             liveness->deadline_us - liveness->bound_us <= planned_end_us;
    return was_running ? liveness->deadline_us : TIME_PAST;
}

/* Lists the properties of the built-in election that could not be judged by now_us.  Those of
 * liveness need a quorum and sound timers.  L1 (recovery) is also unjudged if nobody leads and
 * the faults that last have set it no deadline. */
static struct unchecked election_unchecked(const struct monitor *monitor, int64_t now_us) {
    const struct state *state = &monitor->state;
    const struct liveness_checker *liveness = &monitor->liveness;

    /* An agreed leader has met its deadline, and a violation has missed one. */
    const bool had_deadline = liveness->deadline_us != TIME_NEVER ||
                              liveness->agreed_leader != NODE_NONE ||
                              state->violation_counts[PROPERTY_RECOVERY] > 0;

    struct unchecked out = { .custom = NULL };
    if (!liveness->is_enabled) {
        out.reason[PROPERTY_RECOVERY] =
            state->elect.policy == QUORUM_NONE ? UNCHECKED_NO_QUORUM : UNCHECKED_TIMERS;
        out.reason[PROPERTY_STABILITY] = out.reason[PROPERTY_RECOVERY];
        out.reason[PROPERTY_FIRST_ELECTION] = out.reason[PROPERTY_STABILITY];
    } else if (!had_deadline && set_is_empty(state_availability(state, now_us).leaders)) {
        out.reason[PROPERTY_RECOVERY] = UNCHECKED_PERSISTENT_FAULT;
    }

    return out;
}

const struct subject_checker election_checker_ops = {
    .before = election_before,
    .after = election_after,
    .time = election_time,
    .span = election_span,
    .pending_until_us = election_pending_until_us,
    .unchecked = election_unchecked,
};
