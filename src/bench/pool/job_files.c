/* Opens the files of a job, in its worker. */
#include "bench/pool/job_files.h"

#include <limits.h>
#include <stdio.h>

#include "bench/pool/cluster_pool.h"
#include "core/base/text.h"

enum err job_files_open_logs(const struct job_files *self, struct trace_header *header,
                             struct err_info *info) {
    struct log_folder logs = self->logs;
    logs.force |= cluster_job_is_replay();
    return log_folder_open(logs, header->scenario, header, info);
}

enum err job_files_open_trace(const struct job_files *self, const struct trace_header *header,
                              struct session *session) {
    if (self->trace == NULL)
        return ERR_NONE;

    struct text path = text_local(PATH_MAX);
    output_trace_name(self->trace, header->scenario, &path);

    struct overwrite_policy overwrite = self->overwrite;
    overwrite.force |= cluster_job_is_replay();
    FILE *file = output_open(overwrite, path.data, OUTPUT_TRACE, &session->info);
    if (file == NULL)
        return ERR_WRITE;

    session_write(session, file);
    return ERR_NONE;
}
