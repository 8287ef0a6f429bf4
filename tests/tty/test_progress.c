/* Tests that `test` shows its progress and remaining time on a terminal, and erases both
 * afterwards.  Starts a test that would take days, waits for the progress line and sends ^C. */
#include <signal.h>
#include <string.h>
#include <sys/wait.h>

#include "tty/lib_pty.h"

static struct pty pty;

int main(void) {
    static const char *const args[] = { "test",    "--only",           "random",
                                        "--seeds", "1..1000000000000", NULL };
    pty_start(&pty, &(struct pty_options){ .rows = 24 }, args);
    ok(pty_wait_for(&pty, 0, " of 1,000,000,000,000 runs done"), "it says how far it is");
    ok(pty_wait_for(&pty, 0, ", about ") && pty_wait_for(&pty, 0, " d left"),
       "and how many days are left");
    pty_type(&pty, "\003");
    const int status = pty_end(&pty);
    ok(status != -1 && WIFEXITED(status) && WEXITSTATUS(status) == 128 + SIGINT, "^C ends it (%#x)",
       (unsigned)status);
    const char *sum = strstr(pty.output, "ERROR");
    ok(sum != NULL && sum - pty.output > 4 && memcmp(sum - 4, "\r\033[J", 4) == 0,
       "the verdict begins on an empty line");
    pty_close(&pty);
    return tap_end();
}
