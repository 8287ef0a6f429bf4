/* Executes a campaign, which is a series of runs at the positions 0, 1, 2, ...  The campaign's
 * callbacks supply the run for each position and consume the results.  This module handles
 * sharding, repeats, ordering, parallelism, the time limit, signals and progress.
 *
 *     static enum campaign_next next(struct campaign *self, struct campaign_run *run) {
 *         run->spec = *(const struct run_spec *)self->context;
 *         run->spec.header.seed = 1 + run->order.position;
 *         return run->order.position < self->count ? NEXT_RUN : NEXT_NONE;
 *     }
 *
 *     struct campaign seeds = { .context = &spec, .count = 100, .next = next, .on_result = add };
 *     campaign_execute(&seeds, &limits);
 */
#pragma once

#include <stdint.h>

#include "campaign/run.h"
#include "campaign/scratch.h"
#include "core/base/error.h"
#include "core/base/range.h"

#define CAMPAIGN_UNBOUNDED UINT64_MAX

enum { RUN_NAME_BYTES = 256 };

/* The sort key of a run's result.  All members count from 0. */
struct run_order {
    uint64_t position; /* index in the whole campaign; determines the shard */
    uint64_t part;     /* distinguishes several runs at one position */
    uint64_t repeat;
};

struct campaign_run {
    struct run_order order;

    /* Zeroed initially, and filled in by next(). */
    struct run_spec spec;
    char name[RUN_NAME_BYTES]; /* must be unique; the campaign appends the repeat number */
    void *private_data;        /* campaign.private_data_bytes of plain data */
    int priority;              /* among queued runs of real clusters, the highest starts first */
    bool is_recorded;          /* write scratch files even for a simulated run */

    /* Input to is_needed(). */
    bool has_worker; /* a worker process is executing the run */

    /* Input to execute(). */
    bool is_rerun; /* executed again for its trace; private_data is preserved */
    struct run_result result;
    struct scratch scratch;
};

enum campaign_next {
    NEXT_RUN,   /* the run at the requested position */
    NEXT_PART,  /* another run for an earlier position; next() has set run->order */
    NEXT_EXTRA, /* an auxiliary run, e.g. for shrinking; not repeated or counted */
    NEXT_SKIP,  /* the position has no run */
    NEXT_NONE,  /* no run available; ends the campaign if no result is pending */
};

enum campaign_mode {
    CAMPAIGN_SEQUENTIAL,
    CAMPAIGN_THREADS, /* for simulated runs */
    /* Forked worker processes, for real clusters.  A run's output is printed before on_result(). */
    CAMPAIGN_WORKERS,
    CAMPAIGN_MODE_COUNT
};

enum campaign_ending {
    ENDING_COMPLETE,
    ENDING_TIME_LIMIT,
    ENDING_INTERRUPTED,  /* by a signal, or by a write error on stdout */
    ENDING_START_FAILED, /* several clusters failed to start, and none succeeded */
    ENDING_ERROR,        /* the error has been printed */
    CAMPAIGN_ENDING_COUNT
};

struct campaign {
    void *context;
    uint64_t count; /* number of positions in all shards, or CAMPAIGN_UNBOUNDED */
    size_t private_data_bytes;
    enum campaign_mode mode;
    bool accepts_any_order; /* deliver results in completion order, not in next() order */
    bool plans_lazily;      /* do not call next() while a run is queued */

    /* Fills in the next run.  run->order.position is this shard's next position, and may be past
     * the last one. */
    enum campaign_next (*next)(struct campaign *self, struct campaign_run *run);

    /* Consumes a finished run.  A run that was cut short is delivered only if a signal ended it, or
     * as inconclusive if its result is_uncertain. */
    void (*on_result)(struct campaign *self, struct campaign_run *run);

    /* Optional: calls run_execute() with an observer.  May run on another thread or in another
     * process, so it must modify only *run. */
    void (*execute)(const struct campaign *self, struct campaign_run *run);

    /* Optional: returns false to cancel a run.  Must not read anything that execute() writes. */
    bool (*is_needed)(const struct campaign *self, const struct campaign_run *run);

    /* Set by campaign_execute().  Another call with a higher count resumes from here. */
    int64_t start_us;
    uint64_t positions_started, positions_skipped, parts_started;
    uint64_t runs_executed, runs_failed;
    uint64_t runs_remaining; /* runs left in this shard, if a bounded campaign ended early */
    enum campaign_ending ending;
};

struct executor;

/* Zero selects the default for each member. */
struct campaign_limits {
    struct shard_number shard;
    uint64_t repeats;
    int max_parallel_runs;  /* 0: as many as the machine can sustain */
    int64_t deadline_us;    /* on the clock of clock_now_us() */
    long scratch_bytes_max; /* size limit of each run's trace */
    bool hides_progress;
    const struct executor *executors[CAMPAIGN_MODE_COUNT]; /* NULL: execute runs sequentially */
};

/* Executes the campaign and prints the errors of its runs.  Must be called on the main thread. */
void campaign_execute(struct campaign *campaign, const struct campaign_limits *limits);

/* Executes one run synchronously, with scratch files, and prints its error.  Uses only
 * self->execute.  Returns the run, which the caller must release. */
struct campaign_run *campaign_execute_one(const struct campaign *self, const struct run_spec *spec);

/* Reference counting: a retained run and its scratch files stay valid after on_result() returns.
 * Releasing NULL does nothing. */
struct campaign_run *campaign_run_retain(struct campaign_run *run);
void campaign_run_release(struct campaign_run *run);

/* Ensures that run->scratch holds the trace of a finished run.  A simulated run is executed again
 * to produce it, so its campaign must still exist.  Errors: ERR_WRITE. */
enum err campaign_run_ensure_trace(struct campaign_run *run, struct err_info *info);
