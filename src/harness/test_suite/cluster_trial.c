/* Runs a fault schedule on a real cluster.  The monitor checks the run; the observer only cuts the
 * scenario short. */
#include "harness/test_suite/cluster_trial.h"

#include <stdint.h>
#include <stdlib.h>

#include "harness/random_faults/schedule.h"
#include "harness/random_faults/schedule_script.h"
#include "campaign/run.h"
#include "core/base/error.h"
#include "core/base/time.h"
#include "core/checker/monitor.h"
#include "core/scenario/condition.h"
#include "core/scenario/faults.h"
#include "core/scenario/runner.h"
#include "core/scenario/scenario.h"
#include "core/trace/command.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/property.h"
#include "runtime/session/session.h"
#include "runtime/threads/memory.h"
#include "systems/subject/checker/properties.h"
#include "systems/subject/trace/operator_action.h"
#include "systems/subject/trace/system_setup.h"

#define POLL_US (20 * US_PER_MS) /* the end of an episode has no event */

/* Too large for the stack. */
struct trial_observer {
    struct cluster_trial *trial;
    struct schedule_script script;
    struct scenario scenario;
    int injected_count;
    int64_t end_us; /* one failover time after the failure, or TIME_NEVER */
};

void cluster_trial_prepare(const struct schedule *schedule, struct trace_header *header) {
    /* Only the runs that step a clock pay the cost of intercepting clock calls. */
    for (int i = 0; i < schedule->count; i++)
        system_setup(header)->movable_clocks |=
            schedule->faults[i].definition->family == FAMILY_CLOCK;
}

static void track_injections(void *context, struct run *run, const struct event *event) {
    struct trial_observer *self = context;
    struct cluster_trial *trial = self->trial;
    const struct runner *runner = &run_session(run)->runner;
    trial->has_final_takeover |=
        trial->has_reached_final_crash &&
        (event->kind == EVENT_LEASE || (event->kind == EVENT_EXPECT && event->met));
    if (event->kind != EVENT_COMMAND || runner->stage != STAGE_EFFECT)
        return;

    while (self->injected_count < trial->schedule.count &&
           self->script.injection_indexes[self->injected_count] <= runner->line_index)
        self->injected_count++;
    trial->has_reached_final_crash = runner->line_index >= self->script.final_crash_index;

    /* The runner emits a note when a wait times out. */
    trial->has_lost_node |=
        command_is_note(&event->command, NOTE_PLAIN) &&
        runner->lines[runner->line_index].statement.condition.kind == CONDITION_READY;
}

/* Returns true if the checks of an episode are done and the next step has not begun. */
static bool is_between_episodes(const struct trial_observer *self, const struct runner *runner) {
    const struct schedule *schedule = &self->trial->schedule;
    if (runner->stage != STAGE_NEXT || runner->line_index == runner->line_count)
        return false;
    if (self->injected_count == schedule->count)
        return runner->line_index == self->script.final_crash_index;

    return schedule->faults[self->injected_count].trigger == TRIGGER_STABLE &&
           runner->line_index == self->script.injection_indexes[self->injected_count];
}

/* The repair may lose more writes, and a split brain may yet turn out to have lost some. */
static bool may_lose_writes(const struct session *session) {
    const struct ranked_failure *failure = &session->monitor.main_failure;
    return header_checks_lost_writes(&session->header) && failure->is_violation &&
           (failure->property == PROPERTY_DURABILITY ||
            failure->property == PROPERTY_STORE_DURABILITY ||
            failure->property == PROPERTY_SINGLE_LEADER);
}

static int64_t on_poll(void *context, struct run *run) {
    struct trial_observer *self = context;
    const struct session *session = run_session(run);
    const bool has_failed = session->monitor.verdict.exit == EXIT_VIOLATED;
    if (!has_failed && !session->monitor.is_failure_uncertain && !self->trial->has_lost_node)
        return TIME_NEVER;

    if (has_failed && self->end_us == TIME_NEVER)
        self->end_us = session->now_us + session->header.cluster.timers.vote_timeout_us;
    const bool is_over = has_failed && session->now_us >= self->end_us && !may_lose_writes(session);

    /* Without a scenario the run ends like any other: the clients read their writes back. */
    if (is_over || is_between_episodes(self, &session->runner))
        run_switch_scenario(run, NULL);
    if (is_over)
        run_end(run);
    return session->now_us + POLL_US;
}

/* Returns true if the system declares an operator procedure for this fault family. */
static bool has_procedure(const struct trace_header *header, enum fault_family family) {
    const struct fault_template *definition;
    for (int i = 0; (definition = fault_template_at(header->subject, i)) != NULL; i++) {
        if (action_for_fault(system_setup(header)->post_fault_actions, definition->name).data[0] ==
            '\0')
            continue;
        if (fault_template_by_name(header->subject, definition->based_on != NULL
                                                        ? definition->based_on
                                                        : definition->name)
                ->family == family)
            return true;
    }

    return false;
}

/* No operator procedure runs here, so a node that needs one may legitimately fail to rejoin.  A
 * custom system has no definition file in which to declare any. */
static bool may_need_operator(const struct schedule *schedule, const struct trace_header *header) {
    for (int i = 0; i < schedule->count; i++) {
        const struct fault_template *definition = schedule->faults[i].definition;
        if (header_is_custom_system(header)
                ? fault_template_has_trait(definition, TRAIT_DESTRUCTIVE)
                : has_procedure(header, definition->family))
            return true;
    }

    return false;
}

void cluster_trial_execute(struct cluster_trial *trial, const struct run_spec *spec,
                           struct run_result *out) {
    struct trial_observer *self = xcalloc(1, sizeof *self);
    self->trial = trial;
    self->end_us = TIME_NEVER;
    schedule_script_write(&trial->schedule, &spec->header, &self->script);
    schedule_to_scenario(&trial->schedule, &spec->header, &self->scenario);

    struct run_spec scripted = *spec;
    scripted.scenario = &self->scenario;
    scripted.skips_member_check = may_need_operator(&trial->schedule, &spec->header);
    run_execute(
        &scripted,
        &(struct run_observer){ self, .after_event = track_injections, .before_step = on_poll },
        out);

    trial->schedule.count = self->injected_count;
    free(self);
}
