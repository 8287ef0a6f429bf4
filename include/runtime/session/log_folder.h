/* The folder in which the nodes keep their logs. */
#pragma once

#include <stdbool.h>

#include "core/base/error.h"
#include "core/trace/header.h"

struct log_folder {
    const char *path; /* borrowed; NULL: the logs are not kept */
    bool force;       /* the logs of an earlier run may be removed */
};

/* Makes the folder, removes earlier logs, and puts its absolute path into the header.  ERR_USAGE:
 * the subject has no logs, or there are some already that may not be removed.  Also ERR_WRITE.
 *   run  its own subfolder, if the command has several runs; else NULL */
enum err log_folder_open(struct log_folder logs, const char *run, struct trace_header *header,
                         struct err_info *info);
