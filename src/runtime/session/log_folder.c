/* Hands --logs to the subject that keeps them. */
#include "runtime/session/log_folder.h"

#include <stddef.h>

#include "core/base/error.h"
#include "core/trace/header.h"
#include "runtime/session/subject_session.h"

static const struct log_keeper *keeper_of(const struct trace_header *header) {
    return subject_session_of(header->subject)->logs;
}

enum err log_folder_check(struct log_folder logs, const char *run,
                          const struct trace_header *header, struct err_info *info) {
    if (logs.path == NULL)
        return ERR_NONE;
    if (keeper_of(header) == NULL)
        return err_describe(info, ERR_USAGE,
                            "--logs is about real systems (ringleader list systems)");

    return keeper_of(header)->check(logs, run, info);
}

enum err log_folder_open(struct log_folder logs, const char *run, struct trace_header *header,
                         struct err_info *info) {
    const enum err err = log_folder_check(logs, run, header, info);
    if (err != ERR_NONE || logs.path == NULL)
        return err;

    return keeper_of(header)->open(logs, run, header, info);
}

enum err log_folder_renew(const struct trace_header *header, struct err_info *info) {
    return keeper_of(header) != NULL ? keeper_of(header)->renew(header, info) : ERR_NONE;
}

void log_folder_forget(struct trace_header *header) {
    if (keeper_of(header) != NULL)
        keeper_of(header)->forget(header);
}
