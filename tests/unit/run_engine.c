/* Goal: the simulator keeps the engine's contract, unpaced and paced.
 * Method: three nodes; real time is made to leap instead of waited for. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <string.h>

#include "run.h"

#define LEAP_NS INT64_C(100000000) /* below what would count as a suspension */

static struct engine engine[1];

static struct trace_header header_of(uint64_t seed) {
    static const uint8_t order[NODES_MAX] = { 0, 1, 2 };
    const struct timers wanted = { .drift_ppm = DRIFT_PPM_DEFAULT };
    struct trace_header header = { .engine = ENGINE_SIM, .seed = seed };
    header.elect.policy = QUORUM_MAJORITY;
    memcpy(header.ring, order, sizeof order);
    elect_ring(&header.elect, order, 3);
    header.elect.timers = timers_derive(3, QUORUM_MAJORITY, &wanted);
    return header;
}

static void open_engine(bool paced) {
    const struct trace_header header = header_of(42);
    assert_int_equal(engine_open(engine, &header, paced ? CLOCK_PACED : CLOCK_ASKED), ERR_NONE);
}

static int open_unpaced(void **state) {
    open_engine(false);
    return 0;
}

static int open_paced(void **state) {
    open_engine(true);
    return 0;
}

static int close_engine(void **state) {
    engine_close(engine);
    return 0;
}

static void submit(const char *text) {
    struct command command;
    assert_true(command_parse(text, 3, &command));
    engine_submit(engine, &command, 1);
}

static enum engine_answer next(int64_t until_us, struct event *out) {
    return engine_next(engine, until_us, false, out);
}

/* How many events up to then; *answer is what came after them. */
static int drain(int64_t until_us, enum engine_answer *answer) {
    struct event event;
    int count = 0;
    int64_t last_us = 0;
    while ((*answer = next(until_us, &event)) == ENGINE_EVENT) {
        assert_true(event.t_us >= last_us && event.t_us <= until_us);
        assert_int_equal(event.seq, 0);
        last_us = event.t_us;
        count++;
    }
    return count;
}

/* ---- as fast as asked for ------------------------------------------------------------ */

static void after_stop_comes_what_was_told_and_then_the_end(void **state) {
    enum engine_answer answer;
    (void)drain(50000, &answer);
    submit("note last words");
    engine_stop(engine, false);
    submit("note too late");
    assert_int_equal(drain(TIME_NEVER, &answer), 1);
    assert_int_equal(answer, ENGINE_END);
}

static void with_everybody_dead_and_no_limit_it_is_idle(void **state) {
    enum engine_answer answer;
    (void)drain(50000, &answer);
    submit("kill A B C");
    for (int i = 0; i < 100; i++) (void)drain(50000 + i * 100000, &answer);
    assert_int_equal(answer, ENGINE_TIME);
    (void)drain(TIME_NEVER, &answer);
    assert_int_equal(answer, ENGINE_IDLE);
    submit("revive A");
    struct event event;
    assert_int_equal(next(TIME_NEVER, &event), ENGINE_EVENT);
}

static void a_flood_of_events_is_kept_whole(void **state) {
    enum engine_answer answer;
    (void)drain(1000, &answer);
    for (int i = 0; i < 5000; i++) submit("note again");
    assert_int_equal(drain(1000, &answer), 5000);
    assert_int_equal(answer, ENGINE_TIME);
}

/* ---- paced by real time ----------------------------------------------------------------- */

static void a_suspended_process_leaves_its_time_out_and_says_so(void **state) {
    enum engine_answer answer;
    (void)drain(TIME_NEVER, &answer);
    sys_leap(3600 * INT64_C(1000000000));
    struct event event;
    int64_t left_out_us = 0;
    while (next(TIME_NEVER, &event) == ENGINE_EVENT) {
        if (event.kind == EVENT_CLOCK) left_out_us += event.until_us;
    }
    assert_in_range(left_out_us, 3600 * US_PER_S, 3700 * US_PER_S);
    assert_true(engine_now_us(engine) < 60 * US_PER_S);
}

static void a_command_paced_has_the_time_that_was_seen(void **state) {
    struct event event;
    enum engine_answer answer;
    sys_leap(LEAP_NS);
    (void)drain(TIME_NEVER, &answer);
    const int64_t taken_us = engine_now_us(engine);
    sys_leap(LEAP_NS);
    submit("kill C");
    assert_int_equal(next(TIME_NEVER, &event), ENGINE_EVENT);
    assert_int_equal(event.kind, EVENT_COMMAND);
    assert_int_equal(event.t_us, taken_us);
}

static void waiting_paced_ends_with_the_next_event(void **state) {
    enum engine_answer answer;
    struct event event;
    (void)drain(TIME_NEVER, &answer);
    do {
        answer = engine_next(engine, TIME_NEVER, true, &event);
    } while (answer == ENGINE_IDLE); /* waited in vain for a while */
    assert_int_equal(answer, ENGINE_EVENT);
}

int main(void) {
#define U(name) cmocka_unit_test_setup_teardown(name, open_unpaced, close_engine)
#define P(name) cmocka_unit_test_setup_teardown(name, open_paced, close_engine)
    const struct CMUnitTest tests[] = {
        U(after_stop_comes_what_was_told_and_then_the_end),
        U(with_everybody_dead_and_no_limit_it_is_idle),
        U(a_flood_of_events_is_kept_whole),
        P(a_suspended_process_leaves_its_time_out_and_says_so),
        P(a_command_paced_has_the_time_that_was_seen),
        P(waiting_paced_ends_with_the_next_event),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
