/* Checks that overlapping work totals at most --overlap, and that fencing tokens increase. */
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
#include "systems/subject/trace/system_setup.h"
#include "systems/subject/trace/system_state.h"
#include "systems/subject/trace/tokens.h"
#include "systems/subject/trace/work.h"
#include "systems/subject/trace/work_describe.h"
#include "systems/subject/checker/write_checker.h"
#include "systems/subject/checker/properties.h"
#include "systems/subject/trace/writes.h"

enum { SYSTEMATIC_OVERLAPS_MIN = 3 }; /* fewer overlaps may be a coincidence */

static int64_t limit_us(const struct monitor *monitor) {
    const int64_t configured_us = monitor->header.programs.overlap_us;
    return configured_us > 0 ? configured_us : WORK_DEFAULT_OVERLAP_US;
}

/* Returns true if most work under this lock is done by several instances concurrently.  Without
 * this check, short unprotected jobs would take hours to reach the default --overlap. */
static bool is_lock_ineffective(const struct monitor *monitor, uint8_t lock) {
    const struct work *work = &system_state(&monitor->state)->work;
    if (!work->uses_begin_end || work->groups.has_job ||
        limit_us(monitor) > WORK_DEFAULT_OVERLAP_US)
        return false;

    return work->overlap_count >= SYSTEMATIC_OVERLAPS_MIN &&
           work->lock[lock].split_brain_us > work->lock[lock].busy_us / 2;
}

/* Returns true if the latest overlap under this lock, or `sum`, was already reported. */
static bool is_reported(const struct monitor *monitor, uint8_t lock,
                        const struct overlap_sum *sum) {
    const struct reported_sum *last = &system_monitor(monitor)->reported_sum[lock];
    return last->overlap_number == system_state(&monitor->state)->work.lock[lock].overlap.number ||
           (last->overlap_number > 0 && last->fault_us == sum->fault_us);
}

static void check_lock_overlaps(struct monitor *monitor, uint8_t lock, int64_t known_us) {
    const struct work *work = &system_state(&monitor->state)->work;
    const struct work_overlap overlap = work_overlap_at(work, lock, known_us);
    const struct overlap_sum sum = work_overlap_sum_at(work, lock, known_us);
    const bool has_no_exclusion = is_lock_ineffective(monitor, lock);
    const bool any_fails = has_no_exclusion || limit_us(monitor) == OVERLAP_FORBIDDEN_US;
    const int64_t deadline_us =
        overlap.from_us + (any_fails ? 0 : time_max(limit_us(monitor) - sum.earlier_us, 0));
    if (is_reported(monitor, lock, &sum))
        return;
    if (!any_fails && overlap_sum_us(&sum) <= limit_us(monitor)) {
        (void)violations_check_deadline(&monitor->found, deadline_us + WORK_LAG_US);
        return;
    }

    struct text text =
        violations_add_overdue(&monitor->found, deadline_us, PROPERTY_SINGLE_LEADER,
                               "%s work at the same time", short_names(overlap.nodes).data);
    work_describe_lock(work->lock[lock].name, &text);
    if (has_no_exclusion)
        text_append(&text, ", and most of the work is done by several instances at the same time");
    else if (!any_fails)
        text_appendf(&text, "%s more than %s", sum.earlier_us > 0 ? OVERLAP_SUM_TEXT : " for",
                     short_time(limit_us(monitor)).data);

    struct system_monitor *checker = system_monitor(monitor);
    checker->reported_sum[lock] = (struct reported_sum){ overlap.number, sum.fault_us };
    /* Waiting can make a holder lose its lock, but cannot give it to everyone at the start. */
    const bool has_excluded_nobody = work->last_fault_us == 0 && !work->lock[lock].has_leader &&
                                     !work->uses_begin_end && !work->nodes_elect_leader;
    checker->is_overlap_certain =
        any_fails || overlap.from_us < work->ready_us || has_excluded_nobody;
    checker->uncounted_us =
        work_metrics_of_lock(work, lock, known_us).split_brain_us - overlap_sum_us(&sum);
}

void work_checker_check_overlaps(struct monitor *monitor, int64_t now_us) {
    const struct work *work = &system_state(&monitor->state)->work;
    /* Overlaps during startup count, but only once the service is ready to be checked. */
    if (work->ready_us == TIME_NEVER || work->overlap_count == 0)
        return;

    /* An --ends line printed in time may not have become an event yet. */
    for (uint8_t lock = 0; lock < work->lock_count; lock++)
        check_lock_overlaps(monitor, lock, now_us - WORK_LAG_US);
}

void work_checker_check_tokens(struct monitor *monitor, const struct event *event,
                               enum property property) {
    const struct system_state *state = system_state(&monitor->state);
    uint32_t *reported = &system_monitor(monitor)->reported_token;
    if (monitor_is_annotation(event) || state->work.ready_us == TIME_NEVER ||
        state->tokens.wrong.number == *reported)
        return;

    struct text text = violations_add(&monitor->found, property, "%s", "");
    tokens_describe_wrong(&state->tokens, &state->work, &text);
    *reported = state->tokens.wrong.number;
}

void work_checker_init(struct monitor *monitor) {
    if (programs_print_work(&monitor->header.programs))
        monitor->programs.max_overlap_us = TIME_NEVER;
}

/* Downtime while the store is unavailable does not count against the service. */
static void exempt_store_downtime(struct monitor *monitor, int64_t now_us) {
    if (state_store_is_unavailable(&monitor->state))
        monitor->exempt_until_us = TIME_NEVER;
    else
        monitor->exempt_until_us = time_min(monitor->exempt_until_us, now_us);
}

static void after_event(struct monitor *monitor, const struct event *event) {
    exempt_store_downtime(monitor, event->t_us);
    program_checker_handle_event(monitor, event);
    if (!monitor_is_annotation(event))
        work_checker_check_overlaps(monitor, event->t_us);
}

void work_checker_check_deadlines(struct monitor *monitor, int64_t now_us) {
    const struct state *state = &monitor->state;
    program_checker_handle_time(monitor, now_us);
    work_checker_check_overlaps(monitor, now_us);
    job_checker_check_deadlines(monitor, now_us);

    /* An outage is detected late, so the downtime limit may already be exceeded by then. */
    if (monitor->header.max_downtime_us != 0 && state_is_measured_by_work(state) &&
        state_is_ready(state))
        (void)violations_check_deadline(&monitor->found,
                                        state_availability(state, now_us).until_us);
}

struct timed_failure work_checker_timed_failure(const struct monitor *monitor,
                                                const struct event *violation) {
    const int64_t every_us = system_setup(&monitor->header)->every_us;
    if (violation->property == PROPERTY_AT_LEAST_ONCE)
        return timed_failure_from_limit(every_us, event_violation_start_us(violation) + every_us,
                                        OVERDUE_UNTRACKED);
    if (violation->property != PROPERTY_SINGLE_LEADER)
        return program_checker_timed_failure(monitor, violation);
    if (system_monitor(monitor)->is_overlap_certain)
        return TIMED_FAILURE_CERTAIN;

    struct timed_failure failure = timed_failure_from_limit(
        limit_us(monitor), event_violation_start_us(violation), OVERDUE_SPLIT_BRAIN_TOTAL);
    failure.initial_total_us = system_monitor(monitor)->uncounted_us;
    return failure;
}

/* ---- end of the run ---- */

int64_t work_checker_pending_until_us(const struct monitor *monitor, int64_t planned_end_us) {
    const struct work *work = &system_state(&monitor->state)->work;
    int64_t until_us = time_max(program_checker_pending_until_us(monitor, planned_end_us),
                                write_checker_read_back_deadline_us(monitor));
    until_us = time_max(until_us, job_checker_pending_until_us(monitor, planned_end_us));
    if (set_is_empty(work_split_brain_nodes(work, monitor->state.now_us)))
        return until_us;

    for (uint8_t lock = 0; lock < work->lock_count; lock++) {
        const struct work_overlap *overlap = &work->lock[lock].overlap;
        const struct overlap_sum sum = work_overlap_sum_at(work, lock, monitor->state.now_us);
        if (!is_reported(monitor, lock, &sum) && overlap->from_us <= planned_end_us)
            until_us = time_max(until_us, overlap->from_us + limit_us(monitor) +
                                              work_idle_timeout_us(work, lock) + 2 * WORK_LAG_US);
    }

    return until_us;
}

void work_checker_find_unchecked(const struct monitor *monitor, struct unchecked *out) {
    static const struct custom_unchecked_reason takes_turns = {
        .text = "the instances' lines alternate",
        .forbids_pass = true,
        .inconclusive_text = "the instances' lines alternate, and single lines cannot show whether "
                             "their work overlaps: print a line before and after each job while "
                             "holding the lock, and match them with --begins and --ends",
    };

    const struct work *work = &system_state(&monitor->state)->work;
    for (uint8_t lock = 0; lock < work->lock_count; lock++) {
        const bool may_hide_overlap =
            limit_us(monitor) == OVERLAP_FORBIDDEN_US && work->lock[lock].turn_count > 0;
        if ((may_hide_overlap || work_lock_is_undecided(work, lock)) &&
            monitor->state.violation_counts[PROPERTY_SINGLE_LEADER] == 0) {
            out->reason[PROPERTY_SINGLE_LEADER] = UNCHECKED_CUSTOM;
            out->custom = &takes_turns;
        }
    }
}

static struct unchecked find_unchecked(const struct monitor *monitor, int64_t now_us) {
    struct unchecked out = program_checker_unchecked(monitor, now_us);
    if (state_is_ready(&monitor->state))
        /* Overlapping work is always checked. */
        out.reason[PROPERTY_SINGLE_LEADER] = UNCHECKED_NONE;
    job_checker_find_unchecked(monitor, &out);

    const struct writes *writes = &system_state(&monitor->state)->writes;
    if (header_checks_lost_writes(&monitor->header) &&
        (writes->stores_nothing || !writes_are_checked(writes))) {
        out.reason[PROPERTY_STORE_DURABILITY] = UNCHECKED_CUSTOM;
        out.custom = writes->stores_nothing ? &unchecked_no_data : &unchecked_not_read_back;
    }

    write_checker_note_kept_data(monitor, PROPERTY_STORE_DURABILITY, &out);
    work_checker_find_unchecked(monitor, &out);
    return out;
}

static bool describe_violation(enum property property, const struct summary *summary,
                               struct text *out) {
    if (property == PROPERTY_SINGLE_LEADER)
        text_appendf(out, "%s worked at the same time",
                     short_names(summary->split_brain_nodes).data);
    else if (property == PROPERTY_RISING_TOKENS)
        text_append(out, TOKEN_VIOLATION_TEXT);
    else if (property == PROPERTY_STORE_DURABILITY)
        text_append(out, "the store lost more acknowledged writes than --max-lost allows");
    else
        return job_checker_describe_violation(property, summary, out);

    return true;
}

const struct subject_checker service_checker_ops = {
    .init = work_checker_init,
    .before_event = shared_checker_before_event,
    .after_event = after_event,
    .handle_time = work_checker_check_deadlines,
    .timed_failure = work_checker_timed_failure,
    .viable_nodes = shared_checker_viable_nodes,
    .pending_until_us = work_checker_pending_until_us,
    .unchecked = find_unchecked,
    .hint = shared_checker_describe_hint,
    .describe_violation = describe_violation,
    .describe_ineffective_faults = shared_checker_describe_ineffective_faults,
};
