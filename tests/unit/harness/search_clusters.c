/* Tests when a search on real clusters that found no failure counts as a pass. */
#include "harness/test_suite/test_search.h"
#include "harness/test_suite/search_clusters.h"
#include "campaign/results.h"

#include "unit/test.h"

/* Returns the exit code for `passed` passing runs and `others` runs of the kind `sort`. */
static int exit_with(int passed, int others, enum test_total sort) {
    struct results results;
    struct text reason = text_local(200);
    results_init(&results, NULL);

    results.totals[TOTAL_CLUSTERS_NEEDED] = 4;
    results.totals[TOTAL_CLUSTER_RUNS] = passed + others;
    results.totals[TOTAL_CLUSTERS_PASSED] = passed;
    results.totals[sort] = others;
    return search_clusters_conclude(&results, &reason);
}

TEST(enough_runs_must_pass_and_more_than_had_no_verdict) {
    assert_int_equal(exit_with(3, 0, TOTAL_CLUSTERS_INCONCLUSIVE), EXIT_INCONCLUSIVE);
    assert_int_equal(exit_with(4, 3, TOTAL_CLUSTERS_INCONCLUSIVE), EXIT_PASS);
    assert_int_equal(exit_with(4, 4, TOTAL_CLUSTERS_INCONCLUSIVE), EXIT_INCONCLUSIVE);
}

TEST(one_run_that_is_inconclusive_only_because_of_load_prevents_a_pass) {
    assert_int_equal(exit_with(99, 1, TOTAL_CLUSTERS_OVERLOADED), EXIT_INCONCLUSIVE);
}

TEST(faults_that_found_no_node_count_neither_way) {
    assert_int_equal(exit_with(4, 9, TOTAL_CLUSTERS_UNEXECUTABLE), EXIT_PASS);
    assert_int_equal(exit_with(0, 9, TOTAL_CLUSTERS_UNEXECUTABLE), EXIT_INCONCLUSIVE);
}
