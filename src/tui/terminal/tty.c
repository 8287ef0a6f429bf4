#include "tui/terminal/tty.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <string.h>
#include <termios.h>
#include <unistd.h>

#include "base.h"

enum { PATIENCE_MS = 1000, PATH_BYTES = 256 };

static int out = -1;
static struct termios before, ours;
static struct tty_words hello, goodbye;
static volatile sig_atomic_t is_ours;

static char waiting[TTY_BYTES_MAX]; /* [written, length) is still to be written */
static size_t written, length;

/* ---- opening --------------------------------------------------------------------------- */

/* O_NONBLOCK belongs to an open file, and that of stdout is the shell's, too: so this is one of
 * our own.  A terminal that may not be opened by its name, because another user has logged in
 * there (su), can be as that of the session.  Where neither is allowed, writing may wait, until
 * a signal comes. */
static int open_again(int how) {
    how |= O_NOCTTY | O_CLOEXEC;
    char path[PATH_BYTES];
    int fd = ttyname_r(STDOUT_FILENO, path, sizeof path) == 0 ? open(path, how) : -1;
    if (fd < 0 && tcgetsid(STDOUT_FILENO) >= 0) fd = open("/dev/tty", how);
    return fd < 0 ? fcntl(STDOUT_FILENO, F_DUPFD_CLOEXEC, 0) : fd;
}

void tty_as_stdin(void) {
    const int fd = isatty(STDIN_FILENO) ? -1 : open_again(O_RDWR);
    if (fd < 0) return;
    (void)dup2(fd, STDIN_FILENO);
    close(fd);
}

bool tty_open(const struct tty_words *taking, const struct tty_words *leaving) {
    REQUIRE(out < 0);
    if (tcgetattr(STDIN_FILENO, &before) != 0) return false;
    ours = before;
    ours.c_iflag &= ~(tcflag_t)(ICRNL | IXON); /* Enter stays \r, Ctrl-S does not stop the screen */
    ours.c_oflag &= ~(tcflag_t)OPOST;
    ours.c_lflag &= ~(tcflag_t)(ICANON | ECHO);
    ours.c_lflag |= NOFLSH; /* Ctrl-Z breaks no sequence off */
    ours.c_cc[VMIN] = 1;
    ours.c_cc[VTIME] = 0;
    hello = *taking;
    goodbye = *leaving;
    written = length = 0;
    out = open_again(O_WRONLY | O_NONBLOCK);
    return true;
}

void tty_close(void) {
    if (out >= 0) close(out);
    out = -1;
}

/* ---- taking it, giving it back ------------------------------------------------------------ */

static void set_modes(const struct termios *modes) {
    while (tcsetattr(STDIN_FILENO, TCSANOW, modes) != 0 && errno == EINTR) continue;
}

void tty_take(void) {
    set_modes(&ours); /* in the background this stops us, before anything is written */
    written = length = 0;
    /* stopped without a word and continued: others have written on our screen */
    if (is_ours) tty_put(goodbye.at, goodbye.length);
    is_ours = 1;
    tty_put(hello.at, hello.length);
}

/* An escape character ends whatever sequence was begun.  What a stalled terminal has not taken of
 * the screen that is left now stands in the way, and nobody will miss it. */
static void say_goodbye(void) {
    struct pollfd wait = { .fd = out, .events = POLLOUT };
    bool is_cleared = false;
    for (size_t at = 0; at < goodbye.length;) {
        const int ready = poll(&wait, 1, PATIENCE_MS);
        if (ready == 0) {
            if (is_cleared || tcflush(out, TCOFLUSH) != 0) return;
            is_cleared = true;
            at = 0;
            continue;
        }
        const ssize_t count = ready > 0 ? write(out, goodbye.at + at, goodbye.length - at) : -1;
        if (count > 0) at += (size_t)count;
        else if (errno != EINTR && errno != EAGAIN) return;
    }
}

void tty_give_back(void) {
    if (!is_ours) return;
    is_ours = 0;
    const int saved = errno;
    sigset_t output, mask;
    sigemptyset(&output);
    sigaddset(&output, SIGTTOU); /* from the background it would stop us */
    pthread_sigmask(SIG_BLOCK, &output, &mask);
    say_goodbye();
    set_modes(&before);
    pthread_sigmask(SIG_SETMASK, &mask, NULL);
    errno = saved;
}

/* ---- bytes ---------------------------------------------------------------------------------- */

void tty_put(const char *bytes, size_t count) {
    if (count > TTY_BYTES_MAX - length) return;
    memcpy(waiting + length, bytes, count);
    length += count;
}

/* Once: where writing may wait, a signal has to be seen in between. */
bool tty_write(void) {
    if (written == length) return true;
    const ssize_t count = write(out, waiting + written, length - written);
    if (count > 0) written += (size_t)count;
    else if (errno != EAGAIN && errno != EINTR) written = length; /* gone: reading will tell */
    if (written < length) return false;
    written = length = 0;
    return true;
}

int tty_waits_fd(void) {
    return written < length ? out : -1;
}
