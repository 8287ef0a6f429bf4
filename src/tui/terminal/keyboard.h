/* Keyboard and mouse input, decoded by curses. */
#pragma once

#include "tui/terminal/keycodes.h"

/* Enables non-blocking reporting of keys, clicks, the wheel and pastes.  Call it once curses has a
 * screen; curses then emits the sequences for keypad and mouse. */
void keyboard_open(void);
/* Resets the detection of a lost terminal, which counts empty reads.  Call it after the process was
 * stopped, because other processes may have consumed the input. */
void keyboard_resume(void);
/* Records poll()'s result for stdin, from which keyboard_read() detects a lost terminal. */
void keyboard_set_poll_events(int revents);
/* Returns the next key without blocking: CODE_NONE if none is waiting, and CODE_TERMINAL_LOST if
 * the terminal is gone. */
struct term_key keyboard_read(void);
