/* Judges W1 (durability): no write that a real system has acknowledged is lost.  Its clients
 * find that out by reading their writes back, which the command `read` asks for.  The same reading
 * shows which earlier reads were stale, for R1 (fresh reads). */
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
#include "systems/subject/trace/action.h"
#include "systems/subject/trace/events.h"
#include "systems/subject/trace/health.h"
#include "systems/subject/trace/setup.h"
#include "systems/subject/trace/stale.h"
#include "systems/subject/trace/state.h"
#include "systems/subject/trace/writes.h"

/* Returns for how long two leaders may acknowledge writes.  The default allows for answers that
 * were under way, and arrive late. */
static int64_t split_limit_us(const struct monitor *monitor) {
    const int64_t given_us = monitor->header.programs.overlap_us;
    return given_us > 0 ? given_us : US_PER_S;
}

/* Clients show what two leaders do, so their mere claims have a limit only if one is given. */
static void begin(struct monitor *monitor) {
    judge_work_begin(monitor);
    if (monitor->header.programs.overlap_us == 0)
        monitor->programs.overlap_us = TIME_NEVER;
}

/* Is a split brain told by the writes?  It is, unless two claims to lead are enough. */
static bool goes_by_writers(const struct monitor *monitor) {
    return system_state(&monitor->state)->has_clients &&
           (monitor->programs.overlap_us == TIME_NEVER || monitor->programs.reports_term);
}

static struct write_cost cost_so_far(const struct monitor *monitor) {
    return writes_cost(&system_state(&monitor->state)->writes, 0, monitor->state.now_us);
}

/* Takes the total time of two writers, and returns the part of it that --overlap limits now. */
static int64_t sum_writers_us(struct monitor *monitor, int64_t total_us) {
    struct system_monitor *own = system_monitor(monitor);
    if (total_us != own->summed_us)
        overlap_sum_extend(&own->writers, own->writers.latest_us + total_us - own->summed_us,
                           monitor->state.now_us, monitor->programs.rivalry.fault_us);
    if (!monitor->state.availability.are_rivals)
        overlap_sum_next(&own->writers);

    own->summed_us = total_us;
    return overlap_sum_us(&own->writers);
}

/* Reports S2 (single leader), once. */
static void judge_writers(struct monitor *monitor) {
    const struct write_cost cost = cost_so_far(monitor);
    const int64_t limit_us = split_limit_us(monitor);
    if (sum_writers_us(monitor, cost.two_us) <= limit_us ||
        system_monitor(monitor)->has_reported_split)
        return;

    struct text text = violations_add(&monitor->found, PROPERTY_S2, "%s acknowledge writes at once",
                                      short_names(cost.two_nodes).data);
    if (limit_us != OVERLAP_ANY_US)
        text_addf(&text, " for more than %s", short_time(limit_us).data);
    system_monitor(monitor)->has_reported_split = true;
}

/* An action may replace its node's data at any time while it runs, as a restore does.  Only of
 * `resign` is it known that it does not. */
static void excuse_actions(struct monitor *monitor, const struct event *event) {
    struct node_set *replacing = &system_monitor(monitor)->may_replace_data;
    if (event->node >= NODES_MAX || !state_is_ready(&monitor->state))
        return;

    const bool is_acting = system_state(&monitor->state)->node[event->node].is_acting;
    if (is_acting && system_event_kind(event) == SYSTEM_EVENT_ACTION &&
        !text_equal(event->own_name, VERB_RESIGN))
        *replacing = set_with(*replacing, event->node);

    if (set_has(*replacing, event->node))
        judge_programs_lose_data(monitor, event->node);
    if (!is_acting)
        *replacing = set_without(*replacing, event->node);
}

static void after(struct monitor *monitor, const struct event *event) {
    judge_programs_event(monitor, event);
    excuse_actions(monitor, event);
    if (!monitor_is_comment(event))
        judge_work_overlaps(monitor, event->t_us);
    if (system_event_kind(event) == SYSTEM_EVENT_ACKNOWLEDGED && goes_by_writers(monitor))
        judge_writers(monitor);
}

void judge_durability(struct monitor *monitor, const struct event *event, enum property property) {
    if (system_event_kind(event) != SYSTEM_EVENT_READ || !header_limits_losses(&monitor->header))
        return;

    const struct writes *writes = &system_state(&monitor->state)->writes;
    struct system_monitor *own = system_monitor(monitor);
    if (writes->lost <= (uint64_t)system_setup(&monitor->header)->max_lost.count ||
        writes->lost <= own->reported_lost)
        return;

    struct text text = violations_add(&monitor->found, property, "%s", "");
    writes_describe_loss(writes, &text);
    own->reported_lost = writes->lost;
}

void judge_fresh_reads(struct monitor *monitor, const struct event *event, enum property property) {
    const int64_t limit_us = system_setup(&monitor->header)->max_stale_us;
    if (limit_us == 0)
        return;

    /* The stale reads that a reading has shown come just before its READ, and make one
     * violation. */
    struct system_monitor *own = system_monitor(monitor);
    struct stale_stretch *worst = &own->too_stale;
    if (system_event_kind(event) == SYSTEM_EVENT_STALE) {
        const struct stale_stretch stretch = stale_stretch_of(event);
        const bool is_over = limit_us == STALE_ANY_US || stale_length_us(&stretch) > limit_us;
        if (is_over && stretch.from_us > own->reported_stale_us &&
            stale_length_us(&stretch) >= stale_length_us(worst))
            *worst = stretch;
    }

    if (system_event_kind(event) != SYSTEM_EVENT_READ || worst->from_us == 0)
        return;

    struct text text = violations_add_overdue(&monitor->found, worst->from_us + limit_us, property,
                                              "%s", "stale reads by ");
    stale_describe_place(worst, &text);
    text_add_char(&text, ',');
    writes_describe_times(worst->from_us, worst->until_us, &text);
    own->reported_stale_us = worst->until_us;
    *worst = (struct stale_stretch){ .from_us = 0 };
}

static struct timed_failure span_of_stale_reads(const struct monitor *monitor) {
    const int64_t limit_us = system_setup(&monitor->header)->max_stale_us;
    if (limit_us == STALE_ANY_US)
        return TIMED_FAILURE_CERTAIN;

    const struct stale_stretch *longest = &system_state(&monitor->state)->stale.longest;
    const struct missed_limit miss = { .from_us = longest->from_us,
                                       .until_us = time_plus(longest->from_us, limit_us),
                                       .lasted_us = longest->until_us,
                                       .has_ended = true };
    return (struct timed_failure){ .miss = miss };
}

static struct timed_failure span(const struct monitor *monitor, const struct event *violation) {
    if (violation->property == PROPERTY_A1)
        return judge_app_span(monitor);
    if (violation->property == PROPERTY_J2 && system_state(&monitor->state)->app.exists)
        return TIMED_FAILURE_CERTAIN; /* later jobs have ended on the same machine */
    if (violation->property == PROPERTY_M1)
        return judge_members_span(monitor);
    if (violation->property == PROPERTY_R1)
        return span_of_stale_reads(monitor);
    if (system_state(&monitor->state)->work.overlap_count > 0 || violation->property == PROPERTY_J2)
        return judge_work_span(monitor, violation);
    if (violation->property != PROPERTY_S2 || !goes_by_writers(monitor))
        return judge_programs_span(monitor, violation);

    const struct system_monitor *own = system_monitor(monitor);
    const int64_t sum_us = overlap_sum_us(&own->writers), limit_us = split_limit_us(monitor);
    struct timed_failure failure =
        judge_busy_missed(limit_us, violation->t_us - sum_us + limit_us, OVERDUE_SPLIT_TOTAL);
    failure.uncounted_us = own->summed_us - sum_us;
    return failure;
}

/* Have servers exited that the majority needs, or is only the outside client left unserved? */
static bool is_outage_certain(const struct state *state) {
    const struct node_set exited = health_exited(state);
    if (!set_is_empty(exited) && !state_is_majority(state, set_minus(state_awake(state), exited)))
        return true;
    return system_state(state)->writes.has_outside &&
           health_client_is_starved(state, CLIENT_OUTSIDE);
}

static void check_deadlines(struct monitor *monitor, int64_t now_us) {
    judge_work_time(monitor, now_us);
    judge_members_time(monitor, now_us);
}

/* ---- at the end of a run ---- */

int64_t judge_reading_due_us(const struct monitor *monitor) {
    /* Reading needs a leader, so the wait is the run's patience and some time for the read itself.
     * Unless the user has chosen the patience, it is shorter while faults last, because a leader
     * may then never come.  A real system's vote_until_us is the time of a failover. */
    enum { READING_S = 10, FAILOVERS_WITH_FAULTS = 5, LAST_READING_S = 30, UNJUDGED_READING_S = 8 };
    const struct state *state = &monitor->state;
    const struct writes *writes = &system_state(state)->writes;
    const struct node_set awake = set_and(state_awake(state), system_state(state)->nodes);
    const bool has_leaders = !set_is_empty(state_system_leaders(state)->leaders);

    if (writes->asked_us == TIME_NEVER || writes_read_back(writes) || set_is_empty(awake))
        return TIME_PAST;

    /* A number that decides nothing is not worth a long wait. */
    if (!header_limits_losses(&monitor->header))
        return has_leaders ? writes->asked_us + UNJUDGED_READING_S * US_PER_S : TIME_PAST;

    /* After a run has given up, all that is left is to read each of several leaders on its own. */
    if (monitor->gave_up[0] != '\0')
        return has_leaders ? monitor->gave_up_us + LAST_READING_S * US_PER_S : TIME_PAST;

    const bool faults = state_needs_heal(state) || !set_equal(awake, system_state(state)->nodes) ||
                        !set_is_empty(state_stuck_disks(state));
    int64_t wait_us = state->patience_us;
    if (faults && monitor->header.programs.patience_us == 0)
        wait_us = time_min(wait_us, FAILOVERS_WITH_FAULTS * state->elect.timers.vote_timeout_us);

    return writes->asked_us + wait_us + READING_S * US_PER_S;
}

static int64_t open_us(const struct monitor *monitor, int64_t asked_us) {
    return time_max(judge_work_open_us(monitor, asked_us),
                    time_max(judge_app_open_us(monitor, asked_us), judge_members_open_us(monitor)));
}

static const struct own_reason no_client = {
    .words = "give --client",
    .in_report = "it had no clients",
    .caveat = "No client wrote, so lost writes were not checked. Give --client.",
};

const struct own_reason judge_not_read_back = {
    .words = "reading back needs a single leader, an acknowledged write and a `read` that works",
    .forbids_pass = true,
    .doubt = "the latest writes were not read back",
};

const struct own_reason judge_no_data = {
    .words = "the system stores no data",
    .caveat = "The system stores no data, so lost writes were not checked.",
};

static const struct own_reason no_lookup = {
    .words = "no `lookup` was answered with `found` or `missing`",
    .forbids_pass = true,
};

static struct unjudged unjudged(const struct monitor *monitor, int64_t now_us) {
    const struct system_state *own = system_state(&monitor->state);
    const bool limits_stale = system_setup(&monitor->header)->max_stale_us > 0;
    const struct own_reason *app_doubt = judge_app_doubt(&own->app, now_us);
    struct unjudged out = judge_programs_unjudged(monitor, now_us);
    if (own->has_work || goes_by_writers(monitor)) {
        const int64_t split_us = summary_of(&monitor->state, now_us).split_brain_us;
        if (split_us != SUMMARY_UNMEASURED)
            out.why[PROPERTY_S2] = UNJUDGED_NOT;
        else if (!monitor->programs.reports_term)
            out.why[PROPERTY_S2] = UNJUDGED_OVERLAP;
    }

    /* Where nobody has written, that is the gap to name, rather than S2 (single leader). */
    if (!state_is_ready(&monitor->state)) {
        out.why[PROPERTY_S2] = UNJUDGED_NOT;
        out.why[PROPERTY_W1] = UNJUDGED_UNSTARTED;
    } else if (app_doubt != NULL) {
        out.why[PROPERTY_A1] = UNJUDGED_OWN;
        out.own = app_doubt;
    } else if (!own->has_clients) {
        if (out.why[PROPERTY_S2] == UNJUDGED_LEASE) /* which a poll cannot report */
            out.why[PROPERTY_S2] = UNJUDGED_OWN;
        out.why[PROPERTY_W1] = UNJUDGED_OWN;
        out.own = &no_client;
    } else if (!writes_are_checked(&own->writes)) {
        out.why[PROPERTY_W1] = UNJUDGED_OWN;
        out.why[PROPERTY_R1] = limits_stale ? UNJUDGED_OWN : UNJUDGED_NOT;
        out.own = &judge_not_read_back;
    } else if (limits_stale && own->stale.lookups == 0) {
        out.why[PROPERTY_R1] = UNJUDGED_OWN;
        out.own = &no_lookup;
    } else if (own->writes.stores_nothing) {
        out.why[PROPERTY_W1] = UNJUDGED_OWN;
        out.own = &judge_no_data;
    }

    if (state_is_ready(&monitor->state))
        judge_jobs_unjudged(monitor, &out);
    judge_members_unjudged(monitor, &out);

    return out;
}

static bool describe_breach(enum property property, const struct summary *summary,
                            struct text *out) {
    if (property == PROPERTY_W1 && summary->lost_writes > 0)
        summary_describe_writes(summary, out);
    else if (property == PROPERTY_W1)
        text_add(out, "acknowledged writes were lost");
    else if (property == PROPERTY_A1)
        judge_app_describe(&summary->app, out);
    else if (property == PROPERTY_M1)
        text_add(out, "a member did not become healthy");
    else if (property == PROPERTY_R1)
        text_add(out, "reads were stale for longer than the limit");
    else if (property == PROPERTY_T1)
        text_add(out, TOKENS_BREACH);
    else
        return judge_jobs_describe_breach(property, summary, out);

    return true;
}

const struct subject_judge system_judge = {
    .begin = begin,
    .before = system_judge_before,
    .after = after,
    .time = check_deadlines,
    .span = span,
    .is_outage_certain = is_outage_certain,
    .open_us = open_us,
    .unjudged = unjudged,
    .hint = system_judge_hint,
    .describe_breach = describe_breach,
    .describe_idle_faults = system_judge_idle_faults,
};
