/* commands/sweep.h - `sweep`: cmd_sweep.c runs the seeds, sweep_sum.c adds up, prints and merges.
 */
#ifndef COMMANDS_SWEEP_H
#define COMMANDS_SWEEP_H

#include "commands/report.h"

enum { SWEEP_PATH_BYTES = 1024 };

/* What the command line asks for. */
struct sweep_request {
    struct plan_options wish;
    struct programs programs;       /* wish.programs points here, or is NULL */
    uint64_t first_seed, last_seed; /* inclusive */
    uint64_t shard, shards;         /* from 1: of every `shards` seeds, the shard-th */
    bool as_found;                  /* failures are not shortened */
    char options[1300];             /* what a seed needs to run again as it did */
};

/* What adds up over seeds and over shards. */
struct sweep_counts {
    uint64_t runs, failed, events, elections, faults;
    uint64_t cluster_us;                       /* virtual time */
    double seconds;                            /* real time */
    uint64_t sometimes[SOMETIMES_COUNT];       /* runs in which it happened */
    uint64_t recovery_permille, recovery_seed; /* the slowest recovery, as a part of its bound */
    struct unjudged unjudged;                  /* what no run could judge */
};

/* A duration over many runs.  The buckets are milliseconds, and above a second have three digits:
 * few enough to be printed, so that merged shards give the same percentiles as one sweep. */
enum { HISTOGRAM_BUCKETS = 1000 + 4 * 900 };

struct histogram {
    uint64_t runs[HISTOGRAM_BUCKETS];
    uint64_t worst_us, worst_seed; /* the lowest seed with that duration */
};

struct sweep_failure {
    uint64_t seed;
    uint64_t t_us, nodes, faults; /* after shortening */
    char version[NAME_BYTES];     /* of the program that found it */
    char property[8], detail[EVENT_TEXT_BYTES];
    char replay[1400];                                        /* the command that runs it again */
    char trace[SWEEP_PATH_BYTES], scenario[SWEEP_PATH_BYTES]; /* files; "": none was written */
};

/* A sweep, or a shard of one.  Large. */
struct sweep_sum {
    struct sweep_request request;
    char version[NAME_BYTES]; /* of the program that ran it */
    struct sweep_counts counts;
    struct histogram outage, split; /* the longest time without a leader, and the time with two */
    struct sweep_failure *failures; /* owned; by rising seed */
    size_t described;               /* so many; counts.failed may be more */
    char missing[400];              /* shards to run again: "2/10 7/10" */
};

void sweep_read_request(struct sweep_request *self, const struct options *line);
uint64_t sweep_seed_count(const struct sweep_request *request);
static inline uint64_t sweep_nth_seed(const struct sweep_request *request, uint64_t nth) {
    return request->first_seed + request->shard - 1 + nth * request->shards;
}

/* Runs the seeds of the line into *sum, which begins as zeroes, and prints nothing but progress.
 * ERR_NO_THREAD, ERR_NO_MEMORY, ERR_WRITE, or an error of the programs. */
enum err sweep_run(struct sweep_sum *sum, const struct options *line, struct err_info *info);

void sweep_add_counts(struct sweep_counts *to, const struct sweep_counts *part);
void histogram_add(struct histogram *self, int64_t us, uint64_t seed);
/* Inserts a copy.  False: no memory. */
bool sweep_add_failure(struct sweep_sum *sum, const struct sweep_failure *failure);
/* On stdout, as --format and --quiet say. */
void sweep_print(const struct sweep_sum *sum, const struct options *line);
/* Adds up the shards on stdin, a line of JSON each, into *sum, which begins as zeroes.
 * ERR_USAGE (with stdin:LINE:COLUMN), ERR_READ, ERR_NO_MEMORY. */
enum err sweep_merge(struct sweep_sum *sum, struct err_info *info);

#endif
