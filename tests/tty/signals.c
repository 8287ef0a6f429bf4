/* Tests that every way of ending the program restores the terminal and is reflected in the exit
 * status.  Compares the terminal modes byte by byte, and inspects the output. */
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "core/base/text.h"
#include "tty/lib_pty.h"

static struct pty pty;
static const char *const five[] = { NULL };

/* All catchable signals that terminate by default, except SIGPIPE and SIGXFSZ, which are
 * ignored. */
static const int fatal_signals[] = { SIGINT,  SIGTERM,   SIGHUP,  SIGQUIT, SIGUSR1,   SIGUSR2,
                                     SIGALRM, SIGXCPU,   SIGPROF, SIGPOLL, SIGVTALRM, SIGPWR,
                                     SIGSYS,  SIGSTKFLT, SIGSEGV, SIGABRT, SIGBUS,    SIGFPE,
                                     SIGILL,  SIGTRAP,   64 /* real-time */ };

/* For these signals the parent sees the signal itself, not an exit code. */
static bool is_crash_signal(int number) {
    return number == SIGSEGV || number == SIGABRT || number == SIGBUS || number == SIGFPE ||
           number == SIGILL || number == SIGTRAP || number == SIGSYS;
}

static void terminal_is_restored(const char *end, size_t from) {
    static const char *const sequences[] = { "\033[?1049l", "\033[?1000l", "\033[?1006l",
                                             "\033[?2004l", "\033[?25h" };
    ok(pty_modes_restored(&pty), "%s: the modes are byte by byte as before", end);
    for (size_t i = 0; i < sizeof sequences / sizeof sequences[0]; i++) {
        ok(pty_has(&pty, from, sequences[i]), "%s: ESC%s was sent", end, sequences[i] + 1);
    }
}

static void every_end_restores_the_terminal(void) {
    for (size_t i = 0; i < sizeof fatal_signals / sizeof fatal_signals[0]; i++) {
        const int number = fatal_signals[i];
        const char *name = strsignal(number);
        pty_start(&pty, &(struct pty_options){}, five);
        ok(pty_wait_ready(&pty) && pty_modes_raw(&pty), "%s: started", name);
        const size_t from = pty.length;
        kill(pty.child, number);
        const int status = pty_end(&pty);
        if (is_crash_signal(number)) {
            ok(status != -1 && WIFSIGNALED(status) && WTERMSIG(status) == number,
               "%s: ended by the signal itself (status %#x)", name, (unsigned)status);
        } else {
            ok(status != -1 && WIFEXITED(status) && WEXITSTATUS(status) == 128 + number,
               "%s: exit 128 + %d (status %#x)", name, number, (unsigned)status);
        }
        terminal_is_restored(name, from);
        pty_close(&pty);
    }
}

static void q_and_ctrl_c(void) {
    static const struct {
        const char *keys, *name;
        int code;
    } ways[] = { { "q", "q", 0 },
                 { "\033[21~", "F10", 0 },
                 { "\003", "Ctrl-C", 130 },
                 { ":quit\r", ":quit", 0 } };
    for (size_t i = 0; i < sizeof ways / sizeof ways[0]; i++) {
        pty_start(&pty, &(struct pty_options){}, five);
        ok(pty_wait_ready(&pty), "%s: started", ways[i].name);
        const size_t from = pty.length;
        pty_type(&pty, ways[i].keys);
        const int status = pty_end(&pty);
        ok(WIFEXITED(status) && WEXITSTATUS(status) == ways[i].code, "%s: exit %d (status %#x)",
           ways[i].name, ways[i].code, (unsigned)status);
        terminal_is_restored(ways[i].name, from);
        pty_close(&pty);
    }
}

/* Includes the first instants, while the terminal is being set up.  Set TERM_TIMES=10000 for a long
 * run. */
static void term_at_any_instant(void) {
    const char *expected = getenv("TERM_TIMES");
    const int times = expected != NULL ? atoi(expected) : 40;
    int ended = 0, restored = 0;
    srand(7);
    for (int i = 0; i < times; i++) {
        pty_start(&pty, &(struct pty_options){}, five);
        pty_read_for(&pty, 1 + rand() % 120);
        pty_type(&pty, "Kh");
        pty_resize(&pty, 10 + rand() % 40, 40 + rand() % 80);
        pty_read_for(&pty, rand() % 20);
        kill(pty.child, SIGTERM);
        const int status = pty_end(&pty);
        ended += status != -1 && ((WIFEXITED(status) && WEXITSTATUS(status) == 128 + SIGTERM) ||
                                  (WIFSIGNALED(status) && WTERMSIG(status) == SIGTERM));
        restored += pty_modes_restored(&pty);
        pty_close(&pty);
    }
    ok(ended == times, "TERM at any instant ends it (%d of %d)", ended, times);
    ok(restored == times, "and restores the modes (%d of %d)", restored, times);
}

static void the_trace_is_whole_after_a_signal(void) {
    char path[] = "/tmp/ringleader-tty-XXXXXX", line[8192], last[8192] = "";
    const int fd = mkstemp(path);
    const char *const args[] = { "--trace", path, NULL };
    pty_start(&pty, &(struct pty_options){}, args);
    ok(fd >= 0 && pty_wait_ready(&pty), "trace: started");
    pty_read_for(&pty, 500);
    kill(pty.child, SIGTERM);
    (void)pty_end(&pty);
    FILE *in = fopen(path, "r");
    while (in != NULL && fgets(line, sizeof line, in) != NULL)
        memcpy(last, line, sizeof last);
    ok(strstr(last, "{\"type\":\"verdict\"") == last && strchr(last, '\n') != NULL,
       "trace: TERM leaves it with its verdict");
    ok(strstr(last, "\"exit\":143,") != NULL, "trace: which says how it ended");
    if (in != NULL)
        fclose(in);
    close(fd);
    unlink(path);
    pty_close(&pty);
}

/* The trace comes from a pipe whose writer stops in the middle of a line. */
static void a_slow_pipe_blocks_nothing(void) {
    char dir[] = "/tmp/ringleader-tty-XXXXXX", path[64], trace[1000];
    FILE *in = fopen("tests/data/traces/clean_terms.jsonl", "r");
    const size_t length = in != NULL ? fread(trace, 1, sizeof trace, in) : 0;
    snprintf(path, sizeof path, "%s/pipe", mkdtemp(dir));
    const int pipe = mkfifo(path, 0600) == 0 ? open(path, O_RDWR) : -1;
    const char *const args[] = { path, NULL };
    for (int i = 0; i < 2; i++) {
        ok(write(pipe, trace, length) == sizeof trace, "pipe: half a trace is written");
        pty_start(&pty, &(struct pty_options){}, args);
        ok(pty_wait_ready(&pty) && pty_wait_for(&pty, 0, "reading"), "pipe: it is shown");
        if (i == 0)
            pty_type(&pty, "q");
        else
            kill(pty.child, SIGTERM);
        const int status = pty_end(&pty), code = i == 0 ? 3 : 128 + SIGTERM;
        ok(WIFEXITED(status) && WEXITSTATUS(status) == code, "pipe: exit %d (status %#x)", code,
           (unsigned)status);
        pty_close(&pty);
    }
    if (in != NULL)
        fclose(in);
    close(pipe);
    unlink(path);
    rmdir(dir);
}

/* The history of a fast run soon needs another block, which the lowered limit refuses. */
static void running_out_of_memory_ends_everything(void) {
    char dir[] = "/tmp/ringleader-test-XXXXXX", variable[64], trace[64];
    const char *sanitizer = getenv("SAN");
    if ((sanitizer != NULL && sanitizer[0] != '\0') || mkdtemp(dir) == NULL)
        return; /* a sanitizer handles the failure itself */

    text_format(variable, sizeof variable, "TMPDIR=%s", dir);
    text_format(trace, sizeof trace, "%s.jsonl", dir);
    pty_start(&pty, &(struct pty_options){ .extra = variable },
              (const char *[]){ "--engine", "sim", "--speed", "10", "--trace", trace, "--", "raft",
                                NULL });
    ok(pty_wait_ready(&pty), "no memory: started");
    const size_t from = pty.length;
    ok(prlimit(pty.child, RLIMIT_DATA, &(struct rlimit){ 1, 1 }, NULL) == 0, "no memory: limited");
    const int status = pty_end(&pty);
    ok(WIFEXITED(status) && WEXITSTATUS(status) == 4, "no memory: exit 4 (status %#x)",
       (unsigned)status);
    terminal_is_restored("no memory", from);
    ok(pty_has(&pty, from, "ringleader: out of memory"), "no memory: it says so");
    ok(count_lines(trace, "\"event\":\"start\"") > 0 && count_lines(trace, "\"verdict\"") == 0 &&
           count_lines(trace, "}\n") == count_lines(trace, ""),
       "no memory: the trace has whole lines, and no verdict");

    /* The guard removes the nodes' directory only after it has killed them. */
    int waited_ms = 0;
    for (; rmdir(dir) != 0 && waited_ms < PTY_TIMEOUT_MS; waited_ms += 50)
        (void)poll(NULL, 0, 50);
    ok(waited_ms < PTY_TIMEOUT_MS, "no memory: the nodes and their files are gone");
    pty_close(&pty);
    unlink(trace);
}

int main(void) {
    running_out_of_memory_ends_everything();
    every_end_restores_the_terminal();
    q_and_ctrl_c();
    term_at_any_instant();
    the_trace_is_whole_after_a_signal();
    a_slow_pipe_blocks_nothing();
    return tap_end();
}
