/* P, by which the lengths of faults go, is the longer of the first election and the failover.  Of a
 * program that does not fail over, only the first is known. */
#include "bench/sweep/profile.h"

#include <stdlib.h>

#include "bench/faults/fault_plan.h"
#include "bench/faults/moments.h"
#include "bench/faults/schedule.h"
#include "bench/faults/schedule_draw.h"
#include "core/base/error.h"
#include "core/base/node.h"
#include "core/base/time.h"
#include "core/ring/ring.h"
#include "core/trace/command.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/state.h"
#include "runtime/program/lockstep.h"
#include "runtime/session/engine.h"
#include "runtime/session/session.h"

#define PROFILE_SEED UINT64_MAX /* which no sweep has */

enum {
    USUAL_NODES = 3,
    EVENTS_MAX = 5000, /* in the wait for a leader */
    ELECTION_STEPS_MAX = 8,
    FAILOVER_HOPS_LEAST = 20,
};

struct profiler {
    struct fault_plan plan;
    struct session session;
    struct moments moments;
    int election_steps; /* of the last election that has ended */
};

/* Runs on until some node leads.  Returns how long that took, or -1 if none does in time. */
static int64_t wait_for_leader_us(struct profiler *self) {
    struct session *session = &self->session;
    const struct state *state = &session->monitor.state;
    const int64_t from_us = session->now_us;
    int64_t instant_us = from_us;
    int steps = 0;
    struct event event;

    (void)moments_take(&self->moments, state, MOMENT_REQUEST);
    session->until_us = from_us + plan_recovery_us(&self->plan);

    for (int i = 0; i < EVENTS_MAX && session_next(session, ENGINE_BLOCK, &event) == ENGINE_EVENT;
         i++) {
        if (event.t_us > instant_us)
            steps += !set_is_empty(moments_take(&self->moments, state, MOMENT_REQUEST));
        instant_us = event.t_us;
        (void)moments_event(&self->moments, state, &event);

        if (event.kind == EVENT_ERROR)
            break;
        if (event.kind == EVENT_LEASE && state_leads(state, event.node, event.t_us)) {
            self->election_steps = steps < ELECTION_STEPS_MAX ? steps : ELECTION_STEPS_MAX;
            return event.t_us - from_us;
        }
    }

    return -1;
}

/* Lets the first heartbeats arrive, kills the leader, and returns as wait_for_leader_us(). */
static int64_t fail_over_us(struct profiler *self, int64_t settling_us) {
    struct session *session = &self->session;
    struct event event;
    enum engine_answer answer = ENGINE_EVENT;

    session->until_us = session->now_us + settling_us;
    for (int i = 0; i < EVENTS_MAX && answer == ENGINE_EVENT; i++)
        answer = session_next(session, ENGINE_BLOCK, &event);
    if (answer != ENGINE_TIME)
        return -1;

    const struct command kill =
        command_for(COMMAND_KILL, state_leaders(&session->monitor.state, session->now_us));
    if (!set_is_empty(kill.who))
        engine_submit(&session->engine, &kill, 1);
    return wait_for_leader_us(self);
}

static void watch(struct profiler *self, struct program_profile *out) {
    const int64_t least_us = FAILOVER_HOPS_LEAST * self->plan.config.timers.hop_us;
    const int64_t first_us = wait_for_leader_us(self);
    const int64_t failover_us = first_us < 0 ? -1 : fail_over_us(self, least_us / 4);
    const struct sim *sim = self->session.engine.sim;

    *out = (struct program_profile){
        .failover_us = time_max(time_max(first_us, failover_us), least_us),
        .election_steps = self->election_steps,
        .stores = self->moments.has_stored,
        .has_memory = lockstep_has_memory(sim),
        .survives = lockstep_survives(sim),
    };
}

enum err profile_measure(const struct plan_options *options, struct program_profile *out,
                         struct err_info *info) {
    struct profiler *self = calloc(1, sizeof *self);
    if (self == NULL)
        return err_describe(info, ERR_NO_MEMORY, "out of memory for a run");

    struct plan_options small = *options;
    small.nodes_min =
        (uint8_t)time_min(time_max(USUAL_NODES, options->nodes_min), options->nodes_max);
    small.nodes_max = small.nodes_min;
    plan_draw(&self->plan, &small, PROFILE_SEED);

    const struct trace_header header = plan_header(&self->plan, "");
    const struct session_options endless = { .header = &header, .for_us = TIME_NEVER };
    if (session_open(&self->session, &endless) == ERR_NONE) {
        watch(self, out);
        session_end(&self->session);
    }

    const enum err err = session_close(&self->session);
    *info = self->session.info;
    free(self);
    return err;
}
