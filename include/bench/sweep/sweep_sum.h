/* A sum is the result of a simulated sweep: its counts, histograms and failures.  A sweep can be
 * split into shards, each a part of the seeds.  Each shard prints its sum as a line of JSON, and
 * --merge reads those lines back and adds them up. */
#pragma once

#include "bench/sweep/cluster_sum.h"
#include "bench/sweep/cluster_sum_print.h"
#include "bench/sweep/sweep.h"
#include "core/base/error.h"

/* Prints the sum to stdout. */
void sweep_sum_print(const struct sweep_totals *sum, const struct sweep_examples *examples,
                     struct sum_style style);

/* Reads from the JSON of a sum what its sweep was asked to do, and notes a problem in *info. */
typedef void sweep_request_reader(const char *object, struct sweep_request *out,
                                  struct err_info *info);

/* Adds up the shards on stdin, a line of JSON each, into *sum; each shard counts once.  Returns
 * ERR_USAGE, ERR_READ or ERR_NO_MEMORY if that fails.  Those of a sweep in real time are only read,
 * into *of_clusters. */
enum err sweep_sum_merge(sweep_request_reader *read_request, struct sweep_totals *sum,
                         struct cluster_shards *of_clusters, struct err_info *info);
