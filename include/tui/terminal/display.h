/* The display: the dashboard's output, keyboard and signals.  A frame is one rendered screen.
 * Single-threaded.
 *
 * With --no-terminal, frames exist only as cells and keys come from a script.  If the clock is
 * simulated too (threads/sys.h), waiting advances the clock, so every run draws the same frames.
 */
#pragma once

#include <stddef.h>

#include "core/base/error.h"
#include "runtime/threads/sys.h"
#include "tui/draw/cells.h"
#include "tui/terminal/keycodes.h"
#include "tui/themes.h"

/* Installs signal handlers, except for signals that are already ignored (as under nohup).  If
 * uses_terminal, also sets up the terminal: alternate screen, raw keys, mouse and bracketed paste.
 * On ERR_NO_FD or ERR_NO_TERMINAL, the terminal is left untouched. */
enum err display_open(bool uses_terminal, struct err_info *info);
/* Restores the terminal and the signal handlers.  Does nothing if the display is not open. */
void display_close(void);
/* Restores the terminal and stops the process like SIGTSTP.  Returns after SIGCONT. */
void display_suspend(void);
/* Sets up the terminal again after the process was stopped. */
void display_resume(void);
/* Replaces stdin, if it is a pipe or file, with stdout's terminal. */
void display_reopen_stdin(void);

/* Returns false with --no-terminal, and while the display is closed. */
bool display_has_terminal(void);
/* Returns true if non-ASCII characters can be shown. */
bool display_is_unicode(void);

/* Features of the browser front end, which implements this interface too.  All are zero for a
 * terminal. */
struct display_traits {
    bool has_buttons;     /* buttons replace the footer */
    bool has_fixed_width; /* the user cannot widen the display */
    bool is_touch;
    bool reduces_motion; /* the user prefers reduced motion */
    /* If not NULL, there is no shell to return to, and this hint is shown instead of quitting. */
    const char *quit_hint;
};
/* Returns the display's traits, which may change between frames. */
struct display_traits display_traits(void);

static inline bool display_can_quit(void) {
    return display_traits().quit_hint == NULL;
}

/* Gets the size to draw at: the terminal's size, at most CELLS_ROWS_MAX by CELLS_COLS_MAX.  Without
 * a terminal it is 80x24.  A size change forces a full redraw. */
void display_get_size(int *rows, int *cols);
/* Shows a frame without blocking.  Returns false if the previous frame is still being sent; try
 * again later. */
bool display_draw(const struct cells *cells, enum theme theme);
/* Forces a full redraw of the next frame. */
void display_invalidate(void);

/* Waits up to timeout_ms (-1: forever) for a key, a signal or one of `others`.  Returns true if
 * keys are ready.  If real time is simulated, advances the clock instead of sleeping. */
bool display_wait(int timeout_ms, struct wake_fds others);
/* Returns the next key.  Its code is CODE_NONE if no key is waiting. */
struct term_key display_read_key(void);

/* Pending signals.  Signal handlers only write to a pipe, which wakes display_wait().  Handlers of
 * fatal signals instead restore the terminal and re-raise the signal. */
struct display_signals {
    int terminating_signal; /* the first terminating signal, or 0 */
    bool stop;              /* SIGTSTP */
    bool continued;         /* SIGCONT: another program may have used the terminal */
    bool resized;           /* SIGWINCH */
};
/* Returns and clears the signals received since the last call. */
struct display_signals display_take_signals(void);
