/* A trial runs one plan of faults in the simulator, under the monitor, which keeps the state of the
 * run and judges its events.
 *
 * Events go from the simulator to the monitor's sink, from there to on_event(), and on to `to`.
 */
#include "bench/faults/trial.h"

#include <string.h>

#include "bench/faults/fault_plan.h"
#include "bench/faults/sometimes.h"
#include "core/base/error.h"
#include "core/base/node.h"
#include "core/base/require.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/judge/judge_common.h"
#include "core/judge/monitor.h"
#include "core/judge/violations.h"
#include "core/ring/ring.h"
#include "core/sim/sim.h"
#include "core/trace/command.h"
#include "core/trace/cuts.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/property.h"
#include "core/trace/state.h"

enum { ASK_EVERY_STEPS = 1024 }; /* about a millisecond */

/* Receives each event from the monitor.  Records the commands as they were carried out and the
 * first violation, and passes the event on. */
static void on_event(struct event_sink *sink, const struct event *event) {
    struct plan_trial *self = (struct plan_trial *)sink; /* its first member */
    struct fault_plan *done = &self->done;
    if (event->kind == EVENT_COMMAND && done->count < FAULTS_MAX) {
        /* The cuts that come with the cures are faults that last. */
        const bool is_cure = event->t_us >= done->calm_us && event->command.kind != COMMAND_CUT;
        done->fault[done->count++] =
            (struct fault){ .at_us = event->t_us, .cure = is_cure, .command = event->command };
    }

    if (event->kind == EVENT_VIOLATION && !self->failed) {
        self->failed = true;
        /* by_time: a deadline has passed after the last event, so no event caused it. */
        self->by_time = event->t_us > self->state->now_us;
        self->violation.property = (enum property)event->property;
        self->violation.t_us = event_violated_us(event);
        memcpy(self->violation.detail, event->detail, sizeof self->violation.detail);
    }

    /* A run that fails ends with its last event, as its trace does, even if the simulator has
     * jumped further before it noticed that a time limit had passed. */
    self->ended_us = event->t_us;
    self->lives += event->kind == EVENT_START;
    sometimes_event(&self->sometimes, self->state, event);
    if (self->to != NULL)
        self->to->put(self->to, event);
}

static bool is_over(const struct plan_trial *self) {
    return self->failed || self->broken_off;
}

/* Does the next thing that is due by until_us, and now and then asks whether the user has
 * interrupted.  Returns false if nothing was due or the trial is over. */
static bool step(struct plan_trial *self, int64_t until_us) {
    if (self->steps++ % ASK_EVERY_STEPS == 0 && self->interrupted != NULL)
        self->broken_off = self->interrupted();
    return !is_over(self) && sim_step(&self->sim, until_us, &self->monitor.sink);
}

/* Runs up to and including until_us, and lets the judges see that time.  Returns false if the
 * trial is over. */
static bool run_to(struct plan_trial *self, int64_t until_us) {
    while (step(self, until_us))
        continue;
    if (!is_over(self))
        monitor_time(&self->monitor, until_us);
    return !is_over(self);
}

/* The leader at this moment, or NODE_NONE if there is none or it is paused. */
static uint8_t awake_leader(const struct plan_trial *self) {
    const struct state *state = &self->monitor.state;
    const uint8_t leader = state_leader(state, self->sim.ring.now_us);
    return set_has(state_awake(state), leader) ? leader : NODE_NONE;
}

/* Runs from the end of the faults to the end of the plan, and measures the recovery.  A leader
 * is due that all nodes follow; if links stay cut, one that leads to the end.  The judge of L1
 * (recovery) waits longer, because it does not know that no more faults will come.  It may find
 * other things, so the run goes on to its end.  Returns false if the trial is over. */
static bool run_calm(struct plan_trial *self) {
    const struct fault_plan *plan = self->plan;
    const struct state *state = &self->monitor.state;
    const struct ring *ring = &self->sim.ring;
    /* A leader is due only if the policy and the timers let liveness be judged, the plan lasts
     * beyond the deadline, and some quorum is connected.  whole: no link is cut. */
    const int64_t deadline_us = plan->calm_us + plan_recovery_us(plan) + 1;
    const bool whole = !cuts_any(&ring->cuts);
    const bool due = self->monitor.liveness.judged && plan->end_us > deadline_us &&
                     (whole || state_has_connected_quorum(state));
    uint8_t leader = NODE_NONE;
    int64_t since_us = plan->calm_us;

    /* Follow who leads, and since when: in a whole ring until there is agreement, else to the
     * end.  recovered_us stays -1 unless that began in time. */
    do {
        const uint8_t now =
            whole ? state_agreed(state, state_awake(state), ring->now_us) : awake_leader(self);
        if (now != leader)
            since_us = ring->now_us;
        leader = now;
    } while (!(whole && leader != NODE_NONE) && step(self, plan->end_us));
    if (leader != NODE_NONE && since_us <= deadline_us)
        self->recovered_us = since_us - plan->calm_us;
    if (!run_to(self, plan->end_us))
        return false;

    if (whole)
        leader = state_agreed(state, state_awake(state), ring->now_us);
    if (!due || (leader != NODE_NONE && self->recovered_us >= 0))
        return true;

    /* Word the violation in a list of one, and have the monitor report it like its own.  That
     * reaches on_event(), which marks the trial as failed. */
    struct violations found = { .t_us = ring->now_us };
    violations_add_overdue(&found, deadline_us - 1, PROPERTY_L1,
                           "%s after the last fault there was no lasting leader",
                           short_time(plan_recovery_us(plan)).data);
    monitor_violation(&self->monitor, &found.v[0]);
    return !is_over(self);
}

/* Plays the plan on the built-in election: each fault at its time, then the calm, then as much
 * more as the judges need. */
static void run_election(struct plan_trial *self) {
    const struct fault_plan *plan = self->plan;
    struct monitor *monitor = &self->monitor;
    sim_init(&self->sim, &plan->config, plan->seed);
    self->sim.shuffle = plan->shuffle;
    sim_start(&self->sim, &monitor->sink);

    for (const struct fault *fault = plan->fault; fault < plan->fault + plan->count; fault++) {
        struct command command = fault->command;
        if (!run_to(self, fault->at_us))
            return;

        /* A fault that is aimed at the leader hits its own `who` if there is none. */
        const uint8_t leader = fault->at_leader ? awake_leader(self) : NODE_NONE;
        if (leader != NODE_NONE)
            command.who = set_of(leader);
        sim_command(&self->sim, &command, &monitor->sink);
    }

    if (!run_to(self, plan->calm_us) || !run_calm(self))
        return;

    /* What was sent was delivered, dropped, or is still on its way. */
    const struct judge_channel *channel = &monitor->channel;
    ENSURE(channel->sent == channel->delivered + channel->dropped + self->sim.frame_count);

    /* No verdict may depend on when a run happens to end: go on until the judges have no open
     * question.  But two may lead for as long as links stay cut. */
    int64_t open_us;
    if (cuts_any(&monitor->state.cuts) && !set_is_empty(monitor->state.availability.leaders))
        return;

    /* The run goes on until all that was open at its end is decided. */
    do {
        open_us = monitor_open_us(monitor, plan->end_us);
        if (self->sim.ring.now_us > open_us)
            return;
    } while (step(self, open_us + 1));
    if (!is_over(self))
        monitor_time(monitor, open_us + 1);
}

bool trial_run(struct plan_trial *self, const struct fault_plan *plan, struct event_sink *to) {
    /* The "" is for the name of the program that writes a trace, which the judges do not need. */
    const struct trace_header header = plan_header(plan, "");
    memset(&self->violation, 0, sizeof self->violation);
    memset(&self->sometimes, 0, sizeof self->sometimes);
    memset(self->hits, 0, sizeof self->hits);
    self->sink.put = on_event;
    self->to = to;
    self->plan = plan;
    self->steps = 0;
    self->lives = 0;
    self->failed = false;
    self->broken_off = false;
    self->recovered_us = -1;
    self->err = ERR_NONE;
    self->done = *plan;
    self->done.count = 0;
    self->done.shuffle = false;
    self->done.as_done = true;
    self->state = &self->monitor.state;
    monitor_init(&self->monitor, &header, &self->sink);
    /* If nobody reads the events, work that only a reader needs is left out: numbering them, and
     * following messages in the state. */
    self->monitor.unnumbered = to == NULL;
    self->monitor.state.skips_messages = to == NULL;

    if (plan->programs != NULL) {
        self->play(self, &header);
    } else {
        run_election(self);
        if (!self->failed)
            self->ended_us = self->sim.ring.now_us;
    }

    return !self->failed;
}

/* ---- shrinking: delta debugging (Zeller & Hildebrandt, IEEE TSE 28(2), 2002) -------- */

struct shrinker {
    struct plan_trial *trial;
    struct fault_plan *best;    /* the shortest plan that fails so far … */
    struct violation violation; /* … and how */
    struct fault_plan *attempt;
    int effort_left;
};

/* Has the attempt missed a leader amid its faults, where the best plan misses one after the cures?
 * That would be another claim, and one that is false of a program in which not every node votes. */
static bool fails_before_cures(const struct shrinker *self, const struct fault_plan *best,
                               const struct fault_plan *attempt) {
    return best->programs != NULL && self->violation.property == PROPERTY_L1 &&
           self->violation.t_us > best->calm_us && self->trial->violation.t_us <= attempt->calm_us;
}

static bool may_go_on(const struct shrinker *self) {
    const struct plan_trial *trial = self->trial;
    return self->effort_left > 0 && !trial->broken_off &&
           (trial->interrupted == NULL || !trial->interrupted());
}

/* Runs the attempt, if effort is left, and adopts it as the best plan if it breaks the same
 * property. */
static void try_attempt(struct shrinker *self) {
    if (!may_go_on(self))
        return;

    const bool holds = trial_run(self->trial, self->attempt, NULL);
    self->effort_left -= self->attempt->programs != NULL ? self->trial->lives : 1;
    if (holds || self->trial->violation.property != self->violation.property)
        return;
    if (fails_before_cures(self, self->best, self->attempt))
        return;

    self->violation = self->trial->violation;
    *self->best = *self->attempt;
}

/* Leaves out ever smaller runs of faults, the last ones first.  The cure stays: without it there
 * would rightly be no leader. */
static void drop_faults(struct shrinker *self) {
    struct fault_plan *plan = self->attempt;
    for (int size = self->best->count / 2; size > 0; size /= 2) {
        /* Each attempt is the best plan without the faults in [at, at + size).  A success
         * shortens the best plan only from `at` on, so the earlier places stay valid. */
        for (int at = self->best->count - size; at >= 0 && self->effort_left > 0; at -= size) {
            *plan = *self->best;
            plan->count = (uint16_t)at;

            for (int i = at; i < self->best->count; i++) {
                const struct fault *fault = &self->best->fault[i];
                if (i >= at + size || fault->cure)
                    plan->fault[plan->count++] = *fault;
            }

            if (plan->count < self->best->count)
                try_attempt(self);
        }
    }
}

int trial_shrink(struct plan_trial *self, struct fault_plan *plan, struct fault_plan *scratch,
                 int effort) {
    struct shrinker shrinker = { self, plan, self->violation, scratch, effort };
    const int64_t end_us = self->violation.t_us;
    REQUIRE(self->failed);

    /* Nothing after the violation matters. */
    *scratch = *plan;
    while (scratch->count > 0 && scratch->fault[scratch->count - 1].at_us > end_us)
        scratch->count--;
    /* After a violation in the calm, a drawn plan keeps its end: see `due` in run_calm(). */
    if (plan->calm_us > end_us || plan->as_done)
        scratch->end_us = end_us;

    scratch->calm_us = time_min(plan->calm_us, end_us);
    try_attempt(&shrinker);

    drop_faults(&shrinker);
    for (int node = plan->config.nodes - 1; node >= 0; node--) { /* worse candidates first */
        *scratch = *plan;
        if (plan_without_node(scratch, (uint8_t)node))
            try_attempt(&shrinker);
    }

    /* Often a repair can go only once its fault has gone. */
    for (int before = FAULTS_MAX + 1; plan->count < before;) {
        before = plan->programs != NULL ? plan->count : 0;
        drop_faults(&shrinker);
    }

    *scratch = *plan;
    scratch->shuffle = false;
    if (plan->shuffle)
        try_attempt(&shrinker);
    self->violation = shrinker.violation;
    return effort - shrinker.effort_left;
}

/* ---- shrinking faults that are still to be aimed ------------------------------------- */

enum { VARIATIONS = 4 };

struct aimed_shrinker {
    struct shrinker shrinker;
    struct aim_progress reached;
    struct fault_plan done; /* the commands that the best plan has given until it failed */
};

/* Runs the attempt in a few variations, since the race that it has to win is now another.  Adopts
 * the first that breaks the same property with fewer commands, and returns whether one does. */
static bool try_aimed(struct aimed_shrinker *self, int variations) {
    struct shrinker *shrinker = &self->shrinker;
    struct plan_trial *trial = shrinker->trial;

    for (int i = 0; i < variations && may_go_on(shrinker); i++) {
        const bool holds = trial_run(trial, shrinker->attempt, NULL);
        shrinker->effort_left -= trial->lives;

        if (!holds && trial->violation.property == shrinker->violation.property &&
            trial->done.count < self->done.count &&
            !fails_before_cures(shrinker, &self->done, &trial->done)) {
            *shrinker->best = *shrinker->attempt;
            shrinker->violation = trial->violation;
            self->done = trial->done;
            self->reached = trial->reached;
            return true;
        }

        shrinker->attempt->part.variation++;
    }

    return false;
}

/* Leaves out as much of the beginning as possible: whole schedules, and then faults. */
static void drop_beginning(struct aimed_shrinker *self) {
    struct fault_plan *best = self->shrinker.best, *attempt = self->shrinker.attempt;
    for (int skipped = self->reached.schedule; skipped > best->part.skipped; skipped--) {
        *attempt = *best;
        attempt->part.skipped = (uint8_t)skipped;
        (void)try_aimed(self, VARIATIONS);
    }

    for (int count = self->reached.faults - 1; count > 0; count--) {
        *attempt = *best;
        attempt->part.dropped = (UINT64_C(1) << count) - 1;
        if (try_aimed(self, VARIATIONS))
            return;
    }
}

int trial_shrink_aimed(struct plan_trial *self, struct fault_plan *plan, struct fault_plan *scratch,
                       int effort) {
    struct aimed_shrinker aimed = { { self, plan, self->violation, scratch, effort },
                                    self->reached,
                                    self->done };
    REQUIRE(self->failed && !plan->as_done);

    for (int node = plan->config.nodes - 1; node >= 0; node--) {
        *scratch = *plan;
        if (plan_without_node(scratch, (uint8_t)node))
            (void)try_aimed(&aimed, VARIATIONS);
    }

    drop_beginning(&aimed);
    for (int i = 0; i < aimed.reached.faults; i++) {
        *scratch = *plan;
        scratch->part.dropped |= UINT64_C(1) << i;
        if (scratch->part.dropped != plan->part.dropped)
            (void)try_aimed(&aimed, VARIATIONS / 2);
    }

    self->failed = true;
    self->violation = aimed.shrinker.violation;
    self->done = aimed.done;
    return effort - aimed.shrinker.effort_left;
}
