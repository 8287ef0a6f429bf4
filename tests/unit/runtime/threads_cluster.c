/* real time: it runs on threads. */
/* threads: it runs under ThreadSanitizer, too. */
/* Tests the built-in election on real threads: faults, event order, threads and descriptors. */
#include <fcntl.h>
#include <signal.h>
#include <sys/wait.h>
#include <unistd.h>

#include "core/base/text.h"
#include "core/base/time.h"
#include "core/election/elect.h"
#include "core/election/quorum.h"
#include "core/election/reasons.h"
#include "core/election/timers.h"
#include "core/trace/event.h"
#include "runtime/threads/sys.h"

#include "unit/threads_fixture.h"

AFTER_EACH_TEST {
    finish();
}

TEST(all_nodes_start_at_time_0_before_anything_else_happens) {
    start(10);
    for (uint8_t i = 0; i < 10; i++)
        EXPECT_TEXT(next_event(), text_temp("%s start", node_name(i)));
    assert_int_equal(event.t_us, 0);
}

/* Ignores writes in flight and lost messages, which are not actions of the node. */
static void assert_it_did_nothing(uint8_t node) {
    if (event.kind == EVENT_WRITE || event.kind == EVENT_DROP)
        return;
    if (event.node == node)
        fail_msg("%s", last_event());
}

TEST(a_killed_node_does_nothing_after_the_command_and_leaves_the_list_immediately) {
    start(3);
    RUN_UNTIL(all_agree());
    submit("kill A");
    wait_for("kill A");
    while (!text_equal(next_event(), "A stop")) {
        assert_it_did_nothing(A);
        if (event.node == A && event.kind == EVENT_DROP)
            assert_int_equal(event.drop_reason, DROP_DOWN);
    }
    EXPECT_TEXT(next_event(), "nobody membership");
    EXPECT_TEXT(text_temp("%u: %s", event.membership_version, short_set(event.members).data),
                "2: B C");
}

TEST(commands_for_a_down_node_are_traced_and_have_no_effect) {
    start(2);
    FOR_EACH (command, "kill A", "kill A", "pause A", "resume A", "revive B")
        submit(command);
    RUN_UNTIL(leader() == B && TOTAL(EVENT_COMMAND) == 5);
    assert_int_equal(TOTAL(EVENT_STOP), 1);
    assert_int_equal(TOTAL(EVENT_PAUSE) + TOTAL(EVENT_RESUME), 0);
    assert_int_equal(TOTAL(EVENT_START), 2);
}

/* Stops the clock while some node leads, and returns that node.  On a busy machine any node may
 * win, and may lose its lease at any time. */
static uint8_t stop_clock_under_a_leader(void) {
    for (;;) {
        RUN_UNTIL(leader() != NODE_NONE);
        cluster_pause(cluster, true);
        run_for(0);
        const uint8_t node = state_leader(&ring, cluster_now_us(cluster));
        if (node != NODE_NONE)
            return node;
        cluster_pause(cluster, false);
        (void)next_event();
    }
}

TEST(a_paused_leader_does_nothing_and_resumes_to_find_its_lease_over) {
    start(3);
    const uint8_t old = stop_clock_under_a_leader();
    submit(text_temp("pause %s", node_name(old)));
    wait_for(text_temp("%s pause", node_name(old)));
    cluster_pause(cluster, false);

    const int64_t until_us = event.t_us + 2 * timers_recovery_us(&ring.cluster.timers);
    while (next_before(until_us))
        assert_it_did_nothing(old);
    submit(text_temp("resume %s", node_name(old)));
    wait_for(text_temp("%s role", node_name(old)));
    assert_true(event.role == ROLE_FOLLOWER && event.reason == REASON_LEASE_EXPIRED);
    RUN_UNTIL(all_agree());
}

TEST(a_paused_node_can_be_killed) {
    start(2);
    FOR_EACH (command, "pause A B", "kill A B", "revive A B")
        submit(command);
    RUN_UNTIL(TOTAL(EVENT_START) == 4 && all_agree());
    assert_int_equal(TOTAL(EVENT_STOP), 2);
}

TEST(a_write_from_before_a_pause_is_refused_once_the_successor_has_written) {
    start(3);
    submit("pause A B C before-write"); /* on a busy machine any of them may win */
    struct event write = event;
    while (!text_matches(next_event(), "[...] pause"))
        write = event;
    const uint8_t old = event.node;
    assert_true(write.kind == EVENT_LEADER_WRITE && write.node == old && write.t_us == event.t_us);

    submit(text_temp("resume %s", short_set(set_without(set_all(3), old)).data));
    RUN_UNTIL(event.kind == EVENT_WRITE && event.accepted && event.term > write.term);
    assert_int_equal(ring.rejected_writes, 0);
    submit(text_temp("resume %s", node_name(old)));
    wait_for(text_temp("%s write refused", node_name(old)));
    assert_true(event.term == write.term && event.write_number == write.write_number &&
                event.highest_token > write.term);
}

static unsigned delivered_or_dropped(void) {
    unsigned messages = TOTAL(EVENT_DELIVER);
    for (int i = 0; i < DROP_COUNT; i++)
        messages += drop_table[i].arrived ? 0 : drops[i];
    return messages;
}

TEST(on_lossy_links_every_message_is_either_delivered_or_dropped) {
    start(3);
    FOR_EACH (command, "loss 20", "duplicate 20", "reorder 20")
        submit(command);
    RUN_UNTIL(drops[DROP_LOSS] >= 10);
    submit("loss 0");
    submit("kill A B C");
    RUN_UNTIL(TOTAL(EVENT_STOP) == 3 && delivered_or_dropped() >= TOTAL(EVENT_SEND));
    run_for(20 * ring.cluster.timers.hop_us);
    assert_int_equal(TOTAL(EVENT_SEND), delivered_or_dropped());
}

/* Simulates a long pause with one-page pipes and links that duplicate every message. */
TEST(the_full_pipe_of_a_paused_node_does_not_stop_the_others) {
    start_with(header_of(3, QUORUM_MAJORITY, (struct timers){}));
    for (int fd = 3; fd < 64; fd++)
        (void)fcntl(fd, F_SETPIPE_SZ, 4096);
    RUN_UNTIL(all_agree());
    submit("pause C");
    submit("duplicate 100");
    RUN_UNTIL(drops[DROP_FULL] > 0);
    for (int i = 0; i < 3; i++)
        wait_for("[...] leader_write");
    submit("duplicate 0");
    submit("resume C");
    wait_for("C resume");
    RUN_UNTIL(all_agree());
}

/* A thread sets its name only once it runs, and stays listed briefly after it ends. */
static void wait_for_threads(const char *names) {
    char found[100] = "";
    for (int i = 0; i < 500 && !text_equal(found, names); i++) {
        sleep_ms(10);
        FILE *list =
            popen("cat /proc/$PPID/task/*/comm | grep -e ^node -e ^the | sort | xargs", "r");
        if (fgets(found, sizeof found, list) != NULL)
            found[strcspn(found, "\n")] = '\0';
        pclose(list);
    }
    EXPECT_TEXT(found, names);
}

TEST(each_node_has_a_named_thread_which_ends_with_it) {
    if (entries_of("/proc/self/task") < 0)
        skip();
    start(3);
    wait_for_threads("node A node B node C the housekeeper");
    submit("kill B");
    wait_for_threads("node A node C the housekeeper");
}

static volatile sig_atomic_t handled;

static void handle(int number) {
    handled = number;
}

TEST(no_thread_of_the_cluster_handles_a_signal) {
    sigset_t blocked, before;
    sigaction(SIGWINCH, &(struct sigaction){ .sa_handler = handle }, NULL);
    start(2);
    sigemptyset(&blocked);
    sigaddset(&blocked, SIGWINCH);
    pthread_sigmask(SIG_BLOCK, &blocked, &before);
    kill(getpid(), SIGWINCH); /* only another thread could handle it */
    run_for(20 * US_PER_MS);
    assert_int_equal(handled, 0);
    pthread_sigmask(SIG_SETMASK, &before, NULL);
    assert_int_equal(handled, SIGWINCH);
}

TEST(pipes_never_block_and_are_closed_on_exec) {
    int fds[4];
    assert_true(sys_pipe(fds) && sys_socket_pair(fds + 2));
    for (int i = 0; i < 4; i++) {
        assert_true(fcntl(fds[i], F_GETFD) & FD_CLOEXEC);
        assert_true(fcntl(fds[i], F_GETFL) & O_NONBLOCK);
        sys_close(&fds[i]);
    }
}
