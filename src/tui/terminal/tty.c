/* Sets up and restores the terminal, even from a signal handler or while output is blocked. */
#include "tui/terminal/tty.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stddef.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <termios.h>
#include <unistd.h>

#include "runtime/threads/sys.h"

enum { LEAVE_TIMEOUT_MS = 1000 };

static int output_fd = -1; /* stdout, opened again */
static struct termios saved_modes;
static const char *leave_bytes;
static volatile sig_atomic_t is_raw;

/* ---- opening and closing ---- */

/* Reopens stdout's terminal with `flags`.  A separate open file is needed because O_NONBLOCK would
 * otherwise affect the shell.  After su, only /dev/tty may be accessible.  As a last resort,
 * duplicates stdout, and writes may then block until a signal arrives. */
static int reopen_stdout(int flags) {
    char path[256];
    flags |= O_NOCTTY | O_CLOEXEC;

    int fd = ttyname_r(STDOUT_FILENO, path, sizeof path) == 0 ? open(path, flags) : -1;

    /* tcgetsid() succeeds only if stdout is our controlling terminal, which /dev/tty names. */
    if (fd < 0 && tcgetsid(STDOUT_FILENO) >= 0)
        fd = open("/dev/tty", flags);
    return fd < 0 ? fcntl(STDOUT_FILENO, F_DUPFD_CLOEXEC, 0) : fd;
}

bool tty_open(const char *leave_sequence) {
    if (tcgetattr(STDIN_FILENO, &saved_modes) != 0)
        return false;

    leave_bytes = leave_sequence;
    output_fd = reopen_stdout(O_WRONLY | O_NONBLOCK);
    return true;
}

void tty_close(void) {
    tty_restore();
    sys_close(&output_fd);
}

void tty_reopen_stdin(void) {
    const int fd = isatty(STDIN_FILENO) ? -1 : reopen_stdout(O_RDWR);
    if (fd < 0)
        return;

    (void)dup2(fd, STDIN_FILENO);
    close(fd);
}

/* ---- raw mode ---- */

static void set_modes(const struct termios *modes) {
    while (tcsetattr(STDIN_FILENO, TCSANOW, modes) != 0 && errno == EINTR)
        continue;
}

void tty_enter_raw(void) {
    struct termios raw = saved_modes;
    raw.c_iflag &= ~(tcflag_t)(ICRNL | IXON); /* Enter stays \r; Ctrl-S does not stop the screen */
    raw.c_oflag &= ~(tcflag_t)OPOST;          /* curses moves straight down with \n */
    raw.c_lflag &= ~(tcflag_t)(ICANON | ECHO);
    raw.c_lflag |= NOFLSH; /* Ctrl-Z does not cut a sequence short */
    /* A read returns as soon as there is one byte, without a timer. */
    raw.c_cc[VMIN] = 1;
    raw.c_cc[VTIME] = 0;

    set_modes(&raw);
    is_raw = 1;
}

bool tty_is_raw(void) {
    return is_raw;
}

/* Writes the leave sequence; its first escape character aborts any partial sequence.  If the
 * terminal is blocked, discards its pending output once to make space. */
static void write_leave_sequence(void) {
    struct pollfd wait = { .fd = output_fd, .events = POLLOUT };
    bool discarded = false;

    for (const char *rest = leave_bytes; *rest != '\0';) {
        const int ready = poll(&wait, 1, LEAVE_TIMEOUT_MS);
        /* A timeout.  The flush may discard the part of the sequence already written, so start
         * again. */
        if (ready == 0) {
            if (discarded || tcflush(output_fd, TCOFLUSH) != 0)
                return;
            discarded = true;
            rest = leave_bytes;
            continue;
        }

        const ssize_t count = ready > 0 ? write(output_fd, rest, strlen(rest)) : -1;
        if (count > 0)
            rest += count;
        else if (errno != EINTR && errno != EAGAIN)
            return;
    }
}

void tty_restore(void) {
    if (!is_raw)
        return;

    is_raw = 0;

    const int saved_errno = errno;
    sigset_t output, mask;
    sigemptyset(&output);
    sigaddset(&output, SIGTTOU); /* in the background it would stop us */
    pthread_sigmask(SIG_BLOCK, &output, &mask);

    write_leave_sequence();
    set_modes(&saved_modes);

    pthread_sigmask(SIG_SETMASK, &mask, NULL);
    errno = saved_errno;
}

/* ---- queries ---- */

int tty_output_fd(void) {
    return output_fd;
}

void tty_get_size(int *rows, int *cols) {
    struct winsize size;
    if (ioctl(STDOUT_FILENO, TIOCGWINSZ, &size) != 0 || size.ws_row == 0 || size.ws_col == 0)
        return;

    *rows = size.ws_row;
    *cols = size.ws_col;
}
