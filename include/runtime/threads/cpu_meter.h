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
struct core_totals {
    int64_t real_ns;
    int64_t used_ns;        /* the CPU time of everybody on the cores that we may use */
    int64_t stolen_ns;      /* what a hypervisor has withheld from those cores */
    int64_t throttled_ns;   /* for how long the quota of our cgroup has held us back */
    int64_t own_ns;         /* the CPU time of our processes, also of those that have ended */
    int64_t resident_bytes; /* no total: the memory that our processes have now */
    int cores;              /* how many we may use; 0: unknown */
};

struct core_meter {
    long process;              /* the root of the processes that are measured */
    bool kernel_tells;         /* else only core_meter_late() measures */
    char cgroup_stat[300];     /* the path of `cpu.stat` of the cgroup that has a quota, or "" */
    struct core_totals totals; /* at the last reading */
    struct buffer threads, before; /* owned: the threads now, and at the last reading */
    int64_t late_ns;               /* told since the last reading */
    int64_t starved_ns; /* for how long, without a break, some thread has mostly waited */
    int64_t full_ns;    /* likewise, for how long hardly a core has been idle */
    bool was_crowded;   /* up to the last reading */
};

/* Says that other clusters share the cores on purpose.  Like our own processes, they cause brief
 * waits that change no result.  So from now on only the thread that waits most counts, and only if
 * it mostly waits, or if hardly a core has been idle for a second. */
void core_meter_expect_neighbours(void);
/* Returns those totals that are about the cores, and about no process. */
struct core_totals core_meter_read_cores(void);

/* Begins to measure a process and its descendants from now on. */
void core_meter_open_process(struct core_meter *self, long process);
void core_meter_close(struct core_meter *self);

/* Tells the meter that a timer has woken its thread so much too late. */
void core_meter_late(struct core_meter *self, int64_t late_ns);

/* Returns for how long, at most, something of ours has waited for a core since the last reading.
 * The brief waits that our own processes cause each other on a quiet machine do not count. */
int64_t core_meter_read(struct core_meter *self);

/* The same for another process and its descendants.  All their waiting counts, whoever causes it.
 * It is 0 where the kernel does not tell. */
int64_t core_meter_read_process(struct core_meter *self);
