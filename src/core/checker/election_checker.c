/* Combines safety_checker.c and liveness_checker.c to check the built-in election. */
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
#include "core/trace/cuts.h"
#include "core/trace/event.h"
#include "core/trace/property.h"
#include "core/trace/state.h"
#include "core/trace/state_faults.h"

static void election_before_event(struct monitor *monitor, const struct event *event) {
    if (!monitor_is_annotation(event))
        safety_checker_handle_event(&monitor->safety, event, &monitor->found);
}

static void election_after_event(struct monitor *monitor, const struct event *event) {
    /* Fast path: messages cannot affect the liveness checker while it is idle. */
    const bool is_message =
        event->kind == EVENT_SEND || event->kind == EVENT_DELIVER || event->kind == EVENT_DROP;
    const bool idle = is_message && event->t_us < monitor->liveness.idle_until_us;
    if (monitor->liveness.is_enabled && !idle && !monitor_is_annotation(event))
        liveness_checker_handle_event(monitor, event);
}

/* No liveness deadline can expire before idle_until_us. */
static void election_handle_time(struct monitor *monitor, int64_t now_us) {
    (void)now_us;
    if (monitor->liveness.is_enabled &&
        violations_check_deadline(&monitor->found, monitor->liveness.idle_until_us))
        liveness_checker_handle_time(monitor);
}

static struct timed_failure election_timed_failure(const struct monitor *monitor,
                                                   const struct event *violation) {
    if (violation->property != PROPERTY_RECOVERY)
        return TIMED_FAILURE_CERTAIN;
    return timed_failure_from_limit(monitor->liveness.bound_us, event_violation_start_us(violation),
                                    OVERDUE_OUTAGE);
}

static struct node_set election_viable_nodes(const struct monitor *monitor) {
    const struct state *state = &monitor->state;
    if (state->cluster.policy == QUORUM_NONE || state_quorum_is_pending(state))
        return state_running(state);

    const struct cuts cuts = state_effective_cuts(state);
    const struct node_set group = state_largest_group(state, &cuts, state_running(state));
    return state_is_quorum(state, group) ? group : SET_EMPTY;
}

/* Returns the recovery deadline if its timer started by planned_end_us, or TIME_DISTANT_PAST. */
static int64_t election_pending_until_us(const struct monitor *monitor, int64_t planned_end_us) {
    const struct liveness_checker *liveness = &monitor->liveness;
    const bool was_running = liveness->recovery_deadline_us != TIME_NEVER &&
                             liveness->recovery_deadline_us - liveness->bound_us <= planned_end_us;
    return was_running ? liveness->recovery_deadline_us : TIME_DISTANT_PAST;
}

/* Liveness cannot be checked without a quorum and valid timers.  Recovery is also unchecked if
 * there is no leader and persistent faults prevented a deadline from being set. */
static struct unchecked election_unchecked(const struct monitor *monitor, int64_t now_us) {
    const struct state *state = &monitor->state;
    const struct liveness_checker *liveness = &monitor->liveness;

    /* An agreed leader implies a met deadline, and a violation a missed one. */
    const bool had_deadline = liveness->recovery_deadline_us != TIME_NEVER ||
                              liveness->agreed_leader != NODE_NONE ||
                              state->violation_counts[PROPERTY_RECOVERY] > 0;

    struct unchecked out = { .custom = NULL };
    if (!liveness->is_enabled) {
        out.reason[PROPERTY_RECOVERY] =
            state->cluster.policy == QUORUM_NONE ? UNCHECKED_NO_QUORUM : UNCHECKED_TIMERS;
        out.reason[PROPERTY_STABILITY] = out.reason[PROPERTY_RECOVERY];
        out.reason[PROPERTY_FIRST_ELECTION] = out.reason[PROPERTY_STABILITY];
    } else if (!had_deadline && set_is_empty(state_availability(state, now_us).leaders)) {
        out.reason[PROPERTY_RECOVERY] = UNCHECKED_PERSISTENT_FAULT;
    }

    return out;
}

const struct subject_checker election_checker_ops = {
    .before_event = election_before_event,
    .after_event = election_after_event,
    .handle_time = election_handle_time,
    .timed_failure = election_timed_failure,
    .viable_nodes = election_viable_nodes,
    .pending_until_us = election_pending_until_us,
    .unchecked = election_unchecked,
};
