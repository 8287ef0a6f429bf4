/* The signals of the dashboard.  Handlers only write the signal's number to a pipe, which the frame
 * loop polls (the self-pipe trick).  Those of fatal signals restore the terminal instead, and raise
 * the signal again. */
#pragma once

#include "core/base/error.h"
#include "tui/terminal/display.h"

/* Catches every signal that would end or stop the process, unless it is ignored (nohup) or comes
 * from using the terminal in the background; also SIGCONT and SIGWINCH.  Fails with ERR_NO_FD. */
enum err signal_pipe_open(struct err_info *info);
/* Puts the earlier handlers back.  Does nothing if the pipe is not open. */
void signal_pipe_close(void);

/* A descriptor that is readable while signals wait to be taken. */
int signal_pipe_fd(void);
/* The signals since the last call.  Never blocks.  Of several signals that end the program, the
 * first counts. */
struct display_signals signal_pipe_take(void);
/* Stops the process as an uncaught SIGTSTP would, and returns after SIGCONT. */
void signal_pipe_stop_process(void);
