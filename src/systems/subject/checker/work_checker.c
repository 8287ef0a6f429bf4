/* Judges the work: its overlaps add up to at most --overlap, and its tokens rise. */
#include "systems/subject/checker/work_checker.h"

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/checker/busy_checker.h"
#include "core/checker/program_checker.h"
#include "core/checker/monitor.h"
#include "core/checker/subject_checker.h"
#include "core/checker/unchecked.h"
#include "core/checker/violations.h"
#include "core/trace/availability.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/property.h"
#include "core/trace/state.h"
#include "core/trace/summary.h"
#include "systems/subject/checker/job_checker.h"
#include "systems/subject/checker/shared_checker.h"
#include "systems/subject/trace/setup.h"
#include "systems/subject/trace/state.h"
#include "systems/subject/trace/tokens.h"
#include "systems/subject/trace/work.h"
#include "systems/subject/checker/write_checker.h"
#include "systems/subject/checker/properties.h"
#include "systems/subject/trace/writes.h"

enum { OVERLAPS_LEAST = 3 }; /* so many are no accident */

static int64_t limit_us(const struct monitor *monitor) {
    const int64_t given_us = monitor->header.programs.overlap_us;
    return given_us > 0 ? given_us : WORK_OVERLAP_US;
}

/* Is most of the work under this lock done by several copies at once?  Short jobs that nothing
 * keeps apart would take hours to add up to the default of --overlap. */
static bool keeps_nobody_out(const struct monitor *monitor, uint8_t lock) {
    const struct work *work = &system_state(&monitor->state)->work;
    if (!work->is_belief || work->groups.has_job || limit_us(monitor) > WORK_OVERLAP_US)
        return false;

    return work->overlap_count >= OVERLAPS_LEAST &&
           work->lock[lock].split_us > work->lock[lock].busy_us / 2;
}

/* Has the latest overlap under this lock, or its sum, failed the run already? */
static bool is_reported(const struct monitor *monitor, uint8_t lock,
                        const struct overlap_sum *sum) {
    const struct reported_sum *last = &system_monitor(monitor)->reported_sum[lock];
    return last->overlap == system_state(&monitor->state)->work.lock[lock].overlap.number ||
           (last->overlap > 0 && last->fault_us == sum->fault_us);
}

static void judge_overlaps(struct monitor *monitor, uint8_t lock, int64_t known_us) {
    const struct work *work = &system_state(&monitor->state)->work;
    const struct work_overlap overlap = work_overlap_at(work, lock, known_us);
    const struct overlap_sum sum = work_sum_at(work, lock, known_us);
    const bool lacks_lock = keeps_nobody_out(monitor, lock);
    const bool any_fails = lacks_lock || limit_us(monitor) == OVERLAP_ANY_US;
    const int64_t deadline_us =
        overlap.from_us + (any_fails ? 0 : time_max(limit_us(monitor) - sum.earlier_us, 0));
    if (is_reported(monitor, lock, &sum))
        return;
    if (!any_fails && overlap_sum_us(&sum) <= limit_us(monitor)) {
        (void)violations_is_overdue(&monitor->found, deadline_us + WORK_LAG_US);
        return;
    }

    struct text text = violations_add_overdue(&monitor->found, deadline_us, PROPERTY_S2,
                                              "%s work at once", short_names(overlap.nodes).data);
    work_add_lock(work->lock[lock].name, &text);
    if (lacks_lock)
        text_add(&text, ", and most of the work is done by several at once");
    else if (!any_fails)
        text_addf(&text, "%s more than %s", sum.earlier_us > 0 ? OVERLAP_SUM_WORDS : " for",
                  short_time(limit_us(monitor)).data);

    struct system_monitor *own = system_monitor(monitor);
    own->reported_sum[lock] = (struct reported_sum){ overlap.number, sum.fault_us };
    own->fails_at_any_length = any_fails;
    own->uncounted_us = work_cost_of_lock(work, lock, known_us).split_us - overlap_sum_us(&sum);
}

void judge_work_overlaps(struct monitor *monitor, int64_t now_us) {
    const struct work *work = &system_state(&monitor->state)->work;
    /* An overlap during the start counts, once it is clear that the service can be judged. */
    if (work->ready_us == TIME_NEVER || work->overlap_count == 0)
        return;

    /* The line that has ended a belief in time may not have become an event yet. */
    for (uint8_t lock = 0; lock < work->lock_count; lock++)
        judge_overlaps(monitor, lock, now_us - WORK_LAG_US);
}

void judge_tokens(struct monitor *monitor, const struct event *event, enum property property) {
    const struct system_state *state = system_state(&monitor->state);
    uint32_t *reported = &system_monitor(monitor)->reported_token;
    if (monitor_is_comment(event) || state->work.ready_us == TIME_NEVER ||
        state->tokens.wrong.number == *reported)
        return;

    struct text text = violations_add(&monitor->found, property, "%s", "");
    tokens_describe_wrong(&state->tokens, &state->work, &text);
    *reported = state->tokens.wrong.number;
}

void judge_work_begin(struct monitor *monitor) {
    if (programs_print_work(&monitor->header.programs))
        monitor->programs.overlap_us = TIME_NEVER;
}

/* That no copy works while the store is away is not the service's fault. */
static void excuse_downtime(struct monitor *monitor, int64_t now_us) {
    if (state_store_is_away(&monitor->state))
        monitor->excused_us = TIME_NEVER;
    else
        monitor->excused_us = time_min(monitor->excused_us, now_us);
}

static void after(struct monitor *monitor, const struct event *event) {
    excuse_downtime(monitor, event->t_us);
    judge_programs_event(monitor, event);
    if (!monitor_is_comment(event))
        judge_work_overlaps(monitor, event->t_us);
}

void judge_work_time(struct monitor *monitor, int64_t now_us) {
    const struct state *state = &monitor->state;
    judge_programs_time(monitor, now_us);
    judge_work_overlaps(monitor, now_us);
    judge_jobs_time(monitor, now_us);

    /* An outage has lasted for a while when it shows, so O1 (downtime limit) may be due at once. */
    if (monitor->header.max_downtime_us != 0 && state_goes_by_work(state) && state_is_ready(state))
        (void)violations_is_overdue(&monitor->found, state_availability(state, now_us).until_us);
}

struct timed_failure judge_work_span(const struct monitor *monitor, const struct event *violation) {
    const int64_t every_us = system_setup(&monitor->header)->every_us;
    if (violation->property == PROPERTY_J2)
        return judge_busy_missed(every_us, event_violated_us(violation) + every_us, OVERDUE_UNSEEN);
    if (violation->property != PROPERTY_S2)
        return judge_programs_span(monitor, violation);
    if (system_monitor(monitor)->fails_at_any_length)
        return TIMED_FAILURE_CERTAIN;

    struct timed_failure failure =
        judge_busy_missed(limit_us(monitor), event_violated_us(violation), OVERDUE_SPLIT_TOTAL);
    failure.uncounted_us = system_monitor(monitor)->uncounted_us;
    return failure;
}

/* ---- at the end of a run ---- */

int64_t judge_work_open_us(const struct monitor *monitor, int64_t asked_us) {
    const struct work *work = &system_state(&monitor->state)->work;
    int64_t open_us =
        time_max(judge_programs_open_us(monitor, asked_us), judge_reading_due_us(monitor));
    open_us = time_max(open_us, judge_jobs_open_us(monitor, asked_us));
    if (set_is_empty(work_split_at(work, monitor->state.now_us)))
        return open_us;

    for (uint8_t lock = 0; lock < work->lock_count; lock++) {
        const struct work_overlap *overlap = &work->lock[lock].overlap;
        const struct overlap_sum sum = work_sum_at(work, lock, monitor->state.now_us);
        if (!is_reported(monitor, lock, &sum) && overlap->from_us <= asked_us)
            open_us = time_max(open_us, overlap->from_us + limit_us(monitor) +
                                            work_idle_us(work, lock) + 2 * WORK_LAG_US);
    }

    return open_us;
}

static struct unjudged unjudged(const struct monitor *monitor, int64_t now_us) {
    struct unjudged out = judge_programs_unjudged(monitor, now_us);
    if (state_is_ready(&monitor->state))
        out.why[PROPERTY_S2] = UNJUDGED_NOT; /* work always has a limit */
    judge_jobs_unjudged(monitor, &out);

    const struct writes *writes = &system_state(&monitor->state)->writes;
    if (header_limits_losses(&monitor->header) &&
        (writes->stores_nothing || !writes_are_checked(writes))) {
        out.why[PROPERTY_W2] = UNJUDGED_OWN;
        out.own = writes->stores_nothing ? &judge_no_data : &judge_not_read_back;
    }

    return out;
}

static bool describe_breach(enum property property, const struct summary *summary,
                            struct text *out) {
    if (property == PROPERTY_S2)
        text_addf(out, "%s worked at once", short_names(summary->split_nodes).data);
    else if (property == PROPERTY_T1)
        text_add(out, TOKENS_BREACH);
    else if (property == PROPERTY_W2)
        text_add(out, "the store lost more acknowledged writes than --max-lost allows");
    else
        return judge_jobs_describe_breach(property, summary, out);

    return true;
}

const struct subject_judge service_judge = {
    .begin = judge_work_begin,
    .before = system_judge_before,
    .after = after,
    .time = judge_work_time,
    .span = judge_work_span,
    .open_us = judge_work_open_us,
    .unjudged = unjudged,
    .hint = system_judge_hint,
    .describe_breach = describe_breach,
    .describe_idle_faults = system_judge_idle_faults,
};
