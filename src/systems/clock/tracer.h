/* Traces all processes of one node of a real system with ptrace(2), to give them a separate wall
 * clock.
 *
 * The tracer is the process that opened the node's sandbox.  It stays outside the PID namespace, so
 * the `pause` command does not stop it.  When the tracer exits, the kernel kills all its tracees.
 */
#pragma once

#include <signal.h>
#include <stdint.h>
#include <sys/types.h>

#include "systems/clock/tracee.h"

#if CAN_TRACE
/* To have one more process traced, send this signal to the tracer with sigqueue(), with that
 * process's ID as the value.  The tracer replies with the same signal, whose value is 0 or an
 * errno. */
#define CLOCK_TRACER_SIGNAL SIGRTMIN

struct clock_tracer;

/* Returns a new tracer.  On error, returns NULL and sets errno, which is ENOTSUP if the vDSO cannot
 * be used.  Call before the sandbox mounts its own /proc.  Blocks SIGCHLD and
 * CLOCK_TRACER_SIGNAL. */
struct clock_tracer *clock_tracer_new(void);
/* Frees the tracer's copy in a forked child, and unblocks the signals. */
void clock_tracer_free(struct clock_tracer *self);

/* Traces `process` and its future descendants.  The process sees the true time until it calls
 * execve().  On error, returns false and sets errno. */
bool clock_tracer_attach(struct clock_tracer *self, pid_t process);

/* Serves the traced processes until `first` exits, and returns its waitpid() status.  Each message
 * on the socket `requests` is an int64_t with the new offset in microseconds.  The reply is an
 * int64_t with the number of processes affected. */
int clock_tracer_serve(struct clock_tracer *self, pid_t first, int requests);
#endif
