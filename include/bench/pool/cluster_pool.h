/* Plays runs in real time side by side, as many as the machine carries.
 *
 * Each job is played by a worker: a forked copy of this process, with a cluster and a temporary
 * folder of its own.  So a job sees all memory as it was when its worker started, and whatever
 * happens to it costs only that job.  It answers by changing its `data`, in which pointers stay
 * valid if they point to static storage or to what was allocated before the job was added.
 *
 *     cluster_pool_open(&options, &pool, &info);
 *     cluster_pool_add(pool, &job, &info);                  as often as needed, also later
 *     while (cluster_pool_count(pool) > 0) {
 *         if (cluster_pool_next(pool, &result))
 *             print(result.data);
 *     }
 *     cluster_pool_close(pool);
 *
 * bench/pool/capacity.h decides when the next job starts.  After a signal (io/interrupt.h) the
 * workers get it too, and no more jobs start.  Only the main thread may use a pool, while no
 * session is open.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "core/base/error.h"
#include "core/trace/event.h"
#include "core/trace/header.h"

enum { CLUSTER_JOBS_MAX = 256 }; /* side by side */

/* What a job says about its own run. */
enum job_answer {
    JOB_IS_DONE,
    JOB_WAS_BUSY, /* it is played again with fewer beside it; if that cannot help, it is done */
    JOB_IS_VOID,  /* it is played again, for a reason of its own */
};

struct cluster_job {
    char name[NAME_BYTES]; /* for the progress */
    uint64_t id;           /* the caller's own; several jobs may share one */
    int priority;          /* higher ones start first, and equal ones in the order of adding */
    int64_t expected_us;   /* its likely length once its cluster has started; 0: unknown */
    const void *data;      /* copied; each try begins with this content */
    size_t data_bytes;
    bool keeps_events; /* for cluster_pool_event() */

    /* Runs in the worker, and passes each event of its session to cluster_job_event(). */
    enum job_answer (*play)(void *data);
    /* Has this try shown a failure that no load explains?  Then no try without one takes its place.
     * May be NULL. */
    bool (*has_failed)(const void *data);
};

enum job_end {
    JOB_PLAYED,      /* play() has returned, perhaps early because of a signal */
    JOB_NOT_STARTED, /* a signal has come first, or the machine lacks memory or disk space */
    JOB_LOST,        /* its worker has died, or was stopped for lack of memory or disk space */
};

/* The pointers are valid until the next call of cluster_pool_next(). */
struct job_result {
    uint64_t id;
    enum job_end end;
    void *data;           /* as play() has left it; unless JOB_PLAYED, as it was added */
    enum err err;         /* unless JOB_PLAYED: why not, or ERR_NONE for a signal, */
    struct err_info info; /* and the same as a clause: "the disk of /tmp is full" */
    int tries;            /* how often it was started */
    const char *output;   /* what its last try wrote to stdout, */
    const char *errors;   /* and to stderr */
};

struct cluster_pool_options {
    int jobs;      /* so many side by side (--jobs); 0: as many as the machine carries */
    bool is_quiet; /* no progress on stderr */
};

struct cluster_pool;

/* Opens an empty pool.  Call signals_install() first.  Errors: ERR_NO_MEMORY, ERR_WRITE. */
enum err cluster_pool_open(const struct cluster_pool_options *options, struct cluster_pool **out,
                           struct err_info *info);
/* Stops all jobs, waits until their processes and folders are gone, and frees the pool.  NULL is
 * allowed. */
void cluster_pool_close(struct cluster_pool *self);

/* Queues a job.  Errors: ERR_NO_MEMORY. */
enum err cluster_pool_add(struct cluster_pool *self, const struct cluster_job *job,
                          struct err_info *info);
/* Drops all jobs with this id, whether they wait or run.  They give no result. */
void cluster_pool_cancel(struct cluster_pool *self, uint64_t id);
/* Ends all jobs as a signal would.  Each still gives a result, with what it has seen so far. */
void cluster_pool_interrupt(struct cluster_pool *self);

/* Starts a job if it is time, and waits for at most a tenth of a second.  Returns true if a job has
 * ended.  The progress is then off the screen until the next call, so the caller may print. */
bool cluster_pool_next(struct cluster_pool *self, struct job_result *out);
/* Reads the next event of the job that has just ended, if it `keeps_events`.  False: no more. */
bool cluster_pool_event(struct cluster_pool *self, struct event *out);

/* Return how many jobs have yet to give a result, and how many of those wait for their start. */
int cluster_pool_count(const struct cluster_pool *self);
int cluster_pool_queued(const struct cluster_pool *self);
/* Has the cluster of any job started, whether that job has ended or not? */
bool cluster_pool_has_started(const struct cluster_pool *self);
/* Returns the most jobs that have run side by side so far. */
int cluster_pool_peak(const struct cluster_pool *self);

/* Replaces the first line of the progress, which otherwise counts the jobs and the time left. */
void cluster_pool_headline(struct cluster_pool *self, const char *line);

/* ---- in a worker; elsewhere these do nothing ---- */

/* Takes an event of the job's run.  The pool learns from it when the cluster has started. */
void cluster_job_event(const struct event *event);
/* Has an earlier try of this job been played?  Its trace and its logs may then be replaced. */
bool cluster_job_is_replay(void);
