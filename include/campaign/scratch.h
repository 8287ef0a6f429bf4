/* Temporary trace and log files of a run, which exist until it is known whether to save them.  They
 * are in the temporary directory of the launcher (see launcher.h), which is removed however
 * ringleader exits. */
#pragma once

#include "campaign/run.h"
#include "core/base/error.h"
#include "runtime/io/output.h"

struct engine;

/* Zero-initialize.  An empty path means that there is no such file, which is not an error. */
struct scratch {
    char path_prefix[224];
    char trace_path[256], log_dir[256];
};

/* Reserves a unique file name.  Call only from the main thread of the main process. */
void scratch_reserve(struct scratch *self);

/* Points `spec` at the scratch files, if a name was reserved.  The paths include the process ID. */
void scratch_prepare(struct scratch *self, struct run_spec *spec);

/* Copies the stderr of the node programs to spec->scratch_log_dir.  Call this before another run
 * reuses their processes.  The directory is created only if there is output. */
void scratch_save_logs(const struct run_spec *spec, const struct engine *engine);
/* Returns true if any node has logged something. */
bool scratch_has_logs(const struct scratch *self);

/* Copies a file; "-" is stdout.  Errors: ERR_READ, ERR_WRITE. */
enum err scratch_copy_file(const char *from, struct overwrite_policy overwrite, const char *to,
                           struct err_info *info);

void scratch_remove(const struct scratch *self);
