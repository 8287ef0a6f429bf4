/* Saves runs to a directory: NAME.ring, NAME.jsonl and NAME-logs/ for each run, plus a report.  The
 * directory is created when the first run is saved.  Nothing more is written after an error. */
#pragma once

#include <limits.h>

#include "campaign/campaign.h"
#include "campaign/results.h"
#include "core/base/error.h"
#include "core/base/range.h"
#include "report/document.h"
#include "runtime/io/output.h"

/* The size of a directory's path, which leaves space for NAME-logs/FILE in PATH_MAX. */
enum { SAVE_DIR_BYTES = PATH_MAX - 2 * (NAME_MAX + 1) };

struct save_dir {
    /* Borrowed; must fit in `path`.  If NULL, the first unused ringleader-failure-N is used. */
    const char *requested_path;
    struct overwrite_policy overwrite;

    char path[SAVE_DIR_BYTES];      /* "" until the directory is created */
    char start_logs_path[PATH_MAX]; /* the logs of the first failed start, or "" */
    enum err err;
    struct err_info info;
};

/* Returns true if a cluster did not start, and its logs may say why. */
bool save_is_failed_start(const struct campaign_run *run);

/* Saves a finished run, loads entry->record, and adds the directory to results->saved_dirs.  If
 * entry->scenario is NULL, the saved scenario consists of the run's recorded commands.  A run
 * without a result replaces no earlier one. */
void save_run(struct save_dir *self, struct results *results, struct entry *entry,
              struct campaign_run *run);

/* Creates the directory and adds it to results->saved_dirs.  Used for a failure that has no
 * trace. */
void save_create_dir(struct save_dir *self, struct results *results);
/* Writes the report into the already created directory.  The file name includes the shard, since
 * shards may share a directory.  Without a result, it replaces no earlier report. */
void save_campaign_report(struct save_dir *self, const struct document *report,
                          struct shard_number shard, bool has_result);

/* save_load_record() loads entry->record from the run's trace, unless it is already set.
 * save_trace() copies the trace to `path`.  Both return I/O errors and those of
 * campaign_run_ensure_trace(). */
enum err save_load_record(struct entry *entry, struct campaign_run *run, struct err_info *info);
enum err save_trace(struct campaign_run *run, struct overwrite_policy overwrite, const char *path,
                    struct err_info *info);
