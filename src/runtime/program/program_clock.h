/* A clock that measures real time minus the time in which a busy machine prevented a program from
 * running.  Computing and sleeping count as elapsed time.  Waiting for a CPU or the disk does
 * not. */
#pragma once

#include <stdint.h>

#include "runtime/program/process.h"
#include "runtime/threads/cpu_meter.h"

struct program_clock {
    const struct process *process; /* borrowed; NULL: not open */
    struct cpu_meter meter;
    int64_t start_ns, last_read_ns; /* real time of the start, and of the last reading */
    int64_t last_cpu_ns;            /* the program's CPU time at the last reading */
    /* Totals since the start. */
    int64_t ran_ns;      /* running on a CPU */
    int64_t waited_ns;   /* waiting for a CPU, according to the kernel's accounting */
    int64_t runnable_ns; /* sampled as runnable, but not running */
};

/* Starts the clock for a running program.  *self may be zeroed or open. */
void program_clock_restart(struct program_clock *self, const struct process *process);

/* Returns the elapsed time.  Call about twice a second, or more often.  Without /proc, returns the
 * elapsed real time. */
int64_t program_clock_read_ns(struct program_clock *self);

/* No-op if *self is zeroed. */
void program_clock_close(struct program_clock *self);
