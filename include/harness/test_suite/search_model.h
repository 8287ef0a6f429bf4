/* The model checker as one of the searches of `test`. */
#pragma once

#include <stdint.h>

#include "harness/test_suite/test_search.h"
#include "campaign/reporter.h"
#include "campaign/results.h"
#include "core/base/range.h"
#include "core/base/text.h"

/* The progress of the model checker between rounds.  Initialize to zero. */
struct model_progress {
    bool is_done; /* another round would be useless */
    /* Number of cluster sizes finished.  The members below describe the current size. */
    uint64_t sizes_done;
    uint64_t states, states_max;
    struct entry *entry;
};

/* Returns the cluster sizes to explore; first > last if there are none. */
struct number_range search_model_cluster_sizes(const struct test_request *request);

/* Runs one round of the model checker, with a larger state limit or cluster than the last.  If the
 * model checker is the only search, a round explores each cluster size completely, and has a
 * deadline only with --time. */
void search_model_run_round(const struct test_request *request, struct model_progress *progress,
                            struct reporter *reporter);

/* Appends a line on what the model checker covered, or nothing if it has not run. */
void search_model_describe(const struct results *results, struct text *out);
