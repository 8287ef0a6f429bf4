/* Plays a schedule of faults on a real cluster, for as long as there is something to learn. */
#pragma once

#include <stdbool.h>

#include "harness/random_faults/schedule.h"
#include "campaign/run.h"
#include "core/trace/header.h"

struct cluster_trial {
    struct schedule schedule; /* afterwards, only the faults that have struck */
    bool has_reached_last_step;
    bool has_lost_node; /* it did not rejoin, and the run has ended there */
};

/* Makes a header suit the schedule. */
void cluster_trial_prepare(const struct schedule *schedule, struct trace_header *header);

/* Calls run_execute() with the scenario of the schedule. */
void cluster_trial_execute(struct cluster_trial *trial, const struct run_spec *spec,
                           struct run_result *out);
