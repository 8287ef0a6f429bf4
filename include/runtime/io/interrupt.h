/* Signals that end a command which has something to clean up. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

/* From now on INT, TERM, HUP and QUIT interrupt blocking calls and are noted, so that the command
 * can clean up.  Call it, and signals_interrupt_after(), before threads start. */
void signals_install(void);
/* The first signal noted, or 0. */
int signals_pending(void);
/* After a signal a command has two seconds to end.  With `slow` it gets long enough to take slow
 * nodes down, and without it the two seconds again.  It does nothing if no signal has come. */
void signals_renew_grace(bool slow);
/* True after a signal, or once the real time given to signals_interrupt_after() has passed. */
bool signals_interrupt(void);

/* Makes signals_interrupt() true once `us` of real time have passed.  TIME_NEVER lifts that. */
void signals_interrupt_after(int64_t us);
