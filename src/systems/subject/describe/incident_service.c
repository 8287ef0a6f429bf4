/* Builds the incident of a service from its work rather than its roles.
 *
 * Outages and overlaps are detected after the fact.  Their steps are backdated, and the step of an
 * overlap is updated while it lasts.
 */
#include "systems/subject/describe/incident_service.h"

#include <stddef.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/describe/incident.h"
#include "core/describe/incident_steps.h"
#include "core/trace/event.h"
#include "core/trace/property.h"
#include "core/trace/state.h"
#include "core/trace/subject.h"
#include "core/trace/voters.h"
#include "systems/subject/checker/properties.h"
#include "systems/subject/describe/step_kinds.h"
#include "systems/subject/describe/incident_system.h"
#include "systems/subject/trace/events.h"
#include "systems/subject/trace/job_describe.h"
#include "systems/subject/trace/jobs.h"
#include "systems/subject/trace/system_state.h"
#include "systems/subject/trace/tokens.h"
#include "systems/subject/trace/work.h"

/* The findings that already have a step. */
struct reported_work {
    uint32_t overlap, late_token, wrong_token; /* `number` of the latest finding of each kind */
    int64_t outage_us;                         /* start of the latest outage */
};
PRIVATE_DATA_FITS(struct reported_work, struct incident);
#define reported_work(incident) PRIVATE_DATA(struct reported_work, incident)

/* Work-specific text for the common step kinds. */
static const struct incident_step_info *const work_step_info[INCIDENT_CUSTOM] = {
    [INCIDENT_LEAD] = &step_begins_work,
    [INCIDENT_STILL_LEAD] = &step_works_alone,
    [INCIDENT_STEP_DOWN] = &step_stops_work,
    [INCIDENT_SPLIT_BRAIN] = &step_overlap,
};

/* Adds a step about work, dated no earlier than the start of its incident. */
static struct incident_step *add_work_step(struct incident *self, const struct state *state,
                                           int kind, int64_t t_us, uint8_t node) {
    struct incident_step *step = incident_add_step(
        self, state, kind, self->is_over ? t_us : time_max(t_us, self->began_us), node);
    if (kind < INCIDENT_CUSTOM)
        step->custom_info = work_step_info[kind];
    return step;
}

/* Sets the evidence of a backdated step to the last work lines of `instances`. */
static void set_evidence(const struct incident *self, struct incident_step *step,
                         struct node_set instances) {
    step->evidence_count = 0;
    for (uint8_t i = 0; i < NODES_MAX; i++) {
        if (set_has(instances, i))
            incident_step_add_evidence(step, self->node[i].lease_event);
    }
}

/* ---- events ---- */

/* Returns true if this work line deserves a step.  An old holder working alongside the new one is
 * reported as an overlap instead. */
static bool begins_to_work(const struct incident *self, const struct state *before,
                           const struct event *event) {
    const struct work *work = &system_state(before)->work;
    const uint8_t lock = work_find_lock(work, event->custom_name);
    if (lock == work->lock_count)
        return lock < WORK_LOCKS_MAX;

    const struct node_set workers = work_workers(work, lock, system_event(event)->printed_us);
    const struct work_interval *interval = &work->lock[lock].interval[event->node];
    const bool ends_gap = system_event(event)->printed_us - work->lock[lock].last_us >
                          work_idle_timeout_us(work, lock);
    if (set_has(workers, event->node) || !before->node[event->node].live ||
        before->node[event->node].paused || !work->lock[lock].is_cadence_learned)
        return false;
    if (work->groups.has_job && !set_is_empty(workers))
        return false;
    if (set_is_empty(workers))
        return ends_gap || (!self->is_over && !work_lock_is_intermittent(work, lock));

    const bool has_held =
        !interval->is_closed && interval->last_us >= work->instance[event->node].started_us;
    return !has_held && (!self->is_over || work->uses_begin_end);
}

static void on_work(struct incident *self, const struct state *before, const struct event *event) {
    const struct work *work = &system_state(before)->work;
    if (system_event(event)->work_kind != WORK_ENDS) {
        self->node[event->node].lease_event = before->event_count;
        if (begins_to_work(self, before, event))
            incident_step_set_text(add_work_step(self, before, INCIDENT_LEAD,
                                                 system_event(event)->printed_us, event->node),
                                   event->custom_name);
        return;
    }

    /* Only the first --ends line after work means that the instance has stopped. */
    const struct work_instance *instance = &work->instance[event->node];
    if (instance->worked_us > instance->ended_us && !self->is_over &&
        !work_lock_is_intermittent(work, 0) &&
        incident_find_step(self, INCIDENT_STEP_DOWN, event->node, true) == NULL)
        incident_step_set_text(add_work_step(self, before, INCIDENT_STEP_DOWN,
                                             system_event(event)->printed_us, event->node),
                               event->custom_text);
}

/* Repeated exits share one step until the next fault or repair. */
static void on_service_exit(struct incident *self, const struct state *before,
                            const struct event *event) {
    struct incident_step *step =
        self->is_over ? NULL : incident_find_step(self, SYSTEM_STEP_EXITED, event->node, true);
    if (step != NULL) {
        incident_step_repeat(step, before, system_event(event)->printed_us);
        return;
    }

    step = add_work_step(self, before, SYSTEM_STEP_EXITED, system_event(event)->printed_us,
                         event->node);
    step->amount = system_event(event)->exit_status;
    incident_step_set_text(step, event->custom_text);
}

/* Adds a step if an instance that has worked waits for the lock store.  The step gets its length
 * when the wait ends. */
static void on_store_wait(struct incident *self, const struct state *before,
                          const struct event *event) {
    struct incident_step *step =
        incident_find_step(self, SYSTEM_STEP_STORE_WAIT, event->node, false);
    const struct work_instance *instance = &system_state(before)->work.instance[event->node];
    if (event->has_ended && step != NULL && step->amount == 0) {
        step->amount = event->t_us - event->span_from_us;
        step->last_us = event->t_us;
        incident_step_add_evidence(step, before->event_count);
    } else if (!event->has_ended &&
               instance->worked_us > time_max(instance->started_us, instance->ended_us)) {
        add_work_step(self, before, SYSTEM_STEP_STORE_WAIT, event->span_from_us, event->node);
    }
}

static void on_role(struct incident *self, const struct state *before, const struct event *event) {
    struct incident_node *node = &self->node[event->node];
    const char *role = event->role_name;
    if (node->is_returning && !text_equal(role, ROLE_NAME_STARTING) &&
        !text_equal(role, ROLE_NAME_UNKNOWN)) {
        node->is_returning = false;
        /* Skip instances: their return is only inferred from elapsed time. */
        if (set_has(state_store_nodes(before), event->node))
            incident_add_step(self, before, INCIDENT_RETURNED, event->t_us, event->node);
    }

    if (text_equal(role, ROLE_NAME_STORE_LEADER) && !self->is_over &&
        system_state(before)->work.ready_us != TIME_NEVER)
        add_work_step(self, before, SYSTEM_STEP_STORE_LEADER, event->t_us, event->node);
}

static void add_repeat_step(struct incident *self, const struct state *before,
                            const struct event *event) {
    struct job_repeat repeat;
    if (!job_detect_repeat(event, &repeat))
        return;

    struct incident_step *step =
        incident_find_step(self, SYSTEM_STEP_JOB_REPEATED, NODE_NONE, true);
    if (step != NULL) {
        incident_step_repeat(step, before, system_event(event)->printed_us);
        return;
    }

    step = add_work_step(self, before, SYSTEM_STEP_JOB_REPEATED, system_event(event)->printed_us,
                         NODE_NONE);
    step->nodes = repeat.nodes;
    incident_step_set_text(step, repeat.job.name);
}

/* A skip is reported long after it began, so it belongs to the last incident even if that has
 * ended. */
static void add_skip_step(struct incident *self, const struct state *before,
                          const struct event *violation) {
    const struct jobs jobs =
        jobs_at(&system_state(before)->jobs, event_violation_start_us(violation) +
                                                 system_state(before)->jobs.every_us + WORK_LAG_US);
    for (const struct job_skip *skip = jobs.skip; skip < jobs.skip + jobs.skip_count; skip++) {
        if (skip->from_us + 1 != event_violation_start_us(violation))
            continue;

        const int64_t t_us = time_max(skip->from_us, self->began_us);
        incident_step_set_text(
            incident_insert_step(
                self, incident_step_make(before, SYSTEM_STEP_JOB_SKIPPED, t_us, skip->node)),
            job_skip_first_job(skip).name);
        return;
    }
}

bool service_incident_handle_event(struct incident *self, const struct state *before,
                                   const struct event *event) {
    if (!system_state(before)->has_roles_by_work)
        return system_incident_handle_event(self, before, event);

    add_repeat_step(self, before, event);
    if (event->kind == EVENT_VIOLATION && event->property == PROPERTY_AT_LEAST_ONCE)
        add_skip_step(self, before, event);
    if (event->kind == EVENT_VIOLATION &&
        (event->property == PROPERTY_AT_MOST_ONCE || event->property == PROPERTY_AT_LEAST_ONCE))
        return true;

    if (event->kind == EVENT_VIOLATION && event->property != PROPERTY_SINGLE_LEADER &&
        event->property != PROPERTY_RISING_TOKENS)
        return system_incident_handle_event(self, before, event);
    if (event->kind == EVENT_VIOLATION)
        (void)service_incident_handle_time(self, before,
                                           event->t_us); /* the overlap or token gets the step */

    if (system_state(before)->has_store)
        system_incident_add_cause(self, before, event);
    else
        (void)system_incident_handle_event(self, before, event);

    if (event->node >= before->cluster.node_count)
        return true;

    if (system_event_kind(event) == SYSTEM_EVENT_WORK)
        on_work(self, before, event);
    if (system_event_kind(event) == SYSTEM_EVENT_EXIT)
        on_service_exit(self, before, event);
    if (system_event_kind(event) == SYSTEM_EVENT_STORE_WAIT)
        on_store_wait(self, before, event);
    if (event->kind == EVENT_ROLE)
        on_role(self, before, event);
    return true;
}

/* ---- backdated steps ---- */

static void update_overlap_step(struct incident *self, const struct state *state,
                                const struct work_overlap *overlap) {
    const struct work *work = &system_state(state)->work;
    struct incident_step *step = NULL;
    for (int i = 0; i < self->count; i++) {
        if (self->steps[i].kind == INCIDENT_SPLIT_BRAIN && self->steps[i].term == overlap->number)
            step = &self->steps[i];
    }

    if (overlap->number > reported_work(self)->overlap) {
        reported_work(self)->overlap = overlap->number;
        step =
            add_work_step(self, state, INCIDENT_SPLIT_BRAIN, overlap->from_us, overlap->old_holder);
        step->term = overlap->number;
        step->other = overlap->new_holder;
        step->custom_flags = (overlap->after_pause ? OVERLAP_AFTER_PAUSE : 0) |
                             (overlap->after_stop ? OVERLAP_AFTER_STOP : 0) |
                             (work->uses_begin_end ? OVERLAP_FROM_BEGIN_END : 0) |
                             overlap->kind * OVERLAP_KIND_UNIT;
        incident_step_set_text(step, work->lock[overlap->lock_index].name);
        set_evidence(self, step, overlap->nodes);
    }

    if (step != NULL) {
        step->nodes = overlap->nodes;
        if (!overlap->after_stop) /* it turned out to be only slow */
            step->custom_flags &= ~OVERLAP_AFTER_STOP;
        step->amount = work->uses_begin_end ? time_max(overlap->length_us, 1) : overlap->length_us;
    }
}

static void add_token_step(struct incident *self, const struct state *state, int kind,
                           const struct token_conflict *conflict, uint32_t *last_reported) {
    if (conflict->number == *last_reported)
        return;

    struct text text = text_local(INCIDENT_TEXT_BYTES);
    struct incident_step *step = add_work_step(self, state, kind, conflict->t_us, conflict->node);
    token_conflict_describe(conflict, &text);
    incident_step_set_text(step, text.data);
    set_evidence(self, step, set_with(set_of(conflict->node), conflict->earlier_node));
    *last_reported = conflict->number;
}

static void add_outage_step(struct incident *self, const struct state *state,
                            const struct work_metrics *metrics) {
    if (!metrics->is_down || metrics->last_outage.from_us == reported_work(self)->outage_us)
        return;

    const struct work *work = &system_state(state)->work;
    reported_work(self)->outage_us = metrics->last_outage.from_us;
    struct incident_step *step =
        add_work_step(self, state, SYSTEM_STEP_NO_WORK, metrics->last_outage.from_us, NODE_NONE);
    set_evidence(self, step, set_of(work_last_worker(work)));
    for (uint8_t i = 0; i < work->lock_count && work->lock_count > 1; i++) {
        if (time_max(work->lock[i].last_us, work->ready_us) == metrics->last_outage.from_us)
            incident_step_set_text(step, work->lock[i].name);
    }
}

/* A service may need a whole failover time to notice a fault. */
static bool is_steady(const struct incident *self, const struct state *state, int64_t now_us) {
    const struct work *work = &system_state(state)->work;
    if (work->ready_us == TIME_NEVER || state_needs_heal(state) ||
        !set_equal(state_running(state), state_live(state)) ||
        !set_is_empty(set_minus(state_store_nodes(state), state_live(state))) ||
        !set_is_empty(work_split_brain_nodes(work, now_us)))
        return false;

    for (uint8_t i = 0; i < state->cluster.node_count; i++) {
        if (self->node[i].is_returning || work->instance[i].store_wait_since_us != TIME_NEVER)
            return false;
    }

    int64_t changed_us = TIME_DISTANT_PAST;
    for (int i = 0; i < self->count; i++)
        changed_us = time_max(changed_us, self->steps[i].last_us);
    return changed_us < work->ready_us ||
           now_us >= time_plus(changed_us, state->cluster.timers.vote_timeout_us);
}

static void update_progress(struct incident *self, const struct state *state, int64_t now_us) {
    const struct work *work = &system_state(state)->work;
    const struct work_metrics metrics = work_metrics(work, now_us);
    add_outage_step(self, state, &metrics);
    if (self->is_over || metrics.is_down || work->lock_count == 0 ||
        !is_steady(self, state, now_us))
        return;

    const struct node_set workers = work_leaders(work, now_us);
    if (set_count(workers) != 1)
        return;

    const struct incident_step *last = &self->steps[self->count - 1];
    if (last->kind != INCIDENT_LEAD || last->node != set_first(workers))
        set_evidence(self,
                     add_work_step(self, state, INCIDENT_STILL_LEAD, now_us, set_first(workers)),
                     workers);
    self->is_over = true;
}

bool service_incident_handle_time(struct incident *self, const struct state *state,
                                  int64_t now_us) {
    const struct work *work = &system_state(state)->work;
    const bool overlaps_count = !work->nodes_elect_leader || state_is_ready(state);
    for (uint8_t lock = 0; lock < work->lock_count && overlaps_count; lock++) {
        const struct work_overlap overlap = work_overlap_at(work, lock, now_us);
        if (overlap.number > 0)
            update_overlap_step(self, state, &overlap);
    }

    const struct tokens *tokens = &system_state(state)->tokens;
    add_token_step(self, state, SYSTEM_STEP_LATE_TOKEN, &tokens->late,
                   &reported_work(self)->late_token);
    add_token_step(self, state, SYSTEM_STEP_WRONG_TOKEN, &tokens->wrong,
                   &reported_work(self)->wrong_token);

    if (system_state(state)->has_roles_by_work)
        update_progress(self, state, now_us);
    return system_state(state)->has_roles_by_work;
}
