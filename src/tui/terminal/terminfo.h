/* Starts curses for $TERM, and queries the terminal's capabilities. */
#pragma once

#include "core/base/error.h"
#include "tui/draw/theme.h"

/* The sequences that enter and leave the full-screen mode.  They are captured from curses at
 * startup, because a signal handler needs them and cannot call curses. */
struct terminfo_sequences {
    char enter[512];
    char leave[512];
};

/* Starts curses and the keyboard.  The output queue must be open, and is left empty.  On
 * ERR_NO_TERMINAL, still call terminfo_close(). */
enum err terminfo_open(struct terminfo_sequences *sequences, struct err_info *info);
/* Ends curses without writing anything.  Does nothing if it was not started. */
void terminfo_close(void);

/* Enables colours unless NO_COLOR (no-color.org) is set, and returns the colour depth.  Unless the
 * depth is DEPTH_MONO, `pairs` colour pairs are available, numbered from 1. */
enum colour_depth terminfo_start_colours(int pairs);
/* Returns true if terminfo says that writing in the last column wraps the cursor immediately. */
bool terminfo_wraps_immediately(void);
/* Queues the sequences for the state that curses assumes when it clears the screen: no attributes,
 * and a scrolling region of all `rows`. */
void terminfo_queue_reset(int rows);
/* Queues an absolute cursor move (0-based) without informing curses.  mvcur() cannot be used,
 * because it writes to stdout. */
void terminfo_queue_move(int row, int col);

/* Suffix for errors about an unusable terminal. */
#define TERMINFO_HEADLESS_ADVICE                                                                   \
    "\n            headless: ringleader run SCENARIO   (ringleader list scenarios)"
