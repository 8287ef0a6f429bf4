/* The terminal as a device: its modes, and a descriptor that writes to it without blocking.  Curses
 * cannot see to these, because the file that it writes to is not the terminal (output_queue.h). */
#pragma once

#include <stdbool.h>

/* Saves the modes of stdin and changes nothing yet.  `leave_sequence` is what gives the screen
 * back; it is borrowed until tty_close().  False: stdin is not a terminal. */
bool tty_open(const char *leave_sequence);
/* Restores the terminal if it is taken.  Does nothing if it is not open. */
void tty_close(void);

/* Switches to raw keys and raw output.  In the background, this stops the process until `fg`. */
void tty_enter_raw(void);
/* Gives the terminal back as it was, if it is taken.  This is async-signal-safe, and returns within
 * about two seconds. */
void tty_restore(void);
/* True from tty_enter_raw() until the terminal is restored. */
bool tty_is_raw(void);

/* The descriptor for output.  It is non-blocking wherever the terminal can be opened again. */
int tty_output_fd(void);
/* Sets `rows` and `cols`, or leaves them as they are if the terminal does not tell its size. */
void tty_size(int *rows, int *cols);
/* If stdin is not a terminal, replaces it by the terminal of stdout. */
void tty_reopen_stdin(void);
