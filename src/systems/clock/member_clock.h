/* A separate wall clock for a member, for the `clock` statement.  It needs Linux on x86-64, but not
 * root, and does not touch the machine's clock.  A member without an adjustable clock is not
 * traced.
 *
 * Of a member's two processes, the one that opens the sandbox is the tracer (tracer.h).  The first
 * process in the sandbox is traced, as is every job that it starts.
 */
#pragma once

#include <stdbool.h>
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

/* Initializes the clock; call first in a member.  `value` is that of MEMBER_CLOCK_VARIABLE.  Does
 * not return in the probe process of member_clock_begin().  On error, returns false and sets
 * *info. */
bool member_clock_prepare(struct member_clock *self, const char *value, struct err_info *info);

/* Traces the sandbox's first process until it exits, and returns its waitpid() status.  For the
 * process that opened a sandbox with an adjustable clock. */
int member_clock_trace(struct member_clock *self, pid_t first);

/* Verifies that programs see clock jumps, and sets the initial offset.  Call in the first process,
 * before starting a job.  Does nothing if the clock is not adjustable.  On error, returns false and
 * sets *info. */
bool member_clock_begin(struct member_clock *self, struct err_info *info);

/* Sets the clock offset_us ahead of the true time.  Call in the first process.  Returns the number
 * of processes affected, or -1 if the clock is not adjustable. */
int64_t member_clock_set(const struct member_clock *self, int64_t offset_us);

/* Like fork(), for a process that has entered the sandbox of `opener`, whose clock is adjustable.
 * Programs started by the child use that clock.  In the parent, *error is 0, or an errno if that
 * could not be arranged. */
pid_t member_clock_fork(pid_t opener, int *error);
