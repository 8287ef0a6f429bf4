/* Tests that a terminal that accepts no output (a hung connection, a stopped window) blocks nothing
 * else.  The test stops reading and checks the trace.  redraw.sh checks that the screen is correct
 * afterwards. */
#include <fcntl.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/wait.h>
#include <unistd.h>

#include "tty/lib_pty.h"

enum { POLL_US = 50000, POLLS_MAX = PTY_TIMEOUT_MS * 1000 / POLL_US };

static struct pty pty;
static char path[] = "/tmp/ringleader-tty-XXXXXX";

static bool wait_for_lines(const char *text, int count) {
    for (int i = 0; i < POLLS_MAX && count_lines(path, text) < count; i++)
        usleep(POLL_US);
    return count_lines(path, text) >= count;
}

static void press(const char *key) {
    if (write(pty.master, key, 1) != 1)
        note("%#x could not be pressed", (unsigned)*key);
}

static void start_and_block(const char *how) {
    const char *const args[] = { "-n", "10", "--trace", path, NULL };
    unlink(path); /* a trace that replaces another appears only at the end */
    pty_start(&pty, &(struct pty_options){ .rows = 100, .cols = 300 }, args);
    ok(pty_wait_ready(&pty), "%s: started", how);
    for (int i = 0; i < 20; i++) { /* full redraws fill all buffers */
        press("\014");
        usleep(POLL_US);
    }
    ok(wait_for_lines("\"event\":\"leader_write\"",
                      count_lines(path, "\"event\":\"leader_write\"") + 5),
       "%s: the trace goes on", how);
    press("K");
    ok(wait_for_lines("\"text\":\"kill ", 1), "%s: keys are taken", how);
}

static void ends(const char *how, int expected) {
    for (int i = 0; i < POLLS_MAX && pty_is_alive(&pty); i++)
        usleep(POLL_US);
    ok(!pty_is_alive(&pty), "%s ends it, and nobody has read", how);
    const size_t from = pty.length;
    const int status = pty_end(&pty);
    ok(status != -1 && WIFEXITED(status) && WEXITSTATUS(status) == expected, "%s: with %d (%#x)",
       how, expected, (unsigned)status);
    ok(count_lines(path, "\"type\":\"verdict\"") == 1, "%s: the trace has its verdict", how);
    ok(pty_modes_restored(&pty), "%s: the modes are restored", how);
    ok(pty_has(&pty, from, "\033[?1049l"), "%s: whoever reads on finds the screen given back", how);
    ok((fcntl(pty.slave, F_GETFL) & O_NONBLOCK) == 0, "%s: the shell can still write", how);
    pty_close(&pty);
}

static void ctrl_s_does_not_stop_the_screen(void) {
    const char *const args[] = { NULL };
    pty_start(&pty, &(struct pty_options){}, args);
    ok(pty_wait_ready(&pty), "Ctrl-S: started");
    pty_type(&pty, "\023");
    pty_read_for(&pty, 100);
    const size_t from = pty.length;
    pty_type(&pty, "?");
    ok(pty_wait_for(&pty, from, "Esc"), "Ctrl-S: the help shows");
    pty_type(&pty, "\003");
    pty_close(&pty);
}

int main(void) {
    close(mkstemp(path));
    start_and_block("q");
    press("q");
    ends("q", 0);
    start_and_block("TERM");
    kill(pty.child, SIGTERM);
    ends("TERM", 128 + SIGTERM);
    ctrl_s_does_not_stop_the_screen();
    unlink(path);
    return tap_end();
}
