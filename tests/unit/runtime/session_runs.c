/* Tests engines, sessions and comparison clusters on the simulator.  An engine produces events.  A
 * session numbers, checks and writes them, and runs scenarios.  A comparison cluster repeats a run
 * with other settings. */
#include <signal.h>
#include <unistd.h>

#include "core/base/error.h"
#include "core/base/node.h"
#include "core/base/reader.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/checker/monitor.h"
#include "core/scenario/runner.h"
#include "core/scenario/scenario.h"
#include "core/scenario/setting.h"
#include "core/scenario/statement.h"
#include "core/describe/event_text.h"
#include "core/trace/command.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/property.h"
#include "core/trace/state.h"
#include "runtime/session/engine.h"
#include "runtime/session/history.h"
#include "runtime/session/comparison.h"
#include "runtime/session/diagnostics.h"
#include "runtime/session/run_header.h"
#include "runtime/session/session.h"
#include "runtime/threads/cluster.h"
#include "runtime/threads/sys.h"

#include "unit/test.h"

#define THREE "nodes 3\nengine sim\nseed 5\n"

static struct scenario opened, loaded;
static struct trace_header header;
static struct diagnostics diagnostics;
static struct engine engine;
static bool engine_is_open;
static struct session session;
static struct history first;
static struct comparison *second;
static struct event event;
static struct err_info error_info;

AFTER_EACH_TEST {
    if (engine_is_open)
        engine_close(&engine);
    if (second != NULL)
        comparison_close(second);
    session_close(&session);
    history_close(&first);
    engine_is_open = false;
    second = NULL;
}

static void parse(struct scenario *out, const char *text) {
    struct statement_error error;
    if (scenario_parse(text, strlen(text), "t", out, &error, 1))
        fail_msg("%s", error.message);
}

static bool set_up(const char *text) {
    struct settings none;
    settings_init(&none);
    parse(&opened, text);
    diagnostics = (struct diagnostics){};
    return run_header_build(&none, &opened, "t.ring", &header, &diagnostics);
}

TEST(a_warning_is_not_the_reason_for_a_rejection) {
    assert_false(set_up("nodes 3\nlease 1ms\n0s drift A 50000\n"));
    EXPECT_TEXT(diagnostics.lines, "t.ring:3:4: warning: [...]");
    EXPECT_TEXT(diagnostics.first_error.text, "t.ring:2:1: the lease must outlast[...]");
    assert_int_equal(diagnostics.exit_code, EXIT_USAGE);
}

/* ---- the engine ---- */

static void open_engine(enum engine_clock clock) {
    assert_true(set_up(THREE "quorum majority"));
    assert_int_equal(engine_open(&engine, &header, clock), ERR_NONE);
    engine_is_open = true;
}

static void submit(const char *text) {
    struct command command;
    assert_true(command_parse(text, 3, &command));
    engine_submit(&engine, &command, 1);
}

/* Returns the number of events up to until_us, and the engine's status after them. */
static const char *consume_until(int64_t until_us) {
    static const char *const arguments[] = { [ENGINE_TIME] = "time",
                                             [ENGINE_IDLE] = "idle",
                                             [ENGINE_END] = "end",
                                             [ENGINE_FAILED] = "failed" };
    static char text[40];
    enum engine_status status;
    int count = 0;
    for (int64_t last_us = 0;
         (status = engine_next(&engine, until_us, ENGINE_POLL, &event)) == ENGINE_EVENT; count++) {
        assert_true(event.t_us >= last_us && event.t_us <= until_us && event.seq == 0);
        last_us = event.t_us;
    }
    return text_format(text, sizeof text, "%d events, %s", count, arguments[status]);
}

TEST(a_stopped_engine_returns_its_queued_events_and_accepts_no_more_commands) {
    open_engine(CLOCK_ON_DEMAND);
    consume_until(50000);
    submit("note in time");
    engine_stop(&engine, ENGINE_CUT_SHORT);
    submit("note too late");
    EXPECT_TEXT(consume_until(TIME_NEVER), "1 events, end");
}

TEST(with_all_nodes_down_and_no_time_limit_the_engine_is_idle) {
    open_engine(CLOCK_ON_DEMAND);
    consume_until(50000);
    submit("kill A B C");
    EXPECT_TEXT(consume_until(10 * US_PER_S), "[...], time");
    EXPECT_TEXT(consume_until(TIME_NEVER), "0 events, idle");
    submit("revive A");
    assert_int_equal(engine_next(&engine, TIME_NEVER, ENGINE_POLL, &event), ENGINE_EVENT);
}

TEST(no_event_of_a_flood_is_lost) {
    open_engine(CLOCK_ON_DEMAND);
    consume_until(1000);
    for (int i = 0; i < 5000; i++)
        submit("note again");
    EXPECT_TEXT(consume_until(1000), "5000 events, time");
}

TEST(a_paced_engine_waits_for_the_next_event) {
    enum engine_status status;
    open_engine(CLOCK_PACED);
    consume_until(TIME_NEVER);
    while ((status = engine_next(&engine, TIME_NEVER, ENGINE_BLOCK, &event)) == ENGINE_IDLE)
        continue;
    assert_int_equal(status, ENGINE_EVENT);
}

/* The clock stays stopped for all later tests, because it cannot be restarted. */
TEST(without_a_terminal_time_passes_only_on_request) {
    assert_false(clock_is_manual());
    clock_set_manual();
    assert_true(clock_is_manual() && clock_now_us() == 0 && sys_now_ns() == 0);
    clock_advance(1500);
    clock_set_manual(); /* does not reset the clock */
    assert_true(clock_now_us() == 1500 && sys_now_ns() == 1500000);
}

TEST(a_paced_engine_leaves_out_a_suspension_and_traces_it) {
    open_engine(CLOCK_PACED);
    consume_until(TIME_NEVER);
    clock_advance(3600 * US_PER_S);
    assert_int_equal(engine_next(&engine, TIME_NEVER, ENGINE_POLL, &event), ENGINE_EVENT);
    assert_true(event.kind == EVENT_CLOCK && event.skipped_us == 3600 * US_PER_S);
    EXPECT_TEXT(consume_until(TIME_NEVER), "0 events, idle");
    assert_int_equal(engine_now_us(&engine), 0);
}

TEST(a_command_to_a_paced_engine_has_the_time_that_was_last_seen) {
    open_engine(CLOCK_PACED);
    clock_advance(100 * US_PER_MS);
    consume_until(TIME_NEVER);
    const int64_t seen_us = engine_now_us(&engine);
    clock_advance(100 * US_PER_MS);
    submit("kill C");
    assert_int_equal(engine_next(&engine, TIME_NEVER, ENGINE_POLL, &event), ENGINE_EVENT);
    assert_true(event.kind == EVENT_COMMAND && event.t_us == seen_us);
}

/* ---- a session ---- */

static void open_session(const char *text, struct session_options options) {
    session_close(&session);
    assert_true(set_up(text));
    options.header = &header;
    options.scenario = &opened;
    assert_int_equal(session_open(&session, &options), ERR_NONE);
}

static void open_run(const char *text) {
    open_session(text, (struct session_options){});
}

TEST(events_are_numbered_without_gaps_and_a_violation_follows_its_cause) {
    struct event last = {};
    open_run(THREE "quorum none\n0s expect leader within 2s\n+0s isolate leader\n"
                   "+0s expect violation single-leader within 10s\n");
    for (; session_next(&session, ENGINE_BLOCK, &event) == ENGINE_EVENT; last = event) {
        assert_true(event.seq == last.seq + 1 && event.t_us >= last.t_us);
        if (event.kind == EVENT_VIOLATION)
            assert_true(event.cause_seq == last.seq && event.t_us == last.t_us);
    }
    assert_int_equal(session.monitor.verdict.events, last.seq);
    assert_int_equal(session.monitor.verdict.expectations_met, 2);
}

/* Two nodes start, and then nothing happens for a minute. */
static void without_a_leader(const char *line, struct text *out) {
    struct monitor *monitor = &session.monitor;
    open_run("nodes 2\nengine sim\n");
    monitor->header.engine = consume(&line, "threads") ? ENGINE_THREADS : ENGINE_SIM;
    monitor->strict_liveness = consume(&line, "required");
    for (uint8_t node = 0; node < 2; node++)
        monitor_handle_event(monitor, &(struct event){ .kind = EVENT_START, .node = node });
    monitor_check_deadlines(monitor, 60 * US_PER_S);
    assert_true(monitor->state.violation_counts[PROPERTY_RECOVERY] +
                    monitor->state.violation_counts[PROPERTY_FIRST_ELECTION] >
                0);
    session_close(&session);
    text_appendf(out, "exit %d%s", monitor->verdict.exit,
                 monitor->verdict.violations ? ", counted" : "");
}

TEST(on_threads_liveness_is_reported_but_does_not_fail_the_run) {
    SCRIPT(without_a_leader, "sim                       => exit 1, counted\n"
                             "threads                   => exit 0\n"
                             "threads required => exit 1, counted\n");
}

static void write_fails_with(FILE *trace, enum err err, int exit) {
    enum engine_status status;
    open_run(THREE "0s expect leader A within 1s\n");
    session_write_trace(&session, trace);
    while ((status = session_next(&session, ENGINE_BLOCK, &event)) == ENGINE_EVENT)
        continue;
    assert_int_equal(status, ENGINE_FAILED);
    assert_int_equal(session.err, err);
    assert_int_equal(session.monitor.verdict.exit, exit);
    (void)fclose(trace);
}

TEST(a_full_disk_ends_the_run_with_a_system_error) {
    if (access("/dev/full", W_OK) != 0)
        skip();
    write_fails_with(fopen("/dev/full", "w"), ERR_WRITE, EXIT_ENVIRONMENT);
    EXPECT_TEXT(session.info.text, "cannot write the trace: [...]");
}

TEST(a_closed_pipe_makes_the_run_inconclusive) {
    int fds[2];
    signal(SIGPIPE, SIG_IGN);
    assert_int_equal(pipe(fds), 0);
    close(fds[0]);
    write_fails_with(fdopen(fds[1], "w"), ERR_PIPE_CLOSED, EXIT_INCONCLUSIVE);
}

TEST(a_run_that_is_ended_early_has_all_its_events_and_a_verdict_in_its_trace) {
    char *trace = NULL;
    size_t length, lines = 0;
    open_run(THREE "+100s note y\n");
    FILE *file = open_memstream(&trace, &length);
    session_write_trace(&session, file);
    for (int i = 0; i < 20; i++)
        assert_int_equal(session_next(&session, ENGINE_BLOCK, &event), ENGINE_EVENT);
    session_end_by_signal(&session, SIGTERM);
    for (int twice = 0; twice < 2; twice++)
        assert_int_equal(session_close(&session), ERR_NONE);
    assert_int_equal(fclose(file), 0);
    for (size_t i = 0; i < length; i++)
        lines += trace[i] == '\n';
    assert_int_equal(lines, session.monitor.verdict.events + 2);
    EXPECT_TEXT(trace, "[...]\n{\"type\":\"verdict\",\"exit\":143,[...]");
    free(trace);
}

static uint64_t streamed_events;

static void count_streamed(struct event_sink *sink, const struct event *streamed) {
    assert_int_equal(session.monitor.state.now_us, streamed->t_us);
    streamed_events++;
}

/* Submits the command at 1 s and stops at the first violation, as `test` does.  The caller frees
 * the returned trace. */
static char *trace_of(const char *setup, const struct command *command, bool streams) {
    char *trace = NULL;
    size_t length;
    open_session(setup, (struct session_options){ .min_duration_us = 4 * US_PER_S });
    FILE *file = open_memstream(&trace, &length);
    session_write_trace(&session, file);
    session.until_us = US_PER_S;
    streamed_events = 0;

    while (!session.ended) {
        if (session.now_us >= session.until_us) {
            engine_submit(&session.engine, command, 1);
            session.until_us = TIME_NEVER;
        }
        if (session.monitor.verdict.violations > 0)
            session_end(&session);
        if (!streams || !session_stream_step(&session, &(struct event_sink){ count_streamed }))
            session_next(&session, ENGINE_BLOCK, &event);
    }

    assert_int_equal(session_close(&session), ERR_NONE);
    assert_int_equal(fclose(file), 0);
    return trace;
}

static void expect_same_trace(const char *setup, enum command_kind kind, int exit) {
    const struct command command = { .kind = kind, .nodes = set_of(0) };
    char *queued = trace_of(setup, &command, false);
    char *streamed = trace_of(setup, &command, true);
    assert_true(text_equal(queued, streamed));
    assert_int_equal(session.monitor.verdict.exit, exit);
    free(queued);
    free(streamed);
}

TEST(streaming_gives_the_same_trace_as_queuing) {
    expect_same_trace(THREE "quorum none\n", COMMAND_ISOLATE, EXIT_VIOLATED);
    expect_same_trace(THREE "max-downtime 100ms\n", COMMAND_KILL, EXIT_VIOLATED);
    expect_same_trace(THREE, COMMAND_KILL, EXIT_PASS);
    assert_true(streamed_events > session.monitor.verdict.events / 2);
}

TEST(a_run_with_a_scenario_is_not_streamed) {
    expect_same_trace(THREE "2s revive A\n", COMMAND_KILL, EXIT_PASS);
    assert_int_equal(streamed_events, 0);
}

/* ---- as in the dashboard ---- */

static void open_interactive(const char *text) {
    open_session(text, (struct session_options){ .clock = CLOCK_PACED, .interactive = true });
}

static void run_scenario(const char *text) {
    parse(&loaded, text);
    if (!session_set_scenario(&session, &loaded, &error_info))
        fail_msg("%s", error_info.text);
}

/* Advances time frame by frame, or types an expectation at the prompt. */
static void interact(const char *line, struct text *out) {
    struct statement statement;
    struct statement_error error;
    int64_t us;
    if (!consume_duration(&line, &us)) {
        assert_true(statement_parse(line, strlen(line), 3, &statement, &error));
        if (!session_start_expectation(&session, &statement, &error_info))
            text_append(out, error_info.text);
        return;
    }
    for (; us > 0; us -= 10 * US_PER_MS) {
        clock_advance(10 * US_PER_MS);
        while (session_next(&session, ENGINE_POLL, &event) == ENGINE_EVENT) {
            if (event.kind != EVENT_COMMAND && event.kind != EVENT_EXPECT)
                continue;
            text_append(out, out->length > 0 ? "; " : "");
            if (event.kind == EVENT_COMMAND)
                text_appendf(out, "%s ", short_duration(event.t_us).data);
            event_describe(&event, &(struct cluster_config){}, out);
        }
    }
}

TEST(a_scenario_runs_on_the_current_cluster_from_now_on_without_its_settings) {
    open_interactive(THREE);
    SCRIPT(interact, "1s");
    run_scenario("nodes 9\nquorum none\nhop 1s\n"
                 "100ms kill leader\n+0s expect leader in others within 20P\n1s revive all\n");
    SCRIPT(interact,
           "2s => 1100ms kill A; expect leader in others within 20P: met; 2s revive A B C");
}

TEST(a_scenario_that_does_not_match_the_cluster_is_rejected_and_the_old_one_continues) {
    open_interactive("nodes 2\nengine sim\nseed 5\n0s note one\n+1s note two\n");
    parse(&loaded, "+0s kill A\n+0s  kill E\n");
    assert_false(session_set_scenario(&session, &loaded, &error_info));
    EXPECT_TEXT(error_info.text, "t:2:11: there is no node `E`: the nodes are A to B");
    parse(&loaded, "\n+0s partition minority | majority\n");
    assert_false(session_set_scenario(&session, &loaded, &error_info));
    EXPECT_TEXT(error_info.text,
                "t:2:5: `minority` is [...] in a ring of 2 nodes; try `old-leader`");
    SCRIPT(interact, "2s => 0s note one; 1s note two");
}

TEST(a_violation_that_the_running_scenario_expects_does_not_count) {
    open_interactive(THREE "quorum none\n");
    SCRIPT(interact, "1s");
    run_scenario(
        "+0s isolate leader\nwait violation single-leader\n+0s heal\n+0s expect agreement within "
        "20P\n");
    SCRIPT(interact, "5s => 1s isolate A; [...] heal; expect agreement within 20P: met");
    assert_true(session.monitor.state.violation_counts[PROPERTY_SINGLE_LEADER] > 0);
    assert_true(session.monitor.verdict.violations == 0 && session.monitor.verdict.exit == 0);
}

TEST(expectations_from_the_prompt_are_checked_while_the_scenario_continues) {
    open_interactive(THREE "1s kill A\n+0s expect leader B within 10s\n");
    SCRIPT(interact,
           "500ms\n"
           "expect leader C within 600ms\n"
           "expect role leader down within 10s\n"
           "expect role A down within 10s\n"
           "expect violation single-leader within 100ms\n"
           "400ms => expect violation single-leader within 100ms (A leads in term 1): not met\n"
           "150ms => 1s kill A; expect role A down within 10s: met\n"
           "100ms => expect leader C within 600ms (nobody leads): not met\n"
           "4s    => expect leader B within 10s: met\n");
    assert_int_equal(session.monitor.verdict.expectations_failed, 2);
    /* One expectation is still pending. */
    for (int i = 1; i < SESSION_EXPECTS_MAX; i++)
        SCRIPT(interact, "expect term A >= 9 within 9s");
    SCRIPT(interact, "expect term A >= 9 within 9s => too many expectations are pending[...]");
}

TEST(time_passes_in_a_lesson_even_if_all_nodes_are_down) {
    open_interactive(THREE "0s kill all\nsay All are dead.\n+1s revive all\n");
    SCRIPT(interact, "10s => 0s kill A B C");
    assert_true(runner_handle_key(&session.runner, "Enter"));
    SCRIPT(interact, "980ms\n"
                     "40ms => [...] revive A B C\n");
}

/* ---- a comparison cluster ---- */

#define FIVE "nodes 5\nquorum majority\nseed 7\nengine sim\nhop 10ms\n"
#define FAULTS                                                                                     \
    "1s partition minority | majority\n3s heal\n+0s loss 5%\n+200ms kill leader\n+1s revive all\n"

static void record_first(const char *text) {
    open_session(text, (struct session_options){ .min_duration_us = 6 * US_PER_S });
    history_close(&first);
    history_open(&first, &header);
    while (session_next(&session, ENGINE_BLOCK, &event) == ENGINE_EVENT)
        history_add(&first, &event);
}

/* Runs a comparison cluster with these settings to the end of the first run, frame by frame. */
static void follow_with(const char *settings, struct text *out) {
    struct settings over;
    struct statement_error error;
    assert_true(settings_parse(&over, settings, &error));
    if (second != NULL)
        comparison_close(second);
    second = comparison_open(&header, &over, &error_info);
    bool follows = second != NULL;
    for (int64_t t_us = 0; follows && t_us <= 6 * US_PER_S;) {
        follows = comparison_follow(second, &first, t_us, &error_info);
        if (second->caught_up)
            t_us += 60 * US_PER_MS;
    }
    text_append(out, follows ? "follows" : error_info.text);
}

TEST(a_comparison_cluster_with_the_same_settings_has_the_same_events_and_memory_limit) {
    struct event other;
    record_first(FIVE FAULTS);
    first.bytes_max = 12345678;
    SCRIPT(follow_with, "quorum majority => follows");
    assert_int_equal(second->history.bytes_max, first.bytes_max);
    assert_true(first.count > 100 && second->history.count == first.count);
    for (size_t i = 0; i < first.count; i++) {
        assert_memory_equal(history_get(&first, i, &event),
                            history_get(&second->history, i, &other), sizeof event);
    }
}

TEST(a_comparison_cluster_derives_its_own_timers_and_rejects_invalid_settings) {
    record_first(FIVE FAULTS);
    SCRIPT(follow_with,
           "nodes 7               => follows\n"
           "hop 40ms              => follows\n"
           "lease 4s              => follows\n"
           "heartbeat 2s          => follows\n"
           "quorum active         => follows\n"
           "quorum none, nodes 10 => follows\n"
           "nodes=3               => the comparison cluster must include the nodes A to E, because "
           "[...]\n"
           "engine=threads        => the comparison cluster is always simulated\n"
           "lease=1ms             => the lease must outlast [...]: lease 1ms, [...]\n");
}

TEST(a_comparison_cluster_cannot_follow_a_run_whose_beginning_is_forgotten) {
    record_first(FIVE FAULTS);
    first.bytes_max = 1;
    while (first.first_retained == 0)
        history_add(&first, &event);
    SCRIPT(follow_with,
           "quorum none => the start of the run is no longer in memory (--set memory)");
}
