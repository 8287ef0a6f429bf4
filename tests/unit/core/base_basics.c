/* Tests random numbers, dates, node sets, exit codes and assertions. */
#include <signal.h>
#include <sys/types.h>
#include <sys/wait.h>
#include <unistd.h>

#include "core/base/calendar.h"
#include "core/base/error.h"
#include "core/base/macros.h"
#include "core/base/node.h"
#include "core/base/require.h"
#include "core/base/rng.h"
#include "core/base/text.h"
#include "core/base/time.h"

#include "unit/test.h"

TEST(random_numbers_are_the_published_ones_of_splitmix64_and_xoshiro256) {
    struct text split = text_local(300), xoshiro = text_local(300);
    struct rng seeded, rng = { .state = { 1, 2, 3, 4 } };
    rng_init(&seeded, 1234567);
    for (int i = 0; i < 4; i++)
        text_appendf(&split, "%llu ", (unsigned long long)seeded.state[i]);
    for (int i = 0; i < 10; i++)
        text_appendf(&xoshiro, "%llu ", (unsigned long long)rng_next(&rng));
    EXPECT_TEXT(split.data,
                "6457827717110365317 3203168211198807973 9817491932198370423 4593380528125082431 ");
    EXPECT_TEXT(xoshiro.data, "11520 0 1509978240 1215971899390074240 1216172134540287360 "
                              "607988272756665600 16172922978634559625 8476171486693032832 "
                              "10595114339597558777 2904607092377533576 ");
}

TEST(a_choice_takes_one_draw_and_can_be_any_value_below_its_bound) {
    struct rng rng, counter;
    rng_init(&rng, 7);
    counter = rng;
    for (uint32_t bound = 1; bound <= 20; bound++) {
        uint32_t seen = 0;
        for (int i = 0; i < 2000; i++) {
            seen |= UINT32_C(1) << rng_below(&rng, bound);
            (void)rng_next(&counter);
        }
        assert_int_equal(seen, (UINT32_C(1) << bound) - 1);
        assert_memory_equal(&rng, &counter, sizeof rng);
    }
    for (int i = 0; i < 1000; i++)
        assert_true(rng_below(&rng, UINT32_MAX) < UINT32_MAX);
}

TEST(a_certain_or_impossible_event_consumes_no_random_number) {
    struct rng rng, before;
    rng_init(&rng, 5);
    before = rng;
    assert_false(rng_chance_ppm(&rng, 0));
    assert_true(rng_chance_ppm(&rng, 1000000) && rng_chance_ppm(&rng, UINT32_MAX));
    assert_memory_equal(&rng, &before, sizeof rng);
    (void)rng_chance_ppm(&rng, 1);
    assert_memory_not_equal(&rng, &before, sizeof rng);
}

TEST(days_and_dates_agree_for_a_thousand_years) {
    assert_int_equal(calendar_days((struct date){ 1970, 1, 1 }), 0);
    assert_int_equal(calendar_days((struct date){ 2000, 3, 1 }), 11017);
    assert_int_equal(calendar_days((struct date){ 2100, 3, 1 }), 47541); /* not a leap year */
    assert_int_equal(calendar_days((struct date){ 1969, 12, 31 }), -1);
    for (int64_t days = -180000; days < 185250; days++) {
        const struct date date = calendar_date(days * US_PER_DAY + US_PER_DAY - 1);
        assert_int_equal(calendar_days(date), days);
        assert_uint_in_range(date.day, 1, 31);
    }
    assert_int_equal(calendar_date(TIME_DISTANT_PAST).year, 1);
}

TEST(a_time_of_day_is_never_rounded_up) {
    struct text text = text_local(80);
    calendar_append_date(&text, -1, DATE_WITH_YEAR);
    text_append_char(&text, ' ');
    calendar_append_time(&text, -1, 1);
    calendar_append_zone(&text, -(3 * 3600 + 1800));
    EXPECT_TEXT(text.data, "1969-12-31 23:59:59.9-03:30");
}

TEST(only_nodes_are_in_a_set) {
    assert_false(set_has(set_all(NODES_MAX), NODE_NONE));
    assert_false(set_has((struct node_set){ UINT16_MAX }, NODES_MAX));
}

TEST(every_error_has_a_text_and_an_exit_code) {
    struct text all = text_local(600);
    for (enum err err = 0; err < ERR_COUNT; err++)
        text_appendf(&all, "%d %s, ", (int)err_exit_code(err), err_text(err));
    EXPECT_TEXT(all.data, "0 no error, 2 bad usage, 2 bad trace, 2 the nodes did not start, "
                          "3 the trace is truncated, "
                          "3 budget exhausted, 3 the machine is too busy, "
                          "4 no file descriptors left, 4 cannot start a thread, "
                          "4 [...]memory, 4 no usable terminal, 4 [...], 4 cannot read, "
                          "4 cannot write, 3 the output pipe was closed, ");
}

TEST(a_violation_outranks_every_other_exit_code) {
    static const int best_first[] = { 0, 3, 2, 4, EXIT_SIGNAL_BASE + SIGTERM, 1 };
    for (size_t i = 0; i < COUNT_OF(best_first); i++) {
        for (size_t k = 0; k <= i; k++) {
            assert_int_equal(exit_code_most_severe(best_first[i], best_first[k]), best_first[i]);
            assert_int_equal(exit_code_most_severe(best_first[k], best_first[i]), best_first[i]);
        }
    }
}

static int report[2];

static void write_report(const char *text) {
    (void)!write(report[1], text, strcspn(text, "\n"));
}

/* Triggers the assertion in a child process. */
static void fail_assertion(const char *which, struct text *out) {
    char text[256] = "";
    int status;
    assert_int_equal(pipe(report), 0);
    const pid_t child = fork();
    if (child == 0) {
        signal(SIGILL, SIG_DFL); /* not cmocka's handlers */
        signal(SIGTRAP, SIG_DFL);
        require_on_failure = write_report;
        REQUIRE(*which != 'R');
        ENSURE(*which != 'E');
        if (*which == 'U')
            UNREACHABLE();
        _exit(0);
    }
    close(report[1]);
    assert_true(read(report[0], text, sizeof text - 1) >= 0);
    close(report[0]);
    assert_int_equal(waitpid(child, &status, 0), child);
    text_appendf(out, "%s%s", WIFSIGNALED(status) ? "aborts: " : "goes on", text);
}

TEST(a_failed_assertion_prints_its_condition_and_location_and_ends_the_program) {
    SCRIPT(fail_assertion,
           "nothing     => goes on\n"
           "REQUIRE     => aborts: [...]base_basics.c:[...]require failed: *which != 'R'\n"
           "ENSURE      => aborts: [...]ensure failed: *which != 'E'\n"
           "UNREACHABLE => aborts: [...]this line is unreachable\n");
}
