/* Reads the status of any process from /proc. */
#pragma once

#include <dirent.h>
#include <sys/types.h>

struct procfs_process {
    pid_t pid, parent, group;
    char name[16];
    bool is_active;            /* state R (runnable) or D (uninterruptible sleep) */
    bool is_blocked;           /* state D */
    bool is_stopped;           /* by a signal or its tracer, or it has exited */
    unsigned long cpu_ticks;   /* including reaped children */
    unsigned long start_ticks; /* since boot */
};

/* Reads /proc/PID/stat.  Returns false if there is no such process. */
bool procfs_read(long pid, struct procfs_process *out);

/* Reads the next process from `proc`, which is opendir("/proc").  Returns false if there are no
 * more. */
bool procfs_read_next(DIR *proc, struct procfs_process *out);
