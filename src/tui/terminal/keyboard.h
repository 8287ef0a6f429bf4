/* Keys and the mouse, as curses decodes them from stdin. */
#pragma once

#include "tui/terminal/keycodes.h"

/* Makes curses report keys, clicks, the wheel and pastes at once and without blocking.  Call it
 * once curses has a screen.  Curses then writes what switches keypad and mouse on. */
void keyboard_open(void);
/* Forgets the reads that came to nothing: while we were stopped, others took the keys. */
void keyboard_resume(void);
/* Tells what poll() has just said of stdin; by that keyboard_read() knows a lost terminal. */
void keyboard_note_poll(int revents);
/* Returns the next key without blocking: CODE_NONE if none is waiting, and CODE_LOST if the
 * terminal is gone. */
struct term_key keyboard_read(void);
