/* Measures how long a process and its descendants wait for a CPU.
 *
 * It only reads kernel files.  Not thread-safe.  All times are real time.
 */
#pragma once

#include <stdint.h>

#include "runtime/threads/buffer.h"

/* Running totals, of which only differences are meaningful. */
struct cpu_totals {
    int64_t real_ns;
    int64_t used_ns;        /* CPU time of all processes on the usable cores */
    int64_t stolen_ns;      /* time stolen from those cores by a hypervisor */
    int64_t throttled_ns;   /* time throttled by the cgroup quota */
    int64_t tree_cpu_ns;    /* CPU time of the measured processes, including reaped ones */
    int64_t resident_bytes; /* current memory of the measured processes; not a total */
    int cores;              /* number of usable cores; 0: unknown */
};

struct cpu_meter {
    long root_pid;              /* root of the measured process tree */
    bool has_schedstat;         /* otherwise only cpu_meter_add_lateness() contributes */
    char cgroup_stat_path[300]; /* `cpu.stat` of the cgroup that has a CPU quota, or "" */
    struct cpu_totals totals;   /* at the last reading */
    struct buffer threads, previous_threads; /* owned; from this reading and the previous one */
    int64_t late_ns;                         /* timer lateness since the last reading */
    int64_t starved_ns;                      /* how long some thread has been mostly waiting */
    int64_t saturated_ns;                    /* how long the cores have been nearly saturated */
    bool was_contended;                      /* as of the last reading */
};

/* Declares that other clusters intentionally share the cores, which causes brief and harmless
 * waits.  From then on, only the longest-waiting thread counts.  Its wait counts only if it is at
 * least half of the elapsed time, or if the cores have been saturated for a second. */
void cpu_meter_expect_shared_cores(void);
/* Returns the system-wide totals only. */
struct cpu_totals cpu_meter_read_cores(void);

/* Starts measuring a process and its descendants. */
void cpu_meter_open_process(struct cpu_meter *self, long process);
void cpu_meter_close(struct cpu_meter *self);

/* Records that a timer fired `late_ns` after it was due. */
void cpu_meter_add_lateness(struct cpu_meter *self, int64_t late_ns);

/* Returns an upper bound of the time spent waiting for a CPU since the last reading.  Brief waits
 * that the measured processes cause each other on an otherwise idle machine do not count. */
int64_t cpu_meter_read_contention_ns(struct cpu_meter *self);

/* Like cpu_meter_read_contention_ns(), but counts all waiting, whatever its cause.  Returns 0 if
 * the kernel has no schedstat. */
int64_t cpu_meter_read_wait_ns(struct cpu_meter *self);
