/* What plays the runs of a campaign side by side.  harness/worker_pool has the two that there are.
 */
#pragma once

#include <stdatomic.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "campaign/campaign.h"
#include "core/base/error.h"
#include "core/base/text.h"

/* A run on its way from next() to consume(). */
struct job {
    struct campaign_run run; /* first, so that a run leads to its job */
    const struct campaign *campaign;
    atomic_bool is_cancelled;

    /* For the executor. */
    struct job *next_queued;
    bool has_result;
    bool is_fatal;         /* its error will keep all others from starting, too */
    char *output, *errors; /* owned, or NULL: what it has printed in another process */

    /* For the campaign. */
    struct job *next;
    bool is_extra, has_ended;
    int reference_count;

    max_align_t private_data[];
};

/* Plays the run here and now. */
void job_execute(struct job *self);

struct executor {
    /* Call close() in any case, unless *out is NULL. */
    enum err (*open)(const struct campaign_limits *limits, void **out, struct err_info *info);
    void (*close)(void *self);

    /* Borrows a job until collect() returns it. */
    enum err (*add)(void *self, struct job *job, struct err_info *info);

    /* Is there any use in adding one more to so many that have not been taken? */
    bool (*has_capacity)(void *self, const struct campaign *campaign, int jobs);

    /* Returns a job that has ended, or NULL after a while. */
    struct job *(*collect)(void *self);

    /* For an executor whose jobs cannot see `is_cancelled`.  cancel() gives a job back at once;
     * after interrupt() all end soon. */
    void (*cancel)(void *self, struct job *job);
    void (*interrupt)(void *self);

    /* Optional: appends a line of progress for each running job. */
    void (*describe_jobs)(void *self, struct text *out);
};
