/* The folder in which the members of a real system keep their logs (--logs). */
#pragma once

#include "core/base/error.h"
#include "core/trace/header.h"
#include "runtime/session/log_folder.h"

extern const struct log_keeper system_log_keeper;

/* Renews the folder of `to`, if it has one, and moves all that is in the folder of `from` there.
 * Both must be on one file system.  Errors as log_folder_open(). */
enum err kept_logs_move(const struct trace_header *from, const struct trace_header *to,
                        struct err_info *info);
/* Removes the folder that the header names, if it names one, with all its files. */
void kept_logs_remove(const struct trace_header *header);
