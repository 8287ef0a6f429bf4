/* The timeout for a program's response, in virtual and in real time.  It runs on a program_clock,
 * so time spent waiting for a CPU does not count against the program. */
#pragma once

#include <stdint.h>

#include "runtime/program/process.h"
#include "runtime/program/program_clock.h"
#include "runtime/program/response.h"

enum response_expiry {
    EXPIRY_NONE, /* keep waiting; also if the timer is stopped */
    EXPIRY_TIMED_OUT,
    EXPIRY_CPU_STARVED, /* see response_read() */
};

struct response_timer {
    int64_t timeout_ns; /* 0: stopped */
    int64_t spent_ns;   /* part of the timeout used before `clock` started */
    int64_t used_ns;    /* part of the timeout used as of the last check */
    int64_t limit_ns;   /* real time allowed, however little CPU time the program gets */
    struct program_clock clock;
};

/* Starts the timer for a running program, with `spent_ns` of the timeout already used.  Borrows
 * `process`.  *self may be zeroed or running.  This reads all of /proc, so callers first give the
 * program a moment to respond. */
void response_timer_start(struct response_timer *self, const struct process *process,
                          int64_t timeout_ns, int64_t spent_ns);

/* Returns whether the timer has expired, and why.  Call about twice a second, or more often.
 *
 * On a busy machine this call takes long, and the program may respond meanwhile.  So read its
 * output once more before acting on the result. */
enum response_expiry response_timer_check(struct response_timer *self);

/* Leaves *self zeroed.  No-op if it is zeroed already. */
void response_timer_stop(struct response_timer *self);
