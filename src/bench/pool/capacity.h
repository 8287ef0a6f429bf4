/* How many clusters the machine carries side by side, and when the next may start.
 *
 * Nothing is assumed about a cluster: what its start and its running cost is learnt from those that
 * run.  This module does no I/O.  Times are real time, and a load is a number of busy cores. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "bench/pool/machine.h"

enum { CLUSTER_JOBS_MAX = 256 }; /* side by side */

struct capacity {
    int jobs;           /* --jobs, or 0 */
    bool assumes_quiet; /* the load of other processes is ignored */

    /* The machine. */
    struct machine first, latest;
    int64_t read_us;               /* when the latest reading was taken */
    bool has_killed;               /* our memory limit has cost a process since the one before */
    double recent_load;            /* of everybody, in the last half second or so */
    double lasting_load, own_load; /* of everybody and of our clusters, in the last seconds */
    double share;                  /* the part of the cores that is to be kept busy */
    int64_t started_us;            /* when the last cluster was started */

    /* The clusters. */
    int batch; /* how many were queued when one was last started with none running */
    int64_t launch_cpu_us, launch_us; /* CPU time and length of the first seconds of starts */
    int starts;                       /* that are complete, */
    int64_t start_cpu_us, start_us;   /* with their CPU time and their length together */
    int64_t run_cpu_us, run_us;       /* the same for the time after their start */
    int64_t whole_cpu_us, whole_us;   /* and for the beginning of that, before any fault */
    int64_t memory_bytes;             /* the most that one has taken */
    int64_t disk_bytes;
};

/* The clusters of one moment. */
struct cluster_count {
    int running;  /* all of them */
    int starting; /* those that are not ready yet */
    int queued;   /* others, which wait for their start */
};

enum shortage { SHORTAGE_NONE, SHORTAGE_MEMORY, SHORTAGE_DISK };

/* Begins with a reading that was taken before any cluster. */
void capacity_init(struct capacity *self, int jobs, bool assumes_quiet, struct machine machine,
                   int64_t now_us);
/* Takes a reading.  own_cpu_us is the CPU time of our clusters that was counted since the last. */
void capacity_read(struct capacity *self, struct machine machine, struct cluster_count clusters,
                   int64_t own_cpu_us, int64_t now_us);

/* Notes what the first seconds of a start have cost. */
void capacity_note_launch(struct capacity *self, int64_t cpu_us, int64_t length_us);
/* Note what the whole start of a cluster has cost, and what a stretch of its run has.
 * `is_first`: that stretch follows the start. */
void capacity_note_start(struct capacity *self, int64_t cpu_us, int64_t length_us);
void capacity_note_run(struct capacity *self, int64_t cpu_us, int64_t length_us, bool is_first);
/* Notes how much memory a cluster has now. */
void capacity_note_memory(struct capacity *self, int64_t bytes);
/* Notes whether a run that had others beside it was disturbed by a busy machine. */
void capacity_note_end(struct capacity *self, bool was_busy);

/* Returns how many clusters are to run at once, by what is known of their cost; at least 1. */
int capacity_width(const struct capacity *self);
/* Do other processes take most of the cores? */
bool capacity_is_crowded(const struct capacity *self);
/* Returns how long a start takes, or 0 while that is not known. */
int64_t capacity_start_us(const struct capacity *self);
/* May one more start now?  If so, the caller is taken to start it.  The first always may. */
bool capacity_admit(struct capacity *self, struct cluster_count clusters, int64_t now_us);
/* Is something so short that no result of a running cluster can be trusted? */
enum shortage capacity_shortage(const struct capacity *self);
