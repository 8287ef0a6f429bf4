/* Prepares the directory in which the nodes of a real system or service save their logs. */
#pragma once

#include "core/base/error.h"
#include "core/trace/header.h"
#include "runtime/session/subject_session.h"

/* Implements log_dir_open().  If ringleader performs several runs, `run` names this run's
 * subdirectory.  Otherwise `run` is NULL. */
enum err saved_logs_open(struct log_dir logs, const char *run, struct trace_header *header,
                         struct err_info *info);
