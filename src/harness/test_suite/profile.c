/* Profiles a node program.  Its failover_us, the unit of fault durations, is max(first election,
 * failover).  If the program does not fail over, only the first election counts. */
#include "harness/test_suite/profile.h"

#include "harness/random_faults/fault_plan.h"
#include "harness/random_faults/triggers.h"
#include "harness/random_faults/schedule_generator.h"
#include "harness/test_suite/test_search.h"
#include "campaign/run.h"
#include "core/base/node.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/network/network.h"
#include "core/trace/command.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/state.h"
#include "runtime/io/version.h"
#include "runtime/program/lockstep.h"
#include "runtime/session/session.h"

#define PROFILE_SEED UINT64_MAX /* not accepted by --seeds */

enum {
    EVENTS_MAX = 5000, /* per phase */
    ELECTION_STEPS_MAX = 8,
    FAILOVER_HOPS_MIN = 20,
    SETTLING_HOPS = 5, /* time for the first heartbeats to arrive */
};

enum profile_phase { PROFILE_ELECTION, PROFILE_SETTLING, PROFILE_FAILOVER, PROFILE_DONE };

struct profiler {
    struct program_profile *profile;
    struct triggers triggers;
    int64_t instant_us; /* of the last event */

    enum profile_phase phase;
    int64_t start_us;
    int events, steps;
};

static void enter_phase(struct profiler *self, const struct session *session,
                        enum profile_phase phase) {
    (void)triggers_consume(&self->triggers, &session->monitor.state, TRIGGER_REQUEST);
    self->phase = phase;
    self->start_us = self->instant_us = session->now_us;
    self->events = self->steps = 0;
}

static void track_election(struct profiler *self, const struct session *session,
                           const struct event *event) {
    const struct state *state = &session->monitor.state;
    struct program_profile *profile = self->profile;

    if (event->t_us > self->instant_us)
        self->steps += !set_is_empty(triggers_consume(&self->triggers, state, TRIGGER_REQUEST));
    self->instant_us = event->t_us;
    (void)triggers_on_event(&self->triggers, state, event);

    if (event->kind != EVENT_LEASE || !state_is_leader(state, event->node, event->t_us))
        return;

    profile->election_steps = self->steps < ELECTION_STEPS_MAX ? self->steps : ELECTION_STEPS_MAX;
    profile->failover_us = time_max(profile->failover_us, event->t_us - self->start_us);
    enter_phase(self, session, self->phase + 1);
}

static void after_event(void *context, struct run *run, const struct event *event) {
    struct profiler *self = context;
    if (self->phase == PROFILE_DONE)
        return;

    if (event->kind == EVENT_ERROR || ++self->events > EVENTS_MAX)
        enter_phase(self, run_session(run), PROFILE_DONE);
    else if (self->phase != PROFILE_SETTLING)
        track_election(self, run_session(run), event);
}

static int64_t phase_end_us(const struct profiler *self, const struct trace_header *header) {
    return self->start_us + (self->phase == PROFILE_SETTLING
                                 ? SETTLING_HOPS * header->cluster.timers.hop_us
                                 : header->programs.recover_us);
}

static void kill_leader(struct run *run) {
    const struct session *session = run_session(run);
    const struct command kill =
        command_for(COMMAND_KILL, state_leaders(&session->monitor.state, session->now_us));

    if (!set_is_empty(kill.nodes))
        run_submit(run, &kill);
}

/* A run in which a program has failed is saved, so it must end as its scenario will. */
static void finish_profile(struct profiler *self, struct run *run) {
    const struct session *session = run_session(run);
    self->profile->uses_storage = self->triggers.has_stored;
    self->profile->has_memory = lockstep_has_memory(session->engine.sim);
    self->profile->tolerance = lockstep_fault_tolerance(session->engine.sim);

    if (session->monitor.has_error)
        run_set_min_duration(run, self->start_us + 1);
    else
        run_end(run);
}

static int64_t on_poll(void *context, struct run *run) {
    struct profiler *self = context;
    const struct session *session = run_session(run);

    if (self->phase == PROFILE_SETTLING &&
        session->now_us >= phase_end_us(self, &session->header)) {
        kill_leader(run);
        enter_phase(self, session, PROFILE_FAILOVER);
    }

    const int64_t end_us = phase_end_us(self, &session->header);
    if (self->phase == PROFILE_DONE || session->now_us >= end_us) {
        finish_profile(self, run);
        return TIME_NEVER;
    }

    run_set_min_duration(run, TIME_NEVER);
    return end_us;
}

struct trace_header profile_header(const struct plan_options *options) {
    struct plan_options small = *options;
    small.nodes_min =
        (uint8_t)time_min(time_max(TEST_DEFAULT_NODES, options->nodes_min), options->nodes_max);
    small.nodes_max = small.nodes_min;

    struct fault_plan plan;
    plan_generate(&plan, &small, PROFILE_SEED);

    struct trace_header header = plan_trace_header(&plan, program_version);
    text_copy(header.scenario, sizeof header.scenario, "first-run");
    return header;
}

void profile_measure(const struct run_spec *spec, struct program_profile *out,
                     struct run_result *result) {
    struct profiler self = { .profile = out };
    *out = (struct program_profile){ .failover_us =
                                         FAILOVER_HOPS_MIN * spec->header.cluster.timers.hop_us };

    run_execute(spec,
                &(struct run_observer){ &self, .after_event = after_event, .before_step = on_poll },
                result);
}
