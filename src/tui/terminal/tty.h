/* The terminal device: its modes, and a non-blocking output descriptor.  Curses cannot manage
 * these, because it writes to the output queue instead (output_queue.h). */
#pragma once

/* Saves the terminal modes of stdin without changing them.  `leave_sequence` restores the screen,
 * and is borrowed until tty_close().  Returns false if stdin is not a terminal. */
bool tty_open(const char *leave_sequence);
/* Restores and closes the terminal.  Does nothing if it is not open. */
void tty_close(void);

/* Switches to raw keys and raw output.  In the background, this stops the process until `fg`. */
void tty_enter_raw(void);
/* Restores the terminal if it is in raw mode.  Async-signal-safe; returns within about two
 * seconds. */
void tty_restore(void);
/* Returns true between tty_enter_raw() and tty_restore(). */
bool tty_is_raw(void);

/* Returns the output descriptor.  It is non-blocking if the terminal could be reopened. */
int tty_output_fd(void);
/* Sets *rows and *cols, unless the terminal does not report its size. */
void tty_get_size(int *rows, int *cols);
/* If stdin is not a terminal, replaces it by the terminal of stdout. */
void tty_reopen_stdin(void);
