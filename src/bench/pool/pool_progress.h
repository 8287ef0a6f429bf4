/* The progress of jobs that run side by side, on stderr.
 *
 * On a terminal it is a block with a line for each job, which is redrawn in place.  Elsewhere it is
 * a line from time to time, as often as threads/waiting.h tells of a wait. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "bench/pool/cluster_pool.h"
#include "runtime/threads/waiting.h"

struct job_progress {
    const char *name; /* borrowed */
    int tries;
    int64_t elapsed_us;
    int64_t left_us;          /* negative: it takes longer than expected; TIME_NEVER: unknown */
    char wait[WAITING_BYTES]; /* completes "waiting for ...", or is "" */
    bool is_urgent;
};

struct pool_progress {
    /* The caller fills these before pool_progress_show(). */
    char headline[WAITING_BYTES]; /* "": the jobs are counted */
    int done, total;
    int64_t left_us; /* TIME_NEVER: unknown */
    bool is_crowded; /* other processes keep the machine busy */
    int count;
    struct job_progress job[CLUSTER_JOBS_MAX]; /* those that run */

    /* The rest is private. */
    bool is_terminal;
    int64_t every_us, due_us;
    int lines; /* on the screen */
};

/* Begins.  Nothing is ever shown if notice_us is TIME_NEVER. */
void pool_progress_init(struct pool_progress *self, int64_t notice_us, int64_t now_us);
/* Is it time to show it again? */
bool pool_progress_is_due(const struct pool_progress *self, int64_t now_us);
/* Shows it. */
void pool_progress_show(struct pool_progress *self, int64_t now_us);
/* Takes it off a terminal, so that something else can be printed.  It is then due at once. */
void pool_progress_erase(struct pool_progress *self);
