/* Executes a fault schedule on a real cluster, and stops early once the outcome is known. */
#pragma once

#include "harness/random_faults/schedule.h"
#include "campaign/run.h"
#include "core/trace/header.h"

struct cluster_trial {
    struct schedule schedule; /* after the run, holds only the faults that were injected */
    bool has_reached_final_crash;
    bool has_final_takeover; /* another node has led since that crash */
    bool has_lost_node;      /* a node did not rejoin, which ended the run */
};

/* Enables the features in `header` that the schedule's faults require. */
void cluster_trial_prepare(const struct schedule *schedule, struct trace_header *header);

/* Calls run_execute() with the scenario of the schedule. */
void cluster_trial_execute(struct cluster_trial *trial, const struct run_spec *spec,
                           struct run_result *out);
