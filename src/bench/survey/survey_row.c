/* Finds the beginning and the end of a fault among the events. */
#include "bench/survey/survey_row.h"

#include <string.h>

#include "bench/survey/survey_faults.h"
#include "core/scenario/recovery.h"
#include "core/trace/availability.h"
#include "core/trace/command.h"
#include "core/trace/state.h"
#include "core/trace/summary.h"
#include "systems/subject/trace/setup.h"
#include "systems/subject/trace/state.h"
#include "systems/subject/trace/writes.h"

void survey_row_begin(struct survey_row *self, struct survey_plan plan) {
    *self = (struct survey_row){ .plan = plan, .fault_us = TIME_NEVER, .repair_us = TIME_NEVER };
    self->proof.old = NODE_NONE;
    self->last_step.new_holder = NODE_NONE;
    self->last_step.from_us = TIME_NEVER;
    self->link.end[1].node = 1; /* so that it is a link even before one is chosen */
    trial_begin(&self->trial, plan.fault, &self->plan.times);
}

bool survey_row_is_of_service(const struct survey_row *self) {
    return self->plan.fault->survey->scope != FOR_SYSTEM;
}

static bool is_repair(const struct survey_row *self, const struct command *command) {
    const char *repair = survey_fault_repair(self->plan.fault);
    const char *first_word = text_temp("%.*s", (int)strcspn(repair, " "), repair);
    return command_info_of(command) == command_by_word(first_word);
}

static void begin_fault(struct survey_row *self, const struct state *state, int64_t now_us) {
    const uint8_t leader =
        survey_row_is_of_service(self) ? self->trial.failover.old_holder : self->proof.old;
    survey_proof_begin(&self->proof, state, leader);

    self->fault_us = now_us;
    self->down_before_us = writes_cost(&system_state(state)->writes, 0, now_us).paused_us;
}

/* Follows the last step of a real system, which is the only crash after the fault has begun.
 * Returns whether the event belongs to it. */
static bool follow_last_step(struct survey_row *self, const struct state *state,
                             const struct event *event) {
    struct trial_takeover *step = &self->last_step;
    if (event->kind == EVENT_COMMAND && event->command.kind == COMMAND_CRASH) {
        step->old_holder = set_first(event->command.who);
        step->from_us = event->t_us;
    }

    if (step->from_us == TIME_NEVER) {
        if (event->kind == EVENT_EXPECT)
            self->before_last_step = summary_of(state, event->t_us);
        return false;
    }

    if (event->kind == EVENT_LEASE && event->node != step->old_holder &&
        step->new_holder == NODE_NONE) {
        step->new_holder = event->node;
        step->took_us = event->t_us - step->from_us;
    }

    return true;
}

void survey_row_event(struct survey_row *self, const struct monitor *monitor,
                      const struct event *event) {
    const struct state *state = &monitor->state;
    const bool disturbs = event->kind == EVENT_COMMAND && command_disturbs(&event->command);
    if (survey_row_is_of_service(self))
        trial_event(&self->trial, monitor, event);

    /* Of many primaries, another one stands for the leader as soon as the command is applied. */
    if (self->fault_us == TIME_NEVER) {
        if (disturbs)
            begin_fault(self, state, event->t_us);
        else
            self->proof.old = state_leader(state, event->t_us);
        return;
    }

    if (!survey_row_is_of_service(self) && follow_last_step(self, state, event))
        return;

    if (self->trial.stage < TRIAL_LAST_STEP)
        survey_proof_event(&self->proof, state, event);
    if (disturbs && is_repair(self, &event->command))
        self->repair_us = time_min(self->repair_us, event->t_us);
    if (event->kind == EVENT_EXPECT && !event->met && self->repair_us == TIME_NEVER)
        self->lacks_failover =
            self->proof.fate == FATE_DOWN && self->plan.fault->survey->course == COURSE_FIXED;
    self->elections += event->kind == EVENT_LEASE;
}

bool survey_row_has_settled(struct survey_row *self, const struct monitor *monitor,
                            int64_t now_us) {
    const struct state *state = &monitor->state;
    int64_t again_us = TIME_NEVER;
    if (!system_state(state)->has_clients || !survey_fault_ends(self->plan.fault))
        return false;

    if (self->restless_us == 0 ||
        !recovery_is_ready(state, set_all(state->elect.nodes), now_us, &again_us))
        self->restless_us = now_us;

    /* A client that has never been served says nothing about the fault. */
    int64_t from_us = time_max(self->restless_us, state_availability(state, now_us).since_us);
    for (int i = 0; i < CLIENTS_MAX; i++) {
        const struct client_writes *client = &system_state(state)->writes.client[i];
        if (client->last_us > 0)
            from_us = time_max(from_us, now_us > client->last_us + WRITES_GAP_US + WRITES_LAG_US
                                            ? now_us
                                            : client->unbroken_us);
    }

    return now_us >=
           from_us + time_max(system_setup(&monitor->header)->failover_us, SURVEY_CALM_US);
}
