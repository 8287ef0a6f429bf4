/* The result of a sweep in real time, as plain data, and its JSON, which --merge reads back. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "bench/faults/schedule_script.h"
#include "bench/sweep/findings.h"
#include "bench/sweep/schedule_run.h"
#include "bench/sweep/sweep.h"
#include "core/base/error.h"
#include "core/base/range.h"
#include "core/trace/header.h"
#include "runtime/io/writer.h"

enum { SUM_WORDS_BYTES = 600, SUM_ARGUMENTS_BYTES = 6 * PROGRAM_BYTES };

/* One kind of failure. */
struct cluster_failure {
    uint64_t seed;
    char harm[NAME_BYTES];          /* "lost-writes" */
    char kind[SUM_WORDS_BYTES];     /* "lost writes after a pause of the leader" */
    char schedule[SUM_WORDS_BYTES]; /* its faults in words */
    char detail[RUN_DETAIL_BYTES];
    char story[RUN_STORY_BYTES], statements[SCHEDULE_SCRIPT_BYTES]; /* lines */
    char scenario[SWEEP_PATH_BYTES], trace[SWEEP_PATH_BYTES];       /* its files, or "" */
    bool is_shrunk;
    uint64_t faults, found_faults;        /* after shrinking, and before */
    uint64_t repeats, recurrences, alike; /* as in struct finding */
    uint64_t found_us;                    /* how long the sweep had run */
};

/* The counts, by their names in the JSON.  `runs` are those of seeds, of which some have `failed`,
 * are `inconclusive`, or have passed with a node `not_rejoined`.  An inconclusive run is `suspect`
 * if only the busy machine has kept it from failing.  `reruns` shrink and repeat. */
#define CLUSTER_COUNTS(X)                                                                          \
    X(runs) X(failed) X(inconclusive) X(suspect) X(not_rejoined) X(faults) X(reruns)

/* Large: keep it off the stack. */
struct cluster_sum {
    char version[NAME_BYTES];
    char subject[SUM_WORDS_BYTES];       /* "etcd 3.4.23, short timeouts" */
    char arguments[SUM_ARGUMENTS_BYTES]; /* that follow a scenario in `run`: " --nodes 5 -- etcd" */
    char seeds[NAME_BYTES];              /* "1..20", or "" if only the time bounds them */
    struct shard_number shard;
    bool lacks_client; /* so lost writes were not checked */

    bool is_complete;              /* it has played its seeds, or else used its time */
    char missing[SUM_WORDS_BYTES]; /* of a merged sum: the shards that are not, as "2/8 5/8" */
#define X(name) uint64_t name;
    CLUSTER_COUNTS(X)
#undef X
    uint64_t took_us, side_by_side; /* the most of any shard */
    char doubt[SUM_WORDS_BYTES];    /* about one inconclusive run, if possible a suspect one */

    int failure_count;
    struct cluster_failure failure[FINDINGS_MAX];
};

/* EXIT_VIOLATED if a run has failed.  Else EXIT_INCONCLUSIVE if it is not complete, if a run is
 * suspect, or unless most runs have passed. */
int cluster_sum_exit(const struct cluster_sum *self);

/* Writes it as one object of JSON. */
void cluster_sum_write(const struct cluster_sum *self, struct writer *out);
/* Is this checked object such a sum, rather than that of a simulated sweep? */
bool cluster_sum_is_meant(const char *object);

/* The sums that --merge has read.  It begins as zeroes. */
struct cluster_shards {
    struct cluster_shard *first; /* owned; a list with one sum for each shard */
};

/* Reads a checked object.  Of two sums of one shard, that with more failures counts, or else the
 * one that got further.  ERR_USAGE: it is not valid, or of another sweep.  ERR_NO_MEMORY. */
enum err cluster_shards_read(struct cluster_shards *self, const char *object,
                             struct err_info *info);
/* Adds them up, with each kind of failure once.  Requires that there is one. */
void cluster_shards_merge(const struct cluster_shards *self, struct cluster_sum *out);
void cluster_shards_free(struct cluster_shards *self);
