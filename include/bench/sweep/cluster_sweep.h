/* `sweep` of a real system or a service: random faults on many clusters side by side. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "bench/pool/cluster_pool.h"
#include "bench/pool/job_files.h"
#include "bench/sweep/cluster_sum.h"
#include "bench/sweep/cluster_sum_print.h"
#include "bench/sweep/sweep.h"
#include "core/scenario/setting.h"
#include "core/trace/header.h"
#include "report/report_job.h"

/* All pointers are borrowed. */
struct cluster_sweep_request {
    const struct trace_header *header; /* of the subject */
    const struct settings *settings;   /* as given, for the command that repeats a failure */
    struct sweep_request sweep;        /* for its seeds, its shard, and whether it shrinks */
    bool has_seeds, has_nodes;         /* they were given, and are no defaults */
    int64_t limit_us;                  /* or TIME_NEVER */
    bool stops_at_failure;             /* no seed begins once one has failed */
    const char *out_folder;            /* gets the files of failures, and must exist; or NULL */
    struct cluster_pool_options pool;
    struct job_files files;
    struct sum_style style;
};

/* Runs the sweep, prints its result and fills the report.  Returns the exit code. */
int cluster_sweep_run(const struct cluster_sweep_request *request, struct report_job *report);
/* Does the same with the sum of these shards, of which there must be one. */
int cluster_sweep_merge(const struct cluster_shards *shards, struct sum_style style,
                        struct report_job *report);
