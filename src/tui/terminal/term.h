/* tui/terminal/term.h - the terminal: takes keys from it, puts a grid of cells on it.
 *
 * One thread, the one that called term_open(), uses it.  Behind it stands
 * curses; nothing else in the program knows that.
 */
#ifndef TUI_TERMINAL_TERM_H
#define TUI_TERMINAL_TERM_H

#include <stdbool.h>
#include <stddef.h>

#include "tui/draw/cells.h"
#include "tui/draw/theme.h"

/* What a terminal can send: a byte of ASCII stands for itself, control keys are
 * their control characters, the rest is named here. */
enum code {
    CODE_NONE = 0,
    CODE_TAB = '\t',
    CODE_ENTER = '\r', /* a newline is turned into this one */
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
    CODE_MOUSE,    /* a press; where is beside it */
    CODE_WHEEL_UP, /* of the mouse, wherever it is */
    CODE_WHEEL_DOWN,
    CODE_RESIZE,      /* the terminal has another size now */
    CODE_PASTE_BEGIN, /* bracketed paste: what follows is text, never keys */
    CODE_PASTE_END,
    CODE_OTHER, /* something without a meaning here */
};
#define CONTROL(letter) ((letter)&0x1f)

/* Names of keys that are no characters, as key scripts and `wait key` write them: name, code. */
#define KEY_NAMES(X)                                                                               \
    X("Enter", CODE_ENTER)                                                                         \
    X("Esc", CODE_ESC)                                                                             \
    X("Space", ' ')                                                                                \
    X("Tab", CODE_TAB)                                                                             \
    X("S-Tab", CODE_BACKTAB)                                                                       \
    X("Up", CODE_UP)                                                                               \
    X("Down", CODE_DOWN)                                                                           \
    X("Left", CODE_LEFT)                                                                           \
    X("Right", CODE_RIGHT)                                                                         \
    X("Home", CODE_HOME)                                                                           \
    X("End", CODE_END)                                                                             \
    X("PgUp", CODE_PAGE_UP)                                                                        \
    X("PgDn", CODE_PAGE_DOWN)                                                                      \
    X("WheelUp", CODE_WHEEL_UP)                                                                    \
    X("WheelDown", CODE_WHEEL_DOWN)                                                                \
    X("Delete", CODE_DELETE)                                                                       \
    X("Backspace", CODE_BACKSPACE)                                                                 \
    X("F1", CODE_F1)                                                                               \
    X("F10", CODE_F10)                                                                             \
    X("Resize", CODE_RESIZE)                                                                       \
    X("Other", CODE_OTHER)

/* "K", "Space", "^L"; the buffer is used again by the next call. */
const char *code_name(int code);
/* The code of such a name, `length` bytes long; CODE_NONE: there is no such key. */
int code_by_name(const char *name, size_t length);

struct term_options {
    bool ascii;    /* no line drawing even where the locale could */
    bool no_color; /* also when NO_COLOR is set and not empty */
    enum theme theme;
};

struct term_key {
    int code;     /* enum code, or a character of ASCII */
    int row, col; /* CODE_MOUSE: the cell, 0-based */
};

enum term_answer {
    TERM_KEY,     /* *out is the next key */
    TERM_NOTHING, /* none is waiting */
    TERM_LOST,    /* the terminal is gone; it will not come back */
};

/* What an xterm understands, in the words of ncurses(3), TERMINFO; made by the Makefile.  "": not
 * known. */
extern const char term_xterm[];

/* Take the terminal over: alternate screen, raw keys, mouse, bracketed paste.
 * Requires: guard_open() was called (tui/terminal/guard.h).
 * ERR_NO_TERMINAL, with advice: stdin or stdout is none, TERM is unset, unknown
 * or cannot place the cursor.  The terminal is then as it was. */
enum err term_open(const struct term_options *options, struct err_info *info);
/* Other looks from now on; the screen is drawn anew. */
void term_theme(enum theme theme);
/* Give it back as it was.  Idempotent. */
void term_close(void);

/* False: draw with ASCII only (--ascii, or the locale is not UTF-8). */
bool term_is_unicode(void);
/* The size now, at least 1 x 1, at most CELLS_*_MAX; asks the terminal. */
void term_size(int *rows, int *cols);
/* Put the grid on the screen; only what changed is written.  `cells` has the size
 * that term_size() gave.  False: the terminal has not taken the last one yet, so draw
 * again later.  Never waits for it (tui/terminal/tty.h). */
bool term_draw(const struct cells *cells);
/* Forget what is on the screen: the next term_draw() writes all of it. */
void term_redraw(void);

int term_fd(void); /* readable when a key may be waiting */
/* revents: what poll() said about term_fd().  Never blocks for longer than it
 * takes to tell Esc from the start of a key's sequence. */
enum term_answer term_read(int revents, struct term_key *out);

/* After tty_give_back(), or when others may have used the terminal: take it anew. */
void term_resume(void);

#endif
