/* Measures how long this process and all its descendants wait for a core, or another process and
 * its descendants.
 *
 * It only reads files of the kernel, and belongs to one thread.  All times are real time.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "runtime/threads/buffer.h"

/* Running totals, of which only differences mean something. */
struct cpu_totals {
    int64_t real_ns;
    int64_t used_ns;        /* the CPU time of everybody on the cores that we may use */
    int64_t stolen_ns;      /* what a hypervisor has withheld from those cores */
    int64_t throttled_ns;   /* for how long the quota of our cgroup has held us back */
    int64_t tree_cpu_ns;    /* the CPU time of our processes, also of those that have ended */
    int64_t resident_bytes; /* no total: the memory that our processes have now */
    int cores;              /* how many we may use; 0: unknown */
};

struct cpu_meter {
    long process;             /* the root of the processes that are measured */
    bool has_schedstat;       /* else only cpu_meter_add_lateness() measures */
    char cgroup_stat[300];    /* the path of `cpu.stat` of the cgroup that has a quota, or "" */
    struct cpu_totals totals; /* at the last reading */
    struct buffer threads, previous_threads; /* owned: the threads now, and at the last reading */
    int64_t late_ns;                         /* told since the last reading */
    int64_t starved_ns;   /* for how long, without a break, some thread has mostly waited */
    int64_t saturated_ns; /* likewise, for how long hardly a core has been idle */
    bool was_contended;   /* up to the last reading */
};

/* Says that other clusters share the cores on purpose.  Like our own processes, they cause brief
 * waits that change no result.  So from now on only the thread that waits most counts, and only if
 * it mostly waits, or if hardly a core has been idle for a second. */
void cpu_meter_expect_neighbours(void);
/* Returns those totals that are about the cores, and about no process. */
struct cpu_totals cpu_meter_read_cores(void);

/* Begins to measure a process and its descendants from now on. */
void cpu_meter_open_process(struct cpu_meter *self, long process);
void cpu_meter_close(struct cpu_meter *self);

/* Tells the meter that a timer has woken its thread so much too late. */
void cpu_meter_add_lateness(struct cpu_meter *self, int64_t late_ns);

/* Returns for how long, at most, something of ours has waited for a core since the last reading.
 * The brief waits that our own processes cause each other on a quiet machine do not count. */
int64_t cpu_meter_read(struct cpu_meter *self);

/* The same for another process and its descendants.  All their waiting counts, whoever causes it.
 * It is 0 where the kernel does not tell. */
int64_t cpu_meter_read_process(struct cpu_meter *self);
