/* The monitor judges the run.  Its observer only leaves out the rest of the scenario. */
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
#include "systems/subject/checker/properties.h"
#include "systems/subject/trace/action.h"
#include "systems/subject/trace/setup.h"

#define LOOK_US (20 * US_PER_MS) /* for the end of an episode, which has no event */

/* Too large for the stack. */
struct trial_watch {
    struct cluster_trial *trial;
    struct schedule_script script;
    struct scenario scenario;
    int struck;
    int64_t end_us; /* a failover after the run has failed, or TIME_NEVER */
};

void cluster_trial_prepare(const struct schedule *schedule, struct trace_header *header) {
    /* Only the runs that move a clock pay for tracing. */
    for (int i = 0; i < schedule->count; i++)
        system_setup(header)->movable_clocks |= schedule->fault[i].form->family == FAMILY_CLOCK;
}

static void follow_commands(void *context, struct run *run, const struct event *event) {
    struct trial_watch *self = context;
    struct cluster_trial *trial = self->trial;
    const struct player *player = &run_session(run)->player;
    if (event->kind != EVENT_COMMAND || player->stage != STAGE_EFFECT)
        return;

    while (self->struck < trial->schedule.count &&
           self->script.strikes[self->struck] <= player->index)
        self->struck++;
    trial->has_reached_last_step = player->index >= self->script.last_step;

    /* The player notes a wait that was in vain. */
    trial->has_lost_node |= command_is_note(&event->command, NOTE_REMARK) &&
                            player->line[player->index].statement.condition.kind == CONDITION_READY;
}

/* Are the checks of an episode over, and has what comes next yet to begin? */
static bool is_between_episodes(const struct trial_watch *self, const struct player *player) {
    const struct schedule *schedule = &self->trial->schedule;
    if (player->stage != STAGE_NEXT || player->index == player->count)
        return false;
    if (self->struck == schedule->count)
        return player->index == self->script.last_step;

    return schedule->fault[self->struck].moment == MOMENT_SETTLED &&
           player->index == self->script.strikes[self->struck];
}

/* The repair may lose more writes, and a split brain may yet turn out to have lost some. */
static bool may_lose_writes(const struct session *session) {
    const struct main_failure *failure = &session->monitor.main_failure;
    return header_limits_losses(&session->header) && failure->is_violation &&
           (failure->property == PROPERTY_W1 || failure->property == PROPERTY_W2 ||
            failure->property == PROPERTY_S2);
}

static int64_t steer(void *context, struct run *run) {
    struct trial_watch *self = context;
    const struct session *session = run_session(run);
    const bool has_failed = session->monitor.verdict.exit == EXIT_VIOLATED;
    if (!has_failed && !session->monitor.is_in_doubt && !self->trial->has_lost_node)
        return TIME_NEVER;

    if (has_failed && self->end_us == TIME_NEVER)
        self->end_us = session->now_us + session->header.elect.timers.vote_timeout_us;
    const bool is_over = has_failed && session->now_us >= self->end_us && !may_lose_writes(session);

    /* Without a scenario the run ends like any other: the clients read their writes back. */
    if (is_over || is_between_episodes(self, &session->player))
        run_switch_scenario(run, NULL);
    if (is_over)
        run_end(run);
    return session->now_us + LOOK_US;
}

/* Does the system declare that a member needs an operator after such a fault? */
static bool has_procedure(const struct trace_header *header, enum fault_family family) {
    const struct fault_form *form;
    for (int i = 0; (form = fault_form_at(header->subject, i)) != NULL; i++) {
        if (action_for_fault(system_setup(header)->procedures, form->name).data[0] == '\0')
            continue;
        if (fault_form_named(header->subject, form->like != NULL ? form->like : form->name)
                ->family == family)
            return true;
    }

    return false;
}

/* No procedure runs here, so a member may then rightly stay out.  A system without a file cannot
 * declare any. */
static bool may_need_operator(const struct schedule *schedule, const struct trace_header *header) {
    for (int i = 0; i < schedule->count; i++) {
        const struct fault_form *form = schedule->fault[i].form;
        if (header_is_own_system(header) ? form_has(form, TRAIT_DAMAGES)
                                         : has_procedure(header, form->family))
            return true;
    }

    return false;
}

void cluster_trial_play(struct cluster_trial *trial, const struct run_spec *spec,
                        struct run_result *out) {
    struct trial_watch *self = calloc(1, sizeof *self);
    if (self == NULL) {
        run_result_of_error(ERR_NO_MEMORY, NULL, out);
        return;
    }

    self->trial = trial;
    self->end_us = TIME_NEVER;
    schedule_script_write(&trial->schedule, &spec->header, &self->script);
    schedule_scenario(&trial->schedule, &spec->header, &self->scenario);

    struct run_spec scripted = *spec;
    scripted.scenario = &self->scenario;
    scripted.skips_member_check = may_need_operator(&trial->schedule, &spec->header);
    run_play(&scripted, &(struct run_observer){ self, .after = follow_commands, .steer = steer },
             out);

    trial->schedule.count = self->struck;
    free(self);
}
