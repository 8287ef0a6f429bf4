/* Signals that end a command which has something to clean up. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

/* From now on INT, TERM, HUP and QUIT interrupt blocking calls and are noted, so that the command
 * can clean up.  Call it, and signals_interrupt_after(), before threads start. */
void signals_install(void);
/* The first signal noted, or 0. */
int signals_pending(void);
/* True after a signal, or once the real time given to signals_interrupt_after() has passed. */
bool signals_interrupt(void);

/* Makes signals_interrupt() true once `us` of real time have passed. */
void signals_interrupt_after(int64_t us);
