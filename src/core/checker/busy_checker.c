/* Separates certain failures from those that machine load can explain.
 *
 * Lost writes, crashes and safety violations are always certain.  So is an outage for which the
 * faults have left no majority.  Another missed time limit is uncertain if
 * busy_explains_overrun() it, so this module tracks the length of the overrun.  An EVENT_BUSY
 * arrives after the delay that it reports, so the classification can change until the run ends.  It
 * depends only on events, so rechecking a trace gives the same result.
 */
#include "core/checker/busy_checker.h"

#include <string.h>

#include "core/base/node.h"
#include "core/base/time.h"
#include "core/checker/monitor.h"
#include "core/checker/subject_checker.h"
#include "core/trace/availability.h"
#include "core/trace/busy.h"
#include "core/trace/command.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/property.h"
#include "core/trace/state.h"
#include "core/trace/summary.h"
#include "core/trace/summary_source.h"

/* Longest delay that may still be awaiting its EVENT_BUSY. */
#define UNREPORTED_WAIT_US (500 * US_PER_MS)

/* A leader that keeps acting for this long beyond the limit has had a CPU to notice its
 * successor. */
#define SPLIT_BRAIN_OVERRUN_MAX_US (5 * US_PER_S)

/* ---- timing-dependent failures ---- */

struct timed_failure timed_failure_from_limit(int64_t limit_us, int64_t until_us,
                                              enum overdue_kind overdue) {
    return (struct timed_failure){ .missed_limit = { .from_us = time_minus(until_us, limit_us),
                                                     .until_us = until_us },
                                   .overdue = overdue };
}

/* Returns the interval on which a violation depends; it is empty if the violation is certain. */
static struct timed_failure timed_failure_from_violation(const struct monitor *monitor,
                                                         const struct event *event) {
    const struct subject_checker *checker = subject_checker_of(monitor->state.subject);
    const int64_t t_us = event_violation_start_us(event);

    switch ((enum property)event->property) {
    case PROPERTY_FIRST_ELECTION:
        return timed_failure_from_limit(t_us, t_us, OVERDUE_OUTAGE);
    case PROPERTY_STABILITY:
        return timed_failure_from_limit(monitor->header.cluster.timers.vote_timeout_us, t_us,
                                        OVERDUE_UNTRACKED);
    case PROPERTY_DOWNTIME_LIMIT:
        if (monitor->state.availability.failovers.leader == NODE_NONE)
            return timed_failure_from_limit(t_us, t_us, OVERDUE_OUTAGE);
        return timed_failure_from_limit(monitor->header.max_downtime_us, t_us, OVERDUE_OUTAGE);
    case PROPERTY_NODE_PROTOCOL:
        return (struct timed_failure){ .missed_limit.from_us = monitor->busy.error_from_us,
                                       .missed_limit.until_us = monitor->busy.error_until_us };
    default:
        return checker->timed_failure != NULL ? checker->timed_failure(monitor, event)
                                              : TIMED_FAILURE_CERTAIN;
    }
}

static struct timed_failure timed_failure_from_event(const struct monitor *monitor,
                                                     const struct event *event) {
    if (event->kind != EVENT_VIOLATION)
        return (struct timed_failure){
            .missed_limit.from_us = event->span_from_us,
            .missed_limit.until_us = event->span_until_us,
            .overdue = event->is_leaderless ? OVERDUE_OUTAGE : OVERDUE_UNTRACKED,
            .needs_leader = event->is_leaderless,
        };

    /* Recovery is also violated by an old leader that is late in stepping down. */
    struct timed_failure timed = timed_failure_from_violation(monitor, event);
    timed.needs_leader |=
        timed.overdue == OVERDUE_OUTAGE &&
        !(event->property == PROPERTY_RECOVERY && monitor->state.availability.has_conflict);
    return timed;
}

/* ---- times without a viable node ---- */

static void track_blocked(struct monitor *monitor) {
    struct busy_checker *self = &monitor->busy;
    const int64_t now_us = monitor->state.now_us;
    const bool is_blocked = set_is_empty(monitor_viable_nodes(monitor));
    if (is_blocked && !self->is_blocked)
        self->blocked_since_us = now_us;
    if (!is_blocked && self->is_blocked)
        busy_add_span(&self->blocked, (struct busy_span){ self->blocked_since_us, now_us,
                                                          now_us - self->blocked_since_us });
    self->is_blocked = is_blocked;
}

/* Returns how much of an interval had no viable node. */
static int64_t blocked_us(const struct busy_checker *self, int64_t from_us, int64_t until_us) {
    const int64_t current_us =
        self->is_blocked ? time_minus(until_us, time_max(from_us, self->blocked_since_us)) : 0;
    return time_plus(busy_waited_us(&self->blocked, from_us, until_us), time_max(current_us, 0));
}

/* Returns true if no node was viable at the deadline, or for as long as the whole limit.  An outage
 * may be reported only after the repair. */
static bool was_blocked(const struct busy_checker *self, const struct missed_limit *miss) {
    const int64_t end_us = time_max(miss->until_us, miss->overrun_until_us);
    return blocked_us(self, time_minus(miss->until_us, US_PER_MS), miss->until_us) > 0 ||
           blocked_us(self, miss->from_us, end_us) >= time_minus(miss->until_us, miss->from_us);
}

struct summary busy_checker_summary(const struct monitor *monitor, int64_t now_us) {
    struct summary summary = summary_of(&monitor->state, now_us);
    const struct outage *outage = &summary.longest_outage;
    const int64_t certain_us =
        blocked_us(&monitor->busy, outage->from_us, time_plus(outage->from_us, outage->length_us));

    if (summary.downtime_us >= certain_us)
        summary.waited_us[SUMMARY_DOWNTIME] =
            time_min(summary.waited_us[SUMMARY_DOWNTIME], summary.downtime_us - certain_us);
    if (summary.app.downtime_us >= certain_us)
        summary.app.waited_us =
            time_min(summary.app.waited_us, summary.app.downtime_us - certain_us);
    return summary;
}

static bool is_certain(const struct monitor *monitor, const struct timed_failure *timed) {
    const struct subject_checker *checker = subject_checker_of(monitor->state.subject);
    if (monitor->header.engine != ENGINE_THREADS ||
        timed->missed_limit.from_us >= timed->missed_limit.until_us ||
        (timed->needs_leader && monitor->busy.is_blocked))
        return true;
    return timed->overdue == OVERDUE_OUTAGE && checker->is_outage_certain != NULL &&
           checker->is_outage_certain(&monitor->state);
}

/* ---- measuring the overrun ---- */

/* Returns the end, as of now_us, of the outage in progress at at_us, or TIME_DISTANT_PAST. */
static int64_t outage_end_us(const struct state *state, int64_t at_us, int64_t now_us) {
    const struct summary_source *source = summary_source_of(state);
    const struct outage outage = source->longest_outage != NULL
                                     ? source->longest_outage(state, at_us, now_us)
                                     : state_availability(state, now_us).last_outage;
    return outage.from_us <= at_us ? outage.from_us + outage.length_us : TIME_DISTANT_PAST;
}

static void update_overrun(struct missed_limit *miss, int64_t lasted_us, bool is_ongoing) {
    miss->overrun_until_us = time_max(miss->overrun_until_us, lasted_us);
    miss->has_ended = !is_ongoing && miss->overrun_until_us > miss->until_us;
}

/* An outage is ongoing if it would grow without another event. */
static void track_outage(struct missed_limit *miss, const struct state *state) {
    const int64_t lasted_us = outage_end_us(state, miss->until_us, state->now_us);
    const int64_t soon_us = time_plus(state->now_us, US_PER_S);
    update_overrun(miss, lasted_us, outage_end_us(state, miss->until_us, soon_us) > lasted_us);
}

static bool has_split_brain(const struct state *state) {
    return !set_is_empty(summary_split_brain_at(state, state->now_us));
}

/* Updates how long the failure condition has lasted. */
static void track_failure(struct timed_failure *self, const struct state *state) {
    const struct availability now = state_availability(state, state->now_us);
    struct missed_limit *miss = &self->missed_limit;

    switch (self->overdue) {
    case OVERDUE_UNTRACKED:
        break;
    case OVERDUE_OUTAGE:
        track_outage(miss, state);
        break;
    case OVERDUE_FIRST_LEADER:
        if (!miss->has_ended)
            update_overrun(miss, state->now_us, now.failovers.leader == NODE_NONE);
        break;
    case OVERDUE_OVERLAP:
        if (!miss->has_ended)
            update_overrun(miss, state->now_us, now.has_conflict);
        break;
    case OVERDUE_SPLIT_BRAIN_TOTAL:
        update_overrun(miss,
                       miss->from_us + summary_of(state, state->now_us).split_brain_us -
                           self->initial_total_us,
                       has_split_brain(state));
        break;
    }
}

static bool is_downtime_violation(const struct ranked_failure *failure) {
    return failure->is_violation && failure->property == PROPERTY_DOWNTIME_LIMIT;
}

/* Classifies why the cluster does not have exactly one leader. */
static enum overdue_kind classify_outage(const struct state *state,
                                         const struct ranked_failure *failure) {
    if (state->availability.failovers.leader == NODE_NONE)
        return OVERDUE_FIRST_LEADER;
    return state->availability.has_conflict && !is_downtime_violation(failure) ? OVERDUE_OVERLAP
                                                                               : OVERDUE_OUTAGE;
}

/* ---- classification ---- */

/* On a tie, keeps *main. */
static void keep_higher_rank(struct ranked_failure *main, const struct ranked_failure *other) {
    if (other->rank > main->rank)
        *main = *other;
}

static void classify_failure(const struct monitor *monitor, const struct timed_failure *timed,
                             struct ranked_failure *certain, struct ranked_failure *uncertain) {
    const struct missed_limit *miss = &timed->missed_limit;
    const bool has_lasted =
        timed->overdue == OVERDUE_SPLIT_BRAIN_TOTAL &&
        miss->overrun_until_us > time_plus(miss->until_us, SPLIT_BRAIN_OVERRUN_MAX_US);
    const bool is_explained = !has_lasted && busy_explains_overrun(&monitor->state.busy, miss) &&
                              !(timed->needs_leader && was_blocked(&monitor->busy, miss));
    keep_higher_rank(is_explained ? uncertain : certain, &timed->failure);
}

bool busy_checker_main_failure(const struct monitor *monitor, struct ranked_failure *out) {
    const struct busy_checker *self = &monitor->busy;
    struct ranked_failure certain = self->certain, uncertain = self->uncertain;
    for (int i = 0; i < self->timed_count; i++)
        classify_failure(monitor, &self->timed[i], &certain, &uncertain);

    *out = certain.rank > 0 ? certain : uncertain;
    return certain.rank > 0;
}

void busy_checker_add_failure(struct monitor *monitor, const struct event *event,
                              const struct ranked_failure *failure) {
    struct busy_checker *self = &monitor->busy;
    struct timed_failure timed = timed_failure_from_event(monitor, event);
    if (is_certain(monitor, &timed)) {
        keep_higher_rank(&self->certain, failure);
        return;
    }

    if (self->timed_count == TIMED_FAILURES_MAX) {
        classify_failure(monitor, &self->timed[0], &self->certain, &self->uncertain);
        memmove(self->timed, self->timed + 1, (size_t)--self->timed_count * sizeof *self->timed);
    }

    timed.failure = *failure;
    if (timed.overdue == OVERDUE_OUTAGE)
        timed.overdue = classify_outage(&monitor->state, failure);
    self->timed[self->timed_count++] = timed;
}

bool busy_checker_handle_event(struct monitor *monitor, const struct event *event) {
    struct busy_checker *self = &monitor->busy;
    if (event->kind == EVENT_ERROR) {
        self->error_from_us = event->span_from_us;
        self->error_until_us = event->span_until_us;
    }

    if (event->kind != EVENT_SEND && event->kind != EVENT_DELIVER && event->kind != EVENT_DROP)
        track_blocked(monitor);

    /* Downtime added by a later fault is irrelevant to an earlier deadline. */
    const bool is_fault = event->kind == EVENT_COMMAND && command_is_fault(&event->command);
    for (struct timed_failure *timed = self->timed; timed < self->timed + self->timed_count;
         timed++) {
        track_failure(timed, &monitor->state);
        if (is_fault && timed->overdue == OVERDUE_OUTAGE && !is_downtime_violation(&timed->failure))
            timed->overdue = OVERDUE_UNTRACKED;
    }

    return self->timed_count > 0;
}

/* Returns when the overrun will exceed the load-induced delay, which may still be growing. */
static int64_t certain_after_us(const struct state *state, const struct missed_limit *miss) {
    const int64_t waited_us = busy_waited_us(&state->busy, miss->from_us, state->now_us);
    if (waited_us == 0)
        return TIME_DISTANT_PAST;

    return time_plus(miss->until_us,
                     time_min(time_plus(waited_us, UNREPORTED_WAIT_US), state->wait_timeout_us));
}

int64_t busy_checker_pending_until_us(const struct monitor *monitor, int64_t planned_end_us) {
    const struct busy_checker *self = &monitor->busy;
    int64_t pending_until_us = TIME_DISTANT_PAST;

    for (int i = 0; i < self->timed_count; i++) {
        const struct missed_limit *miss = &self->timed[i].missed_limit;
        if (self->timed[i].overdue != OVERDUE_UNTRACKED && !miss->has_ended &&
            miss->from_us <= planned_end_us)
            pending_until_us = time_max(pending_until_us, certain_after_us(&monitor->state, miss));
    }

    return pending_until_us;
}
