/* Signals that end a command which has something to clean up. */
#pragma once

#include <stdbool.h>

/* From now on INT, TERM, HUP and QUIT interrupt blocking calls and are noted, so that the command
 * can clean up.  Call it before threads start. */
void signals_install(void);
/* The first signal noted, or 0. */
int signals_pending(void);
/* After a signal a command has two seconds to end.  With `is_slow` it gets long enough to take slow
 * nodes down, and without it the two seconds again.  It does nothing if no signal has come. */
void signals_renew_grace(bool is_slow);
