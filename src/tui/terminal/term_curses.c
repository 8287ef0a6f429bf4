/* The only file that knows curses: what terminals want to be told, and what their keys send. */
#define NCURSES_WIDECHAR 1
#include <errno.h>
#include <fcntl.h>
#include <langinfo.h>
#include <locale.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include "tui/draw/paint.h"
#include "tui/draw/theme.h"
#include "tui/terminal/term.h"
#include "tui/terminal/tty.h"

/* Last: <term.h> makes macros of words such as `lines`. */
#include <curses.h>
/* after curses.h */
#include <term.h>

/* The names that curses.h takes as macros would otherwise be ours, too. */
enum {
    ESCAPE_DELAY_MS = 25, /* 1000 by default: far too long for a lone Esc */
    CURSES_PASTE_BEGIN = KEY_MAX + 1,
    CURSES_PASTE_END,
    /* readable, but nothing comes: that often in a row means the end */
    SILENT_READS_MAX = 3,
    CELL_BYTES_MAX = 100, /* to go to a cell, to change the look, and to write it */
};
_Static_assert(CELL_BYTES_MAX *PAINT_STROKES_MAX <= TTY_BYTES_MAX, "a frame always fits");

/* The wheel is two buttons, of which the down one is known to newer curses only. */
static const mmask_t wheel_up = BUTTON4_PRESSED;
#if NCURSES_MOUSE_VERSION > 1
static const mmask_t wheel_down = BUTTON5_PRESSED;
#else
static const mmask_t wheel_down = 0;
#endif

/* Pasted text is marked; and the whole screen scrolls: curses, who has not heard of its size yet,
 * has told the terminal otherwise, which would outlast us. */
static const char modes_on[] = "\033[?2004h\033[r";
/* Also modes that only a mouse mode of ours or of an earlier program left on. */
static const char modes_off[] = "\033[?1000l\033[?1002l\033[?1003l\033[?1006l\033[?2004l";

static SCREEN *screen;
static FILE *heard; /* what curses says */
static struct tty_words goodbye;
static bool unicode;
static struct cells shown; /* what is on the screen; rune 0: not known */
static enum depth depth;
static int silent_reads;

/* Curses would write a frame move by move, and wait for the terminal. */
static struct paint paint;
static struct winsize size;
static int cursor_row, cursor_col;           /* row -1: not known */
static struct theme_look looks[STYLE_COUNT]; /* as this terminal can show them */
static const struct theme_look plain = { .fg = THEME_DEFAULT, .bg = THEME_DEFAULT };
static struct theme_look last_look; /* of what was written last; plain between frames */

/* What the terminal has to be told, from terminfo; NULL: it cannot. */
static struct {
    const char *clear, *move, *off, *bold, *dim, *reverse, *underline, *fg, *bg, *default_colours;
    int denied;           /* attributes that it does not show together with colours */
    bool corner_is_safe;  /* writing there does not scroll */
    bool moves_with_look; /* the cursor may be moved with a look on */
} can;

/* ---- taking it ---------------------------------------------------------------------- */

#define HEADLESS "\n            headless: ringleader run SCENARIO   (ringleader list scenarios)"
#define OTHER_TERM "\n            try: TERM=xterm-256color ringleader" HEADLESS

static enum err refuse(struct err_info *info, const char *what) {
    return err_say(info, ERR_NO_TERMINAL, "%s" HEADLESS, what);
}

static enum err refuse_term(struct err_info *info, const char *name, const char *why) {
    return err_say(info, ERR_NO_TERMINAL, "TERM=%.60s %s" OTHER_TERM, name, why);
}

static enum err check_environment(struct err_info *info) {
    if (!isatty(STDIN_FILENO)) {
        return refuse(info, "the dashboard needs a terminal, but stdin is none");
    }
    if (!isatty(STDOUT_FILENO)) {
        return refuse(info, "the dashboard needs a terminal, but stdout is none");
    }
    const char *name = getenv("TERM");
    if (name == NULL || name[0] == '\0') {
        return err_say(info, ERR_NO_TERMINAL,
                       "TERM is not set, so there is no way to know the terminal" OTHER_TERM);
    }
    if (strcmp(name, "dumb") == 0) {
        return refuse_term(info, name, "cannot place text on the screen");
    }
    return ERR_NONE;
}

static const char *capability(const char *name) {
    char copy[8]; /* curses of some systems wants to be able to write to it */
    text_copy(copy, sizeof copy, name);
    const char *said = tigetstr(copy);
    return said == (char *)-1 ? NULL : said;
}

static void learn_capabilities(void) {
    can.clear = capability("clear");
    can.move = capability("cup");
    can.off = capability("sgr0");
    can.bold = capability("bold");
    can.dim = capability("dim");
    can.reverse = capability("rev");
    can.underline = capability("smul");
    can.fg = capability("setaf");
    can.bg = capability("setab");
    can.default_colours = capability("op");
    can.corner_is_safe = tigetflag((char[]){ "am" }) <= 0 || tigetflag((char[]){ "xenl" }) > 0;
    can.moves_with_look = tigetflag((char[]){ "msgr" }) > 0;
    const int ncv = tigetnum((char[]){ "ncv" }); /* terminfo(5): 2 underline, 4 reverse, ... */
    can.denied = ncv <= 0 ? 0
                          : ((ncv & 2) ? THEME_UNDERLINE : 0) | ((ncv & 4) ? THEME_REVERSE : 0) |
                                ((ncv & 16) ? THEME_DIM : 0) | ((ncv & 32) ? THEME_BOLD : 0);
}

static enum depth choose_depth(bool no_color) {
    if (no_color || theme_unwanted()) return DEPTH_MONO;
    if (can.fg == NULL || can.bg == NULL || can.default_colours == NULL) return DEPTH_MONO;
    if (!has_colors() || start_color() == ERR || COLORS < 8) return DEPTH_MONO;
    (void)use_default_colors(); /* else curses clears the screen to black */
    return COLORS >= 256 ? DEPTH_256 : DEPTH_8;
}

static void prepare_looks(enum theme theme) {
    for (int i = 0; i < STYLE_COUNT; i++) {
        looks[i] = theme_look(theme, depth, (enum style)i);
        if (depth == DEPTH_MONO) looks[i].fg = looks[i].bg = THEME_DEFAULT;
    }
}

static void prepare_keys(void) {
    noecho();
    keypad(stdscr, TRUE);
    nodelay(stdscr, TRUE);
    mousemask(BUTTON1_PRESSED | BUTTON1_CLICKED | wheel_up | wheel_down, NULL);
    mouseinterval(0); /* presses, at once */
    define_key("\033[200~", CURSES_PASTE_BEGIN);
    define_key("\033[201~", CURSES_PASTE_END);
    /* terminals are not of one mind about which of the two forms they send */
    static const struct {
        char last;
        int key;
    } both[] = { { 'A', KEY_UP },   { 'B', KEY_DOWN }, { 'C', KEY_RIGHT },
                 { 'D', KEY_LEFT }, { 'H', KEY_HOME }, { 'F', KEY_END } };
    for (size_t i = 0; i < sizeof both / sizeof both[0]; i++) {
        define_key((const char[]){ '\033', '[', both[i].last, '\0' }, both[i].key);
        define_key((const char[]){ '\033', 'O', both[i].last, '\0' }, both[i].key);
    }
}

/* Where no terminal is known at all, as in an empty container, ours is like most: an xterm. */
static SCREEN *open_screen(void) {
    SCREEN *const known = newterm(NULL, heard, stdin);
    int answer = 0;
    if (known != NULL || setupterm(NULL, STDOUT_FILENO, &answer) != ERR || answer >= 0)
        return known;
    if (term_xterm[0] == '\0' || setenv("TERMINFO", term_xterm, 1) != 0) return NULL;
    SCREEN *const xterm = newterm("xterm-256color", heard, stdin);
    unsetenv("TERMINFO"); /* whatever it was led nowhere */
    return xterm;
}

/* Curses would wait for a terminal that takes no bytes.  So it writes into a pipe: that is heard
 * once, for what takes the screen over, and then closed. */
static enum err start_curses(int fd, const struct term_options *options, struct err_info *info) {
    heard = fdopen(fd, "w");
    if (heard == NULL) {
        close(fd);
        return ERR_NO_MEMORY;
    }
    use_env(FALSE); /* LINES and COLUMNS may say anything; the terminal knows */
    use_tioctl(TRUE);
    if (getenv("ESCDELAY") == NULL) set_escdelay(ESCAPE_DELAY_MS);
    screen = open_screen();
    if (screen == NULL) {
        return refuse_term(info, getenv("TERM"), "is not known here (no terminfo entry)");
    }
    learn_capabilities();
    if (can.move == NULL || can.clear == NULL) {
        return refuse_term(info, getenv("TERM"), "cannot place text on the screen");
    }
    prepare_keys();
    depth = choose_depth(options->no_color);
    curs_set(0);
    refresh();
    return ERR_NONE;
}

/* All of it is there by now, and it is short. */
static void hear_curses(int fd, struct tty_words *hello) {
    const ssize_t count = read(fd, hello->at, sizeof hello->at - strlen(modes_on));
    hello->length = count > 0 ? (size_t)count : 0;
    memcpy(hello->at + hello->length, modes_on, strlen(modes_on));
    hello->length += strlen(modes_on);
}

static void stop_curses(void) {
    if (screen != NULL) delscreen(screen);
    if (heard != NULL) (void)fclose(heard);
    screen = NULL;
    heard = NULL;
}

static int goodbye_char(int c) {
    ENSURE(goodbye.length < sizeof goodbye.at);
    goodbye.at[goodbye.length++] = (char)c;
    return c;
}

/* A terminal without a second screen is left with an empty one. */
static void prepare_goodbye(void) {
    const char *const last = capability("rmcup") != NULL ? "rmcup" : "clear";
    const char *const names[] = { "sgr0", "op", "rmkx", "cnorm", last };
    goodbye.length = 0;
    for (const char *each = modes_off; *each != '\0'; each++) goodbye_char(*each);
    for (size_t i = 0; i < sizeof names / sizeof names[0]; i++) {
        const char *sequence = capability(names[i]);
        if (sequence != NULL) (void)tputs(sequence, 1, goodbye_char);
    }
    goodbye_char('\r');
}

/* By the locale, or by its name where it is not installed. */
static bool is_utf8(void) {
    const locale_t users = newlocale(LC_CTYPE_MASK, "", (locale_t)0);
    if (users != (locale_t)0) {
        const bool utf8 = strcmp(nl_langinfo_l(CODESET, users), "UTF-8") == 0;
        freelocale(users);
        return utf8;
    }
    const char *const names[] = { "LC_ALL", "LC_CTYPE", "LANG" };
    for (size_t i = 0; i < sizeof names / sizeof names[0]; i++) {
        const char *locale = getenv(names[i]);
        if (locale == NULL || locale[0] == '\0') continue;
        return strcasestr(locale, "utf-8") != NULL || strcasestr(locale, "utf8") != NULL;
    }
    return false;
}

enum err term_open(const struct term_options *options, struct err_info *info) {
    int ends[2];
    struct tty_words hello;
    REQUIRE(screen == NULL);
    enum err err = check_environment(info);
    if (err != ERR_NONE) return err;
    if (pipe2(ends, O_CLOEXEC | O_NONBLOCK) != 0) {
        err_info_say(info, "cannot open a pipe: %s", strerror(errno));
        return ERR_NO_FD;
    }
    err = start_curses(ends[1], options, info);
    if (err == ERR_NONE) {
        hear_curses(ends[0], &hello);
        prepare_goodbye();
        if (!tty_open(&hello, &goodbye)) err = refuse(info, "stdin is no usable terminal");
    }
    close(ends[0]);
    if (err != ERR_NONE) {
        stop_curses();
        return err;
    }
    unicode = !options->ascii && is_utf8();
    silent_reads = 0;
    prepare_looks(options->theme);
    term_resume();
    return ERR_NONE;
}

void term_theme(enum theme theme) {
    prepare_looks(theme);
    term_redraw();
}

void term_close(void) {
    if (screen == NULL) return;
    tty_give_back();
    tty_close();
    stop_curses();
}

void term_resume(void) {
    tty_take();
    last_look = plain;
    term_redraw();
}

/* ---- drawing -------------------------------------------------------------------------- */

bool term_is_unicode(void) {
    return unicode;
}

void term_size(int *rows, int *cols) {
    struct winsize now = { 0 };
    if (ioctl(STDOUT_FILENO, TIOCGWINSZ, &now) != 0 || now.ws_row == 0 || now.ws_col == 0) {
        now.ws_row = (unsigned short)LINES; /* as terminfo says */
        now.ws_col = (unsigned short)COLS;
    }
    if (now.ws_row != size.ws_row || now.ws_col != size.ws_col) term_redraw();
    size = now;
    *rows = size.ws_row > CELLS_ROWS_MAX ? CELLS_ROWS_MAX : size.ws_row;
    *cols = size.ws_col > CELLS_COLS_MAX ? CELLS_COLS_MAX : size.ws_col;
}

void term_redraw(void) {
    shown.rows = shown.cols = 0;
}

static int put_byte(int c) {
    const char byte = (char)c;
    tty_put(&byte, 1);
    return c;
}

/* Not by vid_puts(): curses takes some of these to be its own output and sends them in its own
 * time, in the middle of another sequence. */
static void tell(const char *sequence) {
    if (sequence != NULL) (void)tputs(sequence, 1, put_byte);
}

static void tell_number(const char *sequence, int number) {
    tell(tparm(sequence, (long)number, 0L, 0L, 0L, 0L, 0L, 0L, 0L, 0L));
}

static void look(struct theme_look wanted) {
    const bool coloured = wanted.fg != THEME_DEFAULT || wanted.bg != THEME_DEFAULT;
    if (coloured) wanted.attributes &= (uint8_t)~can.denied;
    if (wanted.attributes != last_look.attributes) {
        tell(can.off); /* the colours, too */
        if (wanted.attributes & THEME_BOLD) tell(can.bold);
        if (wanted.attributes & THEME_DIM) tell(can.dim);
        if (wanted.attributes & THEME_REVERSE) tell(can.reverse);
        if (wanted.attributes & THEME_UNDERLINE) tell(can.underline);
        last_look = plain;
    }
    const bool back = (wanted.fg == THEME_DEFAULT && last_look.fg != THEME_DEFAULT) ||
                      (wanted.bg == THEME_DEFAULT && last_look.bg != THEME_DEFAULT);
    if (back) {
        tell(can.default_colours);
        last_look = plain;
    }
    if (wanted.fg != last_look.fg) tell_number(can.fg, wanted.fg);
    if (wanted.bg != last_look.bg) tell_number(can.bg, wanted.bg);
    last_look = wanted;
}

static void move_to(int row, int col) {
    if (row == cursor_row && col == cursor_col) return;
    if (!can.moves_with_look) look(plain);
    tell(tparm(can.move, (long)row, (long)col, 0L, 0L, 0L, 0L, 0L, 0L, 0L));
    cursor_row = row;
    cursor_col = col;
}

static void put(const struct cell *cell) {
    char bytes[CELLS_RUNE_BYTES];
    const bool stand_in = !unicode && cell->rune > '~';
    const int count =
        cells_encode(stand_in ? (uint32_t)theme_ascii(cell->rune) : cell->rune, bytes);
    tty_put(bytes, (size_t)count);
}

/* How many of its cells lie on the screen; without the last corner where it would scroll. */
static int cols_on_screen(const struct paint_stroke *stroke) {
    int end = stroke->col + stroke->cols;
    if (stroke->row >= size.ws_row) return 0;
    if (end > size.ws_col) end = size.ws_col;
    if (stroke->row == size.ws_row - 1 && end == size.ws_col && !can.corner_is_safe) end--;
    return end - stroke->col;
}

static void put_stroke(const struct cells *cells, const struct paint_stroke *stroke) {
    const struct cell *cell = &cells->cell[stroke->row][stroke->col];
    const int count = cols_on_screen(stroke);
    if (count <= 0) return;
    move_to(stroke->row, stroke->col);
    struct theme_look wanted = looks[cell->style];
    if (cell->reverse) wanted.attributes ^= THEME_REVERSE;
    look(wanted);
    for (int i = 0; i < count; i++) put(&cell[i]);
    cursor_col += count;
    if (cursor_col >= size.ws_col) cursor_row = -1; /* terminals differ about where it is then */
}

static void begin_anew(const struct cells *cells) {
    tell(can.off);
    tell(can.default_colours);
    tell(can.clear);
    const struct theme_look *blank = &looks[STYLE_PLAIN];
    paint_all(&paint, cells,
              blank->attributes == THEME_NORMAL && blank->fg == THEME_DEFAULT &&
                  blank->bg == THEME_DEFAULT);
}

bool term_draw(const struct cells *cells) {
    if (!tty_write()) return false;
    if (shown.rows != cells->rows || shown.cols != cells->cols) {
        begin_anew(cells);
    } else {
        paint_changes(&paint, cells, &shown);
    }
    cursor_row = -1;
    for (int i = 0; i < paint.count; i++) put_stroke(cells, &paint.stroke[i]);
    look(plain);
    (void)tty_write();
    shown.rows = cells->rows;
    shown.cols = cells->cols;
    for (int row = 0; row < cells->rows; row++) {
        memcpy(shown.cell[row], cells->cell[row], (size_t)cells->cols * sizeof cells->cell[0][0]);
    }
    return true;
}

/* ---- keys ------------------------------------------------------------------------------- */

static int code_of_function_key(wint_t key) {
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
    case KEY_ENTER: return CODE_ENTER;
    case KEY_F(1): return CODE_F1;
    case KEY_F(10): return CODE_F10;
    case KEY_MOUSE: return CODE_MOUSE;
    case KEY_RESIZE: return CODE_RESIZE;
    case CURSES_PASTE_BEGIN: return CODE_PASTE_BEGIN;
    case CURSES_PASTE_END: return CODE_PASTE_END;
    default: return CODE_OTHER;
    }
}

static int code_of_character(wint_t key) {
    if (key == '\n') return CODE_ENTER;
    return key == 0 || key > 127 ? CODE_OTHER : (int)key;
}

static bool take_mouse(struct term_key *out) {
    MEVENT event;
    if (getmouse(&event) != OK) return false;
    if ((event.bstate & wheel_up) != 0) out->code = CODE_WHEEL_UP;
    else if ((event.bstate & wheel_down) != 0) out->code = CODE_WHEEL_DOWN;
    else if ((event.bstate & (BUTTON1_PRESSED | BUTTON1_CLICKED)) == 0) return false;
    out->row = event.y;
    out->col = event.x;
    return true;
}

int term_fd(void) {
    return STDIN_FILENO;
}

enum term_answer term_read(int revents, struct term_key *out) {
    wint_t key = 0;
    const int answer = get_wch(&key);
    *out = (struct term_key){ 0 };
    if (answer != ERR) {
        silent_reads = 0;
        out->code = answer == KEY_CODE_YES ? code_of_function_key(key) : code_of_character(key);
        if (out->code == CODE_MOUSE && !take_mouse(out)) out->code = CODE_OTHER;
        return TERM_KEY;
    }
    /* curses says the same for "no key yet" and "never again" */
    if ((revents & (POLLHUP | POLLERR | POLLNVAL)) != 0) return TERM_LOST;
    if ((revents & POLLIN) == 0) return TERM_NOTHING;
    return ++silent_reads >= SILENT_READS_MAX ? TERM_LOST : TERM_NOTHING;
}
