/* The interface for executing a campaign's runs in parallel.  Both implementations are in
 * harness/worker_pool. */
#pragma once

#include <stdatomic.h>
#include <stddef.h>
#include <stdint.h>

#include "campaign/campaign.h"
#include "core/base/error.h"
#include "core/base/text.h"

/* A run and its scheduling state, from campaign.next() until campaign.on_result(). */
struct job {
    struct campaign_run run; /* must be first: a run pointer is cast to its job */
    const struct campaign *campaign;
    atomic_bool is_cancelled;

    /* Used by the executor. */
    struct job *next_queued;
    bool has_result;
    bool is_fatal; /* the job's error would also prevent all other jobs from starting */
    char *stdout_text, *stderr_text; /* output of a worker process; owned; may be NULL */

    /* Used by the campaign. */
    struct job *next;
    bool is_extra, has_ended;
    int reference_count;

    max_align_t private_data[];
};

/* Executes the job's run on the calling thread. */
void job_execute(struct job *self);

struct executor {
    /* The caller must call close() even after an error, unless *out is NULL. */
    enum err (*open)(const struct campaign_limits *limits, void **out, struct err_info *info);
    void (*close)(void *self);

    /* Borrows a job until collect() returns it. */
    enum err (*add)(void *self, struct job *job, struct err_info *info);

    /* Returns true if the executor can accept another job.  `jobs` is the number of jobs whose
     * results have not been delivered. */
    bool (*has_capacity)(void *self, const struct campaign *campaign, int jobs);

    /* Returns a finished job, or NULL after a short timeout. */
    struct job *(*collect)(void *self);

    /* Needed only if a running job cannot read job.is_cancelled.  cancel() releases `job`
     * immediately.  interrupt() makes all jobs end soon. */
    void (*cancel)(void *self, struct job *job);
    void (*interrupt)(void *self);

    /* Optional: appends a line of progress for each running job. */
    void (*describe_jobs)(void *self, struct text *out);

    /* For a dry run; only for real clusters.  Returns how many of `runs` clusters would run in
     * parallel on this machine now.  Needs no open(). */
    int (*count_parallel)(const struct campaign_limits *limits, const struct trace_header *header,
                          int runs);
    int64_t stagger_max_us; /* how long one start can delay the next */
};
