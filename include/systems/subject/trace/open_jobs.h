/* Tracks the jobs that a service's instances have begun (--begins) but not finished (--ends).
 * lock_index refers to work.lock[].  Zero-initialize a struct open_jobs.  It can be copied by
 * assignment. */
#pragma once

#include <stdint.h>

#include "core/base/node.h"
#include "core/trace/event.h"
#include "systems/subject/trace/events.h"

enum { OPEN_JOBS_MAX = 32 };

struct open_job {
    char name[WORK_JOB_BYTES];
    int64_t aborted_us; /* TIME_NEVER while the job runs */
    bool is_overtaken; /* the same instance finished a later job, and may have abandoned this one */
    bool is_done_elsewhere; /* another execution of this job has finished */
    /* A job is suspected to be skipped if it was aborted, or if a later job finished first.
     * Suspects are numbered from 1.  0 for other jobs. */
    uint32_t suspect_number;
    uint8_t lock_index, node;
};

struct open_jobs {
    uint32_t last_suspect_number;
    int count;
    struct open_job job[OPEN_JOBS_MAX]; /* oldest first; the oldest is evicted when full */
};

/* Records the job that `event` begins. */
void open_jobs_begin(struct open_jobs *self, uint8_t lock_index, const struct event *event);
/* Records that `node` finished a job.  The node need not have begun that job. */
void open_jobs_finish(struct open_jobs *self, uint8_t lock_index, uint8_t node, const char *name);
/* Aborts all jobs that `node` runs under this lock. */
void open_jobs_abort(struct open_jobs *self, uint8_t lock_index, uint8_t node, int64_t t_us);

/* Returns true if `node` runs a job under this lock that is neither aborted nor overtaken. */
bool open_jobs_node_is_busy(const struct open_jobs *self, uint8_t lock_index, uint8_t node);
/* Returns the subset of `instances` that run the same job as another of them. */
struct node_set open_jobs_overlapping_nodes(const struct open_jobs *self, uint8_t lock_index,
                                            struct node_set instances);
