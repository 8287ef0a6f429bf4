/* Plays many runs.  A campaign only says which run has which position, and takes the results.
 * Shards, repeats, order, jobs, the time limit, signals and progress are dealt with here.
 *
 *     static enum campaign_next next(struct campaign *self, struct campaign_run *run) {
 *         run->spec = *(const struct run_spec *)self->context;
 *         run->spec.header.seed = 1 + run->position;
 *         return run->position < self->count ? NEXT_RUN : NEXT_NONE;
 *     }
 *
 *     struct campaign seeds = { .context = &spec, .count = 100, .next = next, .take = take };
 *     campaign_execute(&seeds, &limits);
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "campaign/run.h"
#include "campaign/scratch.h"
#include "core/base/error.h"
#include "core/base/range.h"

#define CAMPAIGN_UNBOUNDED UINT64_MAX

enum { RUN_NAME_BYTES = 256 };

/* Results are sorted by these three, each of which counts from 0. */
struct run_order {
    uint64_t position; /* in the whole campaign; it decides the shard */
    uint64_t part;     /* see NEXT_PART */
    uint64_t repeat;
};

struct campaign_run {
    struct run_order order;

    /* For next() to fill in.  All begins as zeroes. */
    struct run_spec spec;
    char name[RUN_NAME_BYTES]; /* unique; it gets the number of a repeat */
    void *private_data;        /* points to campaign.private_data_bytes of plain data */
    int priority;              /* of real clusters that wait, the highest starts first */
    bool is_recorded;          /* it writes scratch files even if it is simulated */

    /* For is_needed(). */
    bool has_worker; /* one plays it now */

    /* For execute(). */
    bool is_replay; /* it has been played before, and `private_data` is as that has left it */
    struct run_result result;
    struct scratch scratch;
};

enum campaign_next {
    NEXT_RUN,   /* the run at the position that was asked for */
    NEXT_PART,  /* one more for a position that was asked for earlier; next() has set its place */
    NEXT_EXTRA, /* a means to an end, such as shrinking: it is neither repeated nor counted */
    NEXT_SKIP,  /* that position has no run */
    NEXT_NONE,  /* for now; the campaign is over if no result is to come either */
};

enum campaign_mode {
    CAMPAIGN_SEQUENTIAL,
    CAMPAIGN_THREADS, /* for simulated runs */
    CAMPAIGN_WORKERS, /* forked, for real clusters; what they print appears before on_result() */
    CAMPAIGN_MODE_COUNT
};

enum campaign_ending {
    ENDING_COMPLETE,
    ENDING_TIME_LIMIT,
    ENDING_INTERRUPTED,  /* by a signal, or because stdout has failed */
    ENDING_START_FAILED, /* several clusters have failed to start, and none has started */
    ENDING_ERROR,        /* which has been printed */
    CAMPAIGN_ENDING_COUNT
};

struct campaign {
    void *context;
    uint64_t count; /* of the positions of all shards, or CAMPAIGN_UNBOUNDED */
    size_t private_data_bytes;
    enum campaign_mode mode;
    bool accepts_any_order; /* results come as they end, and not in the order of next() */
    bool plans_lazily;      /* next() is not asked while a run waits for its start */

    /* run->place.position is the next one of this shard, and may be beyond the last. */
    enum campaign_next (*next)(struct campaign *self, struct campaign_run *run);

    /* A run that was interrupted comes here only after a signal. */
    void (*on_result)(struct campaign *self, struct campaign_run *run);

    /* Optional: calls run_execute() with an observer.  It may change nothing but *run, because it
     * may be on another thread or in another process. */
    void (*execute)(const struct campaign *self, struct campaign_run *run);

    /* Optional: is a run still of use?  It may read only what execute() does not write. */
    bool (*is_needed)(const struct campaign *self, const struct campaign_run *run);

    /* Set by campaign_execute().  A further call, with a higher count, goes on from here. */
    int64_t start_us;
    uint64_t positions_started, positions_skipped, parts_started;
    uint64_t executed, failed;
    uint64_t remaining; /* of this shard, if it has ended early and is not endless */
    enum campaign_ending ending;
};

struct executor;

/* Zeroes are the defaults. */
struct campaign_limits {
    struct shard_number shard;
    uint64_t repeats;
    int jobs;               /* 0: as many as the machine carries */
    int64_t deadline_us;    /* by clock_now_us() */
    long scratch_bytes_max; /* of the trace of each run */
    bool hides_progress;
    const struct executor *executor[CAMPAIGN_MODE_COUNT]; /* without one, runs are played in turn */
};

/* Plays the campaign, and prints the errors of its runs.  Only the main thread may call it. */
void campaign_execute(struct campaign *campaign, const struct campaign_limits *limits);

/* Plays a single run here and now, with scratch files, and prints its error.  Of the campaign only
 * execute() is used.  Returns the run, which is held, or NULL without memory. */
struct campaign_run *campaign_execute_one(const struct campaign *self, const struct run_spec *spec);

/* Lets a run and its scratch files outlast on_result(), until it is released.  NULL may be
 * released. */
struct campaign_run *campaign_run_retain(struct campaign_run *run);
void campaign_run_release(struct campaign_run *run);

/* Sees to it that run->scratch has the trace of a run that was taken.  A simulated one is played
 * again for that, so its campaign must still exist.  ERR_WRITE, ERR_NO_MEMORY. */
enum err campaign_run_ensure_trace(struct campaign_run *run, struct err_info *info);
