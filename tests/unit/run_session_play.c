/* Goal: scenarios and expectations can be put onto a ring that runs, and a reader can read along.
 * Method: the simulator, paced by a clock that the test moves. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <stdlib.h>
#include <string.h>

#include "run.h"

enum { FRAME_US = 10000, HEARD_MAX = 100 };

static struct session session;
static struct scenario *opened, *played;
static struct err_info why_not;

/* Commands, answers to expectations, and violations, in words. */
static struct {
    int64_t t_us;
    char words[300];
} heard[HEARD_MAX];
static int heard_count;

static struct scenario *scenario_of(const char *name, const char *text) {
    struct scenario_error error;
    struct scenario *scenario = malloc(sizeof *scenario);
    assert_int_equal(scenario_parse(text, strlen(text), name, scenario, &error, 1), 0);
    return scenario;
}

static void open_ring(const char *text) {
    struct settings settings;
    struct trace_header header;
    settings_init(&settings);
    opened = scenario_of("opened", text);
    assert_true(setup_header(&settings, opened, "opened.ring", &header, &(struct complaints){ 0 }));
    header.engine = ENGINE_SIM; /* whatever the scenario says */
    const struct session_options opening = {
        .header = &header, .clock = CLOCK_PACED, .interactive = true, .scenario = opened
    };
    assert_int_equal(session_open(&session, &opening), ERR_NONE);
    heard_count = 0;
}

static int close_ring(void **state) {
    session_close(&session);
    free(opened);
    free(played);
    opened = played = NULL;
    return 0;
}

static void hear(const struct event *event) {
    const bool telling = event->kind == EVENT_COMMAND || event->kind == EVENT_EXPECT ||
                         event->kind == EVENT_VIOLATION;
    if (!telling) return;
    assert_true(heard_count < HEARD_MAX);
    heard[heard_count].t_us = event->t_us;
    struct text words = text_in(heard[heard_count].words, sizeof heard[0].words);
    event_say(event, &words);
    heard_count++;
}

/* As the dashboard does it, frame by frame. */
static void run_for(int64_t us) {
    static struct event event;
    for (int64_t passed = 0; passed < us; passed += FRAME_US) {
        clock_pass(FRAME_US);
        while (session_next(&session, false, &event) == ENGINE_EVENT) hear(&event);
    }
}

static void play(const char *text) {
    free(played);
    played = scenario_of("played", text);
    if (!session_play(&session, played, &why_not)) fail_msg("%s", why_not.text);
}

static bool expect(const char *text) {
    struct statement statement;
    struct statement_error error;
    assert_true(
        statement_parse(text, strlen(text), session.header.elect.nodes, &statement, &error));
    return session_expect(&session, &statement, &why_not);
}

static void assert_heard(int i, const char *words) {
    if (i >= heard_count) fail_msg("nothing heard, not: %s", words);
    assert_string_equal(heard[i].words, words);
}

static void a_scenario_is_played_onto_the_ring_as_it_is(void **state) {
    open_ring("nodes 3\nengine sim\nseed 5\n");
    run_for(US_PER_S);
    play("nodes 9\nquorum none\nhop 1s\n100ms kill leader\n+0s expect leader in others within 20P\n"
         "1s revive all\n");
    const int64_t begun_us = session.now_us;
    assert_int_equal(session.header.elect.nodes, 3);
    run_for(2 * US_PER_S);
    assert_int_equal(heard_count, 3);
    assert_heard(0, "kill A");
    assert_int_equal(heard[0].t_us, begun_us + 100 * US_PER_MS);
    assert_heard(1, "expect leader in others within 20P: met");
    assert_heard(2, "revive A B C");
    assert_int_equal(heard[2].t_us, begun_us + US_PER_S);
}

static void what_does_not_fit_the_ring_is_refused_and_nothing_changes(void **state) {
    static const struct {
        const char *text, *why;
    } cases[] = {
        { "+0s kill A\n+0s  kill E\n", "bad:2:11: there is no node `E`: the nodes are A to B" },
        { "\n+0s partition minority | majority\n",
          "bad:2:15: `minority` is nobody in a ring of 2 nodes" },
    };
    open_ring("nodes 2\nengine sim\nseed 5\n0s note one\n+1s note two\n");
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        struct scenario *bad = scenario_of("bad", cases[i].text);
        assert_false(session_play(&session, bad, &why_not));
        assert_string_equal(why_not.text, cases[i].why);
        free(bad);
    }
    run_for(1500 * US_PER_MS);
    assert_int_equal(heard_count, 2); /* what plays goes on */
    assert_heard(1, "note two");
}

static void a_violation_that_is_played_for_does_not_count(void **state) {
    open_ring("nodes 3\nengine sim\nseed 5\nquorum none\n");
    run_for(US_PER_S);
    play("+0s isolate leader\nwait violation S2\n+0s heal\n+0s expect agreement within 20P\n");
    run_for(5 * US_PER_S);
    assert_true(session.monitor.state.broken[PROPERTY_S2] > 0);
    assert_int_equal(session.monitor.verdict.violations, 0);
    assert_int_equal(session.monitor.verdict.exit, EXIT_HOLDS);
}

static void expectations_of_the_prompt_are_judged_beside_what_plays(void **state) {
    open_ring("nodes 3\nengine sim\nseed 5\n1s kill A\n+0s expect leader B within 10s\n");
    run_for(500 * US_PER_MS);
    assert_true(expect("expect leader C within 600ms"));
    assert_true(expect("expect role leader down within 10s"));
    assert_true(expect("expect role A down within 10s"));
    assert_true(expect("expect violation S2 within 100ms"));
    run_for(5 * US_PER_S);
    assert_int_equal(heard_count, 5);
    assert_heard(0, "expect violation S2 within 100ms (A leads in term 1): not met");
    assert_heard(1, "kill A");
    assert_heard(2, "expect role A down within 10s: met");
    assert_heard(3, "expect leader C within 600ms (nobody leads): not met");
    assert_heard(4, "expect leader B within 10s: met");
    assert_int_equal(session.monitor.verdict.expectations_failed, 2);
    for (int i = 1; i < SESSION_EXPECTS_MAX; i++)
        assert_true(expect("expect term A >= 9 within 9s"));
    assert_false(expect("expect term A >= 9 within 9s")); /* one from before is open, too */
    assert_string_equal(why_not.text, "too many expectations are open: wait for one of them");
}

/* Nothing happens on a ring of dead nodes, yet the reader's time passes. */
static void a_page_may_take_its_time_on_a_silent_ring(void **state) {
    struct player_page page;
    open_ring("nodes 3\nengine sim\nseed 5\n0s kill all\nsay All are dead.\n+1s revive all\n");
    run_for(10 * US_PER_S);
    assert_int_equal(heard_count, 1);
    assert_true(player_page(&session.player, session.now_us, &page));
    assert_string_equal(page.line[0], "All are dead.");
    assert_true(player_key(&session.player, "Enter"));
    run_for(2 * US_PER_S);
    assert_heard(1, "revive A B C");
    assert_in_range(heard[1].t_us, 11 * US_PER_S - FRAME_US, 11 * US_PER_S + FRAME_US);
}

int main(void) {
#define CASE(name) cmocka_unit_test_teardown(name, close_ring)
    const struct CMUnitTest tests[] = {
        CASE(a_scenario_is_played_onto_the_ring_as_it_is),
        CASE(what_does_not_fit_the_ring_is_refused_and_nothing_changes),
        CASE(a_violation_that_is_played_for_does_not_count),
        CASE(expectations_of_the_prompt_are_judged_beside_what_plays),
        CASE(a_page_may_take_its_time_on_a_silent_ring),
    };
    clock_still();
    return cmocka_run_group_tests(tests, NULL, NULL);
}
