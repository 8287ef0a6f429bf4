/* Tells the failures that a busy machine can explain from those that are certain.
 *
 * Lost writes, a crash and a breach of safety are certain whatever the machine did.  A failure that
 * hangs on a time limit is in doubt if the run waited for a core for a notable part of that time,
 * unless the trouble then went on for much longer than the waiting explains.  A BUSY event comes
 * after the waiting that it tells of, so the judgement can change until the run ends.  It rests on
 * events alone, so that `verify` agrees with the run.
 *
 * P (vote_until_us) is about the time of a failover. */
#include "core/judge/judge_busy.h"

#include <string.h>

#include "core/base/node.h"
#include "core/base/time.h"
#include "core/judge/monitor.h"
#include "core/judge/subject_judge.h"
#include "core/trace/availability.h"
#include "core/trace/busy.h"
#include "core/trace/command.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/property.h"
#include "core/trace/state.h"
#include "core/trace/summary_source.h"

/* A wait can cost more than its own length, since it may spoil an election, which is then held
 * again.  It explains a delay of SPOILING_WAITS times its length, but of no more than
 * SLOWING_WAITS times its length and SPOILT_FAILOVERS times P. */
enum { SPOILING_WAITS = 15, SLOWING_WAITS = 4, SPOILT_FAILOVERS = 2 };

static int64_t failover_us(const struct monitor *monitor) {
    return monitor->header.elect.timers.vote_timeout_us;
}

/* ---- which failures hang on time ---- */

struct timed_failure judge_busy_missed(int64_t limit_us, int64_t until_us, enum overdue overdue) {
    return (struct timed_failure){ .from_us = time_minus(until_us, limit_us),
                                   .until_us = until_us,
                                   .overdue = overdue };
}

/* Returns the span on which a violation hangs.  It is empty if the violation is certain. */
static struct timed_failure span_of_violation(const struct monitor *monitor,
                                              const struct event *event) {
    const struct subject_judge *judges = subject_judge_of(monitor->state.subject);
    const int64_t t_us = event_violated_us(event);

    switch ((enum property)event->property) {
    case PROPERTY_L2:
        return judge_busy_missed(t_us, t_us, OVERDUE_UNKNOWN);
    case PROPERTY_L3:
        return judge_busy_missed(failover_us(monitor), t_us, OVERDUE_UNKNOWN);
    case PROPERTY_O1:
        if (monitor->state.availability.failovers.leader == NODE_NONE)
            return judge_busy_missed(t_us, t_us, OVERDUE_UNKNOWN);
        return judge_busy_missed(monitor->header.max_outage_us, t_us, OVERDUE_OUTAGE);
    case PROPERTY_N1:
        return (struct timed_failure){ .from_us = monitor->busy.error_from_us,
                                       .until_us = monitor->busy.error_until_us };
    default:
        return judges->span != NULL ? judges->span(monitor, event) : TIMED_FAILURE_CERTAIN;
    }
}

static struct timed_failure span_of(const struct monitor *monitor, const struct event *event) {
    if (event->kind == EVENT_VIOLATION)
        return span_of_violation(monitor, event);

    return (struct timed_failure){
        .from_us = event->span_from_us,
        .until_us = event->span_until_us,
        .overdue = event->lacks_leader ? OVERDUE_OUTAGE : OVERDUE_UNKNOWN,
    };
}

/* ---- for how long the trouble goes on ---- */

/* Returns until when the outage that there was at at_us has lasted so far, or TIME_PAST. */
static int64_t outage_lasted_us(const struct state *state, int64_t at_us) {
    const struct availability now = state_availability(state, state->now_us);
    struct outage outage = now.last_down;
    const struct summary_source *source = summary_source_of(state);
    if (source->longest_outage != NULL)
        outage = source->longest_outage(state, at_us, state->now_us);
    else if (now.failovers.leader == NODE_NONE)
        return state->now_us;

    return outage.from_us <= at_us ? outage.from_us + outage.length_us : TIME_PAST;
}

/* Notes for how long the trouble of a failure has gone on by now. */
static void follow_trouble(struct timed_failure *self, const struct state *state) {
    if (self->overdue == OVERDUE_OUTAGE)
        self->lasted_us = time_max(self->lasted_us, outage_lasted_us(state, self->until_us));

    if (self->overdue == OVERDUE_SPLIT_BRAIN) {
        const struct availability now = state_availability(state, state->now_us);
        if (now.last_harm_from_us <= self->until_us)
            self->lasted_us = time_max(self->lasted_us, now.last_harm_until_us);
    }

    if (self->overdue != OVERDUE_OVERLAP)
        return;

    if (state_availability(state, state->now_us).are_rivals)
        self->lasted_us = state->now_us;
    else
        self->overdue = OVERDUE_UNKNOWN;
}

/* ---- the judgement ---- */

/* Can the waiting that is known by now have caused the failure? */
static bool is_explained(const struct monitor *monitor, const struct timed_failure *timed) {
    const struct busy *busy = &monitor->state.busy;
    const int64_t p_us = failover_us(monitor);
    const int64_t length_us = time_minus(timed->until_us, timed->from_us);

    /* A leader that was held up just before the span is deposed within it.  The time in which
     * programs start, before 0, is the past only of a span that reaches into it. */
    const int64_t before_us =
        time_min(timed->from_us, time_max(time_minus(timed->from_us, p_us), 0));
    const bool has_waited =
        busy_explains_miss(busy_waited_us(busy, timed->from_us, timed->until_us), length_us) ||
        busy_explains_miss(busy_waited_us(busy, before_us, timed->until_us),
                           time_minus(timed->until_us, before_us));

    const int64_t late_us = timed->lasted_us - timed->until_us;
    /* A node that waits for a core stops acting that much later.  No election is spoilt. */
    if (timed->overdue == OVERDUE_SPLIT_BRAIN)
        return has_waited && late_us <= busy_waited_us(busy, timed->from_us, timed->until_us);

    const int64_t waited_us = busy_waited_us(busy, before_us, timed->lasted_us);
    return has_waited && late_us / SPOILING_WAITS <= waited_us &&
           (late_us - SPOILT_FAILOVERS * p_us) / SLOWING_WAITS <= waited_us;
}

/* Keeps the failure that says more; of two alike, the one that is kept already. */
static void keep_main(struct main_failure *main, const struct main_failure *other) {
    if (other->rank > main->rank)
        *main = *other;
}

/* Adds a failure to those that are certain, or to those that are in doubt.  A program that was
 * given up for dead in doubt takes with it whatever comes late afterwards. */
static void sort_failure(const struct monitor *monitor, const struct timed_failure *timed,
                         struct main_failure *certain, struct main_failure *doubtful) {
    const bool lacks_node = doubtful->is_violation && doubtful->property == PROPERTY_N1;
    keep_main(lacks_node || is_explained(monitor, timed) ? doubtful : certain, &timed->failure);
}

bool judge_busy_main_failure(const struct monitor *monitor, struct main_failure *out) {
    const struct judge_busy *self = &monitor->busy;
    struct main_failure certain = self->certain, doubtful = self->doubtful;
    for (int i = 0; i < self->count; i++)
        sort_failure(monitor, &self->timed[i], &certain, &doubtful);

    *out = certain.rank > 0 ? certain : doubtful;
    return certain.rank > 0;
}

void judge_busy_fail(struct monitor *monitor, const struct event *event,
                     const struct main_failure *failure) {
    struct judge_busy *self = &monitor->busy;
    struct timed_failure timed = span_of(monitor, event);
    if (monitor->header.engine != ENGINE_THREADS || timed.from_us >= timed.until_us) {
        keep_main(&self->certain, failure);
        return;
    }

    if (self->count == TIMED_FAILURES_MAX) {
        sort_failure(monitor, &self->timed[0], &self->certain, &self->doubtful);
        memmove(self->timed, self->timed + 1, (size_t)--self->count * sizeof *self->timed);
    }

    timed.failure = *failure;
    timed.lasted_us = timed.until_us;
    self->timed[self->count++] = timed;
}

bool judge_busy_event(struct monitor *monitor, const struct event *event) {
    struct judge_busy *self = &monitor->busy;
    if (event->kind == EVENT_ERROR) {
        self->error_from_us = event->span_from_us;
        self->error_until_us = event->span_until_us;
    }

    /* What a later fault adds to the trouble counts only for the limit on all outages. */
    const bool disturbs = event->kind == EVENT_COMMAND && command_disturbs(&event->command);
    for (struct timed_failure *timed = self->timed; timed < self->timed + self->count; timed++) {
        follow_trouble(timed, &monitor->state);
        if (disturbs && timed->overdue != OVERDUE_SPLIT_BRAIN &&
            !(timed->failure.is_violation && timed->failure.property == PROPERTY_O1))
            timed->overdue = OVERDUE_UNKNOWN;
    }

    return self->count > 0;
}
