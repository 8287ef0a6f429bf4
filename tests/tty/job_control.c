/* Tests that Ctrl-Z restores the terminal, that `fg` resumes at the current terminal size, and that
 * the cluster is unaffected.  Uses a minimal shell with job control, because a session leader
 * cannot be stopped. */
#include <signal.h>
#include <stdlib.h>
#include <sys/wait.h>
#include <unistd.h>

#include "tty/lib_pty.h"

static struct pty pty;

/* Waits until the output after `from` moves the cursor to row 30, by any sequence that curses
 * uses. */
static bool reaches_row_30(size_t from) {
    for (int waited_ms = 0; waited_ms < PTY_TIMEOUT_MS; waited_ms += 100) {
        pty_read_for(&pty, 100);
        if (pty_has(&pty, from, "\033[30;") || pty_has(&pty, from, "\033[30d") ||
            pty_has(&pty, from, ";30r"))
            return true;
    }
    return false;
}

static void stop_and_continue(const char *label, const char *keys) {
    const size_t from = pty.length;
    pty_type(&pty, keys);
    ok(pty_wait_stopped(&pty), "%s: stopped", label);
    pty_read_for(&pty, 50);
    ok(pty_modes_restored(&pty), "%s: the modes are the shell's", label);
    ok(pty_has(&pty, from, "\033[?1049l") && pty_has(&pty, from, "\033[?2004l") &&
           pty_has(&pty, from, "1000l") && pty_has(&pty, from, "\033[?25h"),
       "%s: screen, paste mode, mouse and cursor are given back", label);
    pty_resize(&pty, 30, 100);
    const size_t stopped = pty.length;
    pty_read_for(&pty, 100);
    ok(pty.length == stopped, "%s: nothing is written while it is stopped", label);
    pty_continue(&pty);
    ok(pty_wait_for(&pty, stopped, "\033[?1049h") && pty_wait_for(&pty, stopped, "\033[?2004h") &&
           pty_wait_for(&pty, stopped, "1000h"),
       "%s: fg takes screen, paste mode and mouse again", label);
    ok(pty_wait_for(&pty, stopped, "ringleader"), "%s: and draws all of it", label);
    ok(reaches_row_30(stopped), "%s: at the size it has now", label);
    ok(pty_modes_raw(&pty), "%s: keys are read one by one", label);
}

int main(void) {
    char path[] = "/tmp/ringleader-tty-XXXXXX";
    const int fd = mkstemp(path);
    const char *const args[] = { "--trace", path, NULL };
    pty_start(&pty, &(struct pty_options){ .job = true }, args);
    ok(fd >= 0 && pty_wait_ready(&pty), "started under job control");
    ok(pty_wait_for(&pty, 0, "leads"), "a leader is elected");
    stop_and_continue("Ctrl-Z", "\032");
    /* Stop for longer than any vote timeout.  This time must not count as cluster time. */
    pty_type(&pty, "\032");
    ok(pty_wait_stopped(&pty), "stopped for a long time");
    pty_read_for(&pty, 4000);
    const size_t from = pty.length;
    pty_continue(&pty);
    ok(pty_wait_for(&pty, from, "\033[?1049h"), "and continued");
    pty_read_for(&pty, 1500);
    ok(pty_is_alive(&pty), "it goes on");
    pty_type(&pty, ":");
    pty_read_for(&pty, 100);
    stop_and_continue("Ctrl-Z in the prompt", "\032");
    pty_type(&pty, "\033");
    pty_read_for(&pty, 100);
    pty_type(&pty, "q");
    const int status = pty_end(&pty);
    ok(status == 0, "q ends it with 0 (%#x)", (unsigned)status);
    const int elections = count_lines(path, "\"role\":\"candidate\"");
    ok(elections == 1, "all the stops started no election (%d)", elections);
    pty_close(&pty);

    pty_start(&pty, &(struct pty_options){ .job = true }, args);
    ok(pty_wait_ready(&pty), "started again");
    pty_type(&pty, "\032");
    ok(pty_wait_stopped(&pty), "stopped");
    pty_read_for(&pty, 50);
    const size_t stopped = pty.length;
    pty_continue(&pty);
    ok(pty_wait_for(&pty, stopped, "\033[?1049h"), "continued");
    pty_type(&pty, "\003");
    const int second = pty_end(&pty);
    ok(WIFEXITED(second) && WEXITSTATUS(second) == 130, "Ctrl-C after a stop ends it with 130");
    ok(pty_modes_restored(&pty), "with the modes restored");
    pty_close(&pty);
    close(fd);
    unlink(path);
    return tap_end();
}
