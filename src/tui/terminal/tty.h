/* The terminal as a device: its modes, and output that never blocks.  Only display.c uses this.
 *
 * A terminal may take no output for hours, when its connection hangs or its window is stopped. */
#ifndef TUI_TERMINAL_TTY_H
#define TUI_TERMINAL_TTY_H

#include "tui/terminal/display.h"

/* The terminfo entry of an xterm, as $TERMINFO takes it, or "".  The Makefile generates it. */
extern const char term_xterm[];

/* Saves the modes of stdin and opens stdout again; false if stdin has no modes.  `leave` is the
 * sequence that gives the screen back, and must stay valid. */
bool tty_open(const char *leave);
void tty_close(void);
/* Sets raw mode and queues `enter`, the sequence that takes the screen over.  The way back is
 * tui_restore_terminal(). */
void tty_take(const char *enter);

/* Output that waits to be written: append to it. */
extern struct text tty_queue;
/* Writes what the terminal takes right now.  True if the queue is then empty. */
bool tty_write(void);
/* Waits for a key or a signal, and writes if it can.  Returns poll()'s revents for stdin, or 0 if
 * the terminal is not open. */
int tty_wait(int ms);

#endif
