/* Plans of random faults.  Seeds are quoted in reports and tests, so the order in which numbers are
 * drawn here must not change. */
#include "harness/random_faults/fault_plan.h"

#include <inttypes.h>
#include <string.h>

#include "core/base/macros.h"
#include "core/base/node.h"
#include "core/base/require.h"
#include "core/base/rng.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/election/elect.h"
#include "core/election/cluster_config.h"
#include "core/election/quorum.h"
#include "core/election/rules.h"
#include "core/election/timers.h"
#include "core/network/network.h"
#include "core/trace/command.h"
#include "core/trace/header.h"
#include "core/trace/subject.h"
#include "core/trace/survives.h"
#include "runtime/session/subject_builtin.h"
#include "runtime/session/subject_program.h"

/* One in this many runs of the built-in election has permanent faults. */
enum { PERMANENT_ONE_IN = 3 };

enum {
    FIRST_SEED_NODES = 3,
    /* A program without `memory` may need new processes for each run, so its runs are longer.  The
     * built-in election gets as many schedules. */
    SCHEDULES_WITHOUT_MEMORY = 3,
};

/* With an amount of 0, DELAY, LOSS and the like switch their fault off. */
static void add_final_repair(struct fault_plan *self, enum command_kind kind) {
    REQUIRE(self->command_count < PLAN_COMMANDS_MAX);

    self->commands[self->command_count++] = (struct planned_command){
        .at_us = self->faults_end_us,
        .is_final_repair = true,
        .command = command_for(kind, set_all(self->config.node_count)),
    };
}

void plan_add_final_repairs(struct fault_plan *self) {
    static const enum command_kind repairs[PLAN_FINAL_REPAIRS_MAX] = {
        COMMAND_DELAY, COMMAND_LOSS,  COMMAND_DUPLICATE, COMMAND_REORDER, COMMAND_HEAL,
        COMMAND_DRIFT, COMMAND_CLOCK, COMMAND_DISK,      COMMAND_RESUME,  COMMAND_REVIVE,
    };
    const bool steps_clocks =
        (self->options->profile.tolerance.claimed & SURVIVES(CLOCK_STEP)) != 0;

    for (size_t i = 0; i < COUNT_OF(repairs); i++) {
        if (self->has_permanent_faults &&
            (repairs[i] == COMMAND_HEAL || repairs[i] == COMMAND_REVIVE))
            continue;
        if (repairs[i] != COMMAND_CLOCK || steps_clocks)
            add_final_repair(self, repairs[i]);
    }
}

/* Draws a cluster size.  For programs, whose runs cost more with each node, it favours the smallest
 * sizes that expose a class of bugs: three, and five or four for bugs in quorum counting. */
static uint8_t draw_cluster_size(struct rng *rng, const struct plan_options *options) {
    static const uint8_t weights[NODES_MAX + 1] = { 0, 0, 4, 24, 6, 9, 1, 1, 1, 1, 1 };
    if (options->programs == NULL)
        return (uint8_t)(options->nodes_min +
                         rng_below(rng, options->nodes_max - options->nodes_min + 1u));

    uint32_t total = 0;
    for (int nodes = options->nodes_min; nodes <= options->nodes_max; nodes++)
        total += weights[nodes];

    uint8_t nodes = options->nodes_min;
    for (uint32_t left = rng_below(rng, total); left >= weights[nodes]; nodes++)
        left -= weights[nodes];
    return nodes;
}

/* Returns `value`, capped at `first` for seed 1 and at one more for each further seed.  Starting a
 * process can be slow, so the runs of programs start small.  The cap depends only on the seed, so
 * that a seed reproduces its run on its own. */
static uint8_t ramp_up(const struct fault_plan *self, uint8_t first, uint8_t value) {
    const uint64_t steps = self->seed > 0 ? self->seed - 1 : 0;
    if (self->programs == NULL || value <= first || steps >= (uint64_t)(value - first))
        return value;

    return (uint8_t)(first + steps);
}

/* Half of the rings are in the order of the names, and the others shuffled (Fisher-Yates). */
static void draw_ring(struct rng *rng, uint8_t nodes, uint8_t ring[NODES_MAX]) {
    for (uint8_t i = 0; i < nodes; i++)
        ring[i] = i;
    if (rng_below(rng, 2) != 0)
        return;

    for (uint8_t i = (uint8_t)(nodes - 1); i > 0; i--) {
        const uint8_t j = (uint8_t)rng_below(rng, i + 1u), swapped = ring[i];
        ring[i] = ring[j];
        ring[j] = swapped;
    }
}

void plan_generate(struct fault_plan *self, const struct plan_options *options, uint64_t seed) {
    memset(self, 0, sizeof *self);
    self->seed = seed;
    self->options = options;
    self->nodes_min = options->nodes_min;
    self->programs = options->programs;
    self->faults_end_us = TIME_NEVER;
    self->end_us = TIME_NEVER;

    struct rng rng;
    rng_init(&rng, rng_splitmix64(&seed)); /* the run uses the plain seed */
    const uint8_t first_nodes = (uint8_t)time_max(FIRST_SEED_NODES, options->nodes_min);
    const uint8_t nodes = ramp_up(self, first_nodes, draw_cluster_size(&rng, options));
    draw_ring(&rng, nodes, self->ring_order);
    elect_set_ring(&self->config, self->ring_order, nodes);
    self->config.policy = options->policy;
    self->config.broken_rules = options->broken;
    self->config.timers = timers_derive(nodes, options->policy, &options->timers);

    self->has_permanent_faults = options->has_permanent_faults;
    if (options->programs == NULL && options->fault_phase_us == 0)
        self->has_permanent_faults |= rng_below(&rng, PERMANENT_ONE_IN) == 0;
}

int plan_max_schedules(const struct fault_plan *self) {
    if (self->options->fault_phase_us > 0)
        return PLAN_COMMANDS_MAX;
    if (self->options->profile.has_memory || self->has_permanent_faults)
        return 1;

    return ramp_up(self, 1, SCHEDULES_WITHOUT_MEMORY);
}

/* ---- recorded plans ---- */

int plan_count_faults(const struct fault_plan *self) {
    int count = self->command_count;
    while (count > 0 && self->commands[count - 1].is_final_repair)
        count--;
    return count;
}

void plan_from_recording(struct fault_plan *self, const struct fault_plan *recorded) {
    *self = *recorded;
    self->command_count = (uint16_t)plan_count_faults(recorded);
    if (self->faults_end_us < self->end_us)
        plan_add_final_repairs(self);
}

int64_t plan_recovery_us(const struct fault_plan *self) {
    const struct timers *timers = &self->config.timers;
    /* Programs have no known timers: their bound is a setting. */
    if (self->programs != NULL)
        return self->programs->recover_us;

    const int64_t bound_us = self->has_permanent_faults
                                 ? timers_partial_partition_recovery_us(timers)
                                 : timers_recovery_us(timers);
    if (self->config.policy != QUORUM_ACTIVE)
        return bound_us;
    /* Changes of the list lie a membership delay apart, and a revived node waits to join. */
    return bound_us + self->config.node_count * timers_membership_delay_us(timers) +
           timers_join_delay_us(timers);
}

/* Returns the set without the removed node, and with every later node numbered one lower. */
static struct node_set renumber_set(struct node_set set, uint8_t removed) {
    const uint16_t below = (uint16_t)(set.bits & set_all(removed).bits);
    return (struct node_set){ (uint16_t)(below | (set.bits >> (removed + 1)) << removed) };
}

/* Rewrites a command for a ring without the node `removed`.  Returns false if the command no longer
 * applies. */
static bool remove_node_from_command(struct command *command, uint8_t removed) {
    if (set_equal(command->nodes, set_of(removed)) || command->from == removed ||
        command->to == removed)
        return false;

    command->nodes = renumber_set(command->nodes, removed);
    if (command->from != NODE_NONE && command->from > removed)
        command->from--;
    if (command->to != NODE_NONE && command->to > removed)
        command->to--;

    const uint8_t groups = command->group_count;
    command->group_count = 0;
    for (uint8_t i = 0; i < groups; i++) {
        const struct node_set group = renumber_set(command->group[i], removed);
        command->group[i] = SET_EMPTY;
        if (!set_is_empty(group))
            command->group[command->group_count++] = group;
    }

    return command->kind != COMMAND_PARTITION || command->group_count > 0;
}

bool plan_remove_node(struct fault_plan *self, uint8_t removed) {
    const uint16_t count = self->command_count;
    uint8_t nodes = 0;
    REQUIRE(removed < self->config.node_count);

    if (self->config.node_count == NODES_MIN || self->config.node_count <= self->nodes_min)
        return false;
    /* The setting `voters` names nodes, so none of them may be removed or renumbered. */
    if (self->programs != NULL &&
        !set_is_empty(set_minus(self->programs->voters, set_all(removed))))
        return false;

    for (uint8_t i = 0; i < self->config.node_count; i++) {
        const uint8_t node = self->ring_order[i];
        if (node != removed)
            self->ring_order[nodes++] = node > removed ? (uint8_t)(node - 1) : node;
    }

    self->ring_order[nodes] = 0;
    /* Clear the successors of the larger ring. */
    memset(self->config.next, 0, sizeof self->config.next);
    elect_set_ring(&self->config, self->ring_order, nodes);

    /* Keep the user-settable timers, so that the faults keep their relative timing. */
    self->config.timers = timers_derive(nodes, self->config.policy, &self->config.timers);

    self->command_count = 0;
    for (uint16_t i = 0; i < count; i++) {
        struct planned_command fault = self->commands[i];
        if (remove_node_from_command(&fault.command, removed))
            self->commands[self->command_count++] = fault;
    }

    return true;
}

struct trace_header plan_trace_header(const struct fault_plan *self, const char *program) {
    struct trace_header header;
    memset(&header, 0, sizeof header);
    text_copy(header.tool_version, sizeof header.tool_version, program);
    text_format(header.scenario, sizeof header.scenario, "seed-%" PRIu64, self->seed);
    header.subject = &subject_builtin;
    header.engine = ENGINE_SIM;
    header.seed = self->seed;
    header.cluster = self->config;
    header.programs.recover_us = self->options->recover_us;

    if (self->programs != NULL) {
        /* The policy and the broken rules belong to the built-in election. */
        header.cluster.policy = QUORUM_NONE;
        header.cluster.broken_rules = (struct rule_set){};
        header.subject = &subject_program;
        header.programs = *self->programs;
    }

    header.max_downtime_us = self->options->max_downtime_us;
    memcpy(header.ring, self->ring_order, sizeof header.ring);
    return header;
}
