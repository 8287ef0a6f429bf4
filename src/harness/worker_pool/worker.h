/* A worker: a forked process that executes one run of a campaign (a struct pending_run). */
#pragma once

#include <stdint.h>
#include <stdio.h>
#include <sys/types.h>

#include "campaign/executor.h"
#include "core/base/error.h"
#include "core/base/text.h"

enum worker_file { WORKER_STDOUT, WORKER_STDERR, WORKER_FILE_COUNT };

/* Initialize to zero. */
struct worker {
    pid_t pid;  /* 0: not running */
    int status; /* from waitpid(), once it has exited */
    /* After worker_stop(), when SIGKILL is due.  If the worker exited by itself, the time of its
     * exit.  Otherwise 0. */
    int64_t kill_us;
    struct worker_page *page; /* owned: shared memory */
    size_t page_bytes;
    FILE *file[WORKER_FILE_COUNT]; /* owned; in memory, so that a full disk loses no output */
    char *text[WORKER_FILE_COUNT]; /* owned, or NULL: the files' contents at exit */
};

/* Forks the worker.  Call worker_free() even after an error.  Errors: ERR_NO_FD, ERR_NO_THREAD. */
enum err worker_start(struct worker *self, struct pending_run *pending, struct err_info *info);
/* Asks the worker to tear down its cluster and exit. */
void worker_stop(struct worker *self);
/* Reaps the worker and its child processes, without blocking.  Kills a worker that is overdue to
 * stop.  Returns true once all have exited. */
bool worker_reap(struct worker *self);
/* Frees and zeroes a worker that is not running.  Removes the run's scratch files unless
 * worker_transfer_result() has transferred them. */
void worker_free(struct worker *self);

/* Returns the current phase of the run (see run_spec.on_phase), or NULL while the cluster
 * starts. */
const char *worker_phase(const struct worker *self);
/* Appends what the worker is waiting for, if anything.  Returns true if the wait is long enough to
 * warn the user. */
bool worker_describe_wait(const struct worker *self, struct text *out);

/* The remaining functions require that the worker is not running. */

/* Describes how a worker exited without a result. */
void worker_describe_exit(const struct worker *self, struct text *out);
/* Transfers the worker's stdout and stderr to `pending`.  If the run was completed, also transfers
 * its result. */
void worker_transfer_result(struct worker *self, struct pending_run *pending);
