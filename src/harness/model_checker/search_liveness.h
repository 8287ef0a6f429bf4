/* Checks the recovery property on the state graph of a finished search. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "harness/model_checker/search.h"
#include "harness/model_checker/search_election.h"
#include "harness/model_checker/search_graph.h"

/* A counterexample to recovery. */
struct liveness_violation {
    enum {
        LIVENESS_OK,
        LIVENESS_SLOW,            /* recovery takes longer than its bound */
        LIVENESS_UNBOUNDED_TERMS, /* a fault-free path leaves the bounds */
        LIVENESS_LEADERLESS,      /* a cycle through a state without a leader */
        LIVENESS_UNSTABLE,        /* a cycle after which agreement can still be lost */
    } kind;
    struct search_path path;  /* the caller frees its fingerprints, for every kind */
    uint32_t fault_free_from; /* the steps from here on are fault-free */
    int loop_start;           /* the steps from here on repeat; -1: none */
};

/* Checks recovery after a complete search with records_edges.  With reports_unbounded_terms,
 * leaving the bounds counts as a livelock.  At a limit, checks nothing and sets
 * self->stats.limit. */
void search_check_liveness(struct search *self, bool reports_unbounded_terms,
                           struct explore_liveness *stats, struct liveness_violation *out);
