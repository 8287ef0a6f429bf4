/* Hands the folder for logs to the subject that keeps them. */
#include "runtime/session/log_folder.h"

#include <stddef.h>

#include "core/base/error.h"
#include "core/trace/header.h"
#include "runtime/session/subject_session.h"

enum err log_folder_open(struct log_folder logs, const char *run, struct trace_header *header,
                         struct err_info *info) {
    const struct subject_session *subject = subject_session_of(header->subject);
    if (logs.path == NULL)
        return ERR_NONE;
    if (subject->open_logs == NULL)
        return err_describe(info, ERR_USAGE,
                            "only real systems have logs (ringleader list systems)");

    return subject->open_logs(logs, run, header, info);
}
