/* The search with random faults in virtual time.  Only a run that fails gets an entry. */
#pragma once

#include <stdint.h>

#include "harness/random_faults/fault_plan.h"
#include "harness/test_suite/test_search.h"
#include "campaign/campaign.h"
#include "campaign/reporter.h"
#include "core/trace/header.h"

/* The seeds with one kind of faults. */
struct seed_series {
    struct random_search *search;
    struct plan_options options;
    struct campaign campaign;
    uint64_t target; /* so many of this shard's, by the end of the round */
    bool is_over;    /* no seed is left, or none is wanted */
};

/* Set the first two.  It must not move. */
struct random_search {
    const struct test_request *request;
    struct reporter *reporter;

    struct programs programs;
    struct seed_series transient, permanent;
    int rounds_target, rounds_done;
    bool is_memory_missing; /* it is a program that does not report `memory` */

    struct process_pool *pool;    /* owned */
    bool reuses_processes;        /* the seeds are played with that */
    struct campaign_run *failure; /* held until the round is over */
};

/* Gets to know the nodes, and plays the first few seeds. */
void random_search_begin(struct random_search *self);

/* In place of the search: gets to know the nodes, so that the results have what they waive. */
void random_search_only_profile(struct random_search *self);

/* Plays a round of further runs, longer than the last.  Returns false if no seed is left. */
bool random_search_run_round(struct random_search *self);

/* Notes how far it has got, and ends the processes. */
void random_search_end(struct random_search *self);
