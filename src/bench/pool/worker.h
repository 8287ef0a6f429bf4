/* A worker: the forked process that plays one try of a job of bench/pool/cluster_pool.h. */
#pragma once

#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <sys/types.h>

#include "bench/pool/cluster_pool.h"
#include "core/base/error.h"
#include "core/base/text.h"
#include "core/trace/event.h"

enum worker_file { WORKER_OUTPUT, WORKER_ERRORS, WORKER_EVENTS, WORKER_FILES };

/* It begins as zeroes. */
struct worker {
    bool has_neighbours;      /* for worker_start(): others run, to which its start gives way */
    pid_t process;            /* 0: it does not run */
    int status;               /* of waitpid(), once it has ended */
    int64_t kill_us;          /* when one that was asked to stop is killed; else 0 */
    struct worker_page *page; /* owned: the memory that it shares with us */
    size_t page_bytes;
    FILE *file[WORKER_FILES];  /* owned; they are in memory, so that a full disk loses nothing */
    char *text[WORKER_EVENTS]; /* owned: see worker_text() */
};

/* Forks it.  Call worker_free() in any case.  Errors: ERR_NO_MEMORY, ERR_NO_FD, ERR_NO_THREAD. */
enum err worker_start(struct worker *self, const struct cluster_job *job, bool is_replay,
                      struct err_info *info);
/* Asks it to take its cluster down and to end. */
void worker_stop(struct worker *self);
/* Has it ended, with all that it had started?  This does not wait for one that runs. */
bool worker_has_ended(struct worker *self);
/* Frees one that does not run, and leaves zeroes. */
void worker_free(struct worker *self);
/* Frees *to, and moves one that has ended there.  *from becomes zeroes. */
void worker_move(struct worker *to, struct worker *from);

/* Has its cluster started? */
bool worker_is_ready(const struct worker *self);
/* Adds what completes "waiting for ...", if anything.  Returns whether that is urgent. */
bool worker_describe_wait(const struct worker *self, struct text *out);

/* Of one that has ended: returns the job's data and sets *answer, or returns NULL and says in *info
 * how it died. */
void *worker_result(const struct worker *self, enum job_answer *answer, struct err_info *info);
/* Returns what it has written to stdout or stderr, until worker_free(); NULL without memory. */
const char *worker_text(struct worker *self, enum worker_file file);
/* Reads its next event.  False: there are no more. */
bool worker_next_event(struct worker *self, struct event *out);

/* The other side of cluster_job_event() and cluster_job_is_replay(). */
void worker_take_event(const struct event *event);
bool worker_is_replay(void);
