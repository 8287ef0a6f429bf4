/* Tests the named groups of --works, --begins and --ends. */
#include "systems/workload/patterns.h"

#include "unit/test.h"

static const char *rejection(struct system_setup *setup) {
    static struct err_info info;
    return patterns_check(setup, &info) == ERR_USAGE ? info.text : "";
}

TEST(a_group_is_rejected_unless_its_name_is_valid_for_the_option) {
    static struct system_setup all = { .begins = "(?<lock>.)(?P<job>.)(?<token>.)", .ends = "(x)" };
    static struct system_setup other = { .works = "(?<tick>.)" };
    static struct system_setup only_end = { .begins = "x", .ends = "(?<job>.)" };
    static struct system_setup app = { .works = "(?<lock>.)", .has_app = true };
    static struct system_setup unpaired = { .begins = "(?<job>.)", .ends = "x", .has_app = true };
    static struct system_setup paired = { .begins = "(?<job>.)",
                                          .ends = "(?<job>x)|(?<job>y)",
                                          .has_app = true };

    EXPECT_TEXT(rejection(&all), "");
    assert_true(all.groups.has_lock && all.groups.has_job && all.groups.has_token);
    EXPECT_TEXT(rejection(&other),
                "--works has a group `tick`[...]`lock`[...]`job`[...]`token`[...]");
    EXPECT_TEXT(rejection(&only_end), "--ends has the group `job`, so --begins needs it[...]");
    EXPECT_TEXT(rejection(&app), "--works has a group `lock`, but with --app [...]");
    EXPECT_TEXT(rejection(&unpaired),
                "with --app, --begins and --ends both need a group `job`[...]");
    EXPECT_TEXT(rejection(&paired), "");
}

TEST(a_line_counts_for_each_works_pattern_that_it_matches) {
    const char *const sources[PATTERN_KINDS] = { "(?i)saved\n(o)\\1\norder", "", "done" };
    struct patterns *patterns;
    struct pattern_match match;
    struct err_info info;
    assert_int_equal(patterns_open(sources, &patterns, &info), ERR_NONE);

    assert_true(patterns_match(patterns, "order SAVED", &match));
    assert_int_equal(match.works, 5);
    assert_true(patterns_match(patterns, "book done", &match));
    assert_true(match.kind == WORK_ENDS && match.works == 2);
    assert_false(patterns_match(patterns, "ORDER", &match));
    patterns_close(patterns);
}

TEST(a_line_that_exceeds_the_match_limit_is_noticed) {
    const char *const sources[PATTERN_KINDS] = { "^(0+)+$" };
    struct patterns *patterns;
    struct pattern_match match;
    struct err_info info;
    assert_int_equal(patterns_open(sources, &patterns, &info), ERR_NONE);

    assert_false(patterns_match(patterns, "001", &match));
    assert_false(patterns_have_given_up(patterns));
    assert_false(patterns_match(patterns, text_temp("%060d", 1), &match));
    assert_true(patterns_have_given_up(patterns));
    patterns_close(patterns);
}

TEST(long_values_that_differ_only_at_their_end_stay_different) {
    const char *const sources[PATTERN_KINDS] = { "no (?<job>x)|(?<lock>(?<job>.+))" };
    struct patterns *patterns;
    struct pattern_match one, other;
    struct err_info info;
    assert_int_equal(patterns_open(sources, &patterns, &info), ERR_NONE);

    assert_true(patterns_match(patterns, "2027-01-02T03:04:05.678+00:00", &one));
    assert_string_equal(one.line.job, "2027-01-02T03:04:05.678+00:00");

    assert_true(patterns_match(patterns, text_temp("%040d%040d", 0, 1), &one));
    assert_true(patterns_match(patterns, text_temp("%040d%040d", 0, 2), &other));
    assert_string_not_equal(one.line.job, other.line.job);
    assert_string_not_equal(one.lock, other.lock);
    assert_true(text_starts_with(one.lock, "0000000000000000~"));
    patterns_close(patterns);
}
