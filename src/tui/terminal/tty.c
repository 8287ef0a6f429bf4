/* The terminal's modes and output, and the signals that must not leave it broken. */
#include "tui/terminal/tty.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <string.h>
#include <termios.h>
#include <unistd.h>

#include "tui.h"

enum { LEAVE_TIMEOUT_MS = 1000 };

static int out = -1;
static struct termios saved_modes;
static const char *leave_sequence;
static volatile sig_atomic_t is_taken;

static char queued[ANSI_FRAME_BYTES];
struct text tty_queue;
static size_t written; /* bytes of the queue */

static int signal_pipe[2] = { -1, -1 };
static struct sigaction saved_actions[NSIG];

/* ---- modes ---- */

/* O_NONBLOCK belongs to an open file, and stdout's is shared with the shell, so we need our own.
 * After su the terminal may only be open to us as /dev/tty.  If that fails as well, writes may
 * block until a signal comes. */
static int reopen_stdout(int flags) {
    char path[256];
    flags |= O_NOCTTY | O_CLOEXEC;
    int fd = ttyname_r(STDOUT_FILENO, path, sizeof path) == 0 ? open(path, flags) : -1;
    if (fd < 0 && tcgetsid(STDOUT_FILENO) >= 0) fd = open("/dev/tty", flags);
    return fd < 0 ? fcntl(STDOUT_FILENO, F_DUPFD_CLOEXEC, 0) : fd;
}

void display_reopen_stdin(void) {
    const int fd = isatty(STDIN_FILENO) ? -1 : reopen_stdout(O_RDWR);
    if (fd < 0) return;
    (void)dup2(fd, STDIN_FILENO);
    close(fd);
}

bool tty_open(const char *leave) {
    REQUIRE(out < 0);
    if (tcgetattr(STDIN_FILENO, &saved_modes) != 0) return false;
    leave_sequence = leave;
    out = reopen_stdout(O_WRONLY | O_NONBLOCK);
    return true;
}

void tty_close(void) {
    tui_restore_terminal();
    if (out >= 0) close(out);
    out = -1;
}

void tty_take(const char *enter) {
    struct termios raw = saved_modes;
    raw.c_iflag &= ~(tcflag_t)(ICRNL | IXON); /* Enter stays \r; Ctrl-S does not stop the screen */
    raw.c_oflag &= ~(tcflag_t)OPOST;
    raw.c_lflag &= ~(tcflag_t)(ICANON | ECHO);
    raw.c_lflag |= NOFLSH; /* Ctrl-Z does not cut a sequence short */
    raw.c_cc[VMIN] = 1;
    raw.c_cc[VTIME] = 0;
    /* In the background this stops us, before anything is written. */
    while (tcsetattr(STDIN_FILENO, TCSANOW, &raw) != 0 && errno == EINTR) continue;
    tty_queue = text_in(queued, sizeof queued);
    written = 0;
    /* After SIGSTOP the screen is still ours, but others have written on it. */
    if (is_taken) text_add(&tty_queue, leave_sequence);
    is_taken = 1;
    text_add(&tty_queue, enter);
}

/* Its first escape character ends any sequence that was begun.  If the terminal is stalled, the
 * output that it has not taken is discarded to make room. */
static void write_leave_sequence(void) {
    struct pollfd wait = { .fd = out, .events = POLLOUT };
    bool discarded = false;
    for (const char *at = leave_sequence; *at != '\0';) {
        const int ready = poll(&wait, 1, LEAVE_TIMEOUT_MS);
        if (ready == 0) {
            if (discarded || tcflush(out, TCOFLUSH) != 0) return;
            discarded = true;
            at = leave_sequence;
            continue;
        }
        const ssize_t count = ready > 0 ? write(out, at, strlen(at)) : -1;
        if (count > 0) at += count;
        else if (errno != EINTR && errno != EAGAIN) return;
    }
}

/* Async-signal-safe, and returns within about two seconds. */
void tui_restore_terminal(void) {
    if (!is_taken) return;
    is_taken = 0;
    const int saved_errno = errno;
    sigset_t output, mask;
    sigemptyset(&output);
    sigaddset(&output, SIGTTOU); /* in the background it would stop us */
    pthread_sigmask(SIG_BLOCK, &output, &mask);
    write_leave_sequence();
    while (tcsetattr(STDIN_FILENO, TCSANOW, &saved_modes) != 0 && errno == EINTR) continue;
    pthread_sigmask(SIG_SETMASK, &mask, NULL);
    errno = saved_errno;
}

/* ---- output ---- */

/* Only one write(): where that can block, signals must be seen in between. */
bool tty_write(void) {
    if (tty_queue.length == 0) return true;
    const ssize_t count = write(out, queued + written, tty_queue.length - written);
    const bool gone = count < 0 && errno != EAGAIN && errno != EINTR; /* reading will report it */
    if (count > 0) written += (size_t)count;
    if (!gone && written < tty_queue.length) return false;
    tty_queue = text_in(queued, sizeof queued);
    written = 0;
    return true;
}

int tty_wait(int ms) {
    struct pollfd wait[] = { { .fd = out >= 0 ? STDIN_FILENO : -1, .events = POLLIN },
                             { .fd = tty_queue.length > 0 ? out : -1, .events = POLLOUT },
                             { .fd = signal_pipe[0], .events = POLLIN } };
    if (poll(wait, 3, ms) < 0) {
        ENSURE(errno == EINTR);
        return 0;
    }
    if (wait[1].revents != 0) tty_write();
    return wait[0].revents;
}

/* ---- signals ---- */

/* A full pipe loses the byte, but then the loop wakes up anyway. */
static void on_signal(int number) {
    const int saved_errno = errno;
    const unsigned char byte = (unsigned char)number;
    if (write(signal_pipe[1], &byte, 1) < 0) errno = saved_errno;
}

/* SA_RESETHAND has restored the default action, so the shell and a core dump see the true cause. */
static void on_fatal_signal(int number) {
    tui_restore_terminal();
    raise(number);
}

/* Every signal that would end the process gets a handler, real-time signals included. */
enum err display_catch_signals(struct err_info *info) {
    REQUIRE(signal_pipe[0] < 0);
    if (pipe2(signal_pipe, O_CLOEXEC | O_NONBLOCK) != 0)
        return err_say(info, ERR_NO_FD, "cannot open a pipe: %s", strerror(errno));
    for (int number = 1; number < NSIG; number++) {
        struct sigaction action = { .sa_handler = on_signal };
        sigemptyset(&action.sa_mask);
        if (sigaction(number, NULL, &saved_actions[number]) != 0) continue;
        if (saved_actions[number].sa_handler == SIG_IGN) continue;
        switch (number) {
#ifdef SIGINFO /* Ctrl-T on BSD */
        case SIGINFO:
#endif
        case SIGCHLD:
        case SIGURG:
        case SIGTTIN:
        case SIGTTOU: continue;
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
        default: break;
        }
        sigaction(number, &action, NULL); /* fails for SIGKILL and SIGSTOP */
    }
    return ERR_NONE;
}

void display_release_signals(void) {
    if (signal_pipe[0] < 0) return;
    for (int number = 1; number < NSIG; number++) {
        struct sigaction now;
        if (sigaction(number, NULL, &now) != 0) continue;
        if (now.sa_handler == on_signal || now.sa_handler == on_fatal_signal)
            sigaction(number, &saved_actions[number], NULL);
    }
    close(signal_pipe[0]);
    close(signal_pipe[1]);
    signal_pipe[0] = signal_pipe[1] = -1;
}

struct display_signals display_take_signals(void) {
    struct display_signals signals = { 0 };
    for (unsigned char number; read(signal_pipe[0], &number, 1) == 1;) {
        if (number == SIGTSTP) signals.stop = true;
        else if (number == SIGCONT) signals.continued = true;
        else if (number == SIGWINCH) signals.resized = true;
        else if (signals.ending == 0) signals.ending = number;
    }
    return signals;
}

void display_suspend(void) {
    struct sigaction standard = { .sa_handler = SIG_DFL }, ours;
    sigset_t stop, mask;
    tui_restore_terminal();
    sigemptyset(&standard.sa_mask);
    sigemptyset(&stop);
    sigaddset(&stop, SIGTSTP);
    sigaction(SIGTSTP, &standard, &ours);
    pthread_sigmask(SIG_UNBLOCK, &stop, &mask);
    raise(SIGTSTP);
    pthread_sigmask(SIG_SETMASK, &mask, NULL);
    sigaction(SIGTSTP, &ours, NULL);
}
