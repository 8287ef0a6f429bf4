/* real time: it runs on threads. */
/* threads: it runs under ThreadSanitizer, too. */
/* Tests that cluster time can pause, step and change speed, and that it excludes suspensions.  The
 * pacer is tested alone first, and then with a cluster on threads. */
#include <time.h>

#include "core/base/rng.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/election/quorum.h"
#include "core/election/timers.h"
#include "core/trace/event.h"
#include "runtime/threads/cluster.h"
#include "runtime/threads/cluster_clock.h"
#include "runtime/threads/sys.h"

#include "unit/threads_fixture.h"

#define HOUR_NS (3600 * NS_PER_S)
#define ORIGIN_NS NS_PER_S

static struct cluster_clock pacer;

/* Takes a real time and an action.  Prints the cluster time, or the real time to wait. */
static void pace(const char *line, struct text *out) {
    int64_t real_us, us = TIME_NEVER;
    assert_true(consume_duration(&line, &real_us));
    const int64_t real_ns = ORIGIN_NS + real_us * 1000;
    if (consume(&line, "wait for") && consume_duration(&line, &us)) {
        const int64_t wait_ns = cluster_clock_wait_ns(&pacer, us, real_ns);
        text_append(out, wait_ns == -1 ? "for ever" : short_duration(wait_ns / 1000).data);
        return;
    }
    if (consume(&line, "init"))
        cluster_clock_init(&pacer, real_ns);
    if (consume(&line, "pause"))
        cluster_clock_pause(&pacer, true, real_ns);
    if (consume(&line, "run"))
        cluster_clock_pause(&pacer, false, real_ns);
    if (consume(&line, "step") && consume_duration(&line, &us))
        cluster_clock_run_for(&pacer, us, real_ns);
    if (consume(&line, "permille")) {
        const uint32_t speed = (uint32_t)consume_number(&line);
        const bool changes = consume(&line, "from") && consume_duration(&line, &us);
        cluster_clock_set_speed(&pacer, speed, us, changes ? (uint32_t)consume_number(&line) : 0,
                                real_ns);
    }
    text_append(out, short_duration(cluster_clock_read(&pacer, real_ns)).data);
    if (pacer.skipped_ns > 0)
        text_appendf(out, ", %s left out", short_duration(pacer.skipped_ns / 1000).data);
}

TEST(the_clock_starts_paused_and_paused_time_does_not_count) {
    SCRIPT(pace, "0 init                 => 0s\n"
                 "5ms run                => 0s\n"
                 "15ms pause             => 10ms\n"
                 "3600s                  => 10ms\n"
                 "3600s wait for 10001us => for ever\n"
                 "3600s run              => 10ms\n"
                 "3600001ms              => 11ms\n");
}

TEST(a_speed_counts_from_now_on_and_has_limits) {
    SCRIPT(pace, "0 init run               => 0s\n"
                 "10ms permille 10000      => 10ms\n"
                 "20ms permille 100        => 110ms\n"
                 "30ms permille 1          => 111ms\n"
                 "280ms permille 999999999 => 112ms\n"
                 "281ms                    => 122ms\n");
}

TEST(a_scheduled_change_of_speed_comes_on_time_however_late_the_clock_is_read) {
    SCRIPT(pace, "0 init run permille 1000 from 10ms 100 => 0s\n"
                 "0 wait for 10ms                        => 10ms\n"
                 "0 wait for 11ms                        => 20ms\n"
                 "200ms                                  => 29ms\n"
                 "200ms wait for 30ms                    => 10ms\n"
                 "200ms permille 1000 from 29ms 2000     => 29ms\n"
                 "201ms permille 1000 from 32ms 100      => 31ms\n"
                 "201ms permille 1000                    => 31ms\n"
                 "211ms                                  => 41ms\n");
}

TEST(steps_of_a_paused_clock_are_exact_and_add_up) {
    SCRIPT(pace, "0 init run          => 0s\n"
                 "1ms step 500us      => 1ms\n"
                 "3ms pause           => 3ms\n"
                 "4ms step 1500us     => 3ms\n"
                 "5ms                 => 4ms\n"
                 "5ms wait for 4500us => 500us\n"
                 "5ms wait for 4501us => for ever\n"
                 "5ms step 1ms        => 4ms\n"
                 "100ms               => 5500us\n"
                 "200ms               => 5500us\n");
    assert_true(pacer.paused);
}

TEST(more_than_250_ms_without_a_reading_are_left_out) {
    SCRIPT(pace, "0 init run => 0s\n"
                 "250ms      => 250ms\n"
                 "3600250ms  => 250ms, 3600s left out\n"
                 "3600251ms  => 251ms, 3600s left out\n");
}

TEST(a_wait_is_never_too_short_and_no_longer_than_needed) {
    struct rng rng;
    rng_init(&rng, 3);
    SCRIPT(pace, "0 init run => 0s");
    int64_t real_ns = ORIGIN_NS, last_us = 0;
    for (int round = 0; round < 20000; round++, real_ns += rng_below(&rng, 20000000)) {
        const int64_t now_us = cluster_clock_read(&pacer, real_ns);
        assert_true(now_us >= last_us);
        last_us = now_us;
        if (round % 10 == 0) {
            cluster_clock_set_speed(&pacer, 30 + rng_below(&rng, 9971),
                                    now_us + rng_below(&rng, 100000), 30 + rng_below(&rng, 9971),
                                    real_ns);
        }
        const int64_t expected_us = now_us + rng_below(&rng, 5000);
        const int64_t wait_ns = cluster_clock_wait_ns(&pacer, expected_us, real_ns);
        struct cluster_clock early = pacer, on_time = pacer;
        assert_true(wait_ns >= 0 && cluster_clock_read(&on_time, real_ns + wait_ns) >= expected_us);
        assert_true(wait_ns <= 1 ||
                    cluster_clock_read(&early, real_ns + wait_ns - 1) < expected_us);
    }
}

TEST(distant_times_and_long_runs_do_not_overflow) {
    SCRIPT(pace, "0 init run => 0s");
    assert_int_equal(cluster_clock_wait_ns(&pacer, TIME_NEVER, ORIGIN_NS), -1);
    assert_int_equal(cluster_clock_wait_ns(&pacer, TIME_DISTANT_PAST, ORIGIN_NS), 0);
    assert_true(cluster_clock_wait_ns(&pacer, TIME_NEVER - 1, ORIGIN_NS) >= HOUR_NS);
    SCRIPT(pace, "0 permille 10000 => 0s");
    for (int i = 1; i < 100000; i++)
        (void)cluster_clock_read(&pacer, ORIGIN_NS + i * 200 * NS_PER_MS);
    SCRIPT(pace, "20000s => 200000s");
    assert_true(cluster_clock_wait_ns(&pacer, TIME_NEVER - 1, pacer.last_read_ns) > 0);
}

/* ---- on threads ---- */

AFTER_EACH_TEST {
    finish();
}

/* The lease is long, so that a busy machine causes no election. */
static void start_and_agree(void) {
    const struct timers timers = { .heartbeat_us = 300 * US_PER_MS, .lease_us = 5 * US_PER_S };
    start_with(header_of(3, QUORUM_ACTIVE, timers));
    RUN_UNTIL(all_agree());
    memset(counts[EVENT_LEASE], 0, sizeof counts[EVENT_LEASE]);
    TOTAL(EVENT_PRE_VOTE) = 0;
}

static void assert_no_election(void) {
    const uint8_t old = leader();
    for (int i = 0; i < 2; i++)
        wait_for("[...] lease");
    assert_int_equal(counts[EVENT_LEASE][old], TOTAL(EVENT_LEASE));
    assert_int_equal(TOTAL(EVENT_PRE_VOTE), 0);
}

TEST(the_nodes_do_not_notice_a_pause_of_an_hour) {
    start_and_agree();
    cluster_pause(cluster, true);
    const int64_t paused_us = cluster_now_us(cluster);
    clock_advance(HOUR_NS / 1000);
    sleep_ms(50);
    assert_int_equal(cluster_now_us(cluster), paused_us);
    cluster_pause(cluster, false);
    assert_no_election();
    assert_true(skipped_us < HOUR_NS / 1000);
}

TEST(a_suspension_of_an_hour_is_left_out_and_traced_and_causes_no_election) {
    start_and_agree();
    const int64_t before_us = cluster_now_us(cluster);
    clock_advance(HOUR_NS / 1000);
    RUN_UNTIL(skipped_us >= HOUR_NS / 1000);
    assert_true(event.t_us < before_us + 60 * US_PER_S);
    assert_no_election();
}

TEST(a_paused_cluster_steps_exactly) {
    start_and_agree();
    cluster_pause(cluster, true);
    const int64_t until_us = cluster_now_us(cluster) + 700 * US_PER_MS + 1;
    cluster_run_for(cluster, 700 * US_PER_MS);
    cluster_run_for(cluster, 1);
    run_to(until_us);
    sleep_ms(20);
    assert_int_equal(cluster_now_us(cluster), until_us);
}

TEST(commands_work_during_a_pause) {
    start_and_agree();
    cluster_pause(cluster, true);
    const int64_t paused_us = cluster_now_us(cluster);
    FOR_EACH (command, "partition A | B C", "pause B", "kill B", "revive B", "drift C 0.05%")
        submit(command);
    FOR_EACH (expected, "partition A | B C", "B stop", "B start again", "drift C 0.05%")
        wait_for(expected);
    assert_int_equal(event.t_us, paused_us);
}

TEST(ten_times_the_speed_is_never_faster_than_that) {
    start_and_agree();
    const int64_t from_ns = sys_now_ns(), from_us = cluster_now_us(cluster);
    cluster_set_speed(cluster, 10000, TIME_NEVER, 0);
    run_for(US_PER_S);
    const int64_t cluster_us = cluster_now_us(cluster) - from_us;
    assert_uint_in_range(cluster_us, US_PER_S, (sys_now_ns() - from_ns) / 100 + 10);
}

/* A spinning thread uses a whole core.  These threads must use far less than half of one. */
static void assert_no_thread_spins(void) {
    const int64_t from_ns = sys_now_ns();
    const clock_t cpu = clock();
    sleep_ms(120);
    assert_true((clock() - cpu) * (NS_PER_S / CLOCKS_PER_SEC) < (sys_now_ns() - from_ns) / 2);
}

TEST(no_thread_spins_at_rest_paused_down_delayed_or_with_the_clock_stopped) {
    start_and_agree();
    FOR_EACH (command, "note at rest", "pause A", "kill B", "delay 10s") {
        submit(command);
        assert_no_thread_spins();
    }
    cluster_pause(cluster, true);
    assert_no_thread_spins();
    submit("revive B");
    assert_no_thread_spins();
}
