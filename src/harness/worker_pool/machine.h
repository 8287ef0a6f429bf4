/* The cores, memory and disk space available to this process, including cgroup limits such as those
 * of a container or a Slurm job. */
#pragma once

#include <stdint.h>

#include "systems/subject/trace/system_setup.h"

#define MIB_BYTES (INT64_C(1) << 20)
#define MACHINE_UNLIMITED INT64_MAX /* also means unknown */

struct machine {
    double cores;       /* in the affinity mask */
    double quota_cores; /* CPU quota, in cores */
    int64_t free_memory_bytes, free_disk_bytes;
    int64_t oom_kills; /* cumulative count in this cgroup */
};

/* Reads the available resources.  The disk is the one that holds `dir`. */
struct machine machine_read(const char *dir);
/* Returns only `free_disk_bytes`, with one system call instead of dozens. */
int64_t machine_free_disk_bytes(const char *dir);
/* Returns true if the machine can provide `total` and keep a quarter of each resource in reserve
 * for starts, failovers and growth. */
bool machine_has_capacity(const struct machine *self, struct resources total);
