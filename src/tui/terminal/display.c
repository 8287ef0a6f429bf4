/* The display on a terminal, or on none.  This is the only file that uses curses, and only for
 * terminfo and keys; tui/draw/ansi.c draws. */
#include <errno.h>
#include <fcntl.h>
#include <langinfo.h>
#include <locale.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include "tui.h"
#include "tui/terminal/tty.h"

/* Last, because they make macros of words such as `lines`. */
#include <curses.h>
/* after curses.h */
#include <term.h>

enum {
    ESCAPE_DELAY_MS = 25, /* the default of 1000 is far too long for a lone Esc */
    EMPTY_READS_MAX = 3,  /* readable, yet no key: so often in a row means the terminal is gone */
    /* Without a terminal.  A longer wait would count as a suspension (threads/pacer.c). */
    WAIT_MS_MAX = 66,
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

static struct display_options chosen;
static int forced_rows, forced_cols; /* by display_resize(); 0: none */

static SCREEN *screen;      /* NULL: there is no terminal */
static FILE *curses_output; /* a pipe: see start_curses() */
static char enter_sequence[512], leave_sequence[512];
static enum depth depth;
static struct winsize size;
static struct ansi_screen shown;
static int empty_reads;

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
static enum err start_curses(int pipe_out, struct err_info *info) {
    const char *name = getenv("TERM");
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
    const int colours = chosen.no_color ? 0 : tigetnum((char[]){ "colors" });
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

enum err display_open(const struct display_options *options, struct err_info *info) {
    const char *name = getenv("TERM");
    int ends[2];
    REQUIRE(screen == NULL && (!options->no_terminal || (options->rows > 0 && options->cols > 0)));
    chosen = *options;
    if (options->no_terminal) return ERR_NONE;
    if (name == NULL || name[0] == '\0') {
        return err_say(info, ERR_NO_TERMINAL,
                       "TERM is not set, so there is no way to know the terminal" OTHER_TERM);
    }
    if (pipe2(ends, O_CLOEXEC | O_NONBLOCK) != 0)
        return err_say(info, ERR_NO_FD, "cannot open a pipe: %s", strerror(errno));
    curses_output = fdopen(ends[1], "w");
    if (curses_output == NULL) close(ends[1]);
    enum err err = curses_output != NULL ? start_curses(ends[0], info) : ERR_NO_MEMORY;
    close(ends[0]);
    if (err == ERR_NONE && !tty_open(leave_sequence))
        err = err_say(info, ERR_NO_TERMINAL, "stdin is not a usable terminal" HEADLESS);
    if (err == ERR_NONE) display_resume();
    else display_close();
    return err;
}

void display_close(void) {
    tty_close();
    if (screen != NULL) delscreen(screen);
    if (curses_output != NULL) (void)fclose(curses_output);
    screen = NULL;
    curses_output = NULL;
}

void display_resume(void) {
    if (screen != NULL) tty_take(enter_sequence);
    empty_reads = 0;
    display_redraw();
}

/* ---- what kind of display it is ---- */

bool display_has_terminal(void) {
    return !chosen.no_terminal;
}

/* The user's locale decides; if that is not installed, its name. */
bool display_is_unicode(void) {
    if (chosen.ascii || chosen.no_terminal) return !chosen.ascii;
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

bool display_is_calm(void) {
    return false;
}

bool display_link(const char *line) {
    (void)line;
    return false;
}

/* ---- drawing ---- */

void display_theme(enum theme theme) {
    chosen.theme = theme;
}

void display_resize(int rows, int cols) {
    forced_rows = rows;
    forced_cols = cols;
}

void display_size(int *rows, int *cols) {
    if (screen != NULL) {
        struct winsize now = { 0 };
        if (ioctl(STDOUT_FILENO, TIOCGWINSZ, &now) != 0 || now.ws_row == 0 || now.ws_col == 0) {
            now.ws_row = (unsigned short)LINES; /* from terminfo */
            now.ws_col = (unsigned short)COLS;
        }
        if (now.ws_row != size.ws_row || now.ws_col != size.ws_col) display_redraw();
        size = now;
    }
    *rows = forced_rows > 0 ? forced_rows : chosen.rows;
    *cols = forced_rows > 0 ? forced_cols : chosen.cols;
    if (*rows > 0) return;
    *rows = clamp(size.ws_row, 1, CELLS_ROWS_MAX);
    *cols = clamp(size.ws_col, 1, CELLS_COLS_MAX);
}

bool display_draw(const struct cells *cells) {
    if (screen == NULL) return true;
    if (!tty_write()) return false;
    ansi_update(&shown, cells, size.ws_row, size.ws_col, chosen.theme, depth, &tty_queue);
    tty_write();
    return true;
}

void display_redraw(void) {
    shown.rows = 0;
}

/* ---- keys ---- */

void display_wait(int ms, int *keys) {
    if (screen == NULL && (ms < 0 || ms > WAIT_MS_MAX)) ms = WAIT_MS_MAX;
    const bool still = screen == NULL && clock_is_still();
    *keys = tty_wait(still ? 0 : ms);
    if (still) clock_pass(ms * US_PER_MS);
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
    case KEY_UP: return CODE_UP;
    case KEY_DOWN: return CODE_DOWN;
    case KEY_LEFT: return CODE_LEFT;
    case KEY_RIGHT: return CODE_RIGHT;
    case KEY_BTAB: return CODE_BACKTAB;
    case KEY_HOME: return CODE_HOME;
    case KEY_END: return CODE_END;
    case KEY_PPAGE: return CODE_PAGE_UP;
    case KEY_NPAGE: return CODE_PAGE_DOWN;
    case KEY_DC: return CODE_DELETE;
    case KEY_BACKSPACE: return CODE_BACKSPACE;
    case '\n':
    case KEY_ENTER: return CODE_ENTER;
    case KEY_F(1): return CODE_F1;
    case KEY_F(10): return CODE_F10;
    case KEY_RESIZE: return CODE_RESIZE;
    case KEY_PASTE_BEGIN: return CODE_PASTE_BEGIN;
    case KEY_PASTE_END: return CODE_PASTE_END;
    default: return key > 0 && key <= 127 ? key : CODE_OTHER;
    }
}

enum term_answer display_read(int keys, struct term_key *out) {
    if (screen == NULL) return TERM_NOTHING;
    const int key = getch();
    if (key != ERR) {
        empty_reads = 0;
        *out = key == KEY_MOUSE ? mouse_key() : (struct term_key){ .code = code_of(key) };
        return TERM_KEY;
    }
    /* Curses answers ERR both for "no key yet" and for "never again". */
    if (keys & (POLLHUP | POLLERR | POLLNVAL)) return TERM_LOST;
    if ((keys & POLLIN) == 0) return TERM_NOTHING;
    return ++empty_reads >= EMPTY_READS_MAX ? TERM_LOST : TERM_NOTHING;
}
