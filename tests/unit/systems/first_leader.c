/* Tests when the first leader of a starting cluster counts as stable, and the wait timeout of a
 * run. */
#include "systems/node/first_leader.h"
#include "systems/subject/system_subjects.h"

#include "core/base/node.h"
#include "core/base/time.h"
#include "unit/test.h"
#include "core/trace/header.h"
#include "core/trace/subject.h"

TEST(the_first_leader_must_last_a_part_of_a_failover) {
    struct first_leader first;
    first_leader_init(&first, 3 * US_PER_S);
    assert_false(first_leader_is_stable(&first, 9 * US_PER_S));

    first_leader_observe(&first, 0, 1, 10 * US_PER_S);
    first_leader_observe(&first, 0, 1, 11 * US_PER_S);
    assert_false(first_leader_is_stable(&first, 12 * US_PER_S - 1));
    assert_true(first_leader_is_stable(&first, 12 * US_PER_S));
}

TEST(a_leader_in_a_new_term_must_last_twice_as_long_as_the_one_before) {
    struct first_leader first;
    first_leader_init(&first, 3 * US_PER_S);
    first_leader_observe(&first, 0, 1, 0);
    first_leader_observe(&first, 0, 2, 1500 * US_PER_MS);

    assert_false(first_leader_is_stable(&first, 4500 * US_PER_MS - 1));
    assert_true(first_leader_is_stable(&first, 4500 * US_PER_MS));
    assert_false(first_leader_is_flapping(&first));
}

/* Returns the wait timeout of a real system with this failover time and --set wait-timeout, all in
 * seconds. */
static int64_t wait_timeout_s(int64_t failover_s, int64_t specified_s) {
    static struct trace_header header = { .subject = &subject_system };
    header.cluster.timers.vote_timeout_us = failover_s * US_PER_S;
    header.programs.wait_timeout_us = specified_s * US_PER_S;
    return header_wait_timeout_us(&header) / US_PER_S;
}

TEST(a_slow_system_is_waited_for_two_minutes_unless_it_needs_more) {
    assert_int_equal(wait_timeout_s(3, 0), 60);
    assert_int_equal(wait_timeout_s(75, 0), 120);
    assert_int_equal(wait_timeout_s(200, 0), 300);
    assert_int_equal(wait_timeout_s(75, 900), 900);
}
