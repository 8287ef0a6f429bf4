/* From the options of a command to how it plays real clusters side by side. */
#pragma once

#include "bench/pool/cluster_pool.h"
#include "bench/pool/job_files.h"
#include "cli/options.h"

/* From --jobs and --quiet. */
struct cluster_pool_options pool_request_read(const struct options *options);
/* From --trace, --logs and --force.  The result borrows from the command line. */
struct job_files pool_request_files(const struct options *options);
