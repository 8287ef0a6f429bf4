/* Signal handlers for graceful shutdown. */
#include "runtime/io/interrupt.h"

#include <signal.h>
#include <stdatomic.h>
#include <stddef.h>
#include <unistd.h>

#include "core/base/error.h"
#include "core/base/macros.h"

enum { GRACE_S = 2 };       /* cleanup normally takes milliseconds */
enum { SLOW_GRACE_S = 15 }; /* for ending slow nodes and removing their files */

static atomic_int pending_signal; /* set by the handler, on any thread */

static void on_signal(int number) {
    int none = 0;
    if (atomic_compare_exchange_strong(&pending_signal, &none, number))
        (void)alarm(GRACE_S);
}

/* Forces an exit after the grace period, since a write to an unread pipe can block forever. */
static void on_alarm(int number) {
    _exit(EXIT_SIGNAL_BASE + (pending_signal != 0 ? pending_signal : number));
}

void signals_install(void) {
    static const int signals[] = { SIGINT, SIGTERM, SIGHUP, SIGQUIT };
    struct sigaction action = { .sa_handler = on_signal }; /* no SA_RESTART: waits must end */
    struct sigaction alarm_action = { .sa_handler = on_alarm };
    sigemptyset(&action.sa_mask);
    sigemptyset(&alarm_action.sa_mask);
    sigaction(SIGALRM, &alarm_action, NULL);

    for (size_t i = 0; i < COUNT_OF(signals); i++) {
        struct sigaction previous;
        sigaction(signals[i], NULL, &previous);
        /* Ignored signals stay ignored, as under nohup. */
        if (previous.sa_handler != SIG_IGN)
            sigaction(signals[i], &action, NULL);
    }
}

int signals_pending(void) {
    return pending_signal;
}

void signals_restart_grace_period(bool is_slow) {
    if (pending_signal != 0)
        (void)alarm(is_slow ? SLOW_GRACE_S : GRACE_S);
}
