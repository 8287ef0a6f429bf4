/* Runs a user's command as a child that shares this process's terminal and process group, and waits
 * for it.  Linux only.  The process must have no threads. */
#pragma once

#include <signal.h>
#include <sys/types.h>
#include <termios.h>

struct foreground {
    sigset_t original_mask;
    int signal_fd;
    int terminal_fd; /* -1 unless this process is in the foreground of a terminal */
    struct termios terminal_settings;
    int failure_fds[2]; /* a pipe, to which the child writes if it cannot execute the command */
    int stop_signal;    /* the last forwarded signal that asked the child to stop, or 0 */
    bool has_hung_up;   /* see foreground_wait() */
    bool has_executed;  /* set by foreground_wait(), unless the child called foreground_abort() */
};

/* Saves the terminal's settings, and blocks the signals that are meant for the command.  Call
 * before fork().  Returns false and sets errno on failure. */
bool foreground_prepare(struct foreground *self);

/* Ends the child with `code`, without having executed the command. */
[[noreturn]] void foreground_abort(const struct foreground *self, int code);

/* Executes `command` in the child.  If that fails, prints why, and aborts with 127 or 126 as a
 * shell does. */
[[noreturn]] void foreground_exec(const struct foreground *self, char *const *command);

/* Waits for the child, and returns its status as a shell reports it.  Forwards the signals that
 * other processes send.  The terminal sends its own to the child directly.  If the child exits
 * with 0 after a signal that asks it to stop, returns 128 plus that signal.
 *
 * If `hang_up_fd` (which may be -1) becomes readable, the child gets SIGHUP, and SIGKILL two
 * seconds later.  self->has_hung_up is then set, unless the child has exited normally by itself.
 */
int foreground_wait(struct foreground *self, pid_t child, int hang_up_fd);
