/* tui/terminal/display.h - where the dashboard plays: on a terminal in real time, or nowhere.
 *
 * Without a terminal (--no-terminal) there are only cells, and keys come from a
 * script alone (tui/script.h).  If moreover the clock stands still (io/clock.c),
 * waiting moves it: then every frame is the same at every run.
 */
#ifndef TUI_TERMINAL_DISPLAY_H
#define TUI_TERMINAL_DISPLAY_H

#include "tui/terminal/term.h"

struct display_options {
    struct term_options term;
    bool no_terminal;
    int rows, cols; /* to draw at; 0: what the terminal has */
};

/* As term_open(); without a terminal it never fails. */
enum err display_open(const struct display_options *options, struct err_info *info);
void display_close(void);
bool display_has_terminal(void);
void display_theme(enum theme theme);
bool display_is_unicode(void);

/* Draw at this size, whatever the terminal has; 0 x 0: at its own again. */
void display_resize(int rows, int cols);
void display_size(int *rows, int *cols);
/* False: the terminal was not ready for it; draw again later. */
bool display_draw(const struct cells *cells);
void display_redraw(void);
/* Is it a page in a browser (src/web)?  There are no threads, no processes and no shell. */
bool display_is_page(void);
/* Ends a sentence about what a page cannot do. */
#define PAGE_ADVICE "for that, get ringleader's source and type `make run`"
/* Does whoever looks at it want nothing to move? */
bool display_is_calm(void);
/* A page makes this command line its address.  False: a terminal has none. */
bool display_link(const char *line);

int64_t display_now_us(void);
/* Until a key or other news (guard_fd) may be there, at most so long; -1: for ever.
 *   keys  receives what display_read() wants to know: 0 when there is no key */
void display_wait(int ms, int *keys);
enum term_answer display_read(int keys, struct term_key *out);

void display_suspend(void);
void display_resume(void);

#endif
