/* Signal handling for the dashboard.  Handlers only write the signal number to a pipe that the main
 * loop polls (the self-pipe trick).  Handlers of fatal signals restore the terminal and re-raise
 * instead. */
#pragma once

#include "core/base/error.h"
#include "tui/terminal/display.h"

/* Installs handlers for SIGCONT, SIGWINCH, and every signal that would end or stop the process.
 * Skips SIGTTIN, SIGTTOU, and signals that are already ignored (as under nohup).  May fail with
 * ERR_NO_FD. */
enum err signal_pipe_open(struct err_info *info);
/* Restores the previous handlers.  Does nothing if the pipe is not open. */
void signal_pipe_close(void);

/* Returns a descriptor that is readable while signals are pending. */
int signal_pipe_fd(void);
/* Returns the signals received since the last call, without blocking.  Only the first terminating
 * signal is reported. */
struct display_signals signal_pipe_take(void);
/* Stops the process as an uncaught SIGTSTP would, and returns after SIGCONT. */
void signal_pipe_stop_process(void);
