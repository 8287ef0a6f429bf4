/* Plans of random faults.  Seeds are quoted in reports and tests, so the order in which numbers are
 * drawn here must not change. */
#include "bench/faults/fault_plan.h"

#include <inttypes.h>
#include <string.h>

#include "core/base/macros.h"
#include "core/base/node.h"
#include "core/base/require.h"
#include "core/base/rng.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/election/config.h"
#include "core/election/elect.h"
#include "core/election/quorum.h"
#include "core/election/rules.h"
#include "core/election/timers.h"
#include "core/trace/command.h"
#include "core/trace/header.h"
#include "core/trace/subject.h"
#include "core/trace/survives.h"
#include "runtime/session/subject_builtin.h"
#include "runtime/session/subject_program.h"

enum {
    LASTING_CUTS_MAX = 3 * NODES_MAX, /* see add_lasting_cuts() */
};

#define X(symbol, name, policies, help) policies,
/* For each kind of fault, a bit for each quorum policy that is meant to survive it. */
static const int survived_by[FAULT_KIND_COUNT] = { FAULT_KINDS(X) };
#undef X

/* Copies of copies fill a channel, and `none` must lose nothing: with ten nodes 1.1^10 = 2.6 copies
 * of a message return, but 2^10 if every message is doubled. */
enum { DUPLICATE_SURVIVED_PPM = 100000 };

struct generator {
    struct fault_plan *plan;
    struct rng rng;
    /* what the faults so far lead to, unless they hit the leader instead */
    struct node_set dead, paused;
    bool cut;
    bool active[COMMAND_COUNT]; /* DELAY, LOSS, DUPLICATE, REORDER */
};

/* A random number below `bound`. */
static uint32_t pick(struct generator *self, size_t bound) {
    return rng_below(&self->rng, (uint32_t)bound);
}

static bool one_in(struct generator *self, uint32_t bound) {
    return pick(self, bound) == 0;
}

/* Is this kind of fault switched on for the plan's seed? */
static bool is_on(const struct fault_plan *plan, enum fault_kind kind) {
    return (plan->kinds >> kind & 1u) != 0;
}

/* A random node of the set, which must not be empty. */
static uint8_t any_of(struct generator *self, struct node_set set) {
    uint32_t nth = pick(self, set_count(set));
    for (uint8_t node = 0;; node++) {
        if (set_has(set, node) && nth-- == 0)
            return node;
    }
}

/* A random subset, never empty: mostly one node, sometimes several or all. */
static struct node_set some_of(struct generator *self, struct node_set set) {
    struct node_set some = set_of(any_of(self, set));
    if (!one_in(self, 3))
        return some;
    if (one_in(self, 4))
        return set;

    for (uint8_t node = 0; node < NODES_MAX; node++) {
        if (set_has(set, node) && one_in(self, 2))
            some = set_with(some, node);
    }

    return some;
}

/* Draws two different nodes as the ends of a link. */
static void draw_link(struct generator *self, uint8_t *from, uint8_t *to) {
    const uint8_t nodes = self->plan->config.nodes;
    *from = (uint8_t)pick(self, nodes);
    /* Going on by 1 to nodes - 1 places never leads back to *from. */
    *to = (uint8_t)((*from + 1 + pick(self, nodes - 1u)) % nodes);
}

/* Inserts a command for no node and all links, after all others of that time, for the caller to
 * fill in. */
static struct fault *add(struct fault_plan *plan, int64_t at_us, enum command_kind kind) {
    REQUIRE(plan->count < FAULTS_MAX);

    struct fault *fault = &plan->fault[plan->count++];
    for (; fault > plan->fault && fault[-1].at_us > at_us; fault--)
        *fault = fault[-1];
    memset(fault, 0, sizeof *fault);
    fault->at_us = at_us;
    fault->command.kind = kind;
    fault->command.from = NODE_NONE;
    fault->command.to = NODE_NONE;
    return fault;
}

/* ---- one fault ---------------------------------------------------------------------- */

/* Deals the nodes out at random into two groups, or sometimes three, and puts those that are not
 * empty into the command. */
static void draw_partition(struct generator *self, struct command *out) {
    const uint8_t nodes = self->plan->config.nodes;
    const uint8_t count = nodes > 3 && one_in(self, 3) ? 3 : 2;
    struct node_set groups[3] = { 0 };

    for (uint8_t node = 0; node < nodes; node++) {
        struct node_set *group = &groups[pick(self, count)];
        *group = set_with(*group, node);
    }

    for (uint8_t i = 0; i < count; i++) {
        if (!set_is_empty(groups[i]))
            out->group[out->group_count++] = groups[i];
    }
}

/* Makes a command that switches DELAY, LOSS, DUPLICATE or REORDER on or off, for one link or for
 * all.  Delays are drawn from the protocol's own timers, where its edge cases lie. */
static void draw_message_fault(struct generator *self, enum command_kind kind,
                               struct command *out) {
    static const uint32_t extremes_ppm[] = { 10000, 100000, 300000, 600000, 1000000 };
    const struct timers *timers = &self->plan->config.timers;
    const int64_t extremes_us[] = { timers->hop_us,
                                    timers->hop_timeout_us / 2,
                                    timers->hop_timeout_us,
                                    timers->ring_us,
                                    timers->heartbeat_us,
                                    timers->lease_us,
                                    timers->lease_us * 9 / 10,
                                    timers->vote_timeout_us };
    /* Switching it off leaves the value 0.  If that is for one link only, others may still have
     * the fault. */
    const bool off = self->active[kind] && one_in(self, 2);
    out->kind = kind;
    if (one_in(self, 2))
        draw_link(self, &out->from, &out->to);

    self->active[kind] = !off || out->from != NODE_NONE;
    if (off)
        return;
    if (kind == COMMAND_DELAY)
        out->delay_us = extremes_us[pick(self, COUNT_OF(extremes_us))];
    else
        out->ppm = extremes_ppm[pick(self, COUNT_OF(extremes_ppm))];
    if (self->plan->config.policy != QUORUM_NONE)
        return;

    /* No live node may be skipped: there and back within a timeout, on clocks rho apart. */
    const int64_t timeout_us = timers->hop_timeout_us * (PPM_PER_ONE - timers->drift_ppm) /
                               (PPM_PER_ONE + timers->drift_ppm);
    out->delay_us = time_min(out->delay_us, time_max(timeout_us / 2 - timers->hop_us - 1, 0));
    if (kind == COMMAND_DUPLICATE && out->ppm > DUPLICATE_SURVIVED_PPM)
        out->ppm = DUPLICATE_SURVIVED_PPM;
}

/* Draws the error of a clock's rate: none, or one of the limits that rho allows. */
static int32_t draw_drift_ppm(struct generator *self) {
    const int32_t rho = (int32_t)self->plan->config.timers.drift_ppm;
    if (one_in(self, 5))
        return 0;
    return one_in(self, 2) ? rho : -rho;
}

/* Adds a fault of this kind at this time, or the end of one that is in force.  The command
 * begins as a HEAL, which is what ends cuts.  A fault of one node may be aimed at whoever leads
 * then. */
static void draw_fault(struct generator *self, enum fault_kind kind, int64_t at_us) {
    const struct elect_config *config = &self->plan->config;
    const struct node_set all = set_all(config->nodes), live = set_minus(all, self->dead);
    struct fault *fault = add(self->plan, at_us, COMMAND_HEAL);
    struct command *command = &fault->command;
    bool may_aim = false, ends;

    switch (kind) {
    case FAULT_CRASH:
        /* `none` does not survive a revival, so its nodes stay dead. */
        ends = config->policy != QUORUM_NONE && !set_is_empty(self->dead) &&
               (set_is_empty(live) || one_in(self, 2));
        command->kind = ends ? COMMAND_REVIVE : COMMAND_KILL;
        command->who = some_of(self, ends || set_is_empty(live) ? self->dead : live);
        self->dead = ends ? set_minus(self->dead, command->who) : set_or(self->dead, command->who);
        may_aim = !ends && set_count(command->who) == 1;
        break;
    case FAULT_PAUSE:
    case FAULT_BEFORE_WRITE:
        ends = !set_is_empty(self->paused) && !one_in(self, 3);
        command->kind = ends ? COMMAND_RESUME : COMMAND_PAUSE;
        command->who = set_of(any_of(self, ends ? self->paused : all));
        command->before_write = !ends && kind == FAULT_BEFORE_WRITE;
        self->paused =
            ends ? set_minus(self->paused, command->who) : set_or(self->paused, command->who);
        may_aim = !ends;
        break;
    case FAULT_PARTITION:
        /* If links are cut already, one time in three the command stays a HEAL of all links. */
        self->cut = !self->cut || !one_in(self, 3);
        if (!self->cut)
            break;
        command->kind = COMMAND_PARTITION;
        draw_partition(self, command);
        break;
    case FAULT_ISOLATE:
        /* If links are cut already, half of the time the command stays a HEAL of all links. */
        may_aim = !self->cut || !one_in(self, 2);
        self->cut = may_aim;
        if (!self->cut)
            break;
        command->kind = COMMAND_ISOLATE;
        command->who = set_of(any_of(self, all));
        break;
    case FAULT_CUT:
        ends = self->cut && one_in(self, 3);
        command->kind = ends ? COMMAND_HEAL : COMMAND_CUT;
        /* A cut always has a link; half of the heals have none, and so heal all.  Only after
         * those is nothing cut any more. */
        if (!ends || one_in(self, 2))
            draw_link(self, &command->from, &command->to);
        command->one_way = !ends && one_in(self, 2);
        self->cut = command->from != NODE_NONE;
        break;
    case FAULT_DELAY:
        draw_message_fault(self, COMMAND_DELAY, command);
        break;
    case FAULT_LOSS:
        draw_message_fault(self, COMMAND_LOSS, command);
        break;
    case FAULT_DUPLICATE:
        draw_message_fault(self, COMMAND_DUPLICATE, command);
        break;
    case FAULT_REORDER:
        draw_message_fault(self, COMMAND_REORDER, command);
        break;
    case FAULT_DRIFT:
        command->kind = COMMAND_DRIFT;
        command->who = set_of(any_of(self, all));
        command->drift_ppm = draw_drift_ppm(self);
        may_aim = true;
        break;
    case FAULT_RESIGN:
        /* All nodes are told; only one that leads does anything. */
        command->kind = COMMAND_RESIGN;
        command->who = all;
        break;
    case FAULT_HALF: /* see add_lasting_cuts() */
    case FAULT_KIND_COUNT:
        UNREACHABLE();
    }

    fault->at_leader = may_aim && one_in(self, 2); /* where it hurts most */
}

/* ---- all faults --------------------------------------------------------------------- */

/* About as long as most recoveries: a scale to draw with, not a bound. */
static int64_t recovery_scale_us(const struct timers *timers) {
    return timers->lease_us + timers->vote_timeout_us + timers->pre_vote_interval_us +
           4 * timers->ring_us;
}

/* Draws faults of the kinds that are on until calm_us, with pauses on every scale of the
 * protocol between them.  Leaves space in the plan for the cures and the lasting cuts. */
static void draw_swarm(struct generator *self) {
    const struct fault_plan *plan = self->plan;
    const struct timers *timers = &plan->config.timers;
    const int64_t scales_us[] = { timers->hop_us,          timers->ring_us,
                                  timers->heartbeat_us,    timers->lease_us,
                                  timers->vote_timeout_us, recovery_scale_us(timers) };
    enum fault_kind on[FAULT_KIND_COUNT];
    size_t count = 0;

    for (enum fault_kind kind = 0; kind < FAULT_KIND_COUNT; kind++) {
        if (kind != FAULT_HALF && is_on(plan, kind))
            on[count++] = kind;
    }

    if (count == 0)
        return;

    /* Each pause is a random part of a random scale, in thousandths. */
    int64_t at_us =
        one_in(self, 4) ? 0 : timers->ring_us * 2; /* during the first election, or after */
    while (plan->count < FAULTS_MAX - PLAN_CURES_MAX - LASTING_CUTS_MAX) {
        const int64_t scale_us = scales_us[pick(self, COUNT_OF(scales_us))];
        at_us += scale_us * pick(self, 1000) / 1000;
        if (at_us >= plan->calm_us)
            return;
        draw_fault(self, on[pick(self, count)], at_us);
    }
}

/* Adds a command at calm_us that ends a fault: with a value of 0, DELAY, LOSS and the like
 * switch it off.  Shrinking never removes a cure. */
static void add_cure(struct fault_plan *plan, enum command_kind kind, struct node_set who) {
    struct fault *fault = add(plan, plan->calm_us, kind);
    fault->command.who = who;
    fault->cure = true;
}

/* Ends, at calm_us, every kind of fault that a plan for the built-in election may have begun. */
static void cure_election(struct fault_plan *plan) {
    const struct node_set all = set_all(plan->config.nodes);
    if (plan->config.policy == QUORUM_NONE)
        return; /* it must survive its faults as they are */
    if (is_on(plan, FAULT_DELAY))
        add_cure(plan, COMMAND_DELAY, SET_EMPTY);
    if (is_on(plan, FAULT_LOSS))
        add_cure(plan, COMMAND_LOSS, SET_EMPTY);
    if (is_on(plan, FAULT_DUPLICATE))
        add_cure(plan, COMMAND_DUPLICATE, SET_EMPTY);
    if (is_on(plan, FAULT_REORDER))
        add_cure(plan, COMMAND_REORDER, SET_EMPTY);
    if (is_on(plan, FAULT_DRIFT))
        add_cure(plan, COMMAND_DRIFT, all);

    /* Cutting a whole link loses what is on it; else faults would last for the longest delay. */
    add_cure(plan, COMMAND_HEAL, SET_EMPTY);
    add_cure(plan, COMMAND_ISOLATE, all);
    add_cure(plan, COMMAND_HEAL, SET_EMPTY);
    if (is_on(plan, FAULT_PAUSE) || is_on(plan, FAULT_BEFORE_WRITE))
        add_cure(plan, COMMAND_RESUME, all);
    if (is_on(plan, FAULT_CRASH))
        add_cure(plan, COMMAND_REVIVE, all);
}

/* Adds one-way cuts at calm_us that are never healed, up to three a node.  A majority that is
 * drawn first keeps the links among its nodes, so a leader is still due. */
static void add_lasting_cuts(struct generator *self) {
    const uint8_t nodes = self->plan->config.nodes;
    struct node_set minority = set_all(nodes);
    /* Take nodes out until fewer than half are left.  Only links that touch those are cut. */
    while (2 * set_count(minority) >= nodes)
        minority = set_without(minority, any_of(self, minority));

    for (uint32_t left = 1 + pick(self, (size_t)3 * nodes); left > 0; left--) {
        uint8_t from, to;
        draw_link(self, &from, &to);
        if (!set_has(minority, from) && !set_has(minority, to))
            continue;

        struct command *cut = &add(self->plan, self->plan->calm_us, COMMAND_CUT)->command;
        cut->from = from;
        cut->to = to;
        cut->one_way = true;
    }
}

void plan_add_cures(struct fault_plan *self) {
    static const enum command_kind cures[PLAN_CURES_MAX] = {
        COMMAND_DELAY, COMMAND_LOSS,  COMMAND_DUPLICATE, COMMAND_REORDER, COMMAND_HEAL,
        COMMAND_DRIFT, COMMAND_CLOCK, COMMAND_DISK,      COMMAND_RESUME,  COMMAND_REVIVE,
    };
    const bool steps_clocks =
        self->aimed != NULL && (self->aimed->profile.survives >> SURVIVES_CLOCK_STEP & 1) != 0;

    for (size_t i = 0; i < COUNT_OF(cures); i++) {
        if (self->leaves_faults && (cures[i] == COMMAND_HEAL || cures[i] == COMMAND_REVIVE))
            continue;
        if (cures[i] != COMMAND_CLOCK || steps_clocks)
            add_cure(self, cures[i], set_all(self->config.nodes));
    }
}

/* Returns a number of nodes.  Programs mostly get the fewest that show a kind of mistake, since a
 * run costs more with each: three, and five or four for mistakes in counting a quorum. */
static uint8_t draw_size(struct generator *self, const struct plan_options *options) {
    static const uint8_t weights[NODES_MAX + 1] = { 0, 0, 4, 24, 6, 9, 1, 1, 1, 1, 1 };
    if (options->programs == NULL)
        return (uint8_t)(options->nodes_min +
                         pick(self, options->nodes_max - options->nodes_min + 1u));

    uint32_t total = 0;
    for (int nodes = options->nodes_min; nodes <= options->nodes_max; nodes++)
        total += weights[nodes];

    uint8_t nodes = options->nodes_min;
    for (uint32_t left = pick(self, total); left >= weights[nodes]; nodes++)
        left -= weights[nodes];
    return nodes;
}

/* Draws the size and order of the ring, and which kinds of fault are on: in every fourth plan at
 * most one, else about half of those that the policy survives. */
static void draw_setup(struct generator *self, const struct plan_options *options) {
    struct fault_plan *plan = self->plan;
    const uint8_t nodes = draw_size(self, options);
    for (uint8_t i = 0; i < nodes; i++)
        plan->ring[i] = i;
    for (uint8_t i = one_in(self, 2) ? (uint8_t)(nodes - 1) : 0; i > 0; i--) { /* Fisher-Yates */
        const uint8_t j = (uint8_t)pick(self, i + 1u), swapped = plan->ring[i];
        plan->ring[i] = plan->ring[j];
        plan->ring[j] = swapped;
    }

    elect_ring(&plan->config, plan->ring, nodes);
    plan->config.policy = options->policy;
    plan->config.broken = options->broken;
    plan->config.timers = timers_derive(nodes, options->policy, &options->timers);

    /* `only` is the single kind to switch on, or -1 to toss a coin for each.  The coins are
     * tossed in either case, so the same amount of numbers is drawn. */
    const int only = one_in(self, 4) ? (int)pick(self, FAULT_KIND_COUNT) : -1;
    for (int kind = 0; kind < FAULT_KIND_COUNT; kind++) {
        const bool drawn = one_in(self, 2), on = only < 0 ? drawn : kind == only;
        if (on && (survived_by[kind] >> options->policy & 1) != 0)
            plan->kinds |= 1u << kind;
    }

    if (options->programs != NULL)
        plan->kinds &= ~(1u << FAULT_HALF); /* may need every link */
    plan->shuffle = one_in(self, 2);
}

void plan_draw(struct fault_plan *self, const struct plan_options *options, uint64_t seed) {
    struct generator generator = { .plan = self };
    const struct timers *timers = &self->config.timers;
    memset(self, 0, sizeof *self);
    self->seed = seed;
    self->nodes_min = options->nodes_min;
    self->programs = options->programs;
    self->max_outage_us = options->max_outage_us;
    rng_init(&generator.rng, rng_splitmix64(&seed)); /* the run uses the plain seed */
    draw_setup(&generator, options);

    if (options->programs != NULL) {
        self->aimed = options;
        self->calm_us = TIME_NEVER;
        self->end_us = TIME_NEVER;
        return;
    }

    /* Unless the user says for how long, faults go on for ten typical recoveries. */
    self->calm_us = options->faults_us != 0 ? options->faults_us
                                            : PLAN_DEFAULT_RECOVERIES * recovery_scale_us(timers);
    if (is_on(self, FAULT_HALF)) /* anywhere between two heartbeats */
        self->calm_us += timers->heartbeat_us / 1000 * pick(&generator, 1000);
    self->end_us =
        self->calm_us + plan_recovery_us(self) + 2 * timers->lease_us + timers->vote_timeout_us;

    for (uint8_t node = 0; node < self->config.nodes && is_on(self, FAULT_DRIFT); node++) {
        /* The result is not needed, but without this draw every seed would give another plan. */
        (void)pick(&generator, self->config.nodes); /* as draw_fault() does */
        const int32_t ppm = draw_drift_ppm(&generator);
        if (ppm == 0)
            continue;

        struct command *drift = &add(self, 0, COMMAND_DRIFT)->command;
        drift->who = set_of(node);
        drift->drift_ppm = ppm;
    }

    draw_swarm(&generator);
    cure_election(self);
    if (is_on(self, FAULT_HALF))
        add_lasting_cuts(&generator);
}

/* ---- a finished plan ---------------------------------------------------------------- */

int64_t plan_recovery_us(const struct fault_plan *self) {
    const struct timers *timers = &self->config.timers;
    /* Programs have no known timers: their bound is a setting. */
    if (self->programs != NULL)
        return self->programs->recover_us;

    const int64_t bound_us = is_on(self, FAULT_HALF) ? timers_half_connected_recovery_us(timers)
                                                     : timers_recovery_us(timers);
    if (self->config.policy != QUORUM_ACTIVE)
        return bound_us;
    /* Changes of the list lie a membership delay apart, and a revived node waits to join. */
    return bound_us + self->config.nodes * timers_membership_delay_us(timers) +
           timers_join_us(timers);
}

/* The set without the removed node, and with every later node numbered one lower. */
static struct node_set close_gap(struct node_set set, uint8_t removed) {
    const uint16_t below = (uint16_t)(set.bits & set_all(removed).bits);
    return (struct node_set){ (uint16_t)(below | (set.bits >> (removed + 1)) << removed) };
}

/* Rewrites a command for a ring without this node.  Returns false if nothing is left of it. */
static bool remove_node(struct command *command, uint8_t removed) {
    if (set_equal(command->who, set_of(removed)) || command->from == removed ||
        command->to == removed)
        return false;

    command->who = close_gap(command->who, removed);
    if (command->from != NODE_NONE && command->from > removed)
        command->from--;
    if (command->to != NODE_NONE && command->to > removed)
        command->to--;

    const uint8_t groups = command->group_count;
    command->group_count = 0;
    for (uint8_t i = 0; i < groups; i++) {
        const struct node_set group = close_gap(command->group[i], removed);
        command->group[i] = SET_EMPTY;
        if (!set_is_empty(group))
            command->group[command->group_count++] = group;
    }

    return command->kind != COMMAND_PARTITION || command->group_count > 0;
}

bool plan_without_node(struct fault_plan *self, uint8_t removed) {
    const uint16_t count = self->count;
    uint8_t nodes = 0;
    REQUIRE(removed < self->config.nodes);

    if (self->config.nodes == NODES_MIN || self->config.nodes <= self->nodes_min)
        return false;
    /* The setting `voters` names nodes, so none of them may go or get another name. */
    if (self->programs != NULL &&
        !set_is_empty(set_minus(self->programs->voters, set_all(removed))))
        return false;

    for (uint8_t i = 0; i < self->config.nodes; i++) {
        const uint8_t node = self->ring[i];
        if (node != removed)
            self->ring[nodes++] = node > removed ? (uint8_t)(node - 1) : node;
    }

    self->ring[nodes] = 0;
    /* elect_ring() is given a clean array, so that no successor of the larger ring is left. */
    memset(self->config.next, 0, sizeof self->config.next);
    elect_ring(&self->config, self->ring, nodes);

    /* The timers that a user can set stay, so that the faults still fall where they fell. */
    self->config.timers = timers_derive(nodes, self->config.policy, &self->config.timers);

    self->count = 0;
    for (uint16_t i = 0; i < count; i++) {
        struct fault fault = self->fault[i];
        if (remove_node(&fault.command, removed))
            self->fault[self->count++] = fault;
    }

    return true;
}

struct trace_header plan_header(const struct fault_plan *self, const char *program) {
    struct trace_header header;
    memset(&header, 0, sizeof header);
    text_copy(header.program, sizeof header.program, program);
    text_format(header.scenario, sizeof header.scenario, "sweep, seed %" PRIu64, self->seed);
    header.subject = &subject_builtin;
    header.engine = ENGINE_SIM;
    header.seed = self->seed;
    header.elect = self->config;

    if (self->programs != NULL) {
        /* The policy and the broken rules belong to the built-in election. */
        header.elect.policy = QUORUM_NONE;
        header.elect.broken = (struct rule_set){ 0 };
        header.subject = &subject_program;
        header.programs = *self->programs;
    }

    header.max_outage_us = self->max_outage_us;
    memcpy(header.ring, self->ring, sizeof header.ring);
    return header;
}
