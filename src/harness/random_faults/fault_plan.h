/* A fault plan: plain data that fully determines a simulated run with random faults.
 *
 * A new plan describes only the cluster; the nemesis (nemesis.h) generates its faults during the
 * run.  A recorded plan also lists the commands that the nemesis issued.  From faults_end_us on,
 * the cluster must recover.
 */
#pragma once

#include <stdint.h>

#include "harness/random_faults/schedule_generator.h"
#include "harness/random_faults/shrinker.h"
#include "core/base/node.h"
#include "core/election/cluster_config.h"
#include "core/election/quorum.h"
#include "core/election/rules.h"
#include "core/election/timers.h"
#include "core/trace/command.h"
#include "core/trace/header.h"

struct planned_command {
    int64_t at_us;
    bool is_final_repair; /* ends the faults; never removed by shrinking */
    struct command command;
};

enum { PLAN_COMMANDS_MAX = 190, PLAN_FINAL_REPAIRS_MAX = 10 };

struct plan_options;

/* The part of a seed's fault schedules that is left after shrinking.  A zeroed struct selects every
 * fault. */
struct schedule_subset {
    struct item_set dropped; /* fault indexes, counted across all schedules */
    uint8_t variation;       /* varies the random durations and choices of nodes */
};

struct fault_plan {
    uint64_t seed;
    struct cluster_config config;
    uint8_t ring_order[NODES_MAX];
    uint8_t nodes_min; /* lower limit for shrinking */
    bool is_recorded;  /* commands[] is complete, and the nemesis is not used */
    int64_t faults_end_us, end_us;
    const struct program_config *programs; /* borrowed; NULL for the built-in election */
    const struct plan_options *options;    /* borrowed */
    struct schedule_subset subset;
    bool has_permanent_faults; /* the final repairs exclude cuts and crashes */
    uint16_t command_count;
    struct planned_command commands[PLAN_COMMANDS_MAX]; /* in time order */
};

/* The options shared by all seeds of a test. */
struct plan_options {
    uint8_t nodes_min, nodes_max;
    enum quorum_policy policy;
    struct timers timers; /* for timers_derive() */
    struct rule_set broken;
    int64_t fault_phase_us;                /* 0 selects a few failover times */
    const struct program_config *programs; /* borrowed; NULL for the built-in election */
    int64_t max_downtime_us;               /* 0: unlimited */
    int64_t recover_us; /* Built-in election: an additional limit on recovery time, or 0. */

    /* Node programs only. */
    struct program_profile profile;
    const char *const *messages; /* borrowed: JSON bodies from --send */
    int message_count;
    bool has_permanent_faults; /* the last cuts and crashes of a run are never repaired */
};

/* Generates the plan of a seed, which chooses the cluster size and the ring order.  The same
 * options and seed always give the same plan. */
void plan_generate(struct fault_plan *self, const struct plan_options *options, uint64_t seed);

/* Returns the maximum number of consecutive fault schedules in the run. */
int plan_max_schedules(const struct fault_plan *self);

/* Appends the commands that end the faults at faults_end_us, except for permanent faults. */
void plan_add_final_repairs(struct fault_plan *self);

/* Returns the number of commands before the final repairs. */
int plan_count_faults(const struct fault_plan *self);

/* Copies `recorded` into *self.  If its faults ended, adds the full set of final repairs: the run
 * omitted those that had no effect, but they are needed once shrinking drops an earlier repair. */
void plan_from_recording(struct fault_plan *self, const struct fault_plan *recorded);

/* Removes a node from the plan and renumbers the later ones, keeping the other faults and the
 * timers.  Returns false, without changes, if the node cannot be removed. */
bool plan_remove_node(struct fault_plan *self, uint8_t removed);

/* Returns the time after faults_end_us within which a leader must be elected.  Permanent cuts
 * extend the time.  So does QUORUM_ACTIVE, whose membership may have to change once per node. */
int64_t plan_recovery_us(const struct fault_plan *self);

/* Returns the trace header for this plan.  `program` is the name and version of the tool that
 * writes the trace. */
struct trace_header plan_trace_header(const struct fault_plan *self, const char *program);
