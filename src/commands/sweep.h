/* commands/sweep.h - `ringleader sweep`: many seeds of random faults in virtual time.
 *
 * sweep.c parses and decides, sweep_work.c runs the seeds on all cores (those of programs by
 * sweep_play.c), sweep_keep.c writes down what failed, sweep_sum.c prints the sum, sweep_merge.c
 * reads those of shards and adds them up.
 */
#ifndef COMMANDS_SWEEP_H
#define COMMANDS_SWEEP_H

#include "commands/report.h"
#include "commands/spread.h"

enum { SWEEP_JOBS_MAX = 256, SWEEP_FAILURES_MAX = 200, SWEEP_PATH_BYTES = 1024 };

struct sweep_options {
    const struct options *line; /* borrowed */
    struct plan_options wish;
    struct programs programs;       /* what wish.programs points to */
    uint64_t first_seed, last_seed; /* inclusive */
    uint64_t shard, shards;         /* 1-based: of every `shards` seeds the shard-th */
    int jobs;
    bool keep_going, quiet;
    bool as_found;     /* a failure is not shortened */
    const char *out;   /* folder for traces of failures; NULL: none are kept */
    char replay[1300]; /* the options that a seed needs to run as it did */
};

/* What adds up over seeds and over shards, by its name here and in JSON. */
#define SWEEP_COUNTS(X)                                                                            \
    X(runs)                                                                                        \
    X(failed)                                                                                      \
    X(events)                                                                                      \
    X(elections)                                                                                   \
    X(faults)                                                                                      \
    X(cluster_us) /* virtual time */

/* What comes of the seeds. */
struct sweep_counts {
#define X(name) uint64_t name;
    SWEEP_COUNTS(X)
#undef X
    uint64_t sometimes[SOMETIMES_COUNT]; /* runs in which it happened */
    uint64_t recovery_permille;          /* the slowest recovery, of its bound */
    uint64_t recovery_seed;              /* whose it was */
    double seconds;                      /* real ones */
};

/* A seed that fails, shortened; by these names in JSON, too. */
#define SWEEP_FAILURE_NUMBERS(X)                                                                   \
    X(t_us) /* when it is violated */                                                              \
    X(nodes)                                                                                       \
    X(faults)
#define SWEEP_FAILURE_TEXTS(X)                                                                     \
    X(property, 8)                                                                                 \
    X(detail, EVENT_TEXT_BYTES)                                                                    \
    X(replay, 1400)               /* the command that runs it again */                             \
    X(trace, SWEEP_PATH_BYTES)    /* a file, "": none was written */                               \
    X(scenario, SWEEP_PATH_BYTES) /* the same */

struct sweep_failure {
    uint64_t seed;
    char version[NAME_BYTES]; /* of the program that found it */
#define X(name) int64_t name;
    SWEEP_FAILURE_NUMBERS(X)
#undef X
#define X(name, bytes) char name[bytes];
    SWEEP_FAILURE_TEXTS(X)
#undef X
};

/* A sweep, or a shard of one: what was asked, and what came of it. */
struct sweep_sum {
    struct sweep_options asked;
    char version[NAME_BYTES]; /* of the program that ran it */
    struct sweep_counts counts;
    struct spread outage, split; /* of each run: nobody could act for so long; two or more could */
    struct unjudged unjudged;    /* what no run could judge */
    struct sweep_failure *failure; /* owned; by rising seed */
    size_t described;              /* so many: counts.failed may be more */
    char missing[400];             /* shards to be run again: "2/10 7/10" */
};

/* What a command line asks for. */
void sweep_take(struct sweep_options *self, const struct options *line);
/* How many seeds that are. */
uint64_t sweep_seeds(const struct sweep_options *asked);
/* Counts the runs of `part`, which may be one. */
void sweep_add(struct sweep_sum *sum, const struct sweep_counts *part,
               const struct unjudged *unjudged);
/* Was every seed tried that was asked for? */
static inline bool sweep_is_complete(const struct sweep_sum *sum) {
    return sum->counts.runs >= sweep_seeds(&sum->asked);
}

/* Puts a copy of it behind the others.  False: no memory. */
bool sweep_describe(struct sweep_sum *sum, const struct sweep_failure *failure);
void sweep_sort(struct sweep_sum *sum); /* failures by rising seed */

/* Run what sum->asked says.  Errors: no thread, no memory, cannot write. */
enum err sweep_run(struct sweep_sum *sum, struct err_info *info);

/* What a trial plays a plan with whose nodes are programs. */
void sweep_play(struct trial *trial, const struct trace_header *header);

/* Shorten a failing plan and describe it in *out; with options->out write its trace
 * and, where it can be said so, its scenario there.  `plan` is replaced. */
enum err sweep_keep(const struct sweep_options *options, struct trial *trial,
                    struct fault_plan *plan, struct fault_plan *scratch, struct sweep_failure *out,
                    struct err_info *info);

/* The sums of shards from stdin, one JSON object a line, added up: of one sweep and one version of
 * the program.  Of two of one shard the one that tells more counts.  Errors: ERR_USAGE
 * (stdin:LINE:COLUMN in *info), ERR_READ, ERR_NO_MEMORY.
 */
enum err sweep_merge(struct sweep_sum *sum, struct err_info *info);

/* On stdout: text, one line of JSON, or JUnit's XML with a test case a seed. */
void sweep_print(const struct sweep_sum *sum, enum report_format format, bool quiet);

#endif
