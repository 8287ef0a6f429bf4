/* Tests that two key scripts behave the same on a real terminal, in real time, as without one.  The
 * other scripts are in tests/cli/dashboard. */
#include <stdio.h>

#include "tty/lib_pty.h"

static struct pty pty;

static void assert_script_passes(const char *name, const char *engine, int rows, int cols) {
    char path[100];
    snprintf(path, sizeof path, "tests/tty/%s.keys", name);
    const char *const args[] = { "--engine", engine, "--seed", "7", "--keys", path, NULL };
    pty_start(&pty, &(struct pty_options){ .rows = rows, .cols = cols }, args);
    /* Outlast the script's longest wait, so that the script reports its own timeout. */
    for (int i = 0; i < 600 && pty_is_alive(&pty); i++)
        pty_read_for(&pty, 100);
    const int status = pty_end(&pty);
    ok(status == 0, "%s at %dx%d with %s ends with 0 (%#x)", name, cols, rows, engine,
       (unsigned)status);
    if (status != 0)
        note("%s", pty.output + (pty.length > 9000 ? pty.length - 9000 : 0));
    ok(pty_modes_restored(&pty), "and the modes are restored");
    pty_close(&pty);
}

int main(void) {
    assert_script_passes("tour", "sim", 24, 80);
    assert_script_passes("tour", "threads", 40, 120);
    assert_script_passes("threads", "threads", 30, 100);
    return tap_end();
}
