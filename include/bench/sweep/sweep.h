/* Sweep: many seeds of random faults in virtual time, on all cores. */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "bench/faults/fault_plan.h"
#include "bench/faults/sometimes.h"
#include "core/base/error.h"
#include "core/judge/unjudged.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/summary.h"
#include "runtime/io/output.h"

enum { SWEEP_PATH_BYTES = 1024 };

/* What the command line asks for. */
struct sweep_request {
    struct plan_options plan;
    struct programs programs;       /* plan.programs points here, or is NULL */
    uint64_t first_seed, last_seed; /* inclusive */
    uint64_t shard, shards;         /* from 1: of every `shards` seeds, the shard-th */
    bool as_found;                  /* failures are not shrunk */
    bool is_recover_default;        /* --recover was not given for programs */
    char options[1300];             /* what a seed needs to run again as it did */
};

enum { SWEEP_EXAMPLES_MAX = 3 };

/* The shrunk plans of the failures with the lowest seeds, in no order.  Large. */
struct sweep_examples {
    int count;
    struct fault_plan plan[SWEEP_EXAMPLES_MAX];
};

/* How the seeds are run.  Unlike the request, this has no effect on the result of any seed. */
struct sweep_options {
    int jobs;               /* threads, at least 1; never more than there are seeds */
    bool keep_going;        /* else the first failure ends the sweep */
    bool quiet;             /* no line of progress, even if stderr is a terminal */
    const char *out_folder; /* borrowed: gets trace and scenario of each failure; NULL: none */
    const char *trace;      /* borrowed: gets the trace in place of that folder; may be NULL */
    struct overwrite_policy overwrite; /* of those files */
    struct sweep_examples *examples;   /* borrowed, and empty at first; NULL: none are kept */
    /* Unless it is NULL, it takes the place of the line of progress.  It is called after each seed
     * and before a failure is shrunk, never by two threads at once. */
    void (*progress)(void *context, uint64_t runs, bool is_shrinking);
    void *context;
};

/* The greatest value of all runs, and the lowest seed that has it. */
struct sweep_worst {
    uint64_t value, seed;
};

/* The durations of a run whose spread a sweep tells.  The first three are the times of enum
 * summary_number, at the same indices. */
enum sweep_figure {
    SWEEP_FIGURE_OUTAGE = SUMMARY_TIMES, /* the longest outage */
    SWEEP_FIGURE_CLAIMS,                 /* the time in which two nodes claimed to lead */
    SWEEP_FIGURE_COUNT
};

/* What adds up over seeds and over shards. */
struct sweep_counts {
    uint64_t runs, failed, events, elections, faults;
    uint64_t cluster_us;                 /* virtual time */
    uint64_t sometimes[SOMETIMES_COUNT]; /* runs in which it happened */
    uint64_t hits[MOMENT_COUNT];         /* see struct plan_trial; shards do not report them */
    struct sweep_worst recovery;         /* in permille of its bound */
    struct sweep_worst recovery_us;      /* the longest; shards do not report it */
    struct sweep_worst worst[SWEEP_FIGURE_COUNT]; /* in microseconds */
    uint64_t measured[SWEEP_FIGURE_COUNT];        /* runs that have this figure */
    uint64_t going_on[SWEEP_FIGURE_COUNT];        /* runs at whose end it had not ended */
    struct unjudged unjudged;                     /* what no run could judge */
};

struct sweep_failure {
    uint64_t seed;
    uint64_t t_us, nodes, faults; /* after shrinking */
    char property[8], detail[EVENT_TEXT_BYTES];
    char replay[1400];                                        /* the command that runs it again */
    char trace[SWEEP_PATH_BYTES], scenario[SWEEP_PATH_BYTES]; /* files; "": none was written */
};

/* A histogram counts runs by milliseconds, above a second to three digits: few enough buckets to be
 * printed, so that merged shards give the same percentiles as one sweep. */
enum { HISTOGRAM_BUCKETS = 1000 + 4 * 900 };

/* Returns the bucket of a duration.  The last bucket takes all that is longer. */
int histogram_bucket(int64_t us);

/* Returns the shortest duration that falls into the bucket. */
int64_t histogram_us(int bucket);

/* Returns the duration that `percent` of all runs do not exceed, to the precision of a bucket.
 * runs[i] is the number of runs in bucket i. */
int64_t histogram_percentile_us(const uint64_t runs[HISTOGRAM_BUCKETS], uint64_t percent);

/* A sweep, or a shard of one.  Large. */
struct sweep_totals {
    struct sweep_request request;
    char version[NAME_BYTES]; /* of the program that ran it */
    double seconds;           /* real time */
    struct sweep_counts counts;
    uint64_t histogram[SWEEP_FIGURE_COUNT]
                      [HISTOGRAM_BUCKETS]; /* of the runs that have the figure */
    struct sweep_failure *failures;        /* owned; by rising seed */
    size_t described;                      /* so many; counts.failed may be more */
    char missing[400];                     /* shards to run again: "2/10 7/10" */
};

/* Returns how many seeds the request's shard has. */
uint64_t sweep_seed_count(const struct sweep_request *request);

/* Returns the seed at this position, from 0, in the request's shard. */
static inline uint64_t sweep_nth_seed(const struct sweep_request *request, uint64_t nth) {
    return request->first_seed + request->shard - 1 + nth * request->shards;
}

/* Runs the seeds of sum->request into the rest of *sum, which begins as zeroes, and prints nothing
 * but progress.  ERR_NO_THREAD, ERR_NO_MEMORY, ERR_WRITE, or an error of the programs. */
enum err sweep_run(struct sweep_totals *sum, const struct sweep_options *options,
                   struct err_info *info);

/* Returns the example with this seed, or NULL. */
const struct fault_plan *sweep_example(const struct sweep_examples *self, uint64_t seed);

/* An example that is run once more. */
struct sweep_replay {
    struct event_sink *to; /* borrowed; the caller sets it, and it gets every event */
    struct text *hint;     /* borrowed; unless NULL, it gets the monitor's hint about a failure */
    bool skips_scenario;   /* the caller sets it, if it needs none */
    int64_t ended_us;
    char *scenario; /* the text of a scenario that fails in the same way, or NULL; to be freed */
};

/* Runs an example.  Returns false, with nothing to free, if it did not run to its failure. */
bool sweep_replay(const struct fault_plan *plan, struct sweep_replay *replay);

/* Adds the counts of one seed, or of many, to *to. */
void sweep_counts_add(struct sweep_counts *to, const struct sweep_counts *part);

/* Adds the results of a shard.  Returns false if memory runs out. */
bool sweep_add(struct sweep_totals *sum, const struct sweep_totals *shard);

/* Inserts a copy of the failure into the list, which is sorted by seed.  Returns false if memory
 * runs out. */
bool sweep_add_failure(struct sweep_totals *sum, const struct sweep_failure *failure);
