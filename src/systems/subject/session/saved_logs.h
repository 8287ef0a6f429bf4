/* Prepares the directory in which the members of a real system save their logs. */
#pragma once

#include "core/base/error.h"
#include "core/trace/header.h"
#include "runtime/session/subject_session.h"

/* Implements log_dir_open().  If a command performs several runs, `run` names this run's
 * subdirectory; otherwise it is NULL. */
enum err saved_logs_open(struct log_dir logs, const char *run, struct trace_header *header,
                         struct err_info *info);
