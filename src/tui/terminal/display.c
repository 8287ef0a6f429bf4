/* The display on a terminal, or on none.  This is the only file that uses curses, and only for
 * terminfo and keys; tui/draw/ansi.c draws.
 *
 * Output never blocks: a terminal may take none for hours, when its connection hangs or its window
 * is stopped. */
#include "tui/terminal/display.h"

#include <errno.h>
#include <fcntl.h>
#include <langinfo.h>
#include <locale.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <termios.h>
#include <unistd.h>

#include "base/error.h"
#include "base/macros.h"
#include "base/require.h"
#include "base/text.h"
#include "base/time.h"
#include "threads/sys.h"
#include "tui/draw/draw.h"
#include "tui/themes.h"
#include "tui/tui_main.h"

/* Last, because they make macros of words such as `lines`. */
#include <curses.h>
/* after curses.h */
#include <term.h>

enum {
    ESCAPE_DELAY_MS = 25, /* the default of 1000 is far too long for a lone Esc */
    EMPTY_READS_MAX = 3,  /* readable, yet no key: so often in a row means the terminal is gone */
    /* Without a terminal.  A longer wait would count as a suspension (threads/pacer.c). */
    WAIT_MS_MAX = 66,
    LEAVE_TIMEOUT_MS = 1000,
    KEY_PASTE_BEGIN = KEY_MAX + 1,
    KEY_PASTE_END,
};

/* Bracketed paste on; no wrapping, so that the last corner does not scroll; and the whole screen as
 * the scrolling region, because curses has set one before it knew the size. */
#define MODES_ON "\033[?2004h\033[?7l\033[r"
/* Also every mouse mode that an earlier program may have left on. */
#define MODES_OFF "\033[?1000l\033[?1002l\033[?1003l\033[?1006l\033[?2004l\033[?7h\033[0m"

#ifdef BUTTON5_PRESSED /* older curses lack it */
#define WHEEL_DOWN BUTTON5_PRESSED
#else
#define WHEEL_DOWN 0
#endif

#define HEADLESS "\n            headless: ringleader run SCENARIO   (ringleader list scenarios)"
#define OTHER_TERM "\n            try: TERM=xterm-256color ringleader" HEADLESS

static SCREEN *screen;      /* NULL: there is no terminal */
static FILE *curses_output; /* a pipe: see start_curses() */
static int out = -1;        /* stdout, opened again */
static struct termios saved_modes;
static char enter_sequence[512], leave_sequence[512];
static volatile sig_atomic_t is_taken;

static enum depth depth;
static struct winsize size;
static struct ansi_screen shown;
static char queued[ANSI_FRAME_BYTES];
static struct text queue; /* output that waits in `queued` */
static size_t written;    /* bytes of it */

static int key_events, empty_reads; /* what poll() said of stdin; see EMPTY_READS_MAX */
static int signal_pipe[2] = { -1, -1 };
static struct sigaction saved_actions[NSIG];

/* ---- taking the terminal and giving it back ---- */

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

static void clear_queue(void) {
    queue = text_in(queued, sizeof queued);
    written = 0;
}

void display_resume(void) {
    if (screen == NULL) return;
    struct termios raw = saved_modes;
    raw.c_iflag &= ~(tcflag_t)(ICRNL | IXON); /* Enter stays \r; Ctrl-S does not stop the screen */
    raw.c_oflag &= ~(tcflag_t)OPOST;
    raw.c_lflag &= ~(tcflag_t)(ICANON | ECHO);
    raw.c_lflag |= NOFLSH; /* Ctrl-Z does not cut a sequence short */
    raw.c_cc[VMIN] = 1;
    raw.c_cc[VTIME] = 0;
    /* In the background this stops us, before anything is written. */
    while (tcsetattr(STDIN_FILENO, TCSANOW, &raw) != 0 && errno == EINTR) continue;
    clear_queue();
    /* After SIGSTOP the screen is still ours, but others have written on it. */
    if (is_taken) text_add(&queue, leave_sequence);
    is_taken = 1;
    text_add(&queue, enter_sequence);
    empty_reads = 0;
    display_redraw();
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
static enum err catch_signals(struct err_info *info) {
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

static void release_signals(void) {
    for (int number = 1; number < NSIG; number++) {
        struct sigaction now;
        if (sigaction(number, NULL, &now) != 0) continue;
        if (now.sa_handler == on_signal || now.sa_handler == on_fatal_signal)
            sigaction(number, &saved_actions[number], NULL);
    }
    sys_close(&signal_pipe[0]);
    sys_close(&signal_pipe[1]);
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

/* ---- opening and closing ---- */

static const char *capability(const char *name) {
    char copy[8]; /* some curses want a writable name */
    text_copy(copy, sizeof copy, name);
    const char *value = tigetstr(copy);
    return value == (char *)-1 ? NULL : value;
}

/* On a system without any terminfo, such as an empty container, assume an xterm. */
static SCREEN *open_screen(void) {
    SCREEN *const known = newterm(NULL, curses_output, stdin);
    int answer = 0;
    if (known != NULL || setupterm(NULL, STDOUT_FILENO, &answer) != ERR || answer >= 0)
        return known;
    if (term_xterm[0] == '\0' || setenv("TERMINFO", term_xterm, 1) != 0) return NULL;
    SCREEN *const xterm = newterm("xterm-256color", curses_output, stdin);
    unsetenv("TERMINFO"); /* its old value led nowhere */
    return xterm;
}

static void prepare_keys(void) {
    static const int arrows[] = { KEY_UP, KEY_DOWN, KEY_RIGHT, KEY_LEFT, KEY_HOME, KEY_END };
    noecho();
    keypad(stdscr, TRUE);
    nodelay(stdscr, TRUE);
    mousemask(BUTTON1_PRESSED | BUTTON1_CLICKED | BUTTON4_PRESSED | WHEEL_DOWN, NULL);
    mouseinterval(0); /* report presses at once */
    define_key("\033[200~", KEY_PASTE_BEGIN);
    define_key("\033[201~", KEY_PASTE_END);
    for (size_t i = 0; i < COUNT_OF(arrows); i++) { /* terminals send either form */
        define_key((const char[]){ '\033', '[', "ABCDHF"[i], '\0' }, arrows[i]);
        define_key((const char[]){ '\033', 'O', "ABCDHF"[i], '\0' }, arrows[i]);
    }
}

/* Curses would block on a terminal that takes no output, so it writes into a pipe.  What it writes
 * there to take the screen over becomes enter_sequence. */
static enum err start_curses(const char *name, int pipe_out, struct err_info *info) {
    use_env(FALSE); /* $LINES and $COLUMNS may say anything */
    use_tioctl(TRUE);
    if (getenv("ESCDELAY") == NULL) set_escdelay(ESCAPE_DELAY_MS);
    screen = open_screen();
    if (screen == NULL) {
        return err_say(info, ERR_NO_TERMINAL,
                       "TERM=%.60s is not known here (no terminfo entry)" OTHER_TERM, name);
    }
    const char *move_cursor = capability("cup");
    if (move_cursor == NULL || !text_starts(move_cursor, "\033[")) {
        return err_say(info, ERR_NO_TERMINAL,
                       "TERM=%.60s cannot place text on the screen" OTHER_TERM, name);
    }
    const int colours = tigetnum((char[]){ "colors" });
    depth = colours >= 256 ? DEPTH_256 : DEPTH_8;
    if (colours < 8) depth = DEPTH_MONO;
    prepare_keys();
    curs_set(0);
    refresh();

    char bytes[sizeof enter_sequence - sizeof MODES_ON];
    const ssize_t count = read(pipe_out, bytes, sizeof bytes);
    struct text sequence = text_in(enter_sequence, sizeof enter_sequence);
    for (ssize_t i = 0; i < count; i++) {
        if (bytes[i] != '\0') text_add_char(&sequence, bytes[i]); /* NULs are padding */
    }
    text_add(&sequence, MODES_ON);

    /* A terminal without an alternate screen is left with an empty one. */
    const char *const names[] = { "rmkx", "cnorm", "rmcup" };
    sequence = text_in(leave_sequence, sizeof leave_sequence);
    text_add(&sequence, MODES_OFF);
    for (size_t i = 0; i < COUNT_OF(names); i++) {
        const char *value = capability(names[i]);
        if (value != NULL) text_add_n(&sequence, value, strcspn(value, "$")); /* $<5> is a delay */
    }
    text_add(&sequence, capability("rmcup") != NULL ? "\r" : "\033[H\033[J");
    return ERR_NONE;
}

static enum err open_terminal(struct err_info *info) {
    const char *name = getenv("TERM");
    int ends[2];
    if (name == NULL || name[0] == '\0')
        return err_say(info, ERR_NO_TERMINAL,
                       "TERM is not set, so there is no way to know the terminal" OTHER_TERM);
    if (pipe2(ends, O_CLOEXEC | O_NONBLOCK) != 0)
        return err_say(info, ERR_NO_FD, "cannot open a pipe: %s", strerror(errno));
    curses_output = fdopen(ends[1], "w");
    if (curses_output == NULL) close(ends[1]);
    const enum err err = curses_output != NULL ? start_curses(name, ends[0], info) : ERR_NO_MEMORY;
    close(ends[0]);
    if (err != ERR_NONE) return err;
    if (tcgetattr(STDIN_FILENO, &saved_modes) != 0)
        return err_say(info, ERR_NO_TERMINAL, "stdin is not a usable terminal" HEADLESS);
    out = reopen_stdout(O_WRONLY | O_NONBLOCK);
    return ERR_NONE;
}

enum err display_open(bool terminal, struct err_info *info) {
    enum err err = catch_signals(info); /* first, so that curses installs no handlers */
    if (err == ERR_NONE && terminal) err = open_terminal(info);
    if (err == ERR_NONE) display_resume();
    else display_close();
    return err;
}

void display_close(void) {
    tui_restore_terminal();
    sys_close(&out);
    if (screen != NULL) delscreen(screen);
    if (curses_output != NULL) (void)fclose(curses_output);
    screen = NULL;
    curses_output = NULL;
    release_signals();
}

bool display_has_terminal(void) {
    return screen != NULL;
}

/* The user's locale decides; if that is not installed, its name. */
bool display_is_unicode(void) {
    if (screen == NULL) return true;
    const locale_t locale = newlocale(LC_CTYPE_MASK, "", (locale_t)0);
    if (locale != (locale_t)0) {
        const bool utf8 = strcmp(nl_langinfo_l(CODESET, locale), "UTF-8") == 0;
        freelocale(locale);
        return utf8;
    }
    const char *const variables[] = { "LC_ALL", "LC_CTYPE", "LANG" };
    for (size_t i = 0; i < COUNT_OF(variables); i++) {
        const char *name = getenv(variables[i]);
        if (name == NULL || name[0] == '\0') continue;
        return strcasestr(name, "utf-8") != NULL || strcasestr(name, "utf8") != NULL;
    }
    return false;
}

/* ---- drawing ---- */

void display_size(int *rows, int *cols) {
    struct winsize now = { .ws_row = 24, .ws_col = 80 };
    if (screen != NULL &&
        (ioctl(STDOUT_FILENO, TIOCGWINSZ, &now) != 0 || now.ws_row == 0 || now.ws_col == 0)) {
        now.ws_row = (unsigned short)LINES; /* from terminfo */
        now.ws_col = (unsigned short)COLS;
    }
    if (now.ws_row != size.ws_row || now.ws_col != size.ws_col) display_redraw();
    size = now;
    *rows = clamp(size.ws_row, 1, CELLS_ROWS_MAX);
    *cols = clamp(size.ws_col, 1, CELLS_COLS_MAX);
}

/* True: the queue is empty.  Only one write(): where that can block, signals must be seen between.
 */
static bool write_queue(void) {
    if (queue.length == 0) return true;
    const ssize_t count = write(out, queued + written, queue.length - written);
    const bool gone = count < 0 && errno != EAGAIN && errno != EINTR; /* reading will report it */
    if (count > 0) written += (size_t)count;
    if (gone || written == queue.length) clear_queue();
    return queue.length == 0;
}

bool display_draw(const struct cells *cells, enum theme theme) {
    if (screen == NULL) return true;
    if (!write_queue()) return false;
    ansi_update(&shown, cells, size.ws_row, size.ws_col, theme, depth, &queue);
    write_queue();
    return true;
}

void display_redraw(void) {
    shown.rows = 0;
}

/* ---- keys ---- */

bool display_wait(int ms) {
    if (screen == NULL && (ms < 0 || ms > WAIT_MS_MAX)) ms = WAIT_MS_MAX;
    const bool still = screen == NULL && clock_is_still();
    struct pollfd wait[] = { { .fd = screen != NULL ? STDIN_FILENO : -1, .events = POLLIN },
                             { .fd = queue.length > 0 ? out : -1, .events = POLLOUT },
                             { .fd = signal_pipe[0], .events = POLLIN } };
    const bool polled = poll(wait, COUNT_OF(wait), still ? 0 : ms) >= 0;
    ENSURE(polled || errno == EINTR);
    if (still) clock_pass(ms * US_PER_MS);
    if (polled && wait[1].revents != 0) write_queue();
    key_events = polled ? wait[0].revents : 0;
    return key_events != 0;
}

static struct term_key mouse_key(void) {
    MEVENT event;
    if (getmouse(&event) != OK) return (struct term_key){ .code = CODE_OTHER };
    struct term_key key = { CODE_OTHER, event.y, event.x };
    if (event.bstate & BUTTON4_PRESSED) key.code = CODE_WHEEL_UP;
    else if (event.bstate & WHEEL_DOWN) key.code = CODE_WHEEL_DOWN;
    else if (event.bstate & (BUTTON1_PRESSED | BUTTON1_CLICKED)) key.code = CODE_MOUSE;
    return key;
}

static int code_of(int key) {
    switch (key) {
#define X(symbol, name, curses)                                                                    \
    case curses: return CODE_##symbol;
        FUNCTION_KEYS(X)
#undef X
    case KEY_BACKSPACE: return CODE_BACKSPACE;
    case '\n':
    case KEY_ENTER: return CODE_ENTER;
    case KEY_PASTE_BEGIN: return CODE_PASTE_BEGIN;
    case KEY_PASTE_END: return CODE_PASTE_END;
    default: return key > 0 && key <= 127 ? key : CODE_OTHER;
    }
}

struct term_key display_read(void) {
    const int key = getch();
    if (key != ERR) {
        key_events = empty_reads = 0;
        return key == KEY_MOUSE ? mouse_key() : (struct term_key){ .code = code_of(key) };
    }
    /* Curses answers ERR both for "no key yet" and for "never again". */
    const bool lost = (key_events & (POLLHUP | POLLERR | POLLNVAL)) != 0 ||
                      ((key_events & POLLIN) != 0 && ++empty_reads >= EMPTY_READS_MAX);
    return (struct term_key){ .code = lost ? CODE_LOST : CODE_NONE };
}
