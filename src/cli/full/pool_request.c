/* Reads the options that all commands with a pool of clusters have. */
#include "cli/full/pool_request.h"

struct cluster_pool_options pool_request_read(const struct options *options) {
    return (struct cluster_pool_options){
        .jobs = (int)options_number(options, "jobs", 0),
        .is_quiet = options_has(options, "quiet"),
    };
}

struct job_files pool_request_files(const struct options *options) {
    return (struct job_files){
        .trace = options_text(options, "trace"),
        .logs = options_log_folder(options),
        .overwrite = options_overwrite_policy(options),
    };
}
