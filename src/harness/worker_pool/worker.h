/* A worker: the forked process that runs one job. */
#pragma once

#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <sys/types.h>

#include "campaign/executor.h"
#include "core/base/error.h"
#include "core/base/text.h"

enum worker_file { WORKER_OUTPUT, WORKER_ERRORS, WORKER_FILES };

/* It begins as zeroes. */
struct worker {
    pid_t pid;       /* 0: it does not run */
    int status;      /* of waitpid(), once it has ended */
    int64_t kill_us; /* when it is killed after worker_stop(), or ended by itself; else 0 */
    struct worker_page *page; /* owned: the memory that it shares with us */
    size_t page_bytes;
    FILE *file[WORKER_FILES]; /* owned; they are in memory, so that a full disk loses nothing */
    char *text[WORKER_FILES]; /* owned, or NULL: what was in them when it ended */
};

/* Forks it.  Call worker_free() in any case.  Errors: ERR_NO_MEMORY, ERR_NO_FD, ERR_NO_THREAD. */
enum err worker_start(struct worker *self, struct job *job, struct err_info *info);
/* Asks it to take its cluster down and to end. */
void worker_stop(struct worker *self);
/* Has it ended, with all that it had started?  This does not wait for one that runs. */
bool worker_has_ended(struct worker *self);
/* Frees one that does not run, with any scratch files that were not delivered, and leaves zeroes.
 */
void worker_free(struct worker *self);

/* Returns the latest phase of its run (see run_spec.on_phase), or NULL while the cluster starts. */
const char *worker_phase(const struct worker *self);
/* Adds what completes "waiting for ...", if anything.  Returns whether that is urgent. */
bool worker_describe_wait(const struct worker *self, struct text *out);

/* The rest is for one that does not run. */

/* Says how one without a result has ended. */
void worker_describe_exit(const struct worker *self, struct text *out);
/* Gives the job what it has printed, and the run if it has played that. */
void worker_deliver(struct worker *self, struct job *job);
