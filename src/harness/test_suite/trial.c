/* Commands are given when a scenario would give them, so that `run` sees the same in the scenario
 * that is saved of a plan.  They come from harness/random_faults/nemesis.h, or from a plan that is
 * `as_done`: one that lists the commands of an earlier run. */
#include "harness/test_suite/trial.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "harness/random_faults/nemesis.h"
#include "harness/random_faults/fault_plan.h"
#include "harness/random_faults/active_faults.h"
#include "harness/random_faults/sometimes.h"
#include "campaign/run.h"
#include "core/base/node.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/scenario/scenario.h"
#include "core/trace/command.h"
#include "core/trace/event.h"
#include "core/trace/state.h"
#include "core/trace/state_faults.h"
#include "runtime/io/version.h"
#include "runtime/session/session.h"
#include "runtime/session/setup.h"

enum { STATEMENT_BYTES = 600 };

struct injector {
    struct trial *trial;
    struct event_sink *to;
    struct run *run; /* NULL until it is first steered */
    const struct session *session;
    struct sometimes sometimes;

    struct aim aim;
    bool is_aiming;
    struct fault_plan plan;  /* the commands that are known ahead: all, or the cures of the aim's */
    uint16_t next;           /* of those */
    struct node_set dying;   /* these will die in the middle of an answer */
    struct node_set pausing; /* these will pause before a write */
    struct node_set bad_disks;
};

/* ---- following the run ---- */

static void before_event(void *context, const struct run *run, const struct event *event) {
    struct injector *self = context;
    struct trial *trial = self->trial;
    struct fault_plan *done = &trial->done;

    if (event->kind == EVENT_COMMAND && done->count < FAULTS_MAX) {
        const bool is_cure = event->t_us >= done->calm_us;
        done->fault[done->count++] =
            (struct fault){ .at_us = event->t_us, .cure = is_cure, .command = event->command };
    }

    if (event->kind == EVENT_VIOLATION && !event->expected && !trial->has_failed) {
        trial->has_failed = true;
        trial->violation = *event;
    }

    trial->lives += event->kind == EVENT_START;
    if (event->kind == EVENT_LEASE)
        trial->leaders = set_with(trial->leaders, event->node);
    sometimes_event(&self->sometimes, &run_session(run)->monitor.state, event);
    if (self->to != NULL)
        self->to->put(self->to, event);
}

static void after_event(void *context, struct run *run, const struct event *event) {
    struct injector *self = context;
    (void)run;

    if (event->kind == EVENT_STOP)
        self->dying = set_without(self->dying, event->node);
    if (self->is_aiming)
        aim_event(&self->aim, event);
}

/* ---- steering it ---- */

/* Gives one command, unless the trial has failed, and keeps track of what the state does not. */
static void submit(struct injector *self, const struct command *command) {
    if (self->trial->has_failed)
        return;

    if (command->kind == COMMAND_PAUSE && command->before_write)
        self->pausing = set_or(self->pausing, command->who);
    if (command->kind == COMMAND_RESUME)
        self->pausing = set_minus(self->pausing, command->who);
    if (command->kind == COMMAND_KILL && command->mid_answer)
        self->dying = set_or(self->dying, command->who);
    if (command->kind == COMMAND_REVIVE)
        self->dying = set_minus(self->dying, command->who);
    if (command->kind == COMMAND_DISK) {
        const bool works = !command->fails && !command->hangs && command->delay_us == 0;
        self->bad_disks = (works ? set_minus : set_or)(self->bad_disks, command->who);
    }

    run_submit(self->run, command);
}

/* Gives the aimed commands that are due.  Once they are over, the plan gets its times and cures. */
static void give_aimed(struct injector *self) {
    struct command_batch batch;
    aim_act(&self->aim, self->session->now_us, &batch);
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

/* Would a cure change anything?  It also calls off a death or a pause that is still to come. */
static bool is_needed(const struct injector *self, const struct command *cure) {
    if (cure->kind == COMMAND_DISK)
        return !set_is_empty(self->bad_disks);
    return (cure->kind == COMMAND_REVIVE && !set_is_empty(self->dying)) ||
           (cure->kind == COMMAND_RESUME && !set_is_empty(self->pausing)) ||
           !state_reflects(&self->session->monitor.state, cure);
}

/* Gives the commands that are due.  Returns when the next one is, or TIME_NEVER. */
static int64_t inject(struct injector *self) {
    const struct fault_plan *plan = &self->plan;
    if (self->is_aiming) {
        const int64_t next_us = aim_next_us(&self->aim);
        if (self->session->now_us < next_us)
            return next_us;
        give_aimed(self);
    }
    if (self->is_aiming)
        return aim_next_us(&self->aim);

    while (self->next < plan->count && plan->fault[self->next].at_us <= self->session->now_us) {
        const struct fault *fault = &plan->fault[self->next++];
        if (!fault->cure || is_needed(self, &fault->command))
            submit(self, &fault->command);
    }

    return self->next < plan->count ? plan->fault[self->next].at_us : TIME_NEVER;
}

/* After the last fault, runs on until some node leads, and notes how long that took.  If one is
 * due, the run lasts until just past the bound for that, so that the monitor sees it missed. */
static void await_leader(struct injector *self) {
    const struct session *session = self->session;
    const struct state *state = &session->monitor.state;
    const struct fault_plan *plan = &self->plan;

    if (set_is_empty(state_leaders(state, session->now_us))) {
        if (state_can_elect(state))
            run_last_until(self->run, plan->calm_us + plan_recovery_us(plan) + 1);
    } else if (self->trial->recovered_us < 0) {
        self->trial->recovered_us = session->now_us - plan->calm_us;
    }
}

static void begin(struct injector *self, struct run *run) {
    self->run = run;
    self->session = run_session(run);

    self->is_aiming = !self->plan.as_done;
    if (self->is_aiming)
        aim_begin(&self->aim, &self->plan, &self->session->monitor.state);
}

static int64_t steer(void *context, struct run *run) {
    struct injector *self = context;
    const struct fault_plan *plan = &self->plan;
    if (self->run == NULL)
        begin(self, run);

    const int64_t now_us = self->session->now_us;
    const int64_t next_us = self->trial->has_failed ? TIME_NEVER : inject(self);

    /* A plan that is being shrunk need not wait for what is still open at its end. */
    if (self->trial->has_failed || (plan->as_done && now_us > plan->end_us))
        run_end(run);

    run_last_until(run, plan->end_us);
    if (!plan->as_done && now_us >= plan->calm_us)
        await_leader(self);
    return next_us;
}

/* ---- the trial ---- */

/* Leaves out the unused faults, which are most of a plan's size. */
static void copy_plan(struct fault_plan *to, const struct fault_plan *from) {
    memcpy(to, from, offsetof(struct fault_plan, fault) + from->count * sizeof from->fault[0]);
}
_Static_assert(sizeof(struct fault_plan) ==
                   offsetof(struct fault_plan, fault) + FAULTS_MAX * sizeof(struct fault),
               "the faults are the last member of a plan");

void trial_play(struct trial *self, const struct fault_plan *plan, const struct run_spec *spec,
                struct event_sink *to, struct run_result *result) {
    /* A compound literal would be built on the stack, of which a thread has little. */
    memset(self, 0, sizeof *self);
    self->recovered_us = -1;
    copy_plan(&self->done, plan);
    self->done.count = 0;
    self->done.as_done = true;

    struct injector *injector = calloc(1, sizeof *injector);
    if (injector == NULL) {
        run_result_of_error(ERR_NO_MEMORY, NULL, result);
        return;
    }

    injector->trial = self;
    injector->to = to;
    copy_plan(&injector->plan, plan);

    struct run_spec own = *spec;
    own.header = plan_header(plan, program_version);
    own.skips_messages = plan->programs == NULL;
    const struct run_observer observer = { injector, before_event, after_event, .steer = steer,
                                           .streams = true };
    run_play(&own, &observer, result);

    self->seen = injector->sometimes.seen;
    self->reached = injector->aim.reached;
    free(injector);

    /* Its commands are to be played as far as the violation, wherever the faults would end. */
    if (self->has_failed && !plan->as_done) {
        self->done.end_us = self->violation.t_us + 1;
        self->done.calm_us = time_min(self->done.calm_us, self->done.end_us + 1);
    }
}

struct scenario *trial_scenario(const struct trial *self) {
    const size_t bytes = (self->done.count + (size_t)1) * STATEMENT_BYTES;
    char *memory = malloc(bytes);
    if (memory == NULL) {
        (void)exit_code_report(ERR_NO_MEMORY, NULL);
        return NULL;
    }

    struct text lines = text_in(memory, bytes);
    for (int i = 0; i < self->done.count; i++) {
        text_addf(&lines, "%" PRId64 "us ", self->done.fault[i].at_us);
        command_print(&self->done.fault[i].command, &lines);
        text_add_char(&lines, '\n');
    }
    text_addf(&lines, "%" PRId64 "us end\n", self->violation.t_us + 1);

    struct diagnostics wrong;
    struct scenario *scenario = setup_load_written(lines.data, &wrong);
    (void)diagnostics_print(&wrong);
    free(memory);
    return scenario;
}
