/* Traces all processes of a member, so that they have a wall clock of their own.
 *
 * The tracer is the process that has opened the sandbox.  It stays outside the namespace of
 * processes, so `pause` does not stop it.  The kernel kills all that it traces when it ends. */
#pragma once

#include <signal.h>
#include <stdbool.h>
#include <stdint.h>
#include <sys/types.h>

#include "systems/clock/tracee.h"

#if CAN_TRACE
/* Sent to the tracer with sigqueue() and the id of one more process to trace.  It comes back with 0
 * or an errno. */
#define CLOCK_TRACER_SIGNAL SIGRTMIN

struct clock_tracer;

/* Returns a tracer, or NULL with errno ENOMEM or, if the vDSO cannot be used, ENOTSUP.  Call it
 * before the sandbox has a /proc of its own.  It blocks SIGCHLD and CLOCK_TRACER_SIGNAL. */
struct clock_tracer *clock_tracer_new(void);
/* For a child of the tracer's process: frees its copy, and unblocks the signals. */
void clock_tracer_free(struct clock_tracer *self);

/* Traces a process and all that it starts from now on.  Its own clock stays true until it calls
 * execve().  False: errno. */
bool clock_tracer_attach(struct clock_tracer *self, pid_t process);

/* Serves the traced processes until `first` has ended, and returns its status from waitpid().
 * Each message on the socket `requests` is an int64_t: the microseconds by which the clock is to be
 * ahead.  The answer is an int64_t, too: the number of processes whose clock has moved. */
int clock_tracer_serve(struct clock_tracer *self, pid_t first, int requests);
#endif
