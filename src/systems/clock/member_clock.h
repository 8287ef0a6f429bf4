/* A member's own wall clock, for the statement `clock`.  It needs Linux on x86-64, but no root, and
 * leaves the machine's clock alone.  A member whose clock is not to be movable is not traced.
 *
 * Of a member's two processes, the one that opens the sandbox is the tracer (tracer.h).  The
 * first process in the sandbox is traced, and so is every job that it starts. */
#pragma once

#include <stdbool.h>
#include <stdint.h>
#include <sys/types.h>

#include "core/base/error.h"

/* In a member's environment: the microseconds by which its clock is ahead at its start, or "" if
 * the clock is not movable. */
#define MEMBER_CLOCK_VARIABLE "RINGLEADER_CLOCK"

struct member_clock {
    bool is_adjustable;
    struct clock_tracer *tracer; /* only the opener keeps it */
    int64_t initial_offset_us;
    int socket[2]; /* the ends of the first process and of the tracer */
};

/* Comes before all else in a member.  `value` is that of MEMBER_CLOCK_VARIABLE.  In the process
 * with which member_clock_begin() tries the clock, it does not return.  False: *info. */
bool member_clock_prepare(struct member_clock *self, const char *value, struct err_info *info);

/* For the opener of a sandbox with a movable clock: traces its first process until that has ended.
 * Returns the status from waitpid(). */
int member_clock_trace(struct member_clock *self, pid_t first);

/* For the first process, before it starts a job: makes sure that a program sees the clock jump, and
 * sets it.  True at once if the clock is not movable.  False: *info says why it cannot be moved. */
bool member_clock_begin(struct member_clock *self, struct err_info *info);

/* For the first process: puts the clock offset_us ahead of the true time.  Returns the number of
 * processes whose clock has moved, or -1 if the clock is not movable. */
int64_t member_clock_set(const struct member_clock *self, int64_t offset_us);

/* Like fork(), for a process that has entered the sandbox of `opener`, whose clock is movable.  A
 * program that the child starts has that clock.  If it cannot, the parent gets the reason in
 * *error, which is otherwise 0. */
pid_t member_clock_fork(pid_t opener, int *error);
