/* The search of `test` that simulates random faults, one run per seed.  Only a failed run gets a
 * result entry. */
#pragma once

#include <stdint.h>

#include "harness/random_faults/fault_plan.h"
#include "harness/test_suite/test_search.h"
#include "campaign/campaign.h"
#include "campaign/reporter.h"
#include "core/trace/header.h"

/* A sequence of seeds.  One series has only transient faults, and the other also permanent ones. */
struct seed_series {
    struct random_search *search;
    struct plan_options options;
    struct campaign campaign;
    uint64_t seeds_target; /* number of this shard's seeds to have run by the end of the round */
    bool is_done;          /* no seed is left, or the series is disabled */
};

/* Set `request` and `reporter`, and zero the rest.  Do not copy or move it afterwards. */
struct random_search {
    const struct test_request *request;
    struct reporter *reporter;

    struct program_config programs;
    struct seed_series transient, permanent;
    int rounds_target, rounds_done;
    bool is_memory_missing; /* the node program does not report its state in `memory` */

    struct process_pool *pool;    /* owned: reusable node processes */
    bool reuses_processes;        /* the seeds run with `pool` */
    struct campaign_run *failure; /* the first failed run, referenced until the round ends */
};

/* Profiles the node program (profile.h), and runs the first few seeds. */
void random_search_begin(struct random_search *self);

/* Profiles the node program without running any seed, so that the results list the faults that it
 * waives (declares that it does not tolerate).  Call instead of random_search_begin(). */
void random_search_profile_only(struct random_search *self);

/* Runs another round of seeds, longer than the last.  Returns false if no seed is left. */
bool random_search_run_round(struct random_search *self);

/* Records the progress in the results, and terminates the processes. */
void random_search_end(struct random_search *self);
