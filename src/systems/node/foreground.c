/* Forwards signals to the user's command, and restores the terminal after it. */
#include "systems/node/foreground.h"

#ifdef __linux__
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/signalfd.h>
#include <sys/wait.h>
#include <unistd.h>

#include "core/base/error.h"
#include "core/base/macros.h"
#include "core/base/text.h"
#include "runtime/program/process.h"
#include "runtime/threads/sys.h"
#include "systems/node/sandbox_io.h"

#define HANG_UP_TIMEOUT_NS (2 * NS_PER_S)

bool foreground_prepare(struct foreground *self) {
    static const int signals[] = { SIGCHLD, SIGHUP, SIGINT, SIGQUIT, SIGTERM, SIGUSR1, SIGUSR2 };
    sigset_t watched;
    *self = (struct foreground){ .terminal_fd = open("/dev/tty", O_RDWR | O_CLOEXEC) };
    if (tcgetpgrp(self->terminal_fd) != getpgrp() ||
        tcgetattr(self->terminal_fd, &self->terminal_settings) != 0)
        sys_close(&self->terminal_fd);

    /* If SIGCHLD were ignored, the child's status would be lost. */
    (void)sigaction(SIGCHLD, &(struct sigaction){ .sa_handler = SIG_DFL }, NULL);
    (void)sigemptyset(&watched);
    for (size_t i = 0; i < COUNT_OF(signals); i++)
        (void)sigaddset(&watched, signals[i]);
    (void)sigprocmask(SIG_BLOCK, &watched, &self->original_mask);

    self->signal_fd = signalfd(-1, &watched, SFD_NONBLOCK | SFD_CLOEXEC);
    return self->signal_fd >= 0 && sys_pipe(self->failure_fds);
}

void foreground_abort(const struct foreground *self, int code) {
    (void)!write(self->failure_fds[1], "", 1);
    _exit(code);
}

void foreground_exec(const struct foreground *self, char *const *command) {
    const struct sigaction standard = { .sa_handler = SIG_DFL };
    (void)prctl(PR_SET_PDEATHSIG, SIGKILL);

    /* ringleader ignores these, which the command would inherit. */
    (void)sigaction(SIGPIPE, &standard, NULL);
    (void)sigaction(SIGXFSZ, &standard, NULL);
    (void)sigprocmask(SIG_SETMASK, &self->original_mask, NULL);
    execvp(command[0], command);

    const int error = errno;
    sandbox_io_write_line(STDERR_FILENO, "ringleader: cannot run ",
                          text_temp("`%s`: %s", text_excerpt(command[0], 300), strerror(error)));
    foreground_abort(self, error == ENOENT ? 127 : 126);
}

/* Returns true if the signal asks us to stop, and is not ignored as under nohup. */
static bool is_stop_request(int number) {
    struct sigaction action;
    return number != SIGUSR1 && number != SIGUSR2 && sigaction(number, NULL, &action) == 0 &&
           action.sa_handler != SIG_IGN;
}

/* A terminal that hangs up signals only its session's leader, so SIGHUP is always forwarded. */
static void forward_signals(struct foreground *self, pid_t child) {
    struct signalfd_siginfo received;
    while (read(self->signal_fd, &received, sizeof received) == (ssize_t)sizeof received) {
        const int number = (int)received.ssi_signo;
        if (number == SIGCHLD || (received.ssi_code == SI_KERNEL && number != SIGHUP))
            continue;

        (void)kill(child, number);
        if (is_stop_request(number))
            self->stop_signal = number;
    }
}

/* Takes the terminal back from a shell that has not returned it.  A program that was killed could
 * not undo its own settings, such as raw mode. */
static void restore_terminal(const struct foreground *self, bool was_killed) {
    sigset_t stop;
    if (self->terminal_fd < 0)
        return;

    /* If the user has moved this job to the background, the terminal has another live owner. */
    const pid_t owner = tcgetpgrp(self->terminal_fd);
    if (owner != getpgrp() && owner > 0 && kill(-owner, 0) == 0)
        return;

    (void)sigemptyset(&stop);
    (void)sigaddset(&stop, SIGTTOU);
    (void)sigprocmask(SIG_BLOCK, &stop, NULL);
    (void)tcsetpgrp(self->terminal_fd, getpgrp());
    if (was_killed)
        (void)tcsetattr(self->terminal_fd, TCSADRAIN, &self->terminal_settings);
}

int foreground_wait(struct foreground *self, pid_t child, int hang_up_fd) {
    struct pollfd fds[] = { { self->signal_fd, POLLIN, 0 }, { hang_up_fd, POLLIN, 0 } };
    int64_t kill_ns = INT64_MAX;
    int status = 0;

    while (waitpid(child, &status, WNOHANG) == 0) {
        (void)sys_poll(fds, COUNT_OF(fds), self->has_hung_up ? HANG_UP_TIMEOUT_NS / 10 : -1);
        forward_signals(self, child);
        if (fds[1].revents != 0) {
            fds[1].fd = -1;
            self->has_hung_up = true;
            kill_ns = sys_real_ns() + HANG_UP_TIMEOUT_NS;
            (void)kill(child, SIGHUP);
        }
        if (sys_real_ns() >= kill_ns)
            (void)kill(child, SIGKILL);
    }

    /* The cause of the hang-up may have killed the child first. */
    (void)sys_poll(&fds[1], 1, 0);
    self->has_hung_up |= WIFSIGNALED(status) && fds[1].revents != 0;
    self->has_executed = read(self->failure_fds[0], &(char){ 0 }, 1) != 1;
    restore_terminal(self, WIFSIGNALED(status));

    /* A command that was told to stop has not finished its work, however cleanly it exits. */
    if (status == 0 && self->stop_signal != 0)
        return EXIT_SIGNAL_BASE + self->stop_signal;
    return process_shell_status(status);
}
#endif
