/* Tests that the model checker's progress line fits the terminal, and that ^C keeps the partial
 * results.  Each test starts an endless search, waits for the progress line and sends ^C. */
#include <string.h>
#include <sys/wait.h>

#include "tty/lib_pty.h"

#define ENDLESS "test", "--only", "model", "-n", "5", "--set", "kills=3,losses=3,partitions=2"

static struct pty pty;

static int interrupt(void) {
    pty_type(&pty, "\003");
    const int status = pty_end(&pty);
    return status != -1 && WIFEXITED(status) ? WEXITSTATUS(status) : -1;
}

/* Returns the width of the widest progress line. */
static long widest_line(void) {
    long widest = 0;
    for (const char *end = pty.output; (end = strstr(end + 1, "\033[J")) != NULL;) {
        const char *begin = end;
        while (begin > pty.output && begin[-1] != '\r')
            begin--;
        if (end - begin > widest)
            widest = end - begin;
    }
    return widest;
}

int main(void) {
    static const struct {
        int columns;
        const char *text;
    } widths[] = { { 16, " states" }, { 80, " states, all paths of " } };
    for (int i = 0; i < 2; i++) {
        const int columns = widths[i].columns;
        pty_start(&pty, &(struct pty_options){ .rows = 24, .cols = columns },
                  (const char *const[]){ ENDLESS, NULL });
        ok(pty_wait_for(&pty, 0, widths[i].text), "%d columns show `%s`", columns, widths[i].text);
        ok(interrupt() == 130 && pty_has(&pty, 0, "(interrupted); every path of up to "),
           "after ^C it reports the coverage");
        ok(widest_line() < columns && pty_has(&pty, 0, "\r\033[JINCONCLUSIVE"),
           "the line fits, and is erased");
        pty_close(&pty);
    }

    return tap_end();
}
