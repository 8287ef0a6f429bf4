/* Where the dashboard is shown and where its keys and signals come from.  src/web has a second
 * implementation for the browser.  Only one thread may use it.
 *
 * With --no-terminal there are only cells, and keys come from a script.  If the clock stands still
 * as well (io/clock.c), waiting advances it, so every run draws the same frames. */
#ifndef TUI_TERMINAL_DISPLAY_H
#define TUI_TERMINAL_DISPLAY_H

#include "tui/draw/draw.h"

/* ---- keys (codes.c) ---- */

/* An ASCII character is its own code, and so is a control character. */
enum code {
    CODE_NONE = 0,
    CODE_TAB = '\t',
    CODE_ENTER = '\r', /* also for a newline */
    CODE_ESC = 27,
    CODE_BACKSPACE = 127,
    CODE_UP = 0x110000, /* above every Unicode character */
    CODE_DOWN,
    CODE_LEFT,
    CODE_RIGHT,
    CODE_BACKTAB,
    CODE_HOME,
    CODE_END,
    CODE_PAGE_UP,
    CODE_PAGE_DOWN,
    CODE_DELETE,
    CODE_F1,
    CODE_F10,
    CODE_MOUSE, /* a click */
    CODE_WHEEL_UP,
    CODE_WHEEL_DOWN,
    CODE_RESIZE,
    CODE_PASTE_BEGIN, /* bracketed paste: what follows is text, never keys */
    CODE_PASTE_END,
    CODE_OTHER,
};
#define CONTROL(letter) ((letter)&0x1f)

struct term_key {
    int code;
    int row, col; /* of CODE_MOUSE, 0-based */
};

/* The names of keys that are not characters, as scripts and `wait key` write them. */
enum { CODE_NAME_COUNT = 21 };
extern const struct code_name {
    const char *name;
    int code;
} code_names[CODE_NAME_COUNT];

/* "K", "Space", "^L"; valid until the next call. */
const char *code_name(int code);
/* CODE_NONE if no key has this name. */
int code_by_name(const char *name, size_t length);

/* ---- signals (tty.c) ----
 *
 * Handlers only write to a pipe, which wakes display_wait().  Those of fatal signals restore the
 * terminal and raise the signal again. */

/* The signals that came since the last display_take_signals(). */
struct display_signals {
    int ending;     /* the first that ends the program, or 0 */
    bool stop;      /* SIGTSTP */
    bool continued; /* SIGCONT: another program may have used the terminal */
    bool resized;   /* SIGWINCH */
};

/* Call it before display_open(), so that curses installs no handlers.  Ignored signals (nohup) stay
 * ignored.  Fails with ERR_NO_FD. */
enum err display_catch_signals(struct err_info *info);
void display_release_signals(void);
struct display_signals display_take_signals(void);
/* Gives the terminal back and stops the process as SIGTSTP does; returns after SIGCONT. */
void display_suspend(void);

/* If stdin is a pipe or a file that is no longer needed, replaces it by the terminal of stdout. */
void display_reopen_stdin(void);

/* ---- the display (display.c) ---- */

struct display_options {
    bool ascii; /* even if the locale is UTF-8 */
    bool no_color;
    enum theme theme;
    bool no_terminal;
    int rows, cols; /* to draw at; 0: the terminal's size */
};

/* Takes the terminal over: alternate screen, raw keys, mouse, bracketed paste.  Fails with
 * ERR_NO_TERMINAL and advice if it is unusable, and then leaves it untouched. */
enum err display_open(const struct display_options *options, struct err_info *info);
void display_close(void);
/* Takes the terminal again after a stop. */
void display_resume(void);

bool display_has_terminal(void);
bool display_is_unicode(void);
/* Does the user prefer reduced motion? */
bool display_is_calm(void);
/* In a browser, makes this command line the page's address; elsewhere returns false. */
bool display_link(const char *line);

void display_theme(enum theme theme);
/* Overrides the size; 0 x 0 ends that. */
void display_resize(int rows, int cols);
/* At least 1 x 1, at most CELLS_ROWS_MAX x CELLS_COLS_MAX. */
void display_size(int *rows, int *cols);
/* Never blocks.  False: the terminal has not taken the last frame yet; try again later. */
bool display_draw(const struct cells *cells);
/* Makes the next frame draw everything. */
void display_redraw(void);

/* Waits for a key or a signal, at most `ms` (-1: forever).  Pass *keys to the first display_read();
 * it is 0 if no key is waiting. */
void display_wait(int ms, int *keys);

enum term_answer { TERM_KEY, TERM_NOTHING, TERM_LOST /* the terminal is gone for good */ };
enum term_answer display_read(int keys, struct term_key *out);

#endif
