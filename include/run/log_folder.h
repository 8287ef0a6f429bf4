/* --logs: the folder in which the members of a real system keep their logs. */
#pragma once

#include "base/error.h"
#include "run/options.h"
#include "trace/header.h"

/* May a run keep its logs where --logs says?  Creates nothing.  ERR_USAGE: it is no real system, or
 * there are logs already and --force was not given.
 *   run  its own subfolder, if the command has several runs; else NULL */
enum err output_check_logs(const struct options *line, const char *run,
                           const struct trace_header *header, struct err_info *info);
/* Checks that, makes the folder, removes earlier logs, and puts its path into the header.
 * ERR_WRITE. Both do nothing without --logs. */
enum err output_open_logs(const struct options *line, const char *run, struct trace_header *header,
                          struct err_info *info);
