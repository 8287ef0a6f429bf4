/* A seed of a sweep whose nodes are programs: a run like any other, in which this file gives the
 * commands.  It gives them when a scenario would, so that `run` plays what is saved of it and sees
 * the same. */
#include <stdlib.h>

#include "commands/sweep.h"

/* Who dies in the middle of an answer returns while what it had said is still on its way: that
 * shows whether it had stored what it should. */
enum { RETURN_HOPS = 8 };

struct play {
    struct trial *trial;
    const struct fault_plan *plan;
    struct session session;
    struct chooser chance;
    uint16_t next;                 /* fault of the plan */
    uint16_t given;                /* commands so far */
    bool halted;                   /* time has come by itself, without an event */
    struct node_set doomed;        /* who is to die in the middle of an answer */
    int64_t returns_us[NODES_MAX]; /* who has is back then; TIME_NEVER */
};

/* ---- commands --------------------------------------------------------------------------- */

static void submit(struct play *self, const struct command *command) {
    struct session *session = &self->session;
    if (self->halted) monitor_time(&session->monitor, session->now_us);
    self->halted = false;
    if (self->trial->failed) return;
    self->given++;
    if (command->kind == COMMAND_KILL && command->midway)
        self->doomed = set_or(self->doomed, command->who);
    if (command->kind == COMMAND_REVIVE) self->doomed = set_minus(self->doomed, command->who);
    engine_submit(&session->engine, command, 1);
}

static void submit_to(struct play *self, enum command_kind kind, struct node_set who) {
    const struct command command = {
        .kind = kind, .midway = kind == COMMAND_KILL, .who = who, .x = NODE_NONE, .y = NODE_NONE
    };
    submit(self, &command);
}

/* Everybody lives when time begins; the state hears of it later. */
static struct node_set live(const struct play *self) {
    const struct monitor *monitor = &self->session.monitor;
    return monitor->seq > 0 ? state_live(&monitor->state) : set_all(self->plan->config.nodes);
}

/* Unless all that the plan still asks for would not fit any more. */
static void doom_one(struct play *self) {
    const struct node_set all = live(self);
    if (set_is_empty(all) || self->given + self->plan->count - self->next >= FAULTS_MAX - NODES_MAX)
        return;
    uint32_t nth = choose(&self->chance, set_count(all));
    uint8_t node = 0;
    while (!set_has(all, node) || nth-- > 0) node++;
    const uint8_t leader = state_leader(&self->session.monitor.state, self->session.now_us);
    if (leader != NODE_NONE && choose(&self->chance, 2) == 0) node = leader;
    submit_to(self, COMMAND_KILL, set_of(node));
}

/* ---- what the plan asks for --------------------------------------------------------------- */

/* Of what ends the faults only that is said which changes something. */
static bool is_needless(const struct play *self, const struct fault *fault) {
    const struct command *command = &fault->command;
    const bool spares = command->kind == COMMAND_REVIVE && !set_is_empty(self->doomed);
    return fault->cure && !spares && state_reflects(&self->session.monitor.state, command);
}

static void do_next(struct play *self) {
    const struct fault *fault = &self->plan->fault[self->next++];
    struct command command = fault->command;
    const struct state *state = &self->session.monitor.state;
    const uint8_t leader = fault->at_leader ? state_leader(state, self->session.now_us) : NODE_NONE;
    if (leader != NODE_NONE) command.who = set_of(leader);
    if (!is_needless(self, fault)) submit(self, &command);
}

static void return_node(struct play *self, uint8_t node) {
    self->returns_us[node] = TIME_NEVER;
    if (set_has(live(self), node)) return;
    submit_to(self, COMMAND_REVIVE, set_of(node));
    if (choose(&self->chance, 2) == 0) doom_one(self);
    else submit_to(self, COMMAND_KILL, live(self));
}

static int64_t next_us(const struct play *self) {
    const struct fault_plan *plan = self->plan;
    int64_t at_us = self->next < plan->count ? plan->fault[self->next].at_us : TIME_NEVER;
    for (uint8_t node = 0; node < NODES_MAX; node++) {
        if (self->returns_us[node] < at_us) at_us = self->returns_us[node];
    }
    return at_us;
}

static void act(struct play *self) {
    const struct fault_plan *plan = self->plan;
    const int64_t now_us = self->session.now_us;
    for (uint8_t node = 0; node < NODES_MAX; node++) {
        if (self->returns_us[node] <= now_us) return_node(self, node);
    }
    while (self->next < plan->count && plan->fault[self->next].at_us <= now_us) do_next(self);
}

/* ---- what happens ------------------------------------------------------------------------- */

static void on_stop(struct play *self, const struct event *event) {
    const struct fault_plan *plan = self->plan;
    const int64_t span_us = RETURN_HOPS * plan->config.timers.hop_us;
    if (!set_has(self->doomed, event->node)) return;
    self->doomed = set_without(self->doomed, event->node);
    if (plan->as_done) return;
    const int64_t at_us = event->t_us + choose(&self->chance, (uint32_t)span_us);
    if (at_us < plan->calm_us) self->returns_us[event->node] = at_us;
}

/* Once faults are over somebody must lead: the run lasts until then, or until that is too late. */
static int64_t end_us(struct play *self) {
    const struct fault_plan *plan = self->plan;
    const int64_t now_us = self->session.now_us;
    if (plan->as_done || now_us < plan->calm_us) return plan->end_us;
    const bool leads = !set_is_empty(state_leaders(&self->session.monitor.state, now_us));
    if (leads && self->trial->recovered_us < 0) self->trial->recovered_us = now_us - plan->calm_us;
    return leads ? plan->end_us : plan->calm_us + plan_recovery_us(plan) + 1;
}

static void run(struct play *self) {
    struct session *session = &self->session;
    struct event event;
    enum engine_answer answer;
    do {
        if (!self->trial->failed) act(self);
        /* what is being shortened need not answer what is open at its end */
        const bool late = self->plan->as_done && session->now_us > self->plan->end_us;
        if (self->trial->failed || late) session_end(session, 0);
        session->until_us = session->engine.stopped ? TIME_NEVER : next_us(self);
        session->for_us = end_us(self);
        answer = session_next(session, true, &event);
        self->halted = answer == ENGINE_TIME;
        if (answer == ENGINE_EVENT && event.kind == EVENT_STOP) on_stop(self, &event);
    } while (answer == ENGINE_EVENT || answer == ENGINE_TIME);
}

void sweep_play(struct trial *trial, const struct trace_header *header) {
    struct play *self = calloc(1, sizeof *self);
    if (self == NULL) {
        trial->err = err_say(&trial->info, ERR_NO_MEMORY, "out of memory for a run");
        trial->broken_off = true;
        return;
    }
    self->trial = trial;
    self->plan = trial->plan;
    chooser_init(&self->chance, header->seed);
    for (int i = 0; i < NODES_MAX; i++) self->returns_us[i] = TIME_NEVER;
    const struct session_options options = { .header = header, .clock = CLOCK_ASKED };
    struct session *session = &self->session;
    if (session_open(session, &options) == ERR_NONE) {
        session->to = &trial->sink;
        trial->state = &session->monitor.state;
        if (!self->plan->as_done && choose(&self->chance, 4) > 0)
            submit_to(self, COMMAND_KILL, live(self));
        run(self);
    }
    trial->err = session_close(session);
    trial->info = session->info;
    trial->monitor = session->monitor;
    trial->ended_us = session->now_us;
    trial->broken_off = trial->err != ERR_NONE || (!trial->failed && trial->interrupted());
    free(self);
}
