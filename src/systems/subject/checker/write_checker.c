/* Checks durability: no acknowledged write is lost.  The command `read` makes the clients read
 * their writes back.  The same read-back shows which earlier reads were stale. */
#include "systems/subject/checker/write_checker.h"

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/checker/busy_checker.h"
#include "core/checker/program_checker.h"
#include "core/checker/monitor.h"
#include "core/checker/subject_checker.h"
#include "core/checker/unchecked.h"
#include "core/checker/violations.h"
#include "core/trace/busy.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/property.h"
#include "core/trace/state.h"
#include "core/trace/summary.h"
#include "systems/subject/checker/app_checker.h"
#include "systems/subject/checker/job_checker.h"
#include "systems/subject/checker/member_checker.h"
#include "systems/subject/checker/work_checker.h"
#include "systems/subject/checker/shared_checker.h"
#include "systems/subject/checker/properties.h"
#include "systems/subject/trace/operator_action.h"
#include "systems/subject/trace/events.h"
#include "systems/subject/trace/health.h"
#include "systems/subject/trace/system_setup.h"
#include "systems/subject/trace/stale.h"
#include "systems/subject/trace/system_state.h"
#include "systems/subject/trace/writes.h"

/* Returns how long two leaders may both acknowledge writes.  The default allows for in-flight
 * replies that arrive late. */
static int64_t split_limit_us(const struct monitor *monitor) {
    const int64_t configured_us = monitor->header.programs.overlap_us;
    return configured_us > 0 ? configured_us : US_PER_S;
}

/* The clients detect an actual split brain, so leadership claims are limited only by an explicit
 * --overlap. */
static void init_checker(struct monitor *monitor) {
    work_checker_init(monitor);
    if (monitor->header.programs.overlap_us == 0)
        monitor->programs.max_overlap_us = TIME_NEVER;
}

/* Returns true if split brain is detected from writes, false if two leadership claims suffice. */
static bool detects_split_by_writes(const struct monitor *monitor) {
    return system_state(&monitor->state)->has_clients &&
           (monitor->programs.max_overlap_us == TIME_NEVER || monitor->programs.reports_term);
}

static struct write_metrics metrics_so_far(const struct monitor *monitor) {
    return writes_metrics(&system_state(&monitor->state)->writes, 0, monitor->state.now_us);
}

/* Updates the sum that is compared with --overlap, and returns it.  total_us is the run's total
 * time in which two leaders acknowledged writes. */
static int64_t update_writers_sum_us(struct monitor *monitor, int64_t total_us) {
    struct system_monitor *checker = system_monitor(monitor);
    if (total_us != checker->summed_us)
        overlap_sum_extend(&checker->two_writers,
                           checker->two_writers.latest_us + total_us - checker->summed_us,
                           monitor->state.now_us, monitor->programs.overlap.fault_us);
    if (!monitor->state.availability.has_conflict)
        overlap_sum_start_next(&checker->two_writers);

    checker->summed_us = total_us;
    return overlap_sum_us(&checker->two_writers);
}

/* Reports a violation of the single-leader property, once. */
static void check_writers(struct monitor *monitor) {
    const struct write_metrics metrics = metrics_so_far(monitor);
    const int64_t limit_us = split_limit_us(monitor);
    if (update_writers_sum_us(monitor, metrics.split_brain_us) <= limit_us ||
        system_monitor(monitor)->has_reported_split)
        return;

    struct text text = violations_add(&monitor->found, PROPERTY_SINGLE_LEADER,
                                      "%s acknowledge writes at the same time",
                                      short_names(metrics.split_brain_nodes).data);
    if (limit_us != OVERLAP_FORBIDDEN_US)
        text_appendf(&text, " for more than %s", short_time(limit_us).data);
    system_monitor(monitor)->has_reported_split = true;
}

/* An action in progress may replace its node's data, as a restore does.  Only the action `resign`
 * is known to preserve the data. */
static void exempt_actions(struct monitor *monitor, const struct event *event) {
    struct node_set *replacing = &system_monitor(monitor)->may_replace_data;
    if (event->node >= NODES_MAX || !state_is_ready(&monitor->state))
        return;

    const bool is_acting = system_state(&monitor->state)->node[event->node].has_running_action;
    if (is_acting && system_event_kind(event) == SYSTEM_EVENT_ACTION &&
        !text_equal(event->custom_name, VERB_RESIGN))
        *replacing = set_with(*replacing, event->node);

    if (set_has(*replacing, event->node))
        program_checker_handle_data_loss(monitor, event->node);
    if (!is_acting)
        *replacing = set_without(*replacing, event->node);
}

static void after_event(struct monitor *monitor, const struct event *event) {
    program_checker_handle_event(monitor, event);
    exempt_actions(monitor, event);
    if (!monitor_is_annotation(event))
        work_checker_check_overlaps(monitor, event->t_us);
    if (system_event_kind(event) == SYSTEM_EVENT_ACKNOWLEDGED && detects_split_by_writes(monitor))
        check_writers(monitor);
}

void write_checker_check_durability(struct monitor *monitor, const struct event *event,
                                    enum property property) {
    if (system_event_kind(event) != SYSTEM_EVENT_READ ||
        !header_checks_lost_writes(&monitor->header))
        return;

    const struct writes *writes = &system_state(&monitor->state)->writes;
    struct system_monitor *checker = system_monitor(monitor);
    if (writes->lost <= (uint64_t)system_setup(&monitor->header)->max_lost.count ||
        writes->lost <= checker->reported_lost_writes)
        return;

    struct text text = violations_add(&monitor->found, property, "%s", "");
    writes_describe_loss(writes, &text);
    checker->reported_lost_writes = writes->lost;
}

void write_checker_check_fresh_reads(struct monitor *monitor, const struct event *event,
                                     enum property property) {
    const int64_t limit_us = system_setup(&monitor->header)->max_stale_us;
    if (limit_us == 0)
        return;

    /* The stale reads found by a read-back arrive just before its READ event, and form one
     * violation. */
    struct system_monitor *checker = system_monitor(monitor);
    struct stale_interval *worst = &checker->worst_stale;
    if (system_event_kind(event) == SYSTEM_EVENT_STALE) {
        const struct stale_interval interval = stale_interval_of(event);
        const bool exceeds_limit =
            limit_us == STALE_FORBIDDEN_US || stale_length_us(&interval) > limit_us;
        if (exceeds_limit && interval.from_us > checker->reported_stale_us &&
            stale_length_us(&interval) >= stale_length_us(worst))
            *worst = interval;
    }

    if (system_event_kind(event) != SYSTEM_EVENT_READ || worst->from_us == 0)
        return;

    struct text text = violations_add_overdue(&monitor->found, worst->from_us + limit_us, property,
                                              "%s", "stale reads by ");
    stale_describe_source(worst, &text);
    text_append_char(&text, ',');
    writes_describe_times(worst->from_us, worst->until_us, &text);
    checker->reported_stale_us = worst->until_us;
    *worst = (struct stale_interval){ .from_us = 0 };
}

static struct timed_failure stale_reads_timed_failure(const struct monitor *monitor) {
    const int64_t limit_us = system_setup(&monitor->header)->max_stale_us;
    if (limit_us == STALE_FORBIDDEN_US)
        return TIMED_FAILURE_CERTAIN;

    const struct stale_interval *longest = &system_state(&monitor->state)->stale.longest;
    const struct missed_limit miss = { .from_us = longest->from_us,
                                       .until_us = time_plus(longest->from_us, limit_us),
                                       .overrun_until_us = longest->until_us,
                                       .has_ended = true };
    return (struct timed_failure){ .missed_limit = miss };
}

static struct timed_failure timed_failure_of(const struct monitor *monitor,
                                             const struct event *violation) {
    if (violation->property == PROPERTY_APPLICATION)
        return app_checker_timed_failure(monitor);
    if (violation->property == PROPERTY_AT_LEAST_ONCE &&
        system_state(&monitor->state)->app.is_present)
        return TIMED_FAILURE_CERTAIN; /* later jobs have ended on the same machine */
    if (violation->property == PROPERTY_HEALTHY_MEMBERS)
        return member_checker_timed_failure(monitor);
    if (violation->property == PROPERTY_FRESH_READS)
        return stale_reads_timed_failure(monitor);
    if (system_state(&monitor->state)->work.overlap_count > 0 ||
        violation->property == PROPERTY_AT_LEAST_ONCE)
        return work_checker_timed_failure(monitor, violation);
    if (violation->property != PROPERTY_SINGLE_LEADER || !detects_split_by_writes(monitor))
        return program_checker_timed_failure(monitor, violation);

    const struct system_monitor *checker = system_monitor(monitor);
    const int64_t sum_us = overlap_sum_us(&checker->two_writers),
                  limit_us = split_limit_us(monitor);
    struct timed_failure failure = timed_failure_from_limit(
        limit_us, violation->t_us - sum_us + limit_us, OVERDUE_SPLIT_BRAIN_TOTAL);
    failure.initial_total_us = checker->summed_us - sum_us;
    return failure;
}

static void check_deadlines(struct monitor *monitor, int64_t now_us) {
    work_checker_check_deadlines(monitor, now_us);
    member_checker_check_deadlines(monitor, now_us);
}

/* ---- end of the run ---- */

int64_t write_checker_read_back_deadline_us(const struct monitor *monitor) {
    /* Reading needs a leader, so wait for the run's wait timeout plus time for the read itself.
     * Unless the user set that timeout, wait less while faults are active, because a leader may
     * never be elected.  For a real system, vote_timeout_us is the failover time. */
    enum {
        READ_BACK_S = 10,
        FAILOVERS_WITH_FAULTS = 5,
        LAST_READ_BACK_S = 30,
        UNCHECKED_READ_BACK_S = 8
    };
    const struct state *state = &monitor->state;
    const struct writes *writes = &system_state(state)->writes;
    const struct node_set running =
        set_intersect(state_running(state), system_state(state)->system_nodes);
    const bool has_leaders = !set_is_empty(state_system_availability(state)->leaders);

    if (writes->read_requested_us == TIME_NEVER || writes_read_back_is_done(writes) ||
        set_is_empty(running))
        return TIME_DISTANT_PAST;

    /* Wait only briefly for a metric that cannot affect the verdict. */
    if (!header_checks_lost_writes(&monitor->header))
        return has_leaders ? writes->read_requested_us + UNCHECKED_READ_BACK_S * US_PER_S
                           : TIME_DISTANT_PAST;

    /* After the run has given up, the only remaining step is to read each leader separately. */
    if (monitor->gave_up_reason[0] != '\0')
        return has_leaders ? monitor->gave_up_us + LAST_READ_BACK_S * US_PER_S : TIME_DISTANT_PAST;

    const bool has_faults = state_needs_heal(state) ||
                            !set_equal(running, system_state(state)->system_nodes) ||
                            !set_is_empty(state_stuck_disks(state));
    int64_t wait_us = state->wait_timeout_us;
    if (has_faults && monitor->header.programs.wait_timeout_us == 0)
        wait_us = time_min(wait_us, FAILOVERS_WITH_FAULTS * state->cluster.timers.vote_timeout_us);

    return writes->read_requested_us + wait_us + READ_BACK_S * US_PER_S;
}

static int64_t pending_until_us(const struct monitor *monitor, int64_t planned_end_us) {
    return time_max(work_checker_pending_until_us(monitor, planned_end_us),
                    time_max(app_checker_pending_until_us(monitor, planned_end_us),
                             member_checker_pending_until_us(monitor)));
}

static const struct custom_unchecked_reason no_client = {
    .text = "use --client",
    .report_text = "it had no clients",
    .caveat = "There were no clients (--client), so lost writes were not checked.",
};

const struct custom_unchecked_reason unchecked_not_read_back = {
    .text = "the read-back requires a single leader, an acknowledged write and a working `read`",
    .forbids_pass = true,
    .inconclusive_text = "the latest writes were not read back",
};

const struct custom_unchecked_reason unchecked_no_data = {
    .text = "the system stores no data",
    .caveat = "The system stores no data, so lost writes were not checked.",
};

static const struct custom_unchecked_reason no_lookup = {
    .text = "no `lookup` returned `found` or `missing`",
    .forbids_pass = true,
};

void write_checker_note_kept_data(const struct monitor *monitor, enum property property,
                                  struct unchecked *out) {
    if (system_state(&monitor->state)->power.untested.untested != UNTESTED_NONE &&
        header_checks_lost_writes(&monitor->header) && out->reason[property] == UNCHECKED_NONE &&
        monitor->state.violation_counts[property] == 0)
        out->reason[property] = UNCHECKED_UNSYNCED_KEPT;
}

static struct unchecked find_unchecked(const struct monitor *monitor, int64_t now_us) {
    const struct system_state *system = system_state(&monitor->state);
    const bool limits_stale = system_setup(&monitor->header)->max_stale_us > 0;
    const struct custom_unchecked_reason *app_reason =
        app_checker_unchecked_reason(&system->app, now_us);
    struct unchecked out = program_checker_unchecked(monitor, now_us);
    if (system->has_work || detects_split_by_writes(monitor)) {
        const int64_t split_us = summary_of(&monitor->state, now_us).split_brain_us;
        if (split_us != SUMMARY_UNMEASURED)
            out.reason[PROPERTY_SINGLE_LEADER] = UNCHECKED_NONE;
        else if (!monitor->programs.reports_term)
            out.reason[PROPERTY_SINGLE_LEADER] = UNCHECKED_NEEDS_OVERLAP;
    }

    /* Without clients, report the missing writes rather than the single-leader property. */
    if (!state_is_ready(&monitor->state)) {
        out.reason[PROPERTY_SINGLE_LEADER] = UNCHECKED_NONE;
        out.reason[PROPERTY_DURABILITY] = UNCHECKED_NOT_STARTED;
    } else if (app_reason != NULL) {
        out.reason[PROPERTY_APPLICATION] = UNCHECKED_CUSTOM;
        out.custom = app_reason;
    } else if (!system->has_clients) {
        if (out.reason[PROPERTY_SINGLE_LEADER] ==
            UNCHECKED_NO_LEASES) /* polling cannot report a lease */
            out.reason[PROPERTY_SINGLE_LEADER] = UNCHECKED_CUSTOM;
        out.reason[PROPERTY_DURABILITY] = UNCHECKED_CUSTOM;
        out.custom = &no_client;
    } else if (!writes_are_checked(&system->writes)) {
        out.reason[PROPERTY_DURABILITY] = UNCHECKED_CUSTOM;
        out.reason[PROPERTY_FRESH_READS] = limits_stale ? UNCHECKED_CUSTOM : UNCHECKED_NONE;
        out.custom = &unchecked_not_read_back;
    } else if (limits_stale && system->stale.lookups == 0) {
        out.reason[PROPERTY_FRESH_READS] = UNCHECKED_CUSTOM;
        out.custom = &no_lookup;
    } else if (system->writes.stores_nothing) {
        out.reason[PROPERTY_DURABILITY] = UNCHECKED_CUSTOM;
        out.custom = &unchecked_no_data;
    }

    write_checker_note_kept_data(monitor, PROPERTY_DURABILITY, &out);
    if (state_is_ready(&monitor->state))
        job_checker_find_unchecked(monitor, &out);
    work_checker_find_unchecked(monitor, &out);
    member_checker_find_unchecked(monitor, &out);

    return out;
}

static bool describe_violation(enum property property, const struct summary *summary,
                               struct text *out) {
    if (property == PROPERTY_DURABILITY && summary->lost_writes > 0)
        summary_describe_writes(summary, out);
    else if (property == PROPERTY_DURABILITY)
        text_append(out, "acknowledged writes were lost");
    else if (property == PROPERTY_APPLICATION)
        app_checker_describe(&summary->app, out);
    else if (property == PROPERTY_HEALTHY_MEMBERS)
        text_append(out, "a member did not become healthy");
    else if (property == PROPERTY_FRESH_READS)
        text_append(out, "reads were stale for longer than the limit");
    else if (property == PROPERTY_RISING_TOKENS)
        text_append(out, TOKEN_VIOLATION_TEXT);
    else
        return job_checker_describe_violation(property, summary, out);

    return true;
}

const struct subject_checker system_checker_ops = {
    .init = init_checker,
    .before_event = shared_checker_before_event,
    .after_event = after_event,
    .handle_time = check_deadlines,
    .timed_failure = timed_failure_of,
    .viable_nodes = shared_checker_viable_nodes,
    .is_outage_certain = health_is_outage_certain,
    .pending_until_us = pending_until_us,
    .unchecked = find_unchecked,
    .hint = shared_checker_describe_hint,
    .describe_violation = describe_violation,
    .describe_ineffective_faults = shared_checker_describe_ineffective_faults,
};
