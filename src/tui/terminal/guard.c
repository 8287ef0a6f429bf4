#include "tui/terminal/guard.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stddef.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "tui.h"
#include "tui/terminal/tty.h"

typedef void handler(int number);

static int news[2] = { -1, -1 };
static struct sigaction before[NSIG];

/* A full pipe loses the byte; what fills it is waiting to be read anyway. */
static void tell_loop(int number) {
    const int saved = errno;
    const unsigned char byte = (unsigned char)number;
    if (write(news[1], &byte, 1) < 0) errno = saved;
    errno = saved;
}

/* SA_RESETHAND has put the default action back: raising ends the process with
 * the signal itself, so that the shell and a core dump see the true reason. */
static void die_of(int number) {
    tty_give_back();
    raise(number);
}

/* All that end a process have one, real-time signals included.  NULL: leave it as it is. */
static handler *handler_of(int number) {
    switch (number) {
    case SIGSEGV:
    case SIGABRT:
    case SIGBUS:
    case SIGFPE:
    case SIGILL:
    case SIGTRAP:
    case SIGSYS: return die_of;
#ifdef SIGINFO /* Ctrl-T on BSD */
    case SIGINFO:
#endif
    case SIGCHLD:
    case SIGURG:
    case SIGTTIN:
    case SIGTTOU:
    case SIGSTOP:
    case SIGKILL: return NULL;
    default: return tell_loop;
    }
}

/* What was ignored when we came (nohup) stays ignored. */
static void install(int number) {
    struct sigaction action = { .sa_handler = handler_of(number) };
    sigemptyset(&action.sa_mask);
    if (action.sa_handler == die_of) action.sa_flags = (int)(SA_RESETHAND | SA_NODEFER);
    if (action.sa_handler == NULL || sigaction(number, NULL, &before[number]) != 0) return;
    if (before[number].sa_handler != SIG_IGN) sigaction(number, &action, NULL);
}

enum err guard_open(struct err_info *info) {
    REQUIRE(news[0] < 0);
    if (pipe2(news, O_CLOEXEC | O_NONBLOCK) != 0) {
        return err_say(info, ERR_NO_FD, "cannot open a pipe: %s", strerror(errno));
    }
    for (int number = 1; number < NSIG; number++) install(number);
    return ERR_NONE;
}

void guard_close(void) {
    if (news[0] < 0) return;
    for (int number = 1; number < NSIG; number++) {
        if (handler_of(number) != NULL) sigaction(number, &before[number], NULL);
    }
    close(news[0]);
    close(news[1]);
    news[0] = news[1] = -1;
}

int guard_fd(void) {
    return news[0];
}

struct guard_news guard_take(void) {
    struct guard_news taken = { 0 };
    unsigned char bytes[64];
    ssize_t count;
    while ((count = read(news[0], bytes, sizeof bytes)) > 0) {
        for (ssize_t i = 0; i < count; i++) {
            switch (bytes[i]) {
            case SIGTSTP: taken.stop = true; break;
            case SIGCONT: taken.continued = true; break;
            case SIGWINCH: taken.resized = true; break;
            default:
                if (taken.ending == 0) taken.ending = bytes[i];
            }
        }
    }
    return taken;
}

void guard_stop_process(void) {
    struct sigaction standard = { .sa_handler = SIG_DFL }, ours;
    sigset_t stop, mask;
    sigemptyset(&standard.sa_mask);
    sigemptyset(&stop);
    sigaddset(&stop, SIGTSTP);
    sigaction(SIGTSTP, &standard, &ours);
    pthread_sigmask(SIG_UNBLOCK, &stop, &mask);
    raise(SIGTSTP);
    pthread_sigmask(SIG_SETMASK, &mask, NULL);
    sigaction(SIGTSTP, &ours, NULL);
}

void tui_restore_terminal(void) {
    tty_give_back();
}
