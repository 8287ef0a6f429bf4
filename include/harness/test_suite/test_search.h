/* The searches of `test`, and what they have in common. Each adds to the results of one reporter:
 *
 *   - an entry for a failure, given to reporter_add(), with the story and the command that repeats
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
#include "core/base/time.h"
#include "core/scenario/setting.h"

/* In the order of the words of --only. Real clusters have only SEARCH_RANDOM. */
enum test_search { SEARCH_SCENARIOS, SEARCH_RANDOM, SEARCH_MODEL, TEST_SEARCHES };

/* Their names, which are the groups of their entries. */
#define SCENARIOS_GROUP "scenarios"
#define RANDOM_GROUP "random faults"
#define MODEL_GROUP "model check"

enum { TEST_DEFAULT_NODES = 3 };

/* How soon programs must have a leader after the faults, unless --recover says.  It allows ten
 * elections of a program whose timeout is two or three seconds. */
#define TEST_RECOVER_US (30 * US_PER_S)

/* The bounds that the user has set for the model checker. */
struct model_request;

/* The pointers are borrowed. */
struct test_request {
    const struct settings *settings; /* as given, but without the nodes and the seed */
    struct run_spec spec;            /* with `required`, and the header for nodes.first */
    struct campaign_limits limits;   /* with the deadline, unless there is none */
    int64_t time_us;                 /* from the start to that; or TIME_NEVER */
    int64_t first_run_deadline_us;   /* replaces that deadline for the first simulated seed */
    unsigned searches;               /* a bit for each enum test_search */

    struct number_range nodes, seeds; /* position 0 is seeds.first */
    bool has_nodes, has_seeds;        /* they were given; else the seeds are endless */
    const char *const *messages;
    int message_count;

    bool should_shrink;
    int64_t faults_us; /* --set fault-time, or 0 */
    enum { PERMANENT_NO, PERMANENT_YES, PERMANENT_ONLY } permanent_faults;

    const struct model_request *model;
};

/* symbol, key in JSON, and how shards add up */
#define TEST_TOTALS(X)                                                                             \
    X(RANDOM_RUNS, "random_runs", SUM)                                                             \
    X(PERMANENT_FAULT_RUNS, "lasting_runs", SUM) /* of those */                                    \
    X(TAKEOVER_RUNS, "takeover_runs", SUM)                                                         \
    X(RANDOM_RUNS_REQUIRED, "random_runs_due", MAXIMUM)                                            \
    X(FAULTS, "faults", SUM)                                                                       \
    X(WORST_FAILOVER, "worst_failover_us", MAXIMUM)                                                \
    X(WORST_OUTAGE, "worst_outage_us", MAXIMUM)                                                    \
    X(WORST_SPLIT_BRAIN, "worst_split_brain_us", MAXIMUM)                                          \
    X(WORST_STALE_LEADER, "worst_lingering_us", MAXIMUM)                                           \
    X(WORST_RECOVERY, "worst_recovery_us", MAXIMUM)                                                \
    X(SITUATIONS, "situation_bits", BITS)    /* that were seen, or cannot occur */                 \
    X(REQUIRED, "required_bits", BITS)       /* as run_spec.required */                            \
    X(WAIVED, "waived_bits", BITS)           /* as survival.waived */                              \
    X(TWO_LEADERS, "two_leaders_bits", BITS) /* the subject's properties that forbid them */       \
    X(CLUSTER_RUNS, "cluster_runs", SUM)                                                           \
    X(CLUSTERS_PASSED, "clusters_passed", SUM)                                                     \
    X(CLUSTERS_FAILED, "clusters_failed", SUM)                                                     \
    X(CLUSTERS_UNEXECUTABLE, "clusters_unplayable", SUM)                                           \
    X(CLUSTERS_OVERLOADED, "clusters_in_doubt", SUM)                                               \
    X(CLUSTERS_INCONCLUSIVE, "clusters_open", SUM)                                                 \
    X(CLUSTERS_NOT_REJOINED, "clusters_not_rejoined", SUM) /* among those that have passed */      \
    X(CLUSTERS_REPEATING, "clusters_with_repeated_writes", SUM)                                    \
    X(CLUSTERS_RESTARTING, "clusters_with_client_restarts", SUM)                                   \
    X(STORES_LOSING, "stores_with_lost_writes", SUM)                                               \
    X(STORES_SPLIT, "stores_with_split_brain", SUM)                                                \
    X(APPS_EXITING, "apps_with_exits", SUM)                                                        \
    X(APP_OUTAGE_US, "longest_app_outage_us", MAXIMUM)                                             \
    X(CLUSTERS_NEEDED, "clusters_needed", MAXIMUM) /* so many must pass */                         \
    X(MODEL_STATES, "model_states", SUM)

enum { TEST_RUNS_MIN = 20 }; /* fewer random runs show too little */

enum test_total {
#define X(symbol, ...) TOTAL_##symbol,
    TEST_TOTALS(X)
#undef X
};

static inline bool test_has_search(const struct test_request *request, enum test_search search) {
    return (request->searches >> search & 1) != 0;
}

/* Returns how many seeds were given, or CAMPAIGN_UNBOUNDED. */
uint64_t test_seed_count(const struct test_request *request);

int64_t test_recover_us(const struct test_request *request);

/* Has a failure, an error or a signal ended the test? */
bool test_is_over(const struct results *results);

/* Does a run say nothing about the nodes?  A signal may have reached the programs, too, and then
 * it is no mistake that they end. */
bool test_run_was_interrupted(const struct run_result *result);

/* Returns the needs of options (report/option_needs.h) that a test of this subject does not meet
 * if it has only these searches, a bit for each. */
unsigned test_unmet_needs(unsigned searches, const struct subject *subject);

/* Gives the entry the command that runs only scenarios or only random faults, with one seed.
 * `permanent_faults` is a value for --set lasting, or NULL. */
void test_add_repeat(struct results *results, struct entry *entry, enum test_search search,
                     uint64_t seed, const char *permanent_faults);
