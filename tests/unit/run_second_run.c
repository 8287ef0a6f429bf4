/* Goal: a second world has the seed and the accidents of the first, and differs in nothing but what
 * was set. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <string.h>

#include "run.h"

static struct trace_header header;
static struct history first;
static struct event event, other;
static struct err_info why;

/* What `text` plays becomes the history of the first world, up to 6 s. */
static void live(const char *text) {
    static struct scenario scenario;
    static struct session session;
    struct scenario_error error;
    struct settings none;
    settings_init(&none);
    assert_int_equal(scenario_parse(text, strlen(text), "story", &scenario, &error, 1), 0);
    assert_true(setup_header(&none, &scenario, NULL, &header, &(struct complaints){ 0 }));
    const struct session_options opening = { .header = &header,
                                             .scenario = &scenario,
                                             .for_us = 6 * US_PER_S };
    assert_int_equal(session_open(&session, &opening), ERR_NONE);
    assert_true(history_open(&first, &header));
    while (session_next(&session, true, &event) == ENGINE_EVENT) history_add(&first, &event);
    session_close(&session);
}

static struct second_run *open_with(const char *line) {
    struct settings over;
    struct statement_error error;
    assert_true(settings_parse(&over, line, &error));
    return second_open(&header, &over, &why);
}

/* Frame by frame, as the dashboard does. */
static void follow(struct second_run *second, int64_t to_us) {
    for (int64_t t_us = second->session.now_us; t_us <= to_us;) {
        assert_true(second_follow(second, &first, t_us, &why));
        if (second->caught_up) t_us += 66 * US_PER_MS;
    }
    assert_true(second_follow(second, &first, to_us, &why) && second->caught_up);
}

static const char accidents[] = "nodes 5\nquorum majority\nseed 7\nengine sim\nhop 10ms\n"
                                "1s partition minority | majority\n3s heal\n+0s loss 5%\n"
                                "+200ms kill leader\n+1s revive all\n";

static int leaders_of(struct second_run *second, int64_t t_us) {
    return set_count(state_leaders(second_view(second, t_us)->state, t_us));
}

static void with_the_same_settings_everything_is_the_same(void **state) {
    live(accidents);
    struct second_run *second = open_with("quorum majority");
    assert_non_null(second);
    first.bytes_max = 12345678; /* --memory */
    follow(second, 6 * US_PER_S);
    assert_int_equal(second->history.bytes_max, first.bytes_max);
    assert_true(first.count > 100);
    assert_int_equal(second->history.count, first.count);
    for (size_t i = 0; i < first.count; i++) {
        history_get(&first, i, &event);
        history_get(&second->history, i, &other);
        assert_memory_equal(&event, &other, sizeof event);
    }
    second_close(second);
    history_close(&first);
}

static void another_history_is_followed_from_its_beginning(void **state) {
    live(accidents);
    struct second_run *second = open_with("quorum none");
    follow(second, 6 * US_PER_S);
    history_close(&first);
    live("nodes 5\nquorum majority\nseed 7\nengine sim\nhop 10ms\n");
    assert_true(second_follow(second, &first, 2900 * US_PER_MS, &why) && second->caught_up);
    assert_int_equal(second->session.now_us, 2900 * US_PER_MS);
    assert_int_equal(leaders_of(second, 2900 * US_PER_MS), 1); /* nobody has cut anything */
    second_close(second);
    history_close(&first);
}

static void what_cannot_be_is_refused_in_words(void **state) {
    static const struct {
        const char *line, *why;
    } cases[] = {
        { "nodes=3", "it needs the nodes A to E, too: what happens to them happens in both" },
        { "engine=threads", "the second world is always simulated" },
        { "lease=1ms", "L > H + R does not hold: L = 1ms, H = 200ms, R = 100ms (a leader must "
                       "renew before its lease runs out)" },
    };
    live(accidents);
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        assert_null(open_with(cases[i].line));
        assert_string_equal(why.text, cases[i].why);
    }
    history_close(&first);
}

static void what_was_done_in_a_forgotten_beginning_cannot_be_done_again(void **state) {
    live(accidents);
    first.bytes_max = 1;
    while (first.first == 0) history_add(&first, &event);
    struct second_run *second = open_with("quorum none");
    assert_false(second_follow(second, &first, US_PER_S, &why));
    assert_string_equal(why.text, "the beginning of the run is forgotten");
    second_close(second);
    history_close(&first);
}

static void timers_that_do_not_fit_are_derived_anew(void **state) {
    static const char *const lines[] = { "nodes 7",      "hop 40ms",      "lease 4s",
                                         "heartbeat 2s", "quorum active", "quorum none, nodes 10" };
    live(accidents);
    for (size_t i = 0; i < sizeof lines / sizeof lines[0]; i++) {
        struct second_run *second = open_with(lines[i]);
        assert_non_null(second);
        follow(second, 6 * US_PER_S);
        second_close(second);
    }
    history_close(&first);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(with_the_same_settings_everything_is_the_same),
        cmocka_unit_test(another_history_is_followed_from_its_beginning),
        cmocka_unit_test(what_cannot_be_is_refused_in_words),
        cmocka_unit_test(what_was_done_in_a_forgotten_beginning_cannot_be_done_again),
        cmocka_unit_test(timers_that_do_not_fit_are_derived_anew),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
