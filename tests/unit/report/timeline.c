/* Tests that a timeline stays bounded in a run of any length, without losing writes or marks. */
#include "core/base/time.h"
#include "report/timeline.h"
#include "unit/test.h"
#include "core/trace/header.h"

static struct trace_header header;
static struct timeline timeline;

TEST(a_full_lane_joins_its_short_intervals_and_keeps_the_long_one) {
    int count;
    timeline_init(&timeline, &header);
    timeline_begin_interval(&timeline, 0, (struct lane_interval){ 0, LANE_DOWN, 0 });
    for (int i = 0; i < 5 * TIMELINE_INTERVALS_MAX; i++)
        timeline_begin_interval(
            &timeline, 0,
            (struct lane_interval){ US_PER_S + i, i % 2 ? LANE_LEADER : LANE_FOLLOWER, 0 });

    const struct lane_interval *interval = timeline_intervals(&timeline, 0, &count);
    assert_uint_in_range(count, 3, TIMELINE_INTERVALS_MAX);
    assert_int_equal(interval[0].state, LANE_DOWN);
    assert_int_equal(interval[1].state, LANE_MIXED);
    assert_int_equal(interval[1].from_us, US_PER_S);
    timeline_free(&timeline);
}

TEST(marks_that_are_joined_are_still_counted) {
    int count, sum = 0;
    timeline_init(&timeline, &header);
    for (int i = 0; i < 5 * TIMELINE_MARKS_MAX; i++)
        timeline_add_mark(&timeline, i * US_PER_MS, MARK_FAULT, "kill A");

    const struct timeline_mark *mark = timeline_marks(&timeline, &count);
    for (int i = 0; i < count; i++)
        sum += 1 + (int)mark[i].merged_count;
    assert_uint_in_range(count, 1, TIMELINE_MARKS_MAX);
    assert_int_equal(sum, 5 * TIMELINE_MARKS_MAX);
    timeline_free(&timeline);
}

TEST(writes_are_spread_over_their_time_and_survive_wider_bins) {
    timeline_init(&timeline, &header);
    timeline_add_writes(&timeline, 50 * US_PER_MS, 950 * US_PER_MS, 10, false);
    timeline_add_writes(&timeline, 600 * US_PER_MS, 600 * US_PER_MS, 1, true);
    assert_int_equal(timeline.bin[0].acknowledged, 5);
    assert_int_equal(timeline.bin[1].acknowledged, 5);
    assert_int_equal(timeline.bin[1].lost, 1);

    timeline_add_writes(&timeline, 86400 * US_PER_S, 86400 * US_PER_S, 1, false);
    assert_int_equal(timeline.bin[0].acknowledged, 10);
    assert_int_equal(timeline.bin[0].lost, 1);
    timeline_free(&timeline);
}
