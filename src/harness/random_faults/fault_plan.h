/* A plan: plain data that determines a simulated run with random faults to the byte.
 *
 * At first it has only the cluster, and its faults are aimed while it runs
 * (harness/random_faults/nemesis.h). The commands that were given make a plan that is
 * `is_recorded`.  From faults_end_us on, a leader is due. */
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

/* A command, and when it is given. */
struct fault {
    int64_t at_us;
    bool is_final_repair; /* ends the faults: shrinking keeps it */
    struct command command;
};

enum { FAULTS_MAX = 190, PLAN_FINAL_REPAIRS_MAX = 10 };

struct plan_options;

/* What shrinking has left of the schedules of a seed.  All zero: they are whole. */
struct schedule_subset {
    struct item_set dropped; /* faults, counted through all schedules */
    uint8_t variation;       /* others draw other lengths, and other nodes of those that suit */
};

struct fault_plan {
    uint64_t seed;
    struct elect_config config;
    uint8_t ring[NODES_MAX]; /* the order of the nodes */
    uint8_t nodes_min;       /* shrinking leaves at least so many */
    bool is_recorded; /* the commands as they were carried out: none is aimed, and none is added */
    int64_t faults_end_us, end_us;
    const struct programs *programs;    /* borrowed; NULL: the built-in election */
    const struct plan_options *options; /* borrowed */
    struct schedule_subset subset;
    bool has_permanent_faults; /* its cures repair neither cuts nor crashes */
    uint16_t count;
    struct fault fault[FAULTS_MAX]; /* in the order of time */
};

/* What all seeds of a test have in common. */
struct plan_options {
    uint8_t nodes_min, nodes_max;
    enum quorum_policy policy;
    struct timers timers; /* for timers_derive() */
    struct rule_set broken;
    int64_t faults_us;               /* how long faults go on; 0: for a few failovers */
    const struct programs *programs; /* borrowed; NULL: the built-in election */
    int64_t max_downtime_us;         /* 0: any */
    int64_t recover_us;              /* of the built-in election; 0: only its own bounds */

    /* Only for programs. */
    struct program_profile profile;
    const char *const *messages; /* borrowed: JSON bodies to `tell` programs */
    int message_count;
    bool has_permanent_faults; /* the last cuts and crashes of a run are never repaired */
};

/* Draws the cluster of a seed.  The same options and seed always give the same plan. */
void plan_draw(struct fault_plan *self, const struct plan_options *options, uint64_t seed);

/* Returns how many schedules of faults the run has at most, one after the other. */
int plan_count_schedules(const struct fault_plan *self);

/* Adds, at faults_end_us, the commands that end the faults: all, unless it `has_permanent_faults`.
 */
void plan_add_final_repairs(struct fault_plan *self);

/* Returns how many commands come before the cures. */
int plan_count_faults(const struct fault_plan *self);

/* Makes it the commands that a run has given, with all cures if its faults have ended.  A cure that
 * changed nothing was not given, but is needed once shrinking has dropped an earlier repair. */
void plan_from_recording(struct fault_plan *self, const struct fault_plan *recorded);

/* Removes a node from the plan, keeping the other faults and the timers; later nodes move up a
 * name.  Returns false, and changes nothing, if the ring is as small as it may be. */
bool plan_remove_node(struct fault_plan *self, uint8_t removed);

/* How long after faults_end_us there must be a leader, by L1 (recovery).  Lasting cuts make it
 * longer, and so does `quorum active`, whose list of members may have to change once for each node.
 */
int64_t plan_recovery_us(const struct fault_plan *self);

/* The header for a trace of this plan; `program` is the name of the program that writes it. */
struct trace_header plan_header(const struct fault_plan *self, const char *program);
