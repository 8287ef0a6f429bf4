/* Injects the commands of the nemesis (harness/random_faults/nemesis.h) or of a recorded plan.
 * They are issued exactly when a scenario would issue them, so that `run` reproduces the saved
 * scenario. */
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
#include "runtime/session/diagnostics.h"
#include "runtime/session/session.h"
#include "runtime/session/setup.h"
#include "runtime/threads/memory.h"

enum { STATEMENT_BYTES = 600 };

struct injector {
    struct trial *trial;
    struct event_sink *sink;
    struct run *run; /* NULL until the first poll */
    const struct session *session;
    struct sometimes sometimes;

    struct nemesis nemesis;
    bool is_nemesis_active;
    struct fault_plan plan; /* the commands known in advance: all, or only the final repairs */
    uint16_t next_command;  /* index into plan.commands */
    struct node_set crash_pending; /* will crash during their next response */
    struct node_set pause_pending; /* will pause before a write */
    struct node_set bad_disks;
};

/* ---- observing the run ---- */

static void before_event(void *context, const struct run *run, const struct event *event) {
    struct injector *self = context;
    struct trial *trial = self->trial;
    struct fault_plan *recorded = &trial->recorded;

    if (event->kind == EVENT_COMMAND && recorded->command_count < PLAN_COMMANDS_MAX) {
        const bool is_final_repair = event->t_us >= recorded->faults_end_us;
        recorded->commands[recorded->command_count++] = (struct planned_command){
            .at_us = event->t_us, .is_final_repair = is_final_repair, .command = event->command
        };
    }

    if (event->kind == EVENT_VIOLATION && !event->expected && !trial->has_failed) {
        trial->has_failed = true;
        trial->violation = *event;
    }

    trial->node_start_count += event->kind == EVENT_START;
    if (event->kind == EVENT_LEASE)
        trial->leaders = set_with(trial->leaders, event->node);
    sometimes_handle_event(&self->sometimes, &run_session(run)->monitor.state, event);
    if (self->sink != NULL)
        self->sink->put(self->sink, event);
}

static void after_event(void *context, struct run *run, const struct event *event) {
    struct injector *self = context;
    (void)run;

    if (event->kind == EVENT_STOP)
        self->crash_pending = set_without(self->crash_pending, event->node);
    if (self->is_nemesis_active)
        nemesis_on_event(&self->nemesis, event);
}

/* ---- injecting ---- */

/* Submits a command unless the trial has failed, and tracks the effects that the state does not. */
static void submit(struct injector *self, const struct command *command) {
    if (self->trial->has_failed)
        return;

    if (command->kind == COMMAND_PAUSE && command->before_write)
        self->pause_pending = set_union(self->pause_pending, command->nodes);
    if (command->kind == COMMAND_RESUME)
        self->pause_pending = set_minus(self->pause_pending, command->nodes);
    if (command->kind == COMMAND_KILL && command->mid_response)
        self->crash_pending = set_union(self->crash_pending, command->nodes);
    if (command->kind == COMMAND_REVIVE)
        self->crash_pending = set_minus(self->crash_pending, command->nodes);
    if (command->kind == COMMAND_DISK) {
        const bool works = !command->fails && !command->hangs && command->delay_us == 0;
        self->bad_disks = (works ? set_minus : set_union)(self->bad_disks, command->nodes);
    }

    run_submit(self->run, command);
}

/* Submits the nemesis's due commands.  When its faults end, completes the plan with its times and
 * final repairs. */
static void invoke_nemesis(struct injector *self) {
    struct command_batch batch;
    nemesis_invoke(&self->nemesis, self->session->now_us, &batch);
    for (int i = 0; i < batch.count; i++)
        submit(self, &batch.commands[i]);
    if (self->nemesis.faults_end_us == TIME_NEVER)
        return;

    self->is_nemesis_active = false;
    self->plan.faults_end_us = self->nemesis.faults_end_us;
    self->plan.end_us = self->nemesis.end_us;
    self->trial->recorded.faults_end_us = self->nemesis.faults_end_us;
    self->trial->recorded.end_us = self->nemesis.end_us;
    self->plan.has_permanent_faults = self->nemesis.has_permanent_faults;
    self->trial->recorded.has_permanent_faults = self->nemesis.has_permanent_faults;
    plan_add_final_repairs(&self->plan);
}

/* Returns true if a repair would change anything, including cancelling a pending crash or pause. */
static bool is_repair_needed(const struct injector *self, const struct command *repair) {
    if (repair->kind == COMMAND_DISK)
        return !set_is_empty(self->bad_disks);
    return (repair->kind == COMMAND_REVIVE && !set_is_empty(self->crash_pending)) ||
           (repair->kind == COMMAND_RESUME && !set_is_empty(self->pause_pending)) ||
           !state_reflects_command(&self->session->monitor.state, repair);
}

/* Submits the commands that are due.  Returns the time of the next one, or TIME_NEVER. */
static int64_t submit_due_commands(struct injector *self) {
    const struct fault_plan *plan = &self->plan;
    if (self->is_nemesis_active) {
        const int64_t next_us = nemesis_next_us(&self->nemesis);
        if (self->session->now_us < next_us)
            return next_us;
        invoke_nemesis(self);
    }
    if (self->is_nemesis_active)
        return nemesis_next_us(&self->nemesis);

    while (self->next_command < plan->command_count &&
           plan->commands[self->next_command].at_us <= self->session->now_us) {
        const struct planned_command *fault = &plan->commands[self->next_command++];
        if (!fault->is_final_repair || is_repair_needed(self, &fault->command))
            submit(self, &fault->command);
    }

    return self->next_command < plan->command_count ? plan->commands[self->next_command].at_us
                                                    : TIME_NEVER;
}

/* After the last fault, continues until some node leads, and records how long that took.  If a
 * leader is required, the run lasts until just past the deadline, so that the monitor detects a
 * miss. */
static void await_leader(struct injector *self) {
    const struct session *session = self->session;
    const struct state *state = &session->monitor.state;
    const struct fault_plan *plan = &self->plan;

    if (set_is_empty(state_leaders(state, session->now_us))) {
        if (state_can_elect(state))
            run_set_min_duration(self->run, plan->faults_end_us + plan_recovery_us(plan) + 1);
    } else if (self->trial->recovery_us < 0) {
        self->trial->recovery_us = session->now_us - plan->faults_end_us;
    }
}

static void init_injector(struct injector *self, struct run *run) {
    self->run = run;
    self->session = run_session(run);

    self->is_nemesis_active = !self->plan.is_recorded;
    if (self->is_nemesis_active)
        nemesis_init(&self->nemesis, &self->plan, &self->session->monitor.state);
}

static int64_t on_poll(void *context, struct run *run) {
    struct injector *self = context;
    const struct fault_plan *plan = &self->plan;
    if (self->run == NULL)
        init_injector(self, run);

    const int64_t now_us = self->session->now_us;
    const int64_t next_us = self->trial->has_failed ? TIME_NEVER : submit_due_commands(self);

    /* While shrinking, do not wait for checks that are still pending at the end of the plan. */
    if (self->trial->has_failed || (plan->is_recorded && now_us > plan->end_us))
        run_end(run);

    run_set_min_duration(run, plan->end_us);
    if (!plan->is_recorded && now_us >= plan->faults_end_us)
        await_leader(self);
    return next_us;
}

/* ---- the trial ---- */

/* Skips the unused entries, which are most of a plan's size. */
static void copy_plan(struct fault_plan *destination, const struct fault_plan *from) {
    memcpy(destination, from,
           offsetof(struct fault_plan, commands) + from->command_count * sizeof from->commands[0]);
}
static_assert(sizeof(struct fault_plan) == offsetof(struct fault_plan, commands) +
                                               PLAN_COMMANDS_MAX * sizeof(struct planned_command),
              "the commands are the last member of a plan");

void trial_execute(struct trial *self, const struct fault_plan *plan, const struct run_spec *spec,
                   struct event_sink *sink, struct run_result *result) {
    /* A compound literal would be built on the thread's small stack. */
    memset(self, 0, sizeof *self);
    self->recovery_us = -1;
    copy_plan(&self->recorded, plan);
    self->recorded.command_count = 0;
    self->recorded.is_recorded = true;

    struct injector *injector = xcalloc(1, sizeof *injector);

    injector->trial = self;
    injector->sink = sink;
    copy_plan(&injector->plan, plan);

    struct run_spec trial_spec = *spec;
    trial_spec.header = plan_trace_header(plan, program_version);
    trial_spec.skips_messages = plan->programs == NULL;
    const struct run_observer observer = { injector, before_event, after_event,
                                           .before_step = on_poll, .allows_streaming = true };
    run_execute(&trial_spec, &observer, result);

    self->situations = injector->sometimes.seen;
    self->reached_fault_count = injector->nemesis.reached_fault_count;
    free(injector);

    /* The recorded plan must run up to the violation, regardless of when the faults would end. */
    if (self->has_failed && !plan->is_recorded) {
        self->recorded.end_us = self->violation.t_us + 1;
        self->recorded.faults_end_us =
            time_min(self->recorded.faults_end_us, self->recorded.end_us + 1);
    }
}

struct scenario *trial_to_scenario(const struct trial *self) {
    const size_t bytes = (self->recorded.command_count + (size_t)1) * STATEMENT_BYTES;
    char *memory = xmalloc(bytes);

    struct text lines = text_init(memory, bytes);
    for (int i = 0; i < self->recorded.command_count; i++) {
        text_appendf(&lines, "%" PRId64 "us ", self->recorded.commands[i].at_us);
        command_print(&self->recorded.commands[i].command, &lines);
        text_append_char(&lines, '\n');
    }
    text_appendf(&lines, "%" PRId64 "us end\n", self->violation.t_us + 1);

    struct diagnostics diagnostics;
    struct scenario *scenario = setup_load_inline(lines.data, &diagnostics);
    (void)diagnostics_print(&diagnostics);
    free(memory);
    return scenario;
}
