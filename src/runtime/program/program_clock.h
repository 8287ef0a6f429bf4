/* A program's "own time": the real time that has passed, without that in which the machine kept it
 * from running.  Computing and sleeping count; waiting for a core, or for the disk, does not. */
#pragma once

#include <stdint.h>

#include "runtime/program/process.h"
#include "runtime/threads/cpu_meter.h"

struct program_clock {
    const struct process *process; /* borrowed; NULL: not open */
    struct cpu_meter meter;
    int64_t start_ns, read_ns; /* real time: of the opening, and of the last reading */
    int64_t used_ns;           /* the program's CPU time at the last reading */
    /* Sums since the opening: */
    int64_t ran_ns;      /* it was on some core */
    int64_t waited_ns;   /* its threads waited for one, as the kernel has summed it up */
    int64_t runnable_ns; /* it was found ready to run, and had not used the time */
};

/* Begins to count for a program that runs.  *self may be zeroed or open. */
void program_clock_restart(struct program_clock *self, const struct process *process);

/* Returns the own time so far.  Call it several times a second.  Without /proc it is real time. */
int64_t program_clock_read_ns(struct program_clock *self);

/* No-op if *self is zeroed. */
void program_clock_close(struct program_clock *self);
