#include "sim.h"

#include <string.h>

enum { ASK_EVERY = 1024 }; /* steps, which take about a millisecond */

/* ---- what comes out of the monitor ----------------------------------------------------- */

static void note_violation(struct trial *self, const struct event *event) {
    if (self->failed) return;
    self->failed = true;
    self->by_time = event->t_us > self->state->now_us;
    self->violation.property = (enum property)event->property;
    self->violation.t_us = event->t_us;
    memcpy(self->violation.detail, event->text, sizeof self->violation.detail);
}

static void note_command(struct trial *self, const struct event *event) {
    struct fault_plan *done = &self->done;
    if (done->count == FAULTS_MAX) return;
    done->fault[done->count++] = (struct fault){ .at_us = event->t_us,
                                                 .cure = event->t_us >= done->calm_us,
                                                 .command = event->command };
}

static void hear(struct event_sink *sink, const struct event *event) {
    struct trial *self = (struct trial *)sink; /* its first member */
    if (event->kind == EVENT_COMMAND) note_command(self, event);
    self->lives += event->kind == EVENT_START;
    if (event->kind == EVENT_VIOLATION) note_violation(self, event);
    else sometimes_event(&self->sometimes, self->state, event);
    if (self->to != NULL) self->to->put(self->to, event);
}
_Static_assert(offsetof(struct trial, sink) == 0, "hear() finds the trial from its sink");

/* ---- running ------------------------------------------------------------------------------ */

/* Violated or interrupted: what comes now does not matter. */
static bool is_over(const struct trial *self) {
    return self->failed || self->broken_off;
}

/* The next thing that is due, if it is by until_us and the run is not over. */
static bool step(struct trial *self, int64_t until_us) {
    if (self->steps++ % ASK_EVERY == 0 && self->interrupted != NULL)
        self->broken_off = self->interrupted();
    return !is_over(self) && sim_step(&self->sim, until_us, &self->monitor.sink);
}

/* ---- faults ------------------------------------------------------------------------------- */

/* Up to and including until_us.  False: it was over before. */
static bool run_to(struct trial *self, int64_t until_us) {
    while (step(self, until_us)) continue;
    if (!is_over(self)) monitor_time(&self->monitor, until_us);
    return !is_over(self);
}

/* No verdict depends on the moment at which a run happens to end; but two may lead for as long as
 * links stay cut. */
static void answer_open(struct trial *self) {
    const struct monitor *monitor = &self->monitor;
    int64_t open_us;
    if (cuts_any(&monitor->state.cuts) && !set_is_empty(monitor->state.availability.leaders))
        return;
    do {
        open_us = monitor_open_us(monitor, self->plan->end_us);
        if (self->sim.ring.now_us > open_us) return;
    } while (step(self, open_us + 1));
    if (!is_over(self)) monitor_time(&self->monitor, open_us + 1);
}

static uint8_t leader_of(const struct trial *self) {
    const struct state *state = &self->monitor.state;
    const uint8_t leader = state_leader(state, self->sim.ring.now_us);
    return set_has(state_awake(state), leader) ? leader : NODE_NONE;
}

static bool run_faults(struct trial *self) {
    const struct fault_plan *plan = self->plan;
    for (uint16_t i = 0; i < plan->count; i++) {
        const struct fault *fault = &plan->fault[i];
        struct command command = fault->command;
        if (!run_to(self, fault->at_us)) return false;
        const uint8_t leader = fault->at_leader ? leader_of(self) : NODE_NONE;
        if (leader != NODE_NONE) command.who = set_of(leader);
        sim_command(&self->sim, &command, &self->monitor.sink);
        if (is_over(self)) return false;
    }
    return true;
}

static void fail_recovery(struct trial *self) {
    struct violations found = { .t_us = self->sim.ring.now_us };
    violations_add(&found, PROPERTY_L1, "%s after the last fault there was no lasting leader",
                   short_time(plan_recovery_us(self->plan)).at);
    monitor_violation(&self->monitor, &found.v[0]);
}

/* Faults have stopped.  A leader is due whom all follow; where links stay cut, one who leads to the
 * end.  The judge of liveness does not know that no fault will come, and so waits longer: it may
 * find what is wrong, too, so the run goes on to its end. */
static bool run_calm(struct trial *self) {
    const struct fault_plan *plan = self->plan;
    const struct state *state = &self->monitor.state;
    const struct ring *ring = &self->sim.ring;
    const int64_t calm_us = plan->calm_us, bound_us = plan_recovery_us(plan) + 1;
    const bool whole = !cuts_any(&ring->links.cuts);
    const bool due = self->monitor.liveness.judged && plan->end_us > calm_us + bound_us &&
                     (whole || state_has_connected_quorum(state));
    uint8_t leader = NODE_NONE;
    int64_t since_us = calm_us;
    do {
        const uint8_t now =
            whole ? state_agreed(state, state_awake(state), ring->now_us) : leader_of(self);
        if (now != leader) since_us = ring->now_us;
        leader = now;
    } while (!(whole && leader != NODE_NONE) && step(self, plan->end_us));
    if (leader != NODE_NONE && since_us <= calm_us + bound_us)
        self->recovered_us = since_us - calm_us;
    if (!run_to(self, plan->end_us)) return false;
    if (whole) leader = state_agreed(state, state_awake(state), ring->now_us);
    if (due && (leader == NODE_NONE || self->recovered_us < 0)) fail_recovery(self);
    return !is_over(self);
}

/* What was sent was delivered, dropped, or is still under way. */
static void check_balance(const struct trial *self) {
    const struct judge_channel *channel = &self->monitor.channel;
    ENSURE(channel->sent == channel->delivered + channel->dropped + self->sim.frame_count);
}

bool trial_run(struct trial *self, const struct fault_plan *plan, struct event_sink *to) {
    const struct trace_header header = plan_header(plan, "");
    memset(&self->violation, 0, sizeof self->violation);
    self->sink.put = hear;
    self->to = to;
    self->plan = plan;
    self->steps = 0;
    self->lives = 0;
    self->failed = self->broken_off = false;
    self->recovered_us = -1;
    self->err = ERR_NONE;
    self->done = *plan;
    self->done.count = 0;
    self->done.shuffle = false;
    self->done.as_done = true;
    self->state = &self->monitor.state;
    monitor_init(&self->monitor, &header, &self->sink);
    sometimes_init(&self->sometimes);
    if (plan->programs != NULL) {
        self->play(self, &header);
        return !self->failed;
    }
    sim_init(&self->sim, &plan->config, plan->seed, plan->shuffle);
    sim_start(&self->sim, &self->monitor.sink);
    if (run_faults(self) && run_to(self, plan->calm_us) && run_calm(self)) {
        answer_open(self);
        check_balance(self);
    }
    self->ended_us = self->sim.ring.now_us;
    return !self->failed;
}
