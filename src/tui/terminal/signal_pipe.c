/* Catches signals and passes them to the main loop. */
#include "tui/terminal/signal_pipe.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stddef.h>
#include <string.h>
#include <unistd.h>

#include "core/base/error.h"
#include "core/base/require.h"
#include "runtime/threads/sys.h"
#include "tui/terminal/display.h"
#include "tui/terminal/tty.h"

static int signal_pipe[2] = { -1, -1 };
static struct sigaction saved_actions[NSIG];

/* Writes the signal's number into the pipe that the loop polls.  A full pipe loses the byte, but
 * then the loop wakes up anyway. */
static void on_signal(int number) {
    const int saved_errno = errno;
    const unsigned char byte = (unsigned char)number;
    if (write(signal_pipe[1], &byte, 1) < 0)
        errno = saved_errno;
}

/* Restores the terminal after a crash, and raises the signal again.  SA_RESETHAND has restored
 * the default action, so the shell and a core dump see the true cause. */
static void on_fatal_signal(int number) {
    tty_restore();
    raise(number);
}

enum err signal_pipe_open(struct err_info *info) {
    REQUIRE(signal_pipe[0] < 0);
    if (pipe2(signal_pipe, O_CLOEXEC | O_NONBLOCK) != 0)
        return err_describe(info, ERR_NO_FD, "cannot open a pipe: %s", strerror(errno));

    for (int number = 1; number < NSIG; number++) {
        struct sigaction action = { .sa_handler = on_signal };
        sigemptyset(&action.sa_mask);
        if (sigaction(number, NULL, &saved_actions[number]) != 0)
            continue;
        if (saved_actions[number].sa_handler == SIG_IGN)
            continue;

        /* SIGINFO, SIGCHLD and SIGURG are harmless.  SIGTTIN and SIGTTOU must still stop a
         * background process that uses the terminal. */
        switch (number) {
#ifdef SIGINFO /* Ctrl-T on BSD */
        case SIGINFO:
#endif
        case SIGCHLD:
        case SIGURG:
        case SIGTTIN:
        case SIGTTOU:
            continue;
        case SIGSEGV:
        case SIGABRT:
        case SIGBUS:
        case SIGFPE:
        case SIGILL:
        case SIGTRAP:
        case SIGSYS:
            action.sa_handler = on_fatal_signal;
            action.sa_flags = (int)(SA_RESETHAND | SA_NODEFER);
            break;
        default:
            break;
        }
        sigaction(number, &action, NULL); /* fails for SIGKILL and SIGSTOP */
    }
    return ERR_NONE;
}

void signal_pipe_close(void) {
    for (int number = 1; number < NSIG; number++) {
        struct sigaction now;
        if (sigaction(number, NULL, &now) != 0)
            continue;
        if (now.sa_handler == on_signal || now.sa_handler == on_fatal_signal)
            sigaction(number, &saved_actions[number], NULL);
    }

    sys_close(&signal_pipe[0]);
    sys_close(&signal_pipe[1]);
}

int signal_pipe_fd(void) {
    return signal_pipe[0];
}

struct display_signals signal_pipe_take(void) {
    struct display_signals signals = {};
    for (unsigned char number; read(signal_pipe[0], &number, 1) == 1;) {
        if (number == SIGTSTP)
            signals.stop = true;
        else if (number == SIGCONT)
            signals.continued = true;
        else if (number == SIGWINCH)
            signals.resized = true;
        else if (signals.terminating_signal == 0)
            signals.terminating_signal = number;
    }

    return signals;
}

void signal_pipe_stop_process(void) {
    struct sigaction standard = { .sa_handler = SIG_DFL }, saved_action;
    sigset_t stop, mask;
    sigemptyset(&standard.sa_mask);
    sigemptyset(&stop);
    sigaddset(&stop, SIGTSTP);

    sigaction(SIGTSTP, &standard, &saved_action);
    pthread_sigmask(SIG_UNBLOCK, &stop, &mask);
    raise(SIGTSTP);

    pthread_sigmask(SIG_SETMASK, &mask, NULL);
    sigaction(SIGTSTP, &saved_action, NULL);
}
