/* How much of its cores, memory and disk this machine has left for us.  The limits of our cgroup
 * count, as in a container or a job of Slurm.  It only reads files of the kernel. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "systems/subject/trace/setup.h"

#define MIB_BYTES (INT64_C(1) << 20)
#define MACHINE_UNLIMITED INT64_MAX /* or not known */

struct machine {
    double cores;       /* that we may run on */
    double quota_cores; /* how many of those we may keep busy */
    int64_t free_memory_bytes, free_disk_bytes;
    int64_t oom_kills; /* a running total of the processes that our memory limit has cost */
};

/* Takes a reading.  The disk is that of `folder`. */
struct machine machine_read(const char *folder);
/* Returns whether the machine can provide `total` and keep a quarter of everything in reserve, for
 * starts, failovers and growth. */
bool machine_has_capacity(const struct machine *self, struct resources total);
