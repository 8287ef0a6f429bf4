/* The folder in which the nodes keep their logs (--logs). */
#pragma once

#include <stdbool.h>

#include "core/base/error.h"
#include "core/trace/header.h"

struct log_folder {
    const char
        *path;  /* borrowed; NULL: the logs are not kept, and the functions below do nothing */
    bool force; /* the logs of an earlier run may be removed */
};

/* May a run keep its logs there?  Creates nothing.  ERR_USAGE: its subject has none, or there are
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
/* Makes the header name no folder, so that its run keeps no logs. */
void log_folder_forget(struct trace_header *header);

/* How a subject does these four things.  All are required; logs.path is never NULL, and open()
 * comes after check(). */
struct log_keeper {
    enum err (*check)(struct log_folder logs, const char *run, struct err_info *info);
    enum err (*open)(struct log_folder logs, const char *run, struct trace_header *header,
                     struct err_info *info);
    enum err (*renew)(const struct trace_header *header, struct err_info *info);
    void (*forget)(struct trace_header *header);
};
