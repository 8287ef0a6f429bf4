/* Traces all processes of a member, to give them a separate wall clock.
 *
 * The tracer is the process that opened the sandbox.  It stays outside the PID namespace, so
 * `pause` does not stop it.  When it exits, the kernel kills all its tracees.
 */
#pragma once

#include <signal.h>
#include <stdbool.h>
#include <stdint.h>
#include <sys/types.h>

#include "systems/clock/tracee.h"

#if CAN_TRACE
/* Sent to the tracer with sigqueue() and the ID of another process to trace.  The tracer replies
 * with the same signal, and 0 or an errno. */
#define CLOCK_TRACER_SIGNAL SIGRTMIN

struct clock_tracer;

/* Returns a tracer, or NULL with errno ENOMEM or, if the vDSO cannot be used, ENOTSUP.  Call it
 * before the sandbox has a /proc of its own.  It blocks SIGCHLD and CLOCK_TRACER_SIGNAL. */
struct clock_tracer *clock_tracer_new(void);
/* Frees the tracer's copy in a forked child, and unblocks the signals. */
void clock_tracer_free(struct clock_tracer *self);

/* Traces a process and its future descendants.  Its clock stays true until it calls execve().  On
 * error, returns false and sets errno. */
bool clock_tracer_attach(struct clock_tracer *self, pid_t process);

/* Serves the traced processes until `first` exits, and returns its waitpid() status.  Each message
 * on the socket `requests` is an int64_t with the new offset in microseconds.  The reply is an
 * int64_t with the number of processes affected. */
int clock_tracer_serve(struct clock_tracer *self, pid_t first, int requests);
#endif
