/* Goal: a session numbers, judges, writes and plays, and its verdict says what came of it.
 * Method: on the simulator. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "run.h"

static struct session session;
static struct scenario *scenario;
static struct event event;

static struct trace_header open_scenario(const char *text, FILE *trace) {
    struct settings settings;
    settings_init(&settings);
    struct trace_header header;
    struct scenario_error error;
    scenario = malloc(sizeof *scenario);
    assert_int_equal(scenario_parse(text, strlen(text), "t", scenario, &error, 1), 0);
    assert_true(setup_header(&settings, scenario, "t.ring", &header, &(struct complaints){ 0 }));
    const struct session_options opening = { .header = &header, .scenario = scenario };
    assert_int_equal(session_open(&session, &opening), ERR_NONE);
    if (trace != NULL) session_write(&session, trace);
    return header;
}

static int close_session(void **state) {
    session_close(&session);
    free(scenario);
    scenario = NULL;
    return 0;
}

static enum engine_answer play_out(void) {
    enum engine_answer answer;
    while ((answer = session_next(&session, true, &event)) == ENGINE_EVENT) {
    }
    return answer;
}

/* ---- numbers and own events ------------------------------------------------------- */

static void numbers_have_no_gaps_and_own_events_follow_their_cause(void **state) {
    uint64_t seq = 0;
    int64_t t_us = 0;
    int expects = 0, violations = 0;
    open_scenario("nodes 3\nengine sim\nseed 5\nquorum none\n0s expect leader within 2s\n"
                  "+0s isolate leader\n+0s expect violation S2 within 10s\n",
                  NULL);
    while (session_next(&session, true, &event) == ENGINE_EVENT) {
        assert_int_equal(event.seq, seq + 1);
        assert_true(event.t_us >= t_us);
        if (event.kind == EVENT_VIOLATION) {
            assert_int_equal(event.line, seq); /* the event just before */
            assert_int_equal(event.t_us, t_us);
            violations++;
        }
        expects += event.kind == EVENT_EXPECT;
        seq = event.seq;
        t_us = event.t_us;
    }
    assert_int_equal(expects, 2);
    assert_true(violations > 0);
    assert_int_equal(session.monitor.verdict.events, seq);
    assert_int_equal(session.monitor.verdict.expectations_met, 2);
}

/* ---- liveness: real time is nobody's promise -------------------------------------------- */

/* Two nodes start, and then nothing happens for a minute. */
static void play_leaderless(enum engine_kind kind, bool strict) {
    open_scenario("nodes 2\nengine sim\n", NULL);
    session.monitor.header.engine = kind;
    session.monitor.strict_liveness = strict;
    for (uint8_t i = 0; i < 2; i++)
        monitor_event(&session.monitor, &(struct event){ .kind = EVENT_START, .node = i });
    monitor_time(&session.monitor, 60 * US_PER_S);
    const uint64_t *broken = session.monitor.state.broken;
    assert_true(broken[PROPERTY_L1] + broken[PROPERTY_L2] > 0);
    close_session(NULL);
}

static void liveness_is_only_reported_on_threads(void **state) {
    play_leaderless(ENGINE_SIM, false);
    assert_int_equal(session.monitor.verdict.exit, EXIT_VIOLATED);
    play_leaderless(ENGINE_THREADS, false);
    assert_int_equal(session.monitor.verdict.exit, EXIT_HOLDS);
    assert_int_equal(session.monitor.verdict.violations, 0);
    play_leaderless(ENGINE_THREADS, true);
    assert_int_equal(session.monitor.verdict.exit, EXIT_VIOLATED);
}

/* ---- the trace ----------------------------------------------------------------------------- */

static void a_full_disk_ends_the_run_with_the_environments_code(void **state) {
    FILE *trace = fopen("/dev/full", "w");
    if (trace == NULL) skip();
    open_scenario("nodes 3\nengine sim\nseed 5\n0s expect leader A within 1s\n", trace);
    assert_int_equal(play_out(), ENGINE_FAILED);
    assert_int_equal(session.err, ERR_WRITE);
    assert_int_equal(session.monitor.verdict.exit, EXIT_ENVIRONMENT);
    assert_non_null(strstr(session.info.text, "cannot write the trace: "));
}

static void a_reader_that_went_away_ends_the_run_quietly(void **state) {
    int fds[2];
    signal(SIGPIPE, SIG_IGN);
    assert_int_equal(pipe(fds), 0);
    close(fds[0]);
    FILE *trace = fdopen(fds[1], "w");
    open_scenario("nodes 3\nengine sim\nseed 5\n0s expect leader A within 1s\n", trace);
    assert_int_equal(play_out(), ENGINE_FAILED);
    assert_int_equal(session.err, ERR_PIPE_CLOSED);
    assert_int_equal(session.monitor.verdict.exit, EXIT_HOLDS);
}

static void a_run_that_is_closed_early_is_written_to_its_end(void **state) {
    char *bytes = NULL;
    size_t length;
    uint64_t lines = 0;
    FILE *trace = open_memstream(&bytes, &length);
    open_scenario("nodes 3\nengine sim\nseed 5\n+100s note y\n", trace);
    for (int i = 0; i < 20; i++) {
        assert_int_equal(session_next(&session, true, &event), ENGINE_EVENT);
    }
    session_end(&session, SIGTERM);
    assert_int_equal(session_close(&session), ERR_NONE);
    assert_int_equal(session_close(&session), ERR_NONE); /* again: nothing more */
    for (size_t i = 0; i < length; i++) lines += bytes[i] == '\n';
    assert_int_equal(lines, session.monitor.verdict.events + 2);
    assert_non_null(strstr(bytes, "\n{\"type\":\"verdict\",\"exit\":143,"));
    free(bytes);
}

/* Somebody with one line is told what refuses it, not what is only warned of before. */
static void a_warning_is_no_reason_why_not(void **state) {
    static struct complaints wrong;
    struct settings settings;
    struct trace_header header;
    struct scenario_error error;
    const char text[] = "nodes 3\nlease 1ms\n0s drift A 50000\n";
    settings_init(&settings);
    scenario = malloc(sizeof *scenario);
    assert_int_equal(scenario_parse(text, strlen(text), "t", scenario, &error, 1), 0);
    assert_false(setup_header(&settings, scenario, "t.ring", &header, &wrong));
    assert_true(text_starts(wrong.lines, "t.ring:3:4: warning: "));
    assert_int_equal(wrong.exit, EXIT_USAGE);
    assert_true(text_starts(wrong.first.text, "t.ring:2:1: L > H + R does not hold"));
}

int main(void) {
#define CASE(name) cmocka_unit_test_teardown(name, close_session)
    const struct CMUnitTest tests[] = {
        CASE(numbers_have_no_gaps_and_own_events_follow_their_cause),
        CASE(liveness_is_only_reported_on_threads),
        CASE(a_full_disk_ends_the_run_with_the_environments_code),
        CASE(a_reader_that_went_away_ends_the_run_quietly),
        CASE(a_run_that_is_closed_early_is_written_to_its_end),
        CASE(a_warning_is_no_reason_why_not),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
