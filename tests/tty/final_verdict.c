/* Tests that quitting the dashboard prints the verdict and metrics of a scenario, but nothing after
 * a lesson or a run without a scenario. */
#include <string.h>
#include <sys/wait.h>
#include <stdio.h>

#include "tty/lib_pty.h"

static struct pty pty;

static bool has_at(const char *const *args) {
    while (*args != NULL && strcmp(*args, "--at") != 0)
        args++;
    return *args != NULL;
}

/* Opens the dashboard with these arguments, waits until it shows `ready`, and quits. */
static void open_and_quit(const char *const *args, const char *ready, int exit_code) {
    pty_start(&pty, &(struct pty_options){ .rows = 40, .cols = 120 }, args);
    /* Any key, including the one that pty_shows() sends, would stop it before the time of --at. */
    if (has_at(args))
        ok(pty_wait_for(&pty, 0, "STOPPED"), "it gets to that moment");
    ok(pty_shows(&pty, ready), "the dashboard shows `%s`", ready);
    pty_type(&pty, "q");
    ok(pty_end(&pty) == W_EXITCODE(exit_code, 0), "q ends it with %d", exit_code);
}

/* Opens the dashboard without a scenario, causes a split brain with these keys, and quits. */
static void run_without_scenario(const char *keys, int exit_code) {
    pty_start(&pty, &(struct pty_options){ .rows = 40, .cols = 120 },
              (const char *const[]){ "--engine", "sim", "--seed", "1", "--quorum", "none", NULL });
    ok(pty_shows(&pty, "A leads"), "A leads");
    pty_type(&pty, keys);
    ok(pty_shows(&pty, "SPLIT BRAIN"), "the keys cause a split brain");
    pty_type(&pty, "q");
    ok(pty_end(&pty) == W_EXITCODE(exit_code, 0), "q ends it with %d", exit_code);
}

int main(void) {
    open_and_quit((const char *const[]){ "--engine", "sim", "--seed", "1", "--scenario",
                                         "1s kill A", "--at", "3s", NULL },
                  "B leads", 0);
    ok(pty_has(&pty, 0, "PASS  after 3.0 s: ") && pty_has(&pty, 0, "\r\n      failover "),
       "the verdict is printed, and below it the numbers");
    pty_close(&pty);

    open_and_quit((const char *const[]){ "--engine", "sim", "--seed", "1", "--quorum", "none",
                                         "--compare", "quorum majority", "--scenario",
                                         "1s isolate A", "--at", "6s", NULL },
                  "SPLIT BRAIN", 1);
    ok(pty_has(&pty, 0, "FAIL  quorum none, after 6.0 s: split brain of A and B\r\n") &&
           pty_has(&pty, 0, "PASS  quorum majority, after "),
       "each of two clusters has its own verdict");
    pty_close(&pty);

    open_and_quit((const char *const[]){ "--engine", "sim", "leader-dies", NULL }, "to be killed",
                  3);
    ok(pty_has(&pty, 0, "INCONCLUSIVE after ") &&
           pty_has(&pty, 0, ": the run ended early; 0 of 5 expectations met, 5 not reached"),
       "a scenario that is left before its end has not passed");
    pty_close(&pty);

    open_and_quit((const char *const[]){ "--engine", "sim", "first-election", NULL }, "Enter", 0);
    ok(!pty_has(&pty, 0, "INCONCLUSIVE "), "a lesson has no verdict");
    pty_close(&pty);

    run_without_scenario(":isolate A\r", 0);
    ok(!pty_has(&pty, 0, "FAIL  "), "an interactive run has no verdict");
    pty_close(&pty);

    run_without_scenario(":expect leader\r:isolate A\r", 1);
    ok(pty_has(&pty, 0, "FAIL  "), "unless the user has stated an expectation");
    pty_close(&pty);
    return tap_end();
}
