/* The folder in which the members of a real system keep their logs (--logs). */
#pragma once

#include <stdbool.h>

#include "base/error.h"
#include "trace/header.h"

struct log_folder {
    const char
        *path;  /* borrowed; NULL: the logs are not kept, and the functions below do nothing */
    bool force; /* the logs of an earlier run may be removed */
};

/* May a run keep its logs there?  Creates nothing.  ERR_USAGE: it is no real system, or there are
 * logs already that may not be removed.
 *   run  its own subfolder, if the command has several runs; else NULL */
enum err log_folder_check(struct log_folder logs, const char *run,
                          const struct trace_header *header, struct err_info *info);

/* Makes the folder, removes earlier logs, and puts its absolute path into the header.  Errors as
 * log_folder_check(), and ERR_WRITE. */
enum err log_folder_open(struct log_folder logs, const char *run, struct trace_header *header,
                         struct err_info *info);

/* Makes the folder that the header names, if it names one, and removes the logs of an earlier run.
 * Errors as log_folder_open(). */
enum err log_folder_renew(const struct trace_header *header, struct err_info *info);
/* Renews the folder of `to`, if it has one, and moves all that is in the folder of `from` there.
 * Both must be on one file system.  Errors as log_folder_open(). */
enum err log_folder_move(const struct trace_header *from, const struct trace_header *to,
                         struct err_info *info);
/* Removes the folder that the header names, if it names one, with all its files. */
void log_folder_remove(const struct trace_header *header);
