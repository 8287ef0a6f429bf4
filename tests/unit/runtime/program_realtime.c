/* real time: it runs on threads. */
/* threads: it runs under ThreadSanitizer, too. */
/* Tests programs in real time, with real processes and pipes.  In most tests, node A behaves
 * differently from the others. */
#include <stdatomic.h>
#include <sys/resource.h>
#include <unistd.h>

#include "core/base/error.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/election/reasons.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "runtime/program/host.h"
#include "runtime/program/realtime.h"
#include "runtime/program/response.h"
#include "runtime/threads/cluster.h"
#include "runtime/threads/sys.h"

#include "unit/program_fixture.h"
#include "unit/threads_fixture.h"

static const char functions[] =
    SHELL "is() { has '\"node_id\":\"'$1; }\n"
          "ready() { send ringleader init_ok; }\n"
          "listen() { while read -r line; do :; done; }\n"
          "wake_me() { send ringleader state '\"wake_in_ms\":20'; }\n"
          "tick() { while :; do send B tick; sleep 0.01; done; }\n"
          "flood() { yes \"$(send $1 flood)\"; }\n"
          "ping_pong() {\n" /* between B and C */
          "  is B && send C ball\n"
          "  while read -r line; do\n"
          "    has '\"src\":\"B' && send B ball; has '\"src\":\"C' && send C ball\n"
          "  done\n"
          "}\n"
          "read -r line\n"; /* init */

/* Starts the nodes.  `a` and `others` are the shell code that runs after `init` has been read. */
static void start_nodes(uint8_t nodes, const char *a, const char *others) {
    static char script[2000];
    static struct trace_header header;
    snprintf(script, sizeof script, "%sif is A; then %s\nelse %s\nfi", functions, a, others);
    header = header_of_programs(nodes, US_PER_MS, 1);
    watch(&header);
    if (realtime_open(&header, script, the_launcher(), &cluster, &info))
        fail_msg("%s", info.text);
}

static void start_a(const char *a) {
    start_nodes(3, a, "ready; listen");
}

AFTER_EACH_TEST {
    close_cluster();
    close_launcher();
}

/* Returns a snapshot of the nodes and links, taken under the lock. */
static const struct host *host(void) {
    static struct host copy;
    assert_true(cluster_begin_step(cluster));
    memcpy(copy.node, ((struct host *)cluster->network)->node, sizeof copy.node);
    memcpy(copy.queued_bytes, ((struct host *)cluster->network)->queued_bytes,
           sizeof copy.queued_bytes);
    cluster_end_step(cluster);
    return &copy;
}

static void a_fails_with(const char *message) {
    wait_for("A error [...]");
    EXPECT_TEXT(event.detail, message);
}

static void assert_rejected_with(const char *message) {
    enum engine_status status;
    while ((status = cluster_next_event(cluster, TIME_NEVER, &event)) != ENGINE_END) {
        if (status == ENGINE_EVENT)
            assert_int_not_equal(event.kind, EVENT_ERROR);
        else
            (void)cluster_wait(cluster, TIME_NEVER);
    }

    assert_int_equal(cluster->network->err, ERR_START_FAILED);
    EXPECT_TEXT(cluster->network->info.text, message);
    cluster->network->err = ERR_NONE;
}

/* ---- starting and ending ---- */

TEST(messages_sent_before_all_are_ready_count_at_time_0_after_the_starts) {
    start_nodes(3, "send B early; ready; send C late; listen", "sleep 0.3; ready; listen");
    FOR_EACH (expected, "A start", "B start", "C start", "A send early")
        EXPECT_TEXT(next_event(), expected);
    assert_int_equal(event.t_us, 0);
    wait_for("B deliver early");
    assert_true(event.t_us >= US_PER_MS);
}

TEST(a_command_submitted_before_all_are_ready_is_executed_at_time_0) {
    start_a("sleep 0.2; ready; listen");
    submit("kill B");
    wait_for("C start");
    wait_for("kill B");
    assert_int_equal(event.t_us, 0);
    wait_for("B stop");
}

TEST(a_killed_node_returns_with_what_it_has_stored) {
    start_a("ready\n"
            "has '\"stored\":null' && send ringleader store '\"value\":[7,\"A\"]'\n"
            "has '\"stored\":[7,\"A\"],\"life\":2' && send B again\n"
            "listen");
    wait_for("A store [7,\"A\"]");
    submit("kill A");
    wait_for("A stop");
    assert_int_equal(host()->node[A].process.pid, 0);
    submit("revive A");
    wait_for("A start again");
    wait_for("A send again");
    assert_int_equal(TOTAL(EVENT_ERROR), 0);
}

TEST(an_exit_is_reported_with_its_last_line_even_if_children_hold_its_stdout) {
    start_a("ready; send B hello; sleep 1000 & setsid sleep 1000 & echo 'no luck' >&2; exit 3");
    a_fails_with("A exited unexpectedly with status 3; its last output: no luck");
    assert_true(event.has_ended);
    wait_for("A stop");
    struct text last = text_local(100), path = text_local(300);
    cluster->network->kind->last_stderr(cluster->network, A, &last, &path);
    EXPECT_TEXT(last.data, "no luck");
    assert_int_equal(access(path.data, R_OK), 0);
    submit("revive A");
    wait_for("A start again");
    a_fails_with("A exited unexpectedly with status 3; its last output: no luck");
}

TEST(a_program_that_ends_right_after_init_ok_has_not_started) {
    start_a("ready; echo 'no luck' >&2; exit 3");
    assert_rejected_with(
        "the program failed to start: it exited with status 3; its last output: no luck");
}

static atomic_int hints;

static void count_hint(void) {
    hints++;
}

TEST(a_node_that_does_not_flush_gets_a_hint) {
    start_a("cat > /dev/null; ready");
    launcher.on_slow_init = count_hint;
    assert_rejected_with("the program did not respond to \"init\" with \"init_ok\"");
    EXPECT_TEXT(cluster->network->info.details, "\n[...]flush stdout[...]\n[...]--works[...]");
    assert_int_equal(hints, 1);
}

TEST(init_must_be_answered_after_a_restart_too) {
    start_a("has '\"life\":2' && cat > /dev/null; ready; listen");
    wait_for("C start");
    submit("kill A");
    submit("revive A");
    a_fails_with("A did not respond to \"init\" with \"init_ok\" within 10 s");
    wait_for("A stop");
}

TEST(a_node_revived_during_a_pause_is_not_blamed_for_the_pause) {
    start_a("ready; listen");
    wait_for("C start");
    cluster_pause(cluster, true);
    submit("kill A");
    submit("revive A");
    sleep_ms(RESPONSE_INIT_TIMEOUT_NS / NS_PER_MS + 2000);
    cluster_pause(cluster, false);
    run_for(US_PER_S);
    assert_int_equal(counts[EVENT_START][A], 2);
    assert_int_equal(TOTAL(EVENT_ERROR), 0);
}

TEST(a_node_killed_mid_answer_has_sent_one_line_of_it) {
    start_nodes(3, "ready; read -r line; send B one; send B two; listen",
                "ready; send A ask; listen");
    submit("kill A mid-answer");
    wait_for("A send one");
    wait_for("A stop");
    run_for(100 * US_PER_MS);
    assert_int_equal(counts[EVENT_SEND][A], 1);
}

/* ---- time ---- */

TEST(a_paused_node_does_nothing_until_it_resumes) {
    start_a("ready; tick");
    wait_for("A send tick");
    submit("pause A");
    wait_for("A pause");
    assert_true(host()->node[A].process.is_stopped);
    const unsigned ticks = TOTAL(EVENT_SEND);
    run_for(300 * US_PER_MS);
    assert_int_equal(TOTAL(EVENT_SEND), ticks);
    submit("resume A");
    wait_for("A send tick");
}

TEST(a_pause_suspends_a_program_that_has_its_own_clock) {
    start_a("ready; tick");
    wait_for("A send tick");
    run_for(400 * US_PER_MS);
    cluster_pause(cluster, true);
    for (int i = 0; i < 3000 && !host()->node[A].process.is_stopped; i++)
        sleep_ms(10);
    assert_true(host()->node[A].process.is_stopped);
    sleep_ms(300); /* for the ticks that are in its pipe */
    const int64_t paused_us = cluster_now_us(cluster);
    run_to(paused_us);
    const unsigned ticks = TOTAL(EVENT_SEND);
    sleep_ms(200);
    run_to(paused_us);
    assert_int_equal(TOTAL(EVENT_SEND), ticks);

    /* The program runs during a step, but a busy machine may not schedule it in every step. */
    for (int step = 1; step <= 300 && TOTAL(EVENT_SEND) == ticks; step++) {
        cluster_run_for(cluster, 100 * US_PER_MS);
        run_to(paused_us + step * 100 * US_PER_MS);
    }
    assert_true(TOTAL(EVENT_SEND) > ticks);
    cluster_pause(cluster, false);
    wait_for("A send tick");
}

TEST(a_program_that_requests_wake_ups_follows_the_cluster_clock) {
    start_a("ready; wake_me; while read -r line; do wake_me; done");
    for (int i = 0; i < 20; i++)
        wait_for("A alarm");
    assert_true(event.t_us >= 20 * 20 * US_PER_MS);
    cluster_pause(cluster, true);
    sleep_ms(100);
    assert_false(host()->node[A].process.is_stopped);
    submit("drift A 50%");
    wait_for("drift A 50%");
}

TEST(drift_does_not_affect_a_program_that_has_its_own_clock) {
    start_nodes(3, "ready; listen", "ready; wake_me; listen");
    wait_for("B alarm");
    run_for(400 * US_PER_MS);
    submit("drift A B 0.01%");
    wait_for("drift B 0.01%");
    wait_for("note [...]drift does not affect A[...]");
}

TEST(a_speed_that_does_not_affect_all_programs_is_noted_once) {
    start_nodes(3, "ready; listen", "ready; wake_me; listen");
    const int64_t settled_ns = sys_now_ns() + 200 * NS_PER_MS; /* at the earliest */
    wait_for("C start");
    assert_false(cluster_has_own_clocks(cluster) && sys_now_ns() < settled_ns);
    cluster_set_speed(cluster, 500, TIME_NEVER, 0);
    wait_for("note [...]speed does not affect A:[...]");
    assert_true(cluster_has_own_clocks(cluster));
    cluster_set_speed(cluster, 2000, TIME_NEVER, 0);
    run_for(500 * US_PER_MS);
    assert_int_equal(TOTAL(EVENT_COMMAND), 1);
}

/* ---- a misbehaving node does not block the others ---- */

/* A hop takes 1 ms.  A busy machine may delay B and C, but a flood would delay them
 * indefinitely. */
static void assert_b_and_c_continue(void) {
    const int64_t from_us = cluster_now_us(cluster);
    for (int i = 0; i < 100; i++)
        wait_for("[...] deliver ball");
    assert_true(event.t_us - from_us < 120 * US_PER_S);
}

TEST(a_flood_of_messages_delays_only_its_receiver) {
    start_nodes(4, "ready; flood D", "ready; ping_pong");
    assert_b_and_c_continue();
    if (counts[EVENT_ERROR][A] == 0)
        a_fails_with("A writes output continuously[...]");
    assert_b_and_c_continue();
}

TEST(an_endless_line_blocks_nobody_and_is_discarded) {
    start_nodes(3, "ready; tr '\\0' x < /dev/zero", "ready; ping_pong");
    a_fails_with("A wrote a line of more than 64 KB[...]");
    assert_b_and_c_continue();
    assert_true(host()->node[A].process.output.capacity < 1 << 20);
}

TEST(a_node_that_never_reads_is_stopped_and_blocks_nobody) {
    start_nodes(3, "ready; exec sleep 1000", "ready; send A hello; ping_pong");
    a_fails_with("A has not read its stdin for 5 s[...]");
    wait_for("A stop");
    assert_b_and_c_continue();
}

/* A reads a byte now and then, so it stays alive however long the machine needs for 8 MB. */
TEST(a_node_that_reads_too_slowly_blocks_nobody) {
    start_nodes(3, "ready; while sleep 0.3; do dd bs=1 count=1 of=/dev/null; done",
                "ready; fill='\"fill\":\"'$(printf %060000d 0)'\"'; send C ball\n"
                "while read -r line; do send A much $fill; send C ball; done");
    a_fails_with("A is not reading its stdin: 8 MB are queued[...]");
    assert_b_and_c_continue();
    assert_int_equal(counts[EVENT_STOP][A], 0);
}

TEST(a_link_to_a_paused_node_has_a_limited_capacity) {
    start_a("ready; flood B");
    submit("pause B");
    wait_for("A drop");
    assert_int_equal(event.drop_reason, DROP_FULL);
    assert_uint_in_range(host()->queued_bytes[A][B], HOST_LINK_BYTES, HOST_LINK_BYTES + 2000);
    submit("kill B");
    wait_for("B stop");
    assert_true(counts[EVENT_DROP][B] > 2000);
}

TEST(too_few_descriptors_are_an_error_at_the_start_and_at_a_revival) {
    const struct trace_header header = header_of_programs(3, US_PER_MS, 1);
    struct rlimit limit;
    assert_int_equal(getrlimit(RLIMIT_NOFILE, &limit), 0);
    (void)the_launcher();
    for (rlim_t most = 3; cluster == NULL; most++) {
        assert_int_equal(setrlimit(RLIMIT_NOFILE, &(struct rlimit){ most, limit.rlim_max }), 0);
        const enum err err = realtime_open(&header, "cat", &launcher, &cluster, &info);
        assert_int_equal(setrlimit(RLIMIT_NOFILE, &limit), 0);
        assert_int_equal(err, cluster == NULL ? ERR_NO_FD : ERR_NONE);
    }
    close_cluster();

    start_a("ready; listen");
    wait_for("C start");
    submit("kill C");
    assert_int_equal(setrlimit(RLIMIT_NOFILE, &(struct rlimit){ 8, limit.rlim_max }), 0);
    submit("revive C");
    assert_int_equal(setrlimit(RLIMIT_NOFILE, &limit), 0);
    run_to(TIME_NEVER);
    assert_int_equal(cluster->network->err, ERR_NO_FD);
}
