/* A fault plan: plain data that fully determines a simulated run with random faults.
 *
 * A new plan describes only the cluster, and the nemesis (harness/random_faults/nemesis.h)
 * generates its faults during the run.  The issued commands form a recorded plan.  From
 * faults_end_us on, a leader is required.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "harness/random_faults/schedule_generator.h"
#include "harness/random_faults/shrinker.h"
#include "core/base/node.h"
#include "core/election/config.h"
#include "core/election/quorum.h"
#include "core/election/rules.h"
#include "core/election/timers.h"
#include "core/trace/command.h"
#include "core/trace/header.h"

/* A command and its time. */
struct planned_command {
    int64_t at_us;
    bool is_final_repair; /* ends the faults; never removed by shrinking */
    struct command command;
};

enum { PLAN_COMMANDS_MAX = 190, PLAN_FINAL_REPAIRS_MAX = 10 };

struct plan_options;

/* The part of a seed's schedules that is left after shrinking.  All zero: everything. */
struct schedule_subset {
    struct item_set dropped; /* fault indexes, counted across all schedules */
    uint8_t variation;       /* varies the random durations and choices of nodes */
};

struct fault_plan {
    uint64_t seed;
    struct elect_config config;
    uint8_t ring_order[NODES_MAX]; /* the order of the nodes */
    uint8_t nodes_min;             /* lower limit for shrinking */
    bool is_recorded;              /* `fault` has all commands, and the nemesis is not used */
    int64_t faults_end_us, end_us;
    const struct program_config *programs; /* borrowed; NULL: the built-in election */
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
    int64_t fault_phase_us;                /* duration of the fault phase; 0: a few failovers */
    const struct program_config *programs; /* borrowed; NULL: the built-in election */
    int64_t max_downtime_us;               /* 0: unlimited */
    int64_t recover_us;                    /* built-in election; 0: only its own bounds apply */

    /* Only for programs. */
    struct program_profile profile;
    const char *const *messages; /* borrowed: JSON bodies from --send */
    int message_count;
    bool has_permanent_faults; /* the last cuts and crashes of a run are never repaired */
};

/* Draws the cluster of a seed.  The same options and seed always give the same plan. */
void plan_generate(struct fault_plan *self, const struct plan_options *options, uint64_t seed);

/* Returns the maximum number of consecutive fault schedules in the run. */
int plan_max_schedules(const struct fault_plan *self);

/* Appends the commands that end the faults at faults_end_us, except for permanent faults. */
void plan_add_final_repairs(struct fault_plan *self);

/* Returns the number of commands before the final repairs. */
int plan_count_faults(const struct fault_plan *self);

/* Copies the commands that a run issued, and adds all final repairs if its faults ended.  A repair
 * that had no effect was not issued, but is needed once shrinking drops an earlier repair. */
void plan_from_recording(struct fault_plan *self, const struct fault_plan *recorded);

/* Removes a node from the plan and renumbers the later ones, keeping the other faults and the
 * timers.  Returns false, without changes, if the node cannot be removed. */
bool plan_remove_node(struct fault_plan *self, uint8_t removed);

/* Returns the time after faults_end_us within which recovery requires a leader.  Permanent cuts
 * extend it, and so does `quorum active`, whose member list may have to change once per node. */
int64_t plan_recovery_us(const struct fault_plan *self);

/* Returns the trace header for this plan.  `program` names the program that writes the trace. */
struct trace_header plan_trace_header(const struct fault_plan *self, const char *program);
