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
struct pending_run {
    struct campaign_run run; /* must be first: a run pointer is cast to this struct */
    const struct campaign *campaign;
    atomic_bool is_cancelled;

    /* Used by the executor. */
    struct pending_run *next_queued;
    bool has_result;
    bool is_fatal; /* the run's error would also prevent all other runs from starting */
    char *stdout_text, *stderr_text; /* output of a worker process; owned; may be NULL */

    /* Used by the campaign. */
    struct pending_run *next;
    bool is_extra, has_ended;
    int reference_count;

    max_align_t private_data[];
};

/* Executes the run on the calling thread. */
void pending_run_execute(struct pending_run *self);

struct executor {
    /* The caller must call close() even after an error, unless *out is NULL. */
    enum err (*open)(const struct campaign_limits *limits, void **out, struct err_info *info);
    void (*close)(void *self);

    /* Borrows a run until collect() returns it. */
    enum err (*add)(void *self, struct pending_run *pending, struct err_info *info);

    /* Returns true if the executor can accept another run.  `pending_count` is the number of runs
     * whose results have not been delivered. */
    bool (*has_capacity)(void *self, const struct campaign *campaign, int pending_count);

    /* Returns a finished run, or NULL after a short timeout. */
    struct pending_run *(*collect)(void *self);

    /* Needed only if an active run cannot read its is_cancelled.  cancel() releases `pending`
     * immediately.  interrupt() makes all runs end soon. */
    void (*cancel)(void *self, struct pending_run *pending);
    void (*interrupt)(void *self);

    /* Optional: appends a line of progress for each active run. */
    void (*describe_runs)(void *self, struct text *out);

    /* For a dry run; only for real clusters.  Returns how many of `runs` clusters would run in
     * parallel on this machine now.  Needs no open(). */
    int (*count_parallel)(const struct campaign_limits *limits, const struct trace_header *header,
                          int runs);
    int64_t stagger_max_us; /* how long one start can delay the next */
};
