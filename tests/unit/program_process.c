/* Goal: a program's lines arrive whole, its end is told, and nothing of it outlives its launcher,
 * even if that dies without a word.  Method: real processes, whose children hold a pipe of the test
 * open for as long as they live. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "program.h"

#define PATIENCE_MS 30000
#define PATIENCE_NS (PATIENCE_MS * INT64_C(1000000))

static struct launcher launcher;
static struct process process = { .in = -1, .out = -1 };
static const char *line;
static size_t length;

static int open_all(void **state) {
    struct err_info info;
    return launcher_open(&launcher, "/tmp", &info) == ERR_NONE ? 0 : -1;
}

static int close_all(void **state) {
    process_close(&process);
    launcher_close(&launcher);
    return 0;
}

static void start(const char *command) {
    struct err_info info;
    assert_int_equal(process_start(&process, &launcher, command, &info), ERR_NONE);
}

/* What it says next, or that it has ended. */
static enum process_read hear(void) {
    const int64_t until_ns = sys_now_ns() + PATIENCE_NS;
    while (sys_now_ns() < until_ns) {
        const enum process_read heard = process_read_line(&process, &line, &length);
        if (heard != PROCESS_NOTHING) return heard;
        struct pollfd fd = { .fd = process.out, .events = POLLIN };
        (void)sys_poll(&fd, 1, 1000000);
    }
    return PROCESS_NOTHING;
}

static void hear_line(const char *expected) {
    assert_int_equal(hear(), PROCESS_LINE);
    assert_int_equal(length, strlen(expected));
    assert_memory_equal(line, expected, length);
}

static void check_end(const char *expected) {
    struct text text = text_local(300);
    assert_int_equal(hear(), PROCESS_ENDED);
    process_describe_exit(&process, &text);
    assert_string_equal(text.at, expected);
}

/* ---- lines and the end -------------------------------------------------------------------- */

static void lines_arrive_whole(void **state) {
    start("read -r a; printf 'one\\r\\n\\nhal'; read -r b; echo \"f $a\"; printf rest");
    assert_true(process_write_line(&process, "x", 1));
    hear_line("one");
    hear_line("");
    assert_true(process_write_line(&process, "y", 1));
    hear_line("half x");
    check_end("status 0");
}

static void a_line_that_is_too_long_is_passed_over(void **state) {
    start("head -c 100000 /dev/zero | tr '\\0' x; echo; echo short");
    enum process_read heard = hear();
    assert_int_equal(heard, PROCESS_LONG);
    while (heard == PROCESS_LONG) heard = hear(); /* it comes in parts */
    assert_int_equal(heard, PROCESS_LINE);
    assert_int_equal(length, strlen("short"));
    check_end("status 0");
}

static void it_ends_with_its_status_and_its_own_last_words(void **state) {
    start("echo 'before it ended' >&2; exit 3");
    check_end("status 3; its last words: before it ended");
    start("exit 4"); /* the file has the words of the life before */
    check_end("status 4");
    start("kill -KILL $$");
    check_end("signal 9 (Killed)");
    start("sh -c 'kill -KILL $$'; exit $?");
    assert_int_equal(hear(), PROCESS_ENDED);
    struct text text = text_local(300);
    process_describe_exit(&process, &text);
    assert_true(text_starts(text.at, "signal 9 (Killed)"));
}

/* ---- nothing is left ---------------------------------------------------------------------- */

/* Children in the program's group, in one of their own, and behind a parent that has gone; all of
 * them, and nobody else, hold `held`. */
static void start_family(struct launcher *from, struct process *parent, int held) {
    char command[500];
    struct err_info info;
    /* process_start() closes what it does not know: they open it anew */
    snprintf(command, sizeof command,
             "exec 9> /proc/%ld/fd/%d || exit 1; sleep 1000 & setsid sleep 1000 & (setsid sleep "
             "1000 &); "
             "trap '' HUP TERM; echo; while :; do sleep 1000; done",
             (long)getpid(), held);
    assert_int_equal(process_start(parent, from, command, &info), ERR_NONE);
}

/* Until nobody holds the other end. */
static bool is_left(int fd) {
    struct pollfd look = { .fd = fd, .events = POLLIN };
    return poll(&look, 1, PATIENCE_MS) != 1 || (look.revents & POLLHUP) == 0;
}

static void need_linux(void) {
    if (access("/proc/self/fd", F_OK) != 0 || system("command -v setsid > /dev/null") != 0) skip();
}

static void nothing_outlives_a_launcher_that_closes(void **state) {
    int fds[2];
    need_linux();
    assert_int_equal(pipe2(fds, O_CLOEXEC), 0);
    start_family(&launcher, &process, fds[1]);
    hear_line("");
    close(fds[1]);
    struct pollfd look = { .fd = fds[0], .events = POLLIN };
    assert_int_equal(poll(&look, 1, 0), 0); /* they live */
    process_close(&process);
    launcher_close(&launcher);
    assert_false(is_left(fds[0]));
    close(fds[0]);
    assert_int_equal(open_all(NULL), 0);
}

static void nothing_outlives_a_launcher_that_is_killed(void **state) {
    int fds[2], told[2];
    char folder[sizeof launcher.folder] = "";
    need_linux();
    assert_int_equal(pipe2(fds, O_CLOEXEC), 0);
    assert_int_equal(pipe2(told, O_CLOEXEC), 0);
    const pid_t child = fork();
    assert_true(child >= 0);
    if (child == 0) {
        static struct launcher own;
        struct process parent = { .in = -1, .out = -1 };
        struct err_info info;
        if (launcher_open(&own, "/tmp", &info) != ERR_NONE) _exit(1);
        start_family(&own, &parent, fds[1]);
        while (process_read_line(&parent, &line, &length) != PROCESS_LINE) (void)poll(NULL, 0, 1);
        (void)!write(told[1], own.folder, sizeof own.folder);
        for (;;) (void)pause();
    }
    close(fds[1]);
    assert_int_equal(read(told[0], folder, sizeof folder), sizeof folder);
    assert_int_equal(access(folder, F_OK), 0);
    kill(child, SIGKILL);
    assert_int_equal(waitpid(child, NULL, 0), child);
    assert_false(is_left(fds[0]));
    for (int i = 0; i < PATIENCE_MS && access(folder, F_OK) == 0; i++) (void)poll(NULL, 0, 1);
    assert_int_not_equal(access(folder, F_OK), 0);
    close(fds[0]);
    close(told[0]);
    close(told[1]);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(lines_arrive_whole),
        cmocka_unit_test(a_line_that_is_too_long_is_passed_over),
        cmocka_unit_test(it_ends_with_its_status_and_its_own_last_words),
        cmocka_unit_test(nothing_outlives_a_launcher_that_closes),
        cmocka_unit_test(nothing_outlives_a_launcher_that_is_killed),
    };
    return cmocka_run_group_tests(tests, open_all, close_all);
}
