/* Goal: of logs, names stay apart however short, no length or time is said more exactly than it is
 * known, and nobody is accused by what is inferred. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <string.h>

#include "judge.h"

static struct trace_header header;

#define NAMED(...) named((const char *const[]){ __VA_ARGS__, NULL })
static void named(const char *const *names) {
    uint8_t count = 0;
    memset(&header, 0, sizeof header);
    for (; names[count] != NULL; count++)
        text_copy(header.logs.name[count], NAME_BYTES, names[count]);
    header_of_logs(&header, count);
}

static const char *fitted(int cols) {
    static char buffer[NODES_MAX * (NAME_BYTES + 5)];
    struct text text = text_in(buffer, sizeof buffer);
    struct names names;
    names_fit(&names, &header, cols);
    names_add(&text, &names, set_all(header.elect.nodes));
    return buffer;
}

static void what_all_names_have_in_common_goes_first(void **state) {
    NAMED("rabbit@node-1.example", "rabbit@node-2.example");
    assert_string_equal(fitted(30), "rabbit@node-1.example and rabbit@node-2.example");
    assert_string_equal(fitted(13), "rabbit@node-1 and rabbit@node-2");
    assert_string_equal(fitted(8), "…node-1 and …node-2");
    NAMED("10.4.1.10:6380", "10.4.1.10:6381", "10.4.1.11:6380");
    assert_string_equal(fitted(8), "…10:6380, …10:6381 and …11:6380");
    NAMED("8e9e05c52164694d", "91bc3c398fb3c146");
    assert_string_equal(fitted(8), "8e9e05c… and 91bc3c3…");
    NAMED("scheduler-6d4b75cb6d-x7k2p", "scheduler-6d4b75cb6d-x7k9q", "other");
    assert_string_equal(fitted(8), "…d-x7k2p, …d-x7k9q and other");
}

static void assert_apart_at_any_width(void) {
    for (int cols = NAME_COLS_MIN; cols <= NAME_BYTES; cols++) {
        struct names names;
        names_fit(&names, &header, cols);
        assert_in_range(names_cols(&names), 1, cols);
        for (int one = 0; one < header.elect.nodes; one++) {
            assert_null(strchr(names.of[one], '\033'));
            for (int other = 0; other < one; other++) {
                assert_string_not_equal(names.of[one], names.of[other]);
            }
        }
    }
}

static void no_two_names_are_ever_alike(void **state) {
    NAMED("same", "same", "", "?", "\033[2Jx", "\377\376", "ééééééééééééééééééééééééééééééé");
    assert_apart_at_any_width();
    NAMED("aaaaaaaaaaaaaaa1aaaaaaaaaaaaaaa", "aaaaaaaaaaaaaaa2aaaaaaaaaaaaaaa", "b");
    assert_apart_at_any_width();
    NAMED("n-1", "n-1.x", "n-10", "n-11", "n-2", "n-3", "n-4", "n-5", "n-6", "n-7");
    assert_apart_at_any_width();
    NAMED("only-one-with-a-long-name");
    assert_apart_at_any_width();
}

static const char *length(int64_t least_ms, int64_t most_us) {
    static char buffer[64];
    struct text text = text_in(buffer, sizeof buffer);
    duration_range_say((struct duration_range){ least_ms * US_PER_MS, most_us, false }, &text);
    return buffer;
}

static void a_range_stays_a_range(void **state) {
    assert_string_equal(length(1090, 1910000), "1.0 to 2.0 s");
    assert_string_equal(length(0, 3000000), "up to 3.0 s");
    assert_string_equal(length(29298, 29304000), "29.3 s");
    assert_string_equal(length(218900, TIME_NEVER), "at least 3 min 38 s");
    assert_string_equal(length(0, TIME_NEVER), "an unknown time");
}

static int64_t seconds_at(const char *string) {
    int64_t us;
    return logs_parse_time(&header.logs, string, &us) ? us / US_PER_S : INT32_MIN;
}

static void a_time_of_day_is_the_first_in_the_logs_or_the_nearest(void **state) {
    header.logs = (struct logs_header){
        .zone_us = 3600 * US_PER_S,
        .began_us = calendar_days((struct date){ 2026, 12, 23 }) * US_PER_DAY + 79200 * US_PER_S,
        .last_us = 7200 * US_PER_S, /* from 23:00 to 01:00 */
    };
    assert_int_equal(seconds_at("23:00:07.5"), 7);
    assert_int_equal(seconds_at("0:30"), 5400);
    assert_int_equal(seconds_at("22:50"), -600);
    assert_int_equal(seconds_at("02:00"), 10800);
    assert_int_equal(seconds_at("2026-12-25T23:00:01"), 2 * 86400 + 1);
    static const char *const bad[] = { "",          "23",        "24:00", "23:60",
                                       "23:00:",    "23:00:00.", "5s",    "2026-13-01T00:00",
                                       "2026-12-25" };
    for (size_t i = 0; i < sizeof bad / sizeof bad[0]; i++) {
        assert_int_equal(seconds_at(bad[i]), INT32_MIN);
    }
}

/* Violations where two have this happen to them, in term 7. */
static uint64_t accused(enum logged_kind what, bool inferred, bool own_term, bool majority) {
    static struct monitor monitor;
    NAMED("one", "two");
    header.logs.majority = majority;
    monitor_init(&monitor, &header, NULL);
    for (uint8_t node = 0; node < 2; node++) {
        const struct event event = {
            .kind = EVENT_LOG,
            .node = node,
            .leader = 1 - node,
            .from = NODE_NONE,
            .term = 7,
            .logged = { .what = what,
                        .stands = MEMBER_LEADER,
                        .inferred = inferred,
                        .own_term = own_term },
        };
        monitor_event(&monitor, &event);
    }
    return monitor.verdict.violations;
}

static void only_what_was_logged_accuses(void **state) {
    assert_int_equal(accused(LOGGED_LEADS, false, true, true), 1);
    assert_int_equal(accused(LOGGED_LEADS, false, false, true), 0);
    assert_int_equal(accused(LOGGED_LEADS, false, true, false), 0);
    assert_int_equal(accused(LOGGED_HEARSAY, true, true, true), 0);
    assert_int_equal(accused(LOGGED_TWO_ACT, false, false, false), 2);
    assert_int_equal(accused(LOGGED_TWO_MAY, true, false, false), 0);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(what_all_names_have_in_common_goes_first),
        cmocka_unit_test(no_two_names_are_ever_alike),
        cmocka_unit_test(a_range_stays_a_range),
        cmocka_unit_test(a_time_of_day_is_the_first_in_the_logs_or_the_nearest),
        cmocka_unit_test(only_what_was_logged_accuses),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
