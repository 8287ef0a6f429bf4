/* Where the dashboard is shown and where its keys and signals come from.  Only one thread may use
 * it.
 *
 * With --no-terminal there are only cells, and keys come from a script.  If the clock stands still
 * as well (threads/sys.h), waiting advances it, so every run draws the same frames. */
#pragma once

#include <stdbool.h>
#include <stddef.h>

#include "core/base/error.h"
#include "tui/draw/cells.h"
#include "tui/terminal/keycodes.h"
#include "tui/themes.h"

/* Catches all signals that are not ignored (nohup), and takes the terminal over: alternate screen,
 * raw keys, mouse, bracketed paste.  Fails with ERR_NO_FD, or with ERR_NO_TERMINAL and advice, and
 * then leaves the terminal untouched. */
enum err display_open(bool terminal, struct err_info *info);
/* Gives the terminal back, and restores the handlers of signals.  Harmless if it is not open. */
void display_close(void);
/* Gives the terminal back and stops the process as SIGTSTP does; returns after SIGCONT. */
void display_suspend(void);
/* Takes the terminal again after a stop. */
void display_resume(void);
/* If stdin is a pipe or a file that is no longer needed, replaces it by the terminal of stdout. */
void display_reopen_stdin(void);

/* False with --no-terminal, and while the display is closed. */
bool display_has_terminal(void);
/* Can characters beyond ASCII be shown? */
bool display_is_unicode(void);

/* How a display differs from a terminal, for which all of this is zero. */
struct display_traits {
    bool has_buttons;     /* they take the place of the footer */
    bool has_fixed_width; /* the user cannot make it wider */
    bool is_touch;        /* it is operated with fingers */
    bool reduces_motion;  /* the user prefers that little moves */
    /* If there is no shell to return to: what the user is told to do. */
    const char *quit_hint;
};
/* They may change from one frame to the next. */
struct display_traits display_traits(void);

static inline bool display_can_quit(void) {
    return display_traits().quit_hint == NULL;
}

/* Stores the size at which pages are to be drawn: the terminal's, as far as the grid of cells
 * allows, or 80x24 without a terminal.  If it has changed, the next frame is drawn in full. */
void display_size(int *rows, int *cols);
/* Shows a frame.  Never blocks.  False: the terminal has not taken the last frame yet; try again
 * later. */
bool display_draw(const struct cells *cells, enum theme theme);
/* Makes the next frame draw everything. */
void display_redraw(void);

/* Waits for a key or a signal, at most `ms` (-1: forever).  True: there are keys to read.  If real
 * time is simulated, as for a script without a terminal, it advances that clock instead of
 * sleeping. */
bool display_wait(int ms);
/* CODE_NONE: no more for now. */
struct term_key display_read(void);

/* Those since the last call.  Handlers only write to a pipe, which wakes display_wait(); those of
 * fatal signals restore the terminal and raise the signal again. */
struct display_signals {
    int terminating; /* the first that ends the program, or 0 */
    bool stop;       /* SIGTSTP */
    bool continued;  /* SIGCONT: another program may have used the terminal */
    bool resized;    /* SIGWINCH */
};
/* Returns the signals that have come since the last call, and forgets them. */
struct display_signals display_take_signals(void);
