/* Definitions shared by the searches of the `test` command.  A search is one way to look for
 * failures: scenarios, random faults or the model checker.  Each search adds the following to one
 * struct results:
 * - An entry per failure, passed to reporter_add(), with the incident summary and the command that
 *   reproduces it.  Its first note says how the failure was found.
 * - Totals, from which the coverage is reported, also across merged shards.
 * - The checked properties (results_add_checked()), which determine whether two leaders could have
 *   been detected at all.
 * - A line in results.notes for each coverage gap, with the way to close it.
 * - results.ending, after it has printed an error or if requested seeds were not run. */
#pragma once

#include <stdint.h>

#include "campaign/campaign.h"
#include "campaign/reporter.h"
#include "campaign/results.h"
#include "campaign/run.h"
#include "core/base/range.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/scenario/setting.h"

/* In the order of the values of --only.  Real clusters have only SEARCH_RANDOM. */
enum test_search { SEARCH_SCENARIOS, SEARCH_RANDOM, SEARCH_MODEL, TEST_SEARCH_COUNT };

/* The names of the searches, which are also the groups of their entries. */
#define SCENARIOS_GROUP "scenarios"
#define RANDOM_GROUP "random faults"
#define MODEL_GROUP "model check"

enum { TEST_DEFAULT_NODES = 3 };

/* Default recovery deadline for node programs, without --recover.  It allows ten elections with a
 * timeout of two or three seconds. */
#define TEST_RECOVER_US (30 * US_PER_S)

struct model_request;

/* The pointers are borrowed. */
struct test_request {
    /* As specified by the user, except for the nodes and the seed. */
    const struct settings *settings;
    struct run_spec spec; /* spec.required is set, and spec.header is for nodes.first nodes */
    struct campaign_limits limits; /* includes the deadline, if any */
    int64_t time_limit_us;         /* from the start to the deadline, or TIME_NEVER */
    int64_t first_run_deadline_us; /* replaces the deadline for the first simulated seed */
    unsigned searches;             /* a bit for each enum test_search */

    struct number_range nodes, seeds; /* campaign position 0 is seeds.first */
    /* Set if the user specified them.  Without has_seeds, the seeds are unlimited. */
    bool has_nodes, has_seeds;
    const char *const *messages;
    int message_count;

    bool should_shrink;
    int64_t fault_phase_us; /* --set fault-time, or 0 */
    enum { PERMANENT_NO, PERMANENT_YES, PERMANENT_ONLY } permanent_faults;

    const struct model_request *model;
};

/* Counters in results.total.  Columns: symbol, JSON key, how shards are merged. */
#define TEST_TOTALS(X)                                                                             \
    X(RANDOM_RUNS, "random_runs", SUM)                                                             \
    X(PERMANENT_FAULT_RUNS, "permanent_fault_runs", SUM) /* among RANDOM_RUNS */                   \
    X(TAKEOVER_RUNS, "takeover_runs", SUM)                                                         \
    X(RANDOM_RUNS_REQUIRED, "random_runs_required", MAXIMUM)                                       \
    X(FAULTS, "faults", SUM)                                                                       \
    X(WORST_FAILOVER, "worst_failover_us", MAXIMUM)                                                \
    X(WORST_OUTAGE, "worst_outage_us", MAXIMUM)                                                    \
    X(WORST_SPLIT_BRAIN, "worst_split_brain_us", MAXIMUM)                                          \
    X(WORST_STALE_LEADER, "worst_stale_leader_us", MAXIMUM)                                        \
    X(WORST_RECOVERY, "worst_recovery_us", MAXIMUM)                                                \
    X(SITUATIONS, "situation_bits", BITS)    /* sometimes.h: seen, or impossible */                \
    X(REQUIRED, "required_bits", BITS)       /* as run_spec.required */                            \
    X(WAIVED, "waived_bits", BITS)           /* as fault_tolerance.waived */                       \
    X(TWO_LEADERS, "two_leaders_bits", BITS) /* the properties that forbid two leaders */          \
    X(CLUSTER_RUNS, "cluster_runs", SUM)                                                           \
    X(CLUSTERS_PASSED, "clusters_passed", SUM)                                                     \
    X(CLUSTERS_FAILED, "clusters_failed", SUM)                                                     \
    X(CLUSTERS_UNEXECUTABLE, "clusters_unexecutable", SUM)                                         \
    X(CLUSTERS_OVERLOADED, "clusters_overloaded", SUM)                                             \
    X(CLUSTERS_INCONCLUSIVE, "clusters_inconclusive", SUM)                                         \
    X(CLUSTERS_NOT_REJOINED, "clusters_not_rejoined", SUM) /* among the passed runs */             \
    X(CLUSTERS_WITH_REPEATED_WRITES, "clusters_with_repeated_writes", SUM)                         \
    X(CLUSTERS_WITH_CLIENT_RESTARTS, "clusters_with_client_restarts", SUM)                         \
    X(STORES_WITH_LOST_WRITES, "stores_with_lost_writes", SUM)                                     \
    X(STORES_WITH_SPLIT_BRAIN, "stores_with_split_brain", SUM)                                     \
    X(APPS_WITH_EXITS, "apps_with_exits", SUM)                                                     \
    X(APPS_NOT_RECOVERED, "apps_not_recovered", SUM)                                               \
    X(APP_OUTAGE_US, "longest_app_outage_us", MAXIMUM)                                             \
    X(CLUSTERS_NEEDED, "clusters_needed", MAXIMUM) /* minimum passed runs */                       \
    X(MODEL_STATES, "model_states", SUM)

enum { TEST_RUNS_MIN = 20 }; /* minimum random runs for a pass */

enum test_total {
#define X(symbol, ...) TOTAL_##symbol,
    TEST_TOTALS(X)
#undef X
};

static inline bool test_has_search(const struct test_request *request, enum test_search search) {
    return (request->searches >> search & 1) != 0;
}

/* Returns the number of specified seeds, or CAMPAIGN_UNBOUNDED. */
uint64_t test_seed_count(const struct test_request *request);

int64_t test_recover_us(const struct test_request *request);

/* Returns true if a failure, an error or a signal has ended the test. */
bool test_is_over(const struct results *results);

/* Returns true if the run was interrupted, or if its node programs may have exited because of the
 * signal that interrupted the test. */
bool test_run_was_interrupted(const struct run_result *result);

/* Returns a bit for each option requirement (report/option_needs.h) that is not met by a test of
 * `subject` (the system under test) with only these searches. */
unsigned test_unmet_needs(unsigned searches, const struct subject *subject);

/* Sets the entry's repeat command, which runs only the scenarios or only the random faults, with
 * one seed.  `permanent_faults` is a value for --set permanent-faults, or NULL. */
void test_set_repeat_command(struct results *results, struct entry *entry, enum test_search search,
                             uint64_t seed, const char *permanent_faults);
