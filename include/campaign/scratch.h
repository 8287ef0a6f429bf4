/* The trace and the logs of a run, until it is known whether they are kept.  They lie in the
 * launcher's folder, which is removed however the program ends. */
#pragma once

#include "campaign/run.h"
#include "core/base/error.h"
#include "runtime/io/output.h"

struct engine;

/* It begins as zeroes.  A path is "" if there is no such file, which is never an error. */
struct scratch {
    char stem[224];
    char trace[256], logs[256];
};

/* Chooses a name.  Only the main thread of the main process may call it. */
void scratch_reserve(struct scratch *self);

/* Lets a run write there, if a name was chosen.  Each process has files of its own. */
void scratch_prepare(struct scratch *self, struct run_spec *spec);

/* Copies what programs have written to stderr, before another run gets their processes.  If they
 * have written nothing, the folder is not made. */
void scratch_save_logs(const struct run_spec *spec, const struct engine *engine);

/* ERR_READ, ERR_WRITE. */
enum err scratch_copy(const char *from, struct overwrite_policy overwrite, const char *to,
                      struct err_info *info);

void scratch_remove(const struct scratch *self);
