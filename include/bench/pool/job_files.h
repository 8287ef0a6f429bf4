/* The trace and the logs of a job of the pool, which are named after the scenario in its header.
 * A job that is played again replaces what its earlier try has written. */
#pragma once

#include "core/base/error.h"
#include "core/trace/header.h"
#include "runtime/io/output.h"
#include "runtime/session/log_folder.h"
#include "runtime/session/session.h"

struct job_files {
    const char *trace; /* borrowed: a path in which % stands for the name; NULL: no trace */
    struct log_folder logs;
    struct overwrite_policy overwrite;
};

/* Makes the job's folder for logs, as log_folder_open() does. */
enum err job_files_open_logs(const struct job_files *self, struct trace_header *header,
                             struct err_info *info);
/* Lets an open session write its trace, if one is wanted.  The session closes the file.
 * ERR_WRITE: session->info says why not. */
enum err job_files_open_trace(const struct job_files *self, const struct trace_header *header,
                              struct session *session);
