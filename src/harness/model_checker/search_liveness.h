/* Liveness check on the state graph of a finished search.  The property is recovery: once faults
 * stop, the nodes agree on a leader within a time bound. */
#pragma once

#include <stdint.h>

#include "harness/model_checker/search.h"
#include "harness/model_checker/search_election.h"
#include "harness/model_checker/search_graph.h"

struct liveness_violation {
    enum {
        LIVENESS_OK,
        LIVENESS_SLOW,            /* recovery takes longer than its bound */
        LIVENESS_UNBOUNDED_TERMS, /* a fault-free path exceeds the bound on terms */
        LIVENESS_LEADERLESS,      /* a cycle through a state without a leader */
        LIVENESS_UNSTABLE,        /* a cycle after which agreement can still be lost */
    } kind;
    struct search_path path;  /* the caller frees path.fingerprints, even for LIVENESS_OK */
    uint32_t fault_free_from; /* the steps from here on are fault-free */
    int loop_start;           /* the steps from here on repeat; -1 if there is no loop */
};

/* Checks recovery after a complete search with model.records_edges.  If reports_unbounded_terms is
 * true, a fault-free path that leaves the bounds is a violation.  If a limit is reached, sets
 * self->stats.limit_reached and leaves stats->is_checked false. */
void search_check_liveness(struct search *self, bool reports_unbounded_terms,
                           struct explore_liveness *stats, struct liveness_violation *out);
