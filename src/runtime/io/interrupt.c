/* Signals that end a command which has something to clean up. */
#include "runtime/io/interrupt.h"

#include <signal.h>
#include <stdatomic.h>
#include <stddef.h>
#include <unistd.h>

#include "core/base/error.h"
#include "core/base/macros.h"

enum { GRACE_S = 2 };       /* for cleaning up, which takes some milliseconds */
enum { SLOW_GRACE_S = 15 }; /* for ending slow nodes and removing their files */

static atomic_int noted; /* set by a handler on any thread, read by all */

/* Notes the first signal for the command to find, and gives it GRACE_S seconds to clean up. */
static void on_signal(int number) {
    int none = 0;
    if (atomic_compare_exchange_strong(&noted, &none, number))
        (void)alarm(GRACE_S);
}

/* Ends a program that still runs after its time for cleaning up: a write may block for ever on a
 * pipe that nobody reads. */
static void on_alarm(int number) {
    (void)number;
    _exit(EXIT_SIGNAL_BASE + noted);
}

void signals_install(void) {
    static const int ending[] = { SIGINT, SIGTERM, SIGHUP, SIGQUIT };
    struct sigaction action = { .sa_handler = on_signal }; /* no SA_RESTART: waits must end */
    struct sigaction last = { .sa_handler = on_alarm };
    sigemptyset(&action.sa_mask);
    sigemptyset(&last.sa_mask);
    sigaction(SIGALRM, &last, NULL);

    for (size_t i = 0; i < COUNT_OF(ending); i++) {
        struct sigaction before;
        sigaction(ending[i], NULL, &before);
        /* nohup and friends: what was ignored stays ignored */
        if (before.sa_handler != SIG_IGN)
            sigaction(ending[i], &action, NULL);
    }
}

int signals_pending(void) {
    return noted;
}

void signals_renew_grace(bool slow) {
    if (noted != 0)
        (void)alarm(slow ? SLOW_GRACE_S : GRACE_S);
}
