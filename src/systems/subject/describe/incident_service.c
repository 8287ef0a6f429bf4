/* Tells the story of a service by its work, not by its roles.
 *
 * That nobody works, or that two do, is known only in hindsight.  Such a step is dated back to when
 * it began, and that of an overlap grows while it lasts. */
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
#include "systems/subject/trace/state.h"
#include "systems/subject/trace/tokens.h"
#include "systems/subject/trace/work.h"

/* What has got a step already. */
struct told_work {
    uint32_t overlap, late_token, wrong_token; /* the number of the last one */
    int64_t outage_us;                         /* when the last one began */
};
OWN_FITS(struct told_work, struct story);
#define told_work(story) OWN_DATA(struct told_work, story)

/* The common kinds of step have sentences about work here. */
static const struct story_info *const reworded[STORY_OWN] = {
    [STORY_LEAD] = &step_begins_work,
    [STORY_STILL_LEAD] = &step_works_alone,
    [STORY_STEP_DOWN] = &step_stops_work,
    [STORY_SPLIT_BRAIN] = &step_overlap,
};

/* Adds a step about work.  It is not dated before the beginning of its incident. */
static struct story_step *add_work(struct story *self, const struct state *state, int kind,
                                   int64_t t_us, uint8_t node) {
    struct story_step *step =
        steps_add(self, state, kind, self->over ? t_us : time_max(t_us, self->began_us), node);
    if (kind < STORY_OWN)
        step->own_info = reworded[kind];
    return step;
}

/* Makes a step that shows only in hindsight rest on the last lines of these copies. */
static void rest_on_work(const struct story *self, struct story_step *step,
                         struct node_set copies) {
    step->basis_count = 0;
    for (uint8_t i = 0; i < NODES_MAX; i++) {
        if (set_has(copies, i))
            steps_rest_on(step, self->node[i].lease_event);
    }
}

/* ---- lines ---- */

/* Is it news that a copy works?  That an old holder does so beside the new one is told as an
 * overlap. */
static bool begins_to_work(const struct story *self, const struct state *before,
                           const struct event *event) {
    const struct work *work = &system_state(before)->work;
    const uint8_t lock = work_find_lock(work, event->own_name);
    if (lock == work->lock_count)
        return lock < WORK_LOCKS_MAX;

    const struct node_set workers = work_workers(work, lock, system_event(event)->printed_us);
    const struct work_stretch *own = &work->lock[lock].stretch[event->node];
    const bool ends_gap =
        system_event(event)->printed_us - work->lock[lock].last_us > work_idle_us(work, lock);
    if (set_has(workers, event->node) || !before->node[event->node].live ||
        before->node[event->node].paused || !work->lock[lock].is_learnt)
        return false;
    if (work->groups.has_job && !set_is_empty(workers))
        return false;
    if (set_is_empty(workers))
        return ends_gap || (!self->over && !work_has_breaks(work, lock));

    const bool has_held = !own->is_closed && own->last_us >= work->copy[event->node].started_us;
    return !has_held && (!self->over || work->is_belief);
}

static void on_work(struct story *self, const struct state *before, const struct event *event) {
    const struct work *work = &system_state(before)->work;
    if (system_event(event)->work_kind != WORK_ENDS) {
        self->node[event->node].lease_event = before->events;
        if (begins_to_work(self, before, event))
            steps_quote(
                add_work(self, before, STORY_LEAD, system_event(event)->printed_us, event->node),
                event->own_name);
        return;
    }

    /* Only the first such line after some work says that the copy has stopped. */
    const struct work_copy *copy = &work->copy[event->node];
    if (copy->worked_us > copy->told_us && !self->over && !work_has_breaks(work, 0) &&
        steps_find(self, STORY_STEP_DOWN, event->node, true) == NULL)
        steps_quote(
            add_work(self, before, STORY_STEP_DOWN, system_event(event)->printed_us, event->node),
            event->own_text);
}

/* A service that ends again and again has one step, until something else is done to the cluster. */
static void on_service_exit(struct story *self, const struct state *before,
                            const struct event *event) {
    struct story_step *step =
        self->over ? NULL : steps_find(self, SYSTEM_STEP_EXITED, event->node, true);
    if (step != NULL) {
        steps_repeat(step, before, system_event(event)->printed_us);
        return;
    }

    step = add_work(self, before, SYSTEM_STEP_EXITED, system_event(event)->printed_us, event->node);
    step->amount = system_event(event)->exit_status;
    steps_quote(step, event->own_text);
}

/* Only the wait of a copy that has worked matters.  Its step gets its length at the end. */
static void on_unanswered(struct story *self, const struct state *before,
                          const struct event *event) {
    struct story_step *step = steps_find(self, SYSTEM_STEP_UNANSWERED, event->node, false);
    const struct work_copy *copy = &system_state(before)->work.copy[event->node];
    if (event->ended && step != NULL && step->amount == 0) {
        step->amount = event->t_us - event->span_from_us;
        step->last_us = event->t_us;
        steps_rest_on(step, before->events);
    } else if (!event->ended && copy->worked_us > time_max(copy->started_us, copy->told_us)) {
        add_work(self, before, SYSTEM_STEP_UNANSWERED, event->span_from_us, event->node);
    }
}

static void on_role(struct story *self, const struct state *before, const struct event *event) {
    struct story_node *own = &self->node[event->node];
    const char *role = event->role_name;
    if (own->is_returning && !text_equal(role, ROLE_NAME_STARTING) &&
        !text_equal(role, ROLE_NAME_UNKNOWN)) {
        own->is_returning = false;
        /* That a copy competes again is only a guess from the time. */
        if (set_has(state_store(before), event->node))
            steps_add(self, before, STORY_BACK, event->t_us, event->node);
    }

    if (text_equal(role, ROLE_NAME_STORE_LEADER) && !self->over &&
        system_state(before)->work.ready_us != TIME_NEVER)
        add_work(self, before, SYSTEM_STEP_STORE_LEAD, event->t_us, event->node);
}

static void tell_repeat(struct story *self, const struct state *before, const struct event *event) {
    struct job_repeat repeat;
    if (!job_is_repeated(event, &repeat))
        return;

    struct story_step *step = steps_find(self, SYSTEM_STEP_REPEATED, NODE_NONE, true);
    if (step != NULL) {
        steps_repeat(step, before, system_event(event)->printed_us);
        return;
    }

    step = add_work(self, before, SYSTEM_STEP_REPEATED, system_event(event)->printed_us, NODE_NONE);
    step->who = repeat.nodes;
    steps_quote(step, repeat.job.name);
}

/* A skip fails long after it began, so it belongs to the last incident even if that is over. */
static void tell_skip(struct story *self, const struct state *before,
                      const struct event *violation) {
    const struct jobs jobs =
        jobs_at(&system_state(before)->jobs,
                event_violated_us(violation) + system_state(before)->jobs.every_us + WORK_LAG_US);
    for (const struct job_skip *skip = jobs.skip; skip < jobs.skip + jobs.skip_count; skip++) {
        if (skip->from_us + 1 != event_violated_us(violation))
            continue;

        const int64_t t_us = time_max(skip->from_us, self->began_us);
        steps_quote(steps_insert(self, steps_make(before, SYSTEM_STEP_SKIPPED, t_us, skip->node)),
                    job_skip_first(skip).name);
        return;
    }
}

bool service_story_event(struct story *self, const struct state *before,
                         const struct event *event) {
    if (!system_state(before)->has_roles_by_work)
        return system_story_event(self, before, event);

    tell_repeat(self, before, event);
    if (event->kind == EVENT_VIOLATION && event->property == PROPERTY_J2)
        tell_skip(self, before, event);
    if (event->kind == EVENT_VIOLATION &&
        (event->property == PROPERTY_J1 || event->property == PROPERTY_J2))
        return true;

    if (event->kind == EVENT_VIOLATION && event->property != PROPERTY_S2 &&
        event->property != PROPERTY_T1)
        return system_story_event(self, before, event);
    if (event->kind == EVENT_VIOLATION)
        (void)service_story_time(self, before, event->t_us); /* its overlap or token has a step */

    if (system_state(before)->is_store)
        system_story_cause(self, before, event);
    else
        (void)system_story_event(self, before, event);

    if (event->node >= before->elect.nodes)
        return true;

    if (system_event_kind(event) == SYSTEM_EVENT_WORK)
        on_work(self, before, event);
    if (system_event_kind(event) == SYSTEM_EVENT_EXIT)
        on_service_exit(self, before, event);
    if (system_event_kind(event) == SYSTEM_EVENT_UNANSWERED)
        on_unanswered(self, before, event);
    if (event->kind == EVENT_ROLE)
        on_role(self, before, event);
    return true;
}

/* ---- what shows in hindsight ---- */

/* Adds the step of an overlap that is new, or brings it up to date. */
static void tell_overlap(struct story *self, const struct state *state,
                         const struct work_overlap *overlap) {
    const struct work *work = &system_state(state)->work;
    struct story_step *step = NULL;
    for (int i = 0; i < self->count; i++) {
        if (self->step[i].kind == STORY_SPLIT_BRAIN && self->step[i].term == overlap->number)
            step = &self->step[i];
    }

    if (overlap->number > told_work(self)->overlap) {
        told_work(self)->overlap = overlap->number;
        step = add_work(self, state, STORY_SPLIT_BRAIN, overlap->from_us, overlap->old_holder);
        step->term = overlap->number;
        step->other = overlap->new_holder;
        step->own_flags = (overlap->after_pause ? OVERLAP_AFTER_PAUSE : 0) |
                          (work->is_belief ? OVERLAP_OF_BELIEFS : 0) |
                          overlap->kind * OVERLAP_KIND_UNIT;
        steps_quote(step, work->lock[overlap->lock].name);
        rest_on_work(self, step, overlap->nodes);
    }

    if (step != NULL) {
        step->who = overlap->nodes;
        step->amount = work->is_belief ? time_max(overlap->length_us, 1) : overlap->length_us;
    }
}

static void tell_token(struct story *self, const struct state *state, int kind,
                       const struct token_clash *clash, uint32_t *told) {
    if (clash->number == *told)
        return;

    struct text words = text_local(STORY_TEXT_BYTES);
    struct story_step *step = add_work(self, state, kind, clash->t_us, clash->node);
    token_clash_describe(clash, &words);
    steps_quote(step, words.data);
    rest_on_work(self, step, set_with(set_of(clash->node), clash->earlier_node));
    *told = clash->number;
}

static void tell_outage(struct story *self, const struct state *state,
                        const struct work_cost *cost) {
    if (!cost->is_down || cost->last.from_us == told_work(self)->outage_us)
        return;

    const struct work *work = &system_state(state)->work;
    told_work(self)->outage_us = cost->last.from_us;
    struct story_step *step =
        add_work(self, state, SYSTEM_STEP_NO_WORK, cost->last.from_us, NODE_NONE);
    rest_on_work(self, step, set_of(work_last_worker(work)));
    for (uint8_t i = 0; i < work->lock_count && work->lock_count > 1; i++) {
        if (time_max(work->lock[i].last_us, work->ready_us) == cost->last.from_us)
            steps_quote(step, work->lock[i].name);
    }
}

/* A service may take the time of a failover to notice a fault. */
static bool is_steady(const struct story *self, const struct state *state, int64_t now_us) {
    const struct work *work = &system_state(state)->work;
    if (work->ready_us == TIME_NEVER || state_needs_heal(state) ||
        !set_equal(state_awake(state), state_live(state)) ||
        !set_is_empty(set_minus(state_store(state), state_live(state))) ||
        !set_is_empty(work_split_at(work, now_us)))
        return false;

    for (uint8_t i = 0; i < state->elect.nodes; i++) {
        if (self->node[i].is_returning || work->copy[i].unanswered_us != TIME_NEVER)
            return false;
    }

    int64_t changed_us = TIME_PAST;
    for (int i = 0; i < self->count; i++)
        changed_us = time_max(changed_us, self->step[i].last_us);
    return changed_us < work->ready_us ||
           now_us >= time_plus(changed_us, state->elect.timers.vote_timeout_us);
}

static void tell_progress(struct story *self, const struct state *state, int64_t now_us) {
    const struct work *work = &system_state(state)->work;
    const struct work_cost cost = work_cost(work, now_us);
    tell_outage(self, state, &cost);
    if (self->over || cost.is_down || work->lock_count == 0 || !is_steady(self, state, now_us))
        return;

    const struct node_set workers = work_leaders(work, now_us);
    if (set_count(workers) != 1)
        return;

    const struct story_step *last = &self->step[self->count - 1];
    if (last->kind != STORY_LEAD || last->node != set_first(workers))
        rest_on_work(self, add_work(self, state, STORY_STILL_LEAD, now_us, set_first(workers)),
                     workers);
    self->over = true;
}

bool service_story_time(struct story *self, const struct state *state, int64_t now_us) {
    const struct work *work = &system_state(state)->work;
    const bool overlaps_count = !work->is_election || state_is_ready(state);
    for (uint8_t lock = 0; lock < work->lock_count && overlaps_count; lock++) {
        const struct work_overlap overlap = work_overlap_at(work, lock, now_us);
        if (overlap.number > 0)
            tell_overlap(self, state, &overlap);
    }

    const struct tokens *tokens = &system_state(state)->tokens;
    tell_token(self, state, SYSTEM_STEP_LATE_TOKEN, &tokens->late, &told_work(self)->late_token);
    tell_token(self, state, SYSTEM_STEP_WRONG_TOKEN, &tokens->wrong, &told_work(self)->wrong_token);

    if (system_state(state)->has_roles_by_work)
        tell_progress(self, state, now_us);
    return system_state(state)->has_roles_by_work;
}
