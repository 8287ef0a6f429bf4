/* A separate wall clock for one node of a real system, for the `clock` scenario command.  It needs
 * Linux on x86-64, but not root, and does not touch the machine's clock.
 *
 * A member is the pair of ringleader processes that run a node in its sandbox (see systems/node).
 * The process that opens the sandbox acts as the ptrace tracer (tracer.h).  The first process
 * inside the sandbox is traced, as is every command that it starts.  A member whose clock is not
 * adjustable is not traced.
 */
#pragma once

#include <stdint.h>
#include <sys/types.h>

#include "core/base/error.h"

/* Environment variable with a member's initial clock offset in microseconds, or "" if its clock is
 * not adjustable. */
#define MEMBER_CLOCK_VARIABLE "RINGLEADER_CLOCK"

struct member_clock {
    bool is_adjustable;
    struct clock_tracer *tracer; /* only in the process that opens the sandbox */
    int64_t initial_offset_us;
    int socket[2]; /* [0] for the first process, [1] for the tracer */
};

/* Initializes the clock.  A member must call this before anything else.  `value` is the value of
 * MEMBER_CLOCK_VARIABLE.  In the test process that member_clock_begin() starts, this function does
 * not return.  On error, returns false and sets *info. */
bool member_clock_prepare(struct member_clock *self, const char *value, struct err_info *info);

/* Traces the sandbox's first process until it exits, and returns its waitpid() status.  Call in the
 * process that opened the sandbox, and only if the clock is adjustable. */
int member_clock_trace(struct member_clock *self, pid_t first);

/* Verifies that programs see clock steps, and sets the initial offset.  Call in the sandbox's first
 * process, before it starts any command.  Does nothing if the clock is not adjustable.  On error,
 * returns false and sets *info. */
bool member_clock_begin(struct member_clock *self, struct err_info *info);

/* Sets the clock `offset_us` ahead of the true time.  Call in the sandbox's first process.  Returns
 * the number of processes affected, or -1 if the clock is not adjustable. */
int64_t member_clock_set(const struct member_clock *self, int64_t offset_us);

/* Like fork(), for a process that has entered a sandbox with an adjustable clock.  `opener` is the
 * process that opened that sandbox.  Programs started by the child use the sandbox's clock.  In the
 * parent, *error is set to 0, or to an errno value if the child could not be traced. */
pid_t member_clock_fork(pid_t opener, int *error);
