/* Graceful shutdown on termination signals. */
#pragma once

/* Installs handlers for INT, TERM, HUP and QUIT that record the signal and interrupt blocking
 * calls.  Call before starting threads. */
void signals_install(void);
/* Returns the first signal received, or 0. */
int signals_pending(void);
/* Restarts the grace period, after which a pending signal forces the process to exit.  The period
 * is 2 s.  With `is_slow` it is 15 s, which is long enough to stop a real cluster.  Does nothing if
 * no signal is pending. */
void signals_restart_grace_period(bool is_slow);
