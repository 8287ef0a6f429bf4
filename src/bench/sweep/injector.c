/* Commands are given when a scenario would give them, so that `run` sees the same in the scenario
 * that is saved of a plan.  They come from bench/faults/aim.h, or from a plan that is `as_done`:
 * one that lists the commands of an earlier run. */
#include "bench/sweep/injector.h"

#include <stdlib.h>
#include <string.h>

#include "bench/faults/aim.h"
#include "bench/faults/fault_plan.h"
#include "bench/faults/overlap.h"
#include "bench/faults/trial.h"
#include "core/base/error.h"
#include "core/base/node.h"
#include "core/base/time.h"
#include "core/judge/monitor.h"
#include "core/trace/command.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/state.h"
#include "core/trace/state_faults.h"
#include "runtime/io/interrupt.h"
#include "runtime/session/engine.h"
#include "runtime/session/session.h"

enum { STEPS_BETWEEN_POLLS = 64 }; /* of trial->interrupted() */

struct injector {
    struct plan_trial *trial;
    struct session session;
    struct aim aim;
    bool is_aiming;
    struct fault_plan plan; /* the commands that are known ahead: all, or the cures of the aim's */
    uint16_t next;          /* of those */
    bool time_passed;       /* without an event */
    bool is_cut_short;      /* by trial->interrupted() */
    struct node_set dying;  /* these will die in the middle of an answer */
    struct node_set bad_disks;
};

/* Gives one command, unless the trial has failed, and keeps track of what the state does not.
 * Deadlines that have passed since the last event are judged first. */
static void submit(struct injector *self, const struct command *command) {
    if (self->time_passed)
        monitor_time(&self->session.monitor, self->session.now_us);
    self->time_passed = false;
    if (self->trial->failed)
        return;

    if (command_is_midway(command))
        self->dying = set_or(self->dying, command->who);
    if (command->kind == COMMAND_REVIVE)
        self->dying = set_minus(self->dying, command->who);
    if (command->kind == COMMAND_DISK) {
        const bool works = !command->fails && !command->hangs && command->delay_us == 0;
        self->bad_disks = (works ? set_minus : set_or)(self->bad_disks, command->who);
    }

    engine_submit(&self->session.engine, command, 1);
}

/* Gives the aimed commands that are due.  Once they are over, the plan gets its times and cures. */
static void give_aimed(struct injector *self) {
    struct command_batch batch;
    if (self->session.now_us < aim_next_us(&self->aim))
        return;

    aim_act(&self->aim, self->session.now_us, &batch);
    for (int i = 0; i < batch.count; i++)
        submit(self, &batch.command[i]);
    if (self->aim.calm_us == TIME_NEVER)
        return;

    self->is_aiming = false;
    self->plan.calm_us = self->aim.calm_us;
    self->plan.end_us = self->aim.end_us;
    self->trial->done.calm_us = self->aim.calm_us;
    self->trial->done.end_us = self->aim.end_us;
    self->plan.leaves_faults = self->aim.leaves_faults;
    self->trial->done.leaves_faults = self->aim.leaves_faults;
    plan_add_cures(&self->plan);
}

/* Would a cure change anything?  A revival also calls off a death that is still to come. */
static bool is_needed(const struct injector *self, const struct command *cure) {
    if (cure->kind == COMMAND_DISK)
        return !set_is_empty(self->bad_disks);
    return (cure->kind == COMMAND_REVIVE && !set_is_empty(self->dying)) ||
           !state_reflects(&self->session.monitor.state, cure);
}

/* Gives the commands that are due.  Returns when the next one is, or TIME_NEVER. */
static int64_t inject(struct injector *self) {
    const struct fault_plan *plan = &self->plan;
    if (self->is_aiming)
        give_aimed(self);
    if (self->is_aiming)
        return aim_next_us(&self->aim);

    while (self->next < plan->count && plan->fault[self->next].at_us <= self->session.now_us) {
        const struct fault *fault = &plan->fault[self->next++];
        if (!fault->cure || is_needed(self, &fault->command))
            submit(self, &fault->command);
    }

    return self->next < plan->count ? plan->fault[self->next].at_us : TIME_NEVER;
}

/* After the last fault, runs on until some node leads, and notes how long that took.  If one is
 * due, the run lasts until just past the bound for that, so that the monitor sees it missed. */
static void await_leader(struct injector *self) {
    struct session *session = &self->session;
    const struct state *state = &session->monitor.state;
    const struct fault_plan *plan = &self->plan;

    if (set_is_empty(state_leaders(state, session->now_us))) {
        if (state_can_elect(state))
            session->for_us = plan->calm_us + plan_recovery_us(plan) + 1;
    } else if (self->trial->recovered_us < 0) {
        self->trial->recovered_us = session->now_us - plan->calm_us;
    }
}

/* Runs the session to its end, and gives each command at its time. */
static void inject_to_end(struct injector *self) {
    const struct fault_plan *plan = &self->plan;
    struct session *session = &self->session;
    struct plan_trial *trial = self->trial;
    struct event event;
    enum engine_answer answer;
    unsigned steps = 0;

    do {
        if (++steps % STEPS_BETWEEN_POLLS == 0 && !session->engine.stopped)
            self->is_cut_short |= trial->interrupted();
        const bool is_over = trial->failed || self->is_cut_short;
        const int64_t next_us = is_over ? TIME_NEVER : inject(self);

        /* A plan that is being shrunk need not wait for what is still open at its end. */
        if (trial->failed || self->is_cut_short ||
            (plan->as_done && session->now_us > plan->end_us))
            session_end(session);

        session->until_us = session->engine.stopped ? TIME_NEVER : next_us;
        session->for_us = plan->end_us;
        if (!plan->as_done && session->now_us >= plan->calm_us)
            await_leader(self);

        answer = session_next(session, ENGINE_BLOCK, &event);
        self->time_passed = answer == ENGINE_TIME;
        if (answer != ENGINE_EVENT)
            continue;

        if (event.kind == EVENT_STOP)
            self->dying = set_without(self->dying, event.node);
        if (self->is_aiming)
            aim_event(&self->aim, &event);
    } while (answer == ENGINE_EVENT || answer == ENGINE_TIME);
}

void injector_play(struct plan_trial *trial, const struct trace_header *header) {
    struct injector *self = calloc(1, sizeof *self);
    if (self == NULL) {
        trial->err = err_describe(&trial->info, ERR_NO_MEMORY, "out of memory for a run");
        trial->broken_off = true;
        return;
    }

    struct session *session = &self->session;
    self->trial = trial;
    self->plan = *trial->plan;
    self->is_aiming = !self->plan.as_done;
    if (self->is_aiming)
        aim_begin(&self->aim, &self->plan, &session->monitor.state);

    if (session_open(session, &(struct session_options){ .header = header }) == ERR_NONE) {
        /* The trial sees each event, and the state before it. */
        session->to = &trial->sink;
        trial->state = &session->monitor.state;
        inject_to_end(self);
    }

    trial->err = session_close(session);
    trial->info = session->info;
    trial->monitor = session->monitor;
    memcpy(trial->hits, self->aim.hits, sizeof trial->hits);
    trial->reached = self->aim.reached;
    if (!trial->failed)
        trial->ended_us = session->now_us;

    /* A signal ends the session by itself. */
    const bool is_unfinished = self->is_cut_short || signals_pending() != 0;
    trial->broken_off = trial->err != ERR_NONE || (!trial->failed && is_unfinished);

    /* Its commands are to be played as far as the violation, wherever the faults would have ended.
     */
    if (trial->failed && !self->plan.as_done) {
        trial->done.end_us = trial->violation.t_us + 1;
        trial->done.calm_us = time_min(trial->done.calm_us, trial->done.end_us + 1);
    }

    free(self);
}
