/* Searches for faults that lead from one moment of a run to a violation, on the simulator
 * itself.
 *
 * A plan is a list of commands with their times after that moment, self->t_us.  A step is one
 * thing that a plan can do next: a fault, a repair, or a wait (written as a NOTE command).
 * Iterative deepening (Korf, Artificial Intelligence 27(1), 1985) tries all plans of 0, 1, 2,
 * ... steps.  After a head start it gets a quarter of the work, and random plans like a sweep's
 * get the rest.  The first plan that violates a property is then shrunk.
 *
 * Work is counted in events of the built-in election, not in time, so the search is repeatable.
 *
 * self->parent is the run that is searched, self->past its events, and self->count the number of
 * those up to the moment.  Plans are played on self->session, a simulated copy of it; self->sim
 * and self->monitor keep that copy as it is at the moment.  From other modules:
 *   monitor                    judges the events.  `seq` is the number of its last one, and
 *                              `state` is the cluster that they describe
 *   runs_command               the nodes are processes of the user's program
 *   timers_recovery_us()       the longest time without a leader once faults have stopped
 *   sim_step()                 does the next thing that is due by the given time; if there is
 *                              none, it moves the clock there and returns false
 *   sim_next_us()              when the next thing is due
 *   state_reflects()           the command's effect is in place already
 *   fault.at_leader            the command is to hit whoever leads then */
#include "run/fault_search.h"

#include "base/error.h"
#include "base/macros.h"
#include "base/node.h"
#include "base/require.h"
#include "base/text.h"
#include "base/time.h"
#include "election/config.h"
#include "election/quorum.h"
#include "election/timers.h"
#include "judge/monitor.h"
#include "ring/ring.h"
#include "run/session.h"
#include "sim/fault_plan.h"
#include "sim/sim.h"
#include "threads/cluster.h"
#include "trace/command.h"
#include "trace/event.h"
#include "trace/header.h"
#include "trace/state.h"
#include "trace/subject.h"

/* What one event of a program costs, what starting one costs, and the head start of iterative
 * deepening. */
enum { PROGRAM_EVENT_WORK = 50, PROGRAM_START_WORK = 40000, HEAD_START_WORK = 800000 };
enum { PLAN_WORK_MAX = 1000000 }; /* for one plan; only odd timers make it so long */

/* Fills self->step with all that a plan can do next: for each node its faults, a partition and
 * the cuts of its outgoing links; then the commands for all nodes; then three waits.  Faults at
 * the leader come first, because programs are so slow that the search gets no further. */
static void list_steps(struct fault_search *self, const struct state *state) {
    static const enum command_kind at_one[] = { COMMAND_ISOLATE, COMMAND_KILL, COMMAND_STALL };
    static const enum command_kind at_all[] = { COMMAND_RESIGN, COMMAND_HEAL, COMMAND_REVIVE,
                                                COMMAND_WAKE };
    const struct timers *timers = &state->elect.timers;
    const int64_t waits_us[] = { timers->hop_us, timers->heartbeat_us, timers_recovery_us(timers) };
    const uint8_t nodes = state->elect.nodes, leader = state_leader(state, self->t_us);
    struct command split = { .kind = COMMAND_PARTITION, .group_count = 2 };
    struct fault *step = self->step;

    for (int i = 0; i < nodes; i++) {
        /* state_leader() gave the leader with the highest term, or NODE_NONE.  Begin with it. */
        const uint8_t node = (uint8_t)((leader == NODE_NONE ? i : leader + i) % nodes);
        for (size_t k = 0; k < COUNT_OF(at_one); k++)
            step++->command = command_for(at_one[k], set_of(node));

        /* Split off the nodes so far: at least two (one alone is `isolate`), and at most half. */
        split.group[0] = set_with(split.group[0], node);
        split.group[1] = set_minus(set_all(nodes), split.group[0]);
        if (i > 0 && i < nodes / 2)
            step++->command = split;

        struct command cut = { .kind = COMMAND_CUT, .from = node, .one_way = true };
        for (; cut.to < nodes; cut.to++) {
            if (cut.to != node)
                step++->command = cut;
        }
    }

    for (size_t k = 0; k < COUNT_OF(at_all); k++)
        step++->command = command_for(at_all[k], set_all(nodes));
    for (size_t k = 0; k < COUNT_OF(waits_us); k++)
        *step++ = (struct fault){ .at_us = waits_us[k], .command.kind = COMMAND_NOTE };
    self->step_count = (int)(step - self->step);
}

/* Puts the session back at the moment from which plans start.  The built-in election is copied
 * back to the same addresses, which keeps its pointers valid.  The first time, and always for
 * programs, the past is repeated from its start.  Returns false on failure, with the reason in
 * session->info. */
static bool rewind_ring(struct fault_search *self) {
    struct session *session = &self->session;
    struct event event;

    /* There are steps only after the first time. */
    if (self->step_count > 0 && !subject_info[session->header.subject].runs_command) {
        *session->engine.sim = self->sim;
        session->monitor = self->monitor;
        return true;
    }

    (void)session_close(session);

    /* The history drops its oldest events when memory is short; `first` is the oldest that it
     * has.  err_describe() returns its second argument. */
    if (self->past->first > 0)
        return err_describe(&session->info, false, "the beginning is no longer in memory");
    /* This repeats the first `count` events in a new simulator, and pauses it at t_us.  It fails
     * if one of them does not repeat exactly. */
    if (!session_fork(session, self->parent, self->past, self->count, self->t_us))
        return false;

    while (session_next(session, false, &event) == ENGINE_EVENT)
        continue; /* take the remaining events of this instant */

    /* `to` would get the events, which nobody reads.  `judged`, `expected` and self->ignored
     * have a bit for each property.  Only new violations count, and the scenario excuses none of
     * them. */
    session->monitor.to = NULL;
    session->monitor.judged = ~self->ignored;
    session->monitor.verdict.violations = 0;
    session->monitor.expected = 0;

    self->sim = *session->engine.sim;
    self->monitor = session->monitor;
    list_steps(self, &self->monitor.state);

    /* Count the work of starting the programs and of repeating their past. */
    if (subject_info[session->header.subject].runs_command)
        self->work += (uint64_t)session->header.elect.nodes * PROGRAM_START_WORK +
                      self->count * PROGRAM_EVENT_WORK;

    return !session->ended;
}

/* Simulates until until_us, and counts the work.  Returns false if the plan ends earlier: at a
 * violation, an error or its limit of work. */
static bool run_to(struct fault_search *self, int64_t until_us) {
    struct monitor *monitor = &self->session.monitor;
    struct sim *sim = self->session.engine.sim;
    const uint64_t weight =
        subject_info[monitor->state.subject].runs_command ? PROGRAM_EVENT_WORK : 1;
    while (monitor->verdict.violations == 0 && sim->ring.err == ERR_NONE &&
           (monitor->seq - self->monitor.seq) * weight < PLAN_WORK_MAX) {
        const uint64_t seq = monitor->seq;
        if (!sim_step(sim, until_us, &monitor->sink))
            return true;
        self->work += (monitor->seq - seq) * weight;
    }

    return false;
}

/* Plays self->plan, and leaves in it only the commands that had an effect.  If it violates a
 * property, it becomes self->best.  If `strict`, the plan is given up at the first useless step:
 * a command without an effect, or a wait at the end.  Returns the index of that step, or of the
 * last. */
static int play(struct fault_search *self, bool strict) {
    struct fault_plan *plan = &self->plan;
    struct monitor *monitor = &self->session.monitor;
    const int count = plan->count;

    /* FAULTS_MAX, the most commands in a plan, allows for the delay of 1 us for each. */
    const int64_t end_us = self->t_us + plan->end_us + FAULTS_MAX;
    if (!rewind_ring(self))
        self->stage = FAULT_SEARCH_FAILED;
    if (self->stage == FAULT_SEARCH_FAILED)
        return 0;

    struct sim *sim = self->session.engine.sim;
    plan->count = 0;
    for (int i = 0; i < count; i++) {
        struct fault fault = plan->fault[i];

        /* Each command comes 1 us later than the one before, so that their order is fixed. */
        if (!run_to(self, self->t_us + fault.at_us + plan->count + 1))
            break;

        const uint8_t leader = state_leader(&monitor->state, sim->ring.now_us);
        if (fault.at_leader && leader != NODE_NONE)
            fault.command.who = set_of(leader);
        const bool waits = fault.command.kind == COMMAND_NOTE;
        const bool idle = state_reflects(&monitor->state, &fault.command);
        if (strict && (waits ? i == count - 1 : idle))
            return i;
        if (waits || idle)
            continue;

        plan->fault[plan->count++] = (struct fault){ fault.at_us, .command = fault.command };
        sim_command(sim, &fault.command, &monitor->sink);
    }

    /* Run to the end of the plan, and on until the judges have no open question.  An open
     * question is one such as two nodes that have just begun to lead; monitor_open_us() tells
     * until when it lasts.  monitor_time() then judges the deadlines that have passed without an
     * event. */
    bool whole = run_to(self, end_us);
    /* Each round goes to the next thing that is due, but at most a second, as nothing may be. */
    while (whole && sim->ring.now_us <= monitor_open_us(monitor, end_us))
        whole = run_to(self, time_min(sim_next_us(sim), sim->ring.now_us + US_PER_S));
    if (whole)
        monitor_time(monitor, sim->ring.now_us);

    /* `gaps`: some plan in order was not played to its end, so its depth is not covered. */
    self->gaps |= strict && !whole;
    self->tried++;

    if (sim->ring.err != ERR_NONE) {
        self->session.info = sim->ring.info;
        self->stage = FAULT_SEARCH_FAILED;
    } else if (monitor->verdict.violations > 0) {
        self->best = *plan;
        self->broken_us = sim->ring.now_us;

        /* If the plan ran to its end, only monitor_time() can have found the violation.
         * `silent` says that no event shows it. */
        self->silent = whole;
        self->stage = plan->count > 0 ? FAULT_SEARCH_SHRINKING : FAULT_SEARCH_FOUND;
        self->in_vain = 0;
    }

    return count - 1;
}

/* Plays the plan of self->depth steps that self->chosen selects.  Then it advances `chosen` like
 * an odometer, and goes one step deeper when all plans of this depth are done. */
static void try_in_order(struct fault_search *self, const struct timers *timers) {
    struct fault_plan *plan = &self->plan;
    int64_t at_us = 0;
    for (plan->count = 0; plan->count < self->depth; plan->count++) {
        plan->fault[plan->count] = self->step[self->chosen[plan->count]];
        at_us += plan->fault[plan->count].at_us; /* a step's at_us is how long it waits */
        plan->fault[plan->count].at_us = at_us;
    }

    plan->end_us = at_us + timers_recovery_us(timers);
    /* The last steps change fastest, and those after a useless one are still 0.  So raising the
     * step `at` skips all plans that begin in the same useless way.  -1 means that all have been
     * tried. */
    int at = play(self, true); /* all plans with the same steps up to `at` are done */
    while (at >= 0 && ++self->chosen[at] == self->step_count)
        self->chosen[at--] = 0;

    /* `covered` is the depth up to which all plans are known to hold. */
    if (at < 0 && !self->gaps)
        self->covered = self->depth;
    if (at < 0)
        self->depth++;
}

/* Draws the next random plan, as a sweep would, and plays it.  Its faults go on for 1, 2, 4 or 8
 * times the time of a recovery. */
static void try_at_random(struct fault_search *self, const struct trace_header *header) {
    const struct elect_config *elect = &header->elect;
    const uint64_t seed = ++self->drawn, before = self->work;
    const struct plan_options options = {
        .nodes_min = elect->nodes,
        .nodes_max = elect->nodes,

        /* Draw as if there were a quorum, so that all kinds of fault are used. */
        .policy = elect->policy == QUORUM_NONE ? QUORUM_ACTIVE : elect->policy,
        .timers = elect->timers,
        .faults_us = timers_recovery_us(&elect->timers) << seed % 4,
        .programs = subject_info[header->subject].runs_command ? &header->programs : NULL,
    };
    plan_draw(&self->plan, &options, seed);

    /* The plan's faults are all repaired at calm_us.  Go on for one more lease. */
    self->plan.end_us = self->plan.calm_us + elect->timers.lease_us;
    (void)play(self, false);
    self->drawn_work += self->work - before;
}

/* Tries the best plan with one change to one command: dropping it, removing or halving the wait
 * before it, or sparing one of its nodes.  The search is over when all changes in a row have
 * failed.  Unlike trial_shrink(), this also shrinks the waits, keeps all nodes, and returns
 * after each attempt. */
static void try_shorter(struct fault_search *self, uint8_t nodes) {
    enum { DROP_WITH_WAIT, DROP, NO_WAIT, HALF_WAIT, SPARE_NODE };
    struct fault_plan *plan = &self->plan;
    *plan = self->best;

    /* self->edit counts through all pairs of a change (`edit`) and a command (`at`, the last
     * first).  SPARE_NODE + n spares node n. */
    const int edits = plan->count * (SPARE_NODE + nodes), edit = ++self->edit % edits / plan->count;
    const int at = plan->count - 1 - self->edit % plan->count;
    const int64_t wait_us = plan->fault[at].at_us - (at > 0 ? plan->fault[at - 1].at_us : 0);
    int64_t saved_us = edit == DROP_WITH_WAIT || edit == NO_WAIT ? wait_us : 0;
    /* Half the wait, rounded down to whole milliseconds, so that the plan stays easy to
     * read. */
    if (edit == HALF_WAIT)
        saved_us = wait_us / US_PER_MS / 2 * US_PER_MS;
    for (int i = at; i < plan->count; i++)
        plan->fault[i].at_us -= saved_us;

    struct command *command = &plan->fault[at].command;
    const uint8_t node = (uint8_t)(edit - SPARE_NODE);
    const bool spares =
        edit >= SPARE_NODE && set_has(command->who, node) && set_count(command->who) > 1;
    if (spares)
        command->who = set_without(command->who, node);

    /* Both ways of dropping turn the command into a wait, which play() leaves out. */
    if (edit <= DROP)
        command->kind = COMMAND_NOTE;
    if (++self->in_vain >= edits)
        self->stage = FAULT_SEARCH_FOUND;

    /* Play it only if the change has made a difference.  DROP_WITH_WAIT without a wait is the
     * same as DROP, and the empty plan was the first to be tried. */
    if (saved_us > 0 || (edit == DROP && plan->count > 1) || spares)
        (void)play(self, false);
}

/* Tries one plan: a shrunk one if a violation is known, and otherwise a random one or the next
 * in order. */
void fault_search_try(struct fault_search *self) {
    const struct trace_header *header = &self->parent->header;

    /* At 4/3 of the random plans' work, the ordered ones have had a quarter of the total. */
    const uint64_t due = HEAD_START_WORK + self->drawn_work * 4 / 3;

    /* The stages before FOUND are SEARCHING and SHRINKING.  Below, all plans of 0 and 1 steps
     * are tried before any random one. */
    REQUIRE(self->stage < FAULT_SEARCH_FOUND && self->depth < FAULT_SEARCH_DEPTH_MAX);

    if (self->stage == FAULT_SEARCH_SHRINKING)
        try_shorter(self, header->elect.nodes);
    else if (self->depth > 1 && self->work >= due)
        try_at_random(self, header);
    else
        try_in_order(self, &header->elect.timers);
}

/* Writes the best plan as commands with the waits between them, up to the violation. */
void fault_search_describe(const struct fault_search *self, struct text *out) {
    int64_t at_us = 0;
    for (int i = 0; i < self->best.count; at_us = self->best.fault[i++].at_us) {
        const struct fault *fault = &self->best.fault[i];
        if (i > 0)
            text_add(out, ", ");
        if (fault->at_us > at_us)
            text_addf(out, "wait %s, ", short_time(fault->at_us - at_us).data);
        command_print(&fault->command, out);
    }

    /* Each command was delayed by 1 us, which is no part of the wait. */
    const int64_t rest_us = self->broken_us - self->t_us - at_us - self->best.count;
    if (self->best.count == 0)
        text_addf(out, "just wait %s", short_time(rest_us).data);
    else if (rest_us > 0)
        text_addf(out, ", wait %s", short_time(rest_us).data);
}
