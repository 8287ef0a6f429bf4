/* The kind of terminal that $TERM names: starts curses for it, and tells what it can do. */
#pragma once

#include <stdbool.h>

#include "core/base/error.h"
#include "tui/draw/theme.h"

/* What takes the screen over, and what gives it back.  They are recorded from curses at the start,
 * because a signal handler needs them and may not call curses. */
struct terminfo_sequences {
    char enter[512];
    char leave[512];
};

/* Starts curses and its keyboard.  Curses writes to the output queue, which must be open, and is
 * left empty.  Fails with ERR_NO_TERMINAL and advice; call terminfo_close() then, too. */
enum err terminfo_open(struct terminfo_sequences *sequences, struct err_info *info);
/* Ends curses without writing anything.  Does nothing if it was not started. */
void terminfo_close(void);

/* Starts the colours of curses, unless NO_COLOR (no-color.org) forbids it, and tells how many can
 * be used.  Other than with DEPTH_MONO there are `pairs` colour pairs, numbered from 1. */
enum depth terminfo_start_colours(int pairs);
/* Does terminfo say that writing in the last column takes the cursor to the next row at once? */
bool terminfo_wraps_immediately(void);
/* Queues what curses takes for granted when it clears a screen of so many rows: that no attribute
 * is on, and that all of them scroll. */
void terminfo_queue_reset(int rows);
/* Queues a move of the cursor to an absolute position, counted from 0.  Curses does not learn of
 * it. Its own mvcur() will not do: that writes to stdout. */
void terminfo_queue_move(int row, int col);

/* The advice that ends a message about a terminal which cannot be used. */
#define TERMINFO_HEADLESS_ADVICE                                                                   \
    "\n            headless: ringleader run SCENARIO   (ringleader list scenarios)"
