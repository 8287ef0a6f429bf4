/* The curses display.
 *
 * Pages draw into a grid of cells.  For each frame, the changed cells are copied to curses, and
 * refresh() generates the terminal's escape sequences:
 *
 *     cells --> stdscr --> refresh() --> output queue --> terminal
 *
 * Curses never writes to the terminal directly, so a blocked terminal delays neither the run nor
 * the keys.  No frame is drawn until the previous one has left the queue; the next one then
 * includes all changes since.
 */
#include "tui/terminal/display.h"

#include <errno.h>
#include <langinfo.h>
#include <poll.h>
#include <string.h>
#include <unistd.h>
#include <wchar.h>

#include "core/base/error.h"
#include "core/base/macros.h"
#include "core/base/require.h"
#include "core/base/time.h"
#include "runtime/io/print.h"
#include "runtime/threads/sys.h"
#include "tui/draw/cells.h"
#include "tui/draw/style.h"
#include "tui/draw/theme.h"
#include "tui/terminal/keycodes.h"
#include "tui/terminal/keyboard.h"
#include "tui/terminal/output_queue.h"
#include "tui/terminal/signal_pipe.h"
#include "tui/terminal/terminfo.h"
#include "tui/terminal/tty.h"
#include "tui/themes.h"
#include "tui/tui_options.h"

#define NCURSES_WIDECHAR 1
#include <curses.h>

enum {
    /* Curses allocates memory per cell, and a terminal can report billions. */
    SCREEN_SIDE_MAX = 1000,
    /* Without a terminal.  A longer wait would count as a suspension (threads/cluster_clock.c). */
    WAIT_MS_MAX = 66,
};

static bool has_terminal;
static struct terminfo_sequences sequences;
static int terminal_rows, terminal_cols;
static enum colour_depth depth;

/* The current theme's styles as curses attributes. */
static struct rendition {
    attr_t attributes;
    short colour_pair;
} renditions[STYLE_COUNT];

/* The last frame given to curses.  Comparing is much cheaper than copying every cell. */
static struct {
    bool is_valid; /* false: the next frame starts from an empty screen */
    int rows, cols;
    enum theme theme;
    struct cell cell[CELLS_ROWS_MAX][CELLS_COLS_MAX];
} last_frame;

/* ---- drawing ---- */

/* Converts a style to curses attributes and a colour pair.  Each style has a fixed pair, so theme
 * changes cannot exhaust them. */
static void define_style(enum style style, enum theme theme) {
    const struct theme_attrs attrs = theme_attrs(theme, depth, style);
    struct rendition rendition = { A_NORMAL, 0 };

    if (attrs.attributes & THEME_BOLD)
        rendition.attributes |= A_BOLD;
    if (attrs.attributes & THEME_DIM)
        rendition.attributes |= A_DIM;
    if (attrs.attributes & THEME_REVERSE)
        rendition.attributes |= A_REVERSE;
    if (attrs.attributes & THEME_UNDERLINE)
        rendition.attributes |= A_UNDERLINE;

    /* Pair 0 is fixed to the terminal's default colours, so those of the styles begin at 1. */
    if (attrs.fg != THEME_DEFAULT || attrs.bg != THEME_DEFAULT) {
        rendition.colour_pair = (short)(1 + style);
        init_pair(rendition.colour_pair, attrs.fg, attrs.bg);
    }

    renditions[style] = rendition;
}

/* Clears the screen, assuming nothing about the terminal's state. */
static void reset_screen(const struct cells *cells, enum theme theme) {
    resize_term(terminal_rows, terminal_cols);
    for (int style = 0; style < STYLE_COUNT; style++)
        define_style((enum style)style, theme);

    /* Curses assumes that attributes and the scrolling region are reset. */
    terminfo_queue_reset(LINES);
    erase();
    clearok(curscr, TRUE);

    last_frame.is_valid = true;
    last_frame.rows = cells->rows;
    last_frame.cols = cells->cols;
    last_frame.theme = theme;

    for (int row = 0; row < cells->rows; row++) {
        for (int col = 0; col < cells->cols; col++)
            last_frame.cell[row][col] = (struct cell){ .rune = ' ' };
    }
}

static void draw_cell(const struct cell *cell, int row, int col) {
    if (cell->rune == RUNE_RIGHT_HALF)
        return; /* covered by the left half */

    wchar_t text[1 + CELL_MARKS_MAX + 1] = { (wchar_t)cell->rune };
    for (int i = 0; i < CELL_MARKS_MAX; i++)
        text[1 + i] = cell->mark[i];

    const int width = wcwidth(text[0]);
    if (width < 1)
        text[0] = L'?'; /* unknown to the C library; curses would hide it */
    if (col + width > COLS)
        text[0] = L' '; /* the terminal's edge cuts it in half */

    /* Reverse video on a reversed style cancels out, so that a highlight is always visible. */
    const struct rendition rendition = renditions[cell->style];
    const attr_t attributes = rendition.attributes ^ (cell->reverse ? A_REVERSE : A_NORMAL);

    cchar_t character;
    setcchar(&character, text, attributes, rendition.colour_pair, NULL);
    mvadd_wchnstr(row, col, &character, 1);
}

/* Resynchronizes the cursor after output that may have left it elsewhere than curses assumes:
 * flushes, then moves to the start of the row absolutely. */
static void anchor_cursor(int row) {
    leaveok(stdscr, FALSE);
    move(row, 0);
    refresh();
    leaveok(stdscr, TRUE);

    terminfo_queue_move(row, 0);
}

enum pass { PLAIN_CELLS, ALL_CELLS };

static void draw_row(const struct cell *cells, int row, int cols, enum pass pass) {
    struct cell *last = last_frame.cell[row];
    if (memcmp(cells, last, (size_t)cols * sizeof *cells) == 0)
        return;

    bool after_uncertain = false;
    for (int col = 0; col < cols; col++) {
        /* The terminal may disagree about a character's width.  That must not shift the rest of the
         * row. */
        const bool is_uncertain = cell_has_uncertain_width(&cells[col]);
        if (after_uncertain && !is_uncertain)
            anchor_cursor(row);

        after_uncertain = is_uncertain;

        if (memcmp(&cells[col], &last[col], sizeof *cells) == 0)
            continue;
        if (pass == PLAIN_CELLS && cells[col].style != STYLE_PLAIN)
            continue;

        draw_cell(&cells[col], row, col);
        last[col] = cells[col];
    }

    /* The cursor position is uncertain after such a character at the end of the row.  It also is if
     * terminfo says that the last column wraps immediately, since most `ansi` terminals wrap
     * later. */
    if (after_uncertain || terminfo_wraps_immediately())
        anchor_cursor(row);
}

static void draw_pass(const struct cells *cells, enum pass pass) {
    /* With --size there may be more cells than the terminal has. */
    const int rows = clamp(cells->rows, 1, LINES);
    const int cols = clamp(cells->cols, 1, COLS);

    for (int row = 0; row < rows; row++)
        draw_row(cells->cell[row], row, cols, pass);
    refresh();
}

bool display_draw(const struct cells *cells, enum theme theme) {
    if (!has_terminal)
        return true;

    if (output_queue_has_pending())
        output_queue_send(tty_output_fd());
    if (output_queue_has_pending())
        return false;

    const bool same_size = cells->rows == last_frame.rows && cells->cols == last_frame.cols;
    if (!last_frame.is_valid || !same_size || theme != last_frame.theme)
        reset_screen(cells, theme);

    /* Draw plain cells first: switching colours takes more bytes than moving twice. */
    draw_pass(cells, PLAIN_CELLS);
    draw_pass(cells, ALL_CELLS);

    output_queue_send(tty_output_fd());
    return true;
}

void display_invalidate(void) {
    last_frame.is_valid = false;
}

struct display_traits display_traits(void) {
    return (struct display_traits){};
}

void display_get_size(int *rows, int *cols) {
    if (!has_terminal) {
        *rows = SCREEN_ROWS;
        *cols = SCREEN_COLS;
        return;
    }

    /* If the terminal does not report its size, keep curses' size, which is initially
     * terminfo's. */
    terminal_rows = LINES;
    terminal_cols = COLS;
    tty_get_size(&terminal_rows, &terminal_cols);
    terminal_rows = clamp(terminal_rows, 1, SCREEN_SIDE_MAX);
    terminal_cols = clamp(terminal_cols, 1, SCREEN_SIDE_MAX);
    if (is_term_resized(terminal_rows, terminal_cols))
        display_invalidate();

    *rows = clamp(terminal_rows, 1, CELLS_ROWS_MAX);
    *cols = clamp(terminal_cols, 1, CELLS_COLS_MAX);
}

/* ---- opening and closing ---- */

/* Starts curses on the output queue and sets up the terminal.  On an error, the caller must call
 * display_close(). */
static enum err open_terminal(struct err_info *info) {
    enum err err = output_queue_open(info);
    if (err == ERR_NONE)
        err = terminfo_open(&sequences, info);
    if (err != ERR_NONE)
        return err;

    if (!tty_open(sequences.leave)) {
        return err_describe(info, ERR_NO_TERMINAL,
                            "stdin is not a usable terminal" TERMINFO_HEADLESS_ADVICE);
    }

    depth = terminfo_start_colours(STYLE_COUNT);
    leaveok(stdscr, TRUE); /* the cursor is hidden, so it may stay wherever a frame ends */
    idcok(stdscr, FALSE);  /* shifting a row would depend on uncertain character widths */
    typeahead(-1);         /* do not let pending keys interrupt a frame */

    has_terminal = true;
    display_resume();
    return ERR_NONE;
}

enum err display_open(bool uses_terminal, struct err_info *info) {
    enum err err = signal_pipe_open(info); /* first, so that curses installs no handlers */
    if (err == ERR_NONE && uses_terminal)
        err = open_terminal(info);

    if (err != ERR_NONE)
        display_close();
    return err;
}

void display_close(void) {
    has_terminal = false;
    tty_close();
    terminfo_close();
    output_queue_close();
    signal_pipe_close();
}

void display_suspend(void) {
    tty_restore();
    signal_pipe_stop_process();
}

void display_resume(void) {
    if (!has_terminal)
        return;

    /* After SIGSTOP the terminal was never restored, but other programs have written to it. */
    output_queue_clear();
    if (tty_is_raw())
        output_queue_append(sequences.leave);
    output_queue_append(sequences.enter);

    tty_enter_raw();
    keyboard_resume();
    display_invalidate();
}

void display_reopen_stdin(void) {
    tty_reopen_stdin();
}

bool display_has_terminal(void) {
    return has_terminal;
}

bool display_is_unicode(void) {
    if (!has_terminal)
        return true;

    const bool curses_writes_utf8 = strcmp(nl_langinfo(CODESET), "UTF-8") == 0;
    return curses_writes_utf8 && print_is_unicode();
}

/* ---- waiting for keys and signals ---- */

bool display_wait(int timeout_ms, struct wake_fds others) {
    /* Without a terminal no key can end the wait, so it is kept short. */
    if (!has_terminal && (timeout_ms < 0 || timeout_ms > WAIT_MS_MAX))
        timeout_ms = WAIT_MS_MAX;
    const bool is_simulated = !has_terminal && clock_is_manual();

    enum { KEYS, OUTPUT, SIGNALS, OTHERS };
    /* poll() ignores an entry whose descriptor is -1. */
    struct pollfd wait[OTHERS + WAKE_FDS_MAX] = {
        [KEYS] = { .fd = has_terminal ? STDIN_FILENO : -1, .events = POLLIN },
        [OUTPUT] = { .fd = output_queue_has_pending() ? tty_output_fd() : -1, .events = POLLOUT },
        [SIGNALS] = { .fd = signal_pipe_fd(), .events = POLLIN },
    };
    memcpy(&wait[OTHERS], others.fds, sizeof others.fds);
    const bool polled = poll(wait, OTHERS + others.count, is_simulated ? 0 : timeout_ms) >= 0;
    ENSURE(polled || errno == EINTR);
    if (is_simulated)
        clock_advance(timeout_ms * US_PER_MS);

    if (polled && wait[OUTPUT].revents != 0)
        output_queue_send(tty_output_fd());

    const int key_events = polled ? wait[KEYS].revents : 0;
    /* Lets the keyboard distinguish a lost terminal from no input. */
    keyboard_set_poll_events(key_events);
    return key_events != 0;
}

struct term_key display_read_key(void) {
    return keyboard_read();
}

struct display_signals display_take_signals(void) {
    return signal_pipe_take();
}
