/* The searches of `test`, and what they have in common. Each adds to the results of one reporter:
 *
 *   - an entry for a failure, given to reporter_take(), with the story and the command that repeats
 *     it. Its first remark says how it was found. Any entry that does not pass is told in full.
 *   - totals, from which its describe function says what was covered, also of added-up shards.
 *   - results_add_checked(), which decides whether two leaders could have been seen at all.
 *   - a line in `notes` for each thing that was not covered, with the way to close the gap.
 *   - `ending`, after an error that it has printed or if asked-for seeds are left.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "campaign/campaign.h"
#include "campaign/reporter.h"
#include "campaign/results.h"
#include "campaign/run.h"
#include "core/base/range.h"
#include "core/base/text.h"
#include "core/scenario/setting.h"

/* In the order of the words of --only. Real clusters have only SEARCH_RANDOM. */
enum test_search { SEARCH_SCENARIOS, SEARCH_RANDOM, SEARCH_MODEL, TEST_SEARCHES };

/* The bounds that the user has set for the model checker. */
struct model_request;

/* The pointers are borrowed. */
struct test_request {
    const struct settings *settings; /* as given, but without the nodes and the seed */
    struct run_spec spec;            /* with `required`, and the header for nodes.first */
    struct campaign_limits limits;   /* with the deadline, unless there is none */
    int64_t time_us;                 /* from the start to that; or TIME_NEVER */
    unsigned searches;               /* a bit for each enum test_search */

    struct number_range nodes, seeds; /* position 0 is seeds.first */
    bool has_nodes, has_seeds;        /* they were given; else the seeds are endless */
    const char *const *tells;
    int tell_count;

    bool shrinks;
    int64_t faults_us; /* --set fault-time, or 0 */
    enum { LASTING_NO, LASTING_YES, LASTING_ONLY } lasting;

    const struct model_request *model;
};

/* symbol, key in JSON, and how shards add up */
#define RANDOM_TOTALS(X)                                                                           \
    X(RANDOM_RUNS, "random_runs", SUM)                                                             \
    X(LASTING_RUNS, "lasting_runs", SUM) /* of those */                                            \
    X(TAKEOVER_RUNS, "takeover_runs", SUM)                                                         \
    X(RANDOM_RUNS_DUE, "random_runs_due", MAXIMUM)                                                 \
    X(FAULTS, "faults", SUM)                                                                       \
    X(WORST_FAILOVER, "worst_failover_us", MAXIMUM)                                                \
    X(WORST_OUTAGE, "worst_outage_us", MAXIMUM)                                                    \
    X(WORST_SPLIT_BRAIN, "worst_split_brain_us", MAXIMUM)                                          \
    X(WORST_LINGERING, "worst_lingering_us", MAXIMUM)                                              \
    X(WORST_RECOVERY, "worst_recovery_us", MAXIMUM)                                                \
    X(SITUATIONS, "situation_bits", BITS)    /* that were seen, or cannot occur */                 \
    X(REQUIRED, "required_bits", BITS)       /* as run_spec.required */                            \
    X(WAIVED, "waived_bits", BITS)           /* as survival.waived */                              \
    X(TWO_LEADERS, "two_leaders_bits", BITS) /* the subject's properties that forbid them */

/* Those of search_clusters(). */
#define CLUSTER_TOTALS(X)                                                                          \
    X(CLUSTER_RUNS, "cluster_runs", SUM)                                                           \
    X(CLUSTERS_PASSED, "clusters_passed", SUM)                                                     \
    X(CLUSTERS_FAILED, "clusters_failed", SUM)                                                     \
    X(CLUSTERS_UNPLAYABLE, "clusters_unplayable", SUM)                                             \
    X(CLUSTERS_IN_DOUBT, "clusters_in_doubt", SUM)                                                 \
    X(CLUSTERS_OPEN, "clusters_open", SUM)                                                         \
    X(CLUSTERS_NOT_REJOINED, "clusters_not_rejoined", SUM) /* among those that have passed */      \
    X(CLUSTERS_REPEATING, "clusters_with_repeated_writes", SUM)                                    \
    X(CLUSTERS_RESTARTING, "clusters_with_client_restarts", SUM)                                   \
    X(STORES_LOSING, "stores_with_lost_writes", SUM)                                               \
    X(STORES_SPLIT, "stores_with_split_brain", SUM)                                                \
    X(APPS_EXITING, "apps_with_exits", SUM)                                                        \
    X(APP_OUTAGE_US, "longest_app_outage_us", MAXIMUM)                                             \
    X(CLUSTERS_NEEDED, "clusters_needed", MAXIMUM) /* so many must pass */

/* Those of search_model(). */
#define MODEL_TOTALS(X) X(MODEL_STATES, "model_states", SUM)

#define TEST_TOTALS(X) RANDOM_TOTALS(X) CLUSTER_TOTALS(X) MODEL_TOTALS(X)

enum { TEST_RUNS_LEAST = 20 }; /* fewer random runs show too little */

enum test_total {
#define X(symbol, ...) TOTAL_##symbol,
    TEST_TOTALS(X)
#undef X
    TEST_TOTAL_COUNT
};
