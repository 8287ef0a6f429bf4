/* real time: it waits for the timeouts of processes. */
/* Tests that a program's lines arrive whole, that its exit is reported, and that none of its
 * processes outlives the launcher. */
#include <fcntl.h>
#include <poll.h>
#include <sys/wait.h>
#include <unistd.h>

#include "core/base/text.h"
#include "runtime/program/process.h"
#include "runtime/threads/sys.h"

#include "unit/program_fixture.h"

enum { TIMEOUT_MS = 30000 };

static struct process process = { .stdin_fd = -1, .stdout_fd = -1 };

AFTER_EACH_TEST {
    process_close(&process);
    close_launcher();
}

/* "$ COMMAND" starts a program, "> LINE" writes to it, and "..." does nothing.  Each step then
 * reads the next line or exit. */
static void interact(const char *step, struct text *out) {
    const char *line;
    size_t length;
    if (consume(&step, "$"))
        assert_false(process_start(&process, the_launcher(), step, &info));
    else if (consume(&step, ">"))
        assert_true(process_write_line(&process, step, strlen(step)));

    enum process_read_result got;
    for (int ms = 0; ms < TIMEOUT_MS; ms++) {
        got = process_read_line(&process, &line, &length);
        if (got == PROCESS_LINE_TOO_LONG && out->length == 0)
            text_append(out, "too long, then ");
        if (got == PROCESS_LINE || got == PROCESS_EXITED)
            break;
        (void)sys_poll(&(struct pollfd){ .fd = process.stdout_fd, .events = POLLIN }, 1, NS_PER_MS);
    }
    if (got == PROCESS_LINE)
        text_appendf(out, "`%.*s`", (int)length, line);
    if (got == PROCESS_EXITED)
        process_describe_exit(&process, out);
}

TEST(lines_arrive_whole_and_one_that_is_too_long_is_skipped) {
    SCRIPT(interact, "$ printf 'one\\r\\n\\nhal'; read -r a; echo \"f $a\"; printf rest => `one`\n"
                     "... => ``\n"
                     "> x => `half x`\n"
                     "... => status 0\n"
                     "$ printf '%0100000d\\n' 0; echo short => too long, then `short`\n"
                     "... => status 0\n");
}

TEST(an_exit_is_described_by_its_status_and_the_last_line_of_this_incarnation) {
    SCRIPT(interact, "$ echo 'no luck' >&2; exit 3     => status 3; its last output: no luck\n"
                     "$ exit 4                         => status 4\n"
                     "$ kill -KILL $$                  => signal 9 (Killed)\n"
                     "$ sh -c 'kill -KILL $$'; exit $? => signal 9 (Killed)[...]\n");
}

TEST(a_long_command_is_executed_whole) {
    struct text step = text_local(20000), out = text_local(100);
    text_appendf(&step, "$ echo first %10000s last", "");
    interact(step.data, &out);
    assert_string_equal(out.data, "`first last`");
}

static void ignore_signal(int number) {}

/* A new program is briefly in the test's process group, so a Ctrl-Z can reach it. */
TEST(ctrl_z_during_its_start_does_not_stop_a_program) {
    const pid_t parent = getpid(), group = getpgrp();
    (void)the_launcher();
    assert_true(group == parent || setpgid(0, 0) == 0);
    signal(SIGTSTP, ignore_signal);

    const pid_t sender = fork();
    assert_true(sender >= 0);
    while (sender == 0) {
        if (getppid() != parent || kill(0, SIGTSTP) != 0)
            _exit(0);
        (void)poll(NULL, 0, 1);
    }

    int stopped = 0;
    for (int i = 0; i < 200; i++) {
        siginfo_t seen;
        assert_false(process_start(&process, &launcher, "env true; env true", &info));
        assert_int_equal(waitid(P_PID, (id_t)process.pid, &seen, WEXITED | WSTOPPED | WNOWAIT), 0);
        stopped += seen.si_code == CLD_STOPPED;
        process_kill(&process);
    }

    kill(sender, SIGKILL);
    assert_int_equal(waitpid(sender, NULL, 0), sender);
    signal(SIGTSTP, SIG_DFL);
    (void)setpgid(0, group);
    assert_int_equal(stopped, 0);
}

/* Starts children in the program's process group and in their own group, and an orphan.  Only they
 * hold the pipe open.  They open it through /proc, because process_start() closes all other
 * descriptors. */
static void start_family(int held) {
    SCRIPT(interact,
           text_temp("$ exec 9> /proc/%ld/fd/%d || exit 1; sleep 1000 & setsid sleep 1000 & "
                     "(setsid sleep 1000 &); trap '' HUP TERM; echo up; "
                     "while :; do sleep 1000; done => `up`",
                     (long)getpid(), held));
}

static bool all_are_gone(int fd, int timeout_ms) {
    struct pollfd poll_fd = { .fd = fd, .events = POLLIN };
    return poll(&poll_fd, 1, timeout_ms) == 1 && (poll_fd.revents & POLLHUP) != 0;
}

static void need_linux(void) {
    if (access("/proc/self/fd", F_OK) != 0 || system("command -v setsid > /dev/null") != 0)
        skip();
}

TEST(nothing_outlives_a_launcher_that_closes) {
    int fds[2];
    need_linux();
    (void)the_launcher();
    assert_int_equal(pipe2(fds, O_CLOEXEC), 0);
    start_family(fds[1]);
    close(fds[1]);
    assert_false(all_are_gone(fds[0], 0));
    process_close(&process);
    close_launcher();
    assert_true(all_are_gone(fds[0], TIMEOUT_MS));
    close(fds[0]);
}

TEST(closing_a_launcher_times_out_if_the_cleanup_hangs) {
    const pid_t guard = the_launcher()->guard_pid;
    assert_int_equal(kill(guard, SIGSTOP), 0);
    assert_false(launcher_close(&launcher));

    assert_int_equal(kill(guard, SIGCONT), 0);
    assert_int_equal(process_wait(guard, NULL, TIMEOUT_MS * NS_PER_MS), guard);
}

TEST(neither_a_process_nor_a_dir_outlives_a_launcher_that_is_killed) {
    int fds[2], report[2];
    char dir[sizeof launcher.dir] = "";
    need_linux();
    assert_int_equal(pipe2(fds, O_CLOEXEC) | pipe2(report, O_CLOEXEC), 0);
    const pid_t child = fork();
    assert_true(child >= 0);
    if (child == 0) {
        start_family(fds[1]);
        (void)!write(report[1], launcher.dir, sizeof dir);
        for (;;)
            (void)pause();
    }
    close(fds[1]);
    close(report[1]);
    assert_int_equal(read(report[0], dir, sizeof dir), sizeof dir);
    assert_int_equal(access(dir, F_OK), 0);

    kill(child, SIGKILL);
    assert_int_equal(waitpid(child, NULL, 0), child);
    assert_true(all_are_gone(fds[0], TIMEOUT_MS));
    for (int ms = 0; ms < TIMEOUT_MS && access(dir, F_OK) == 0; ms++)
        (void)poll(NULL, 0, 1);
    assert_int_not_equal(access(dir, F_OK), 0);
    close(fds[0]);
    close(report[0]);
}
