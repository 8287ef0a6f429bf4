/* The folder in which the members of a real system keep their logs. */
#pragma once

#include "core/base/error.h"
#include "core/trace/header.h"
#include "runtime/session/subject_session.h"

/* See log_folder_open(). */
enum err saved_logs_open(struct log_folder logs, const char *run, struct trace_header *header,
                         struct err_info *info);
