/* The folder in which runs are kept: NAME.ring, NAME.jsonl and NAME-logs/ of each, and a report.
 * It is made when the first run is kept.  After an error nothing more is written. */
#pragma once

#include <limits.h>

#include "campaign/campaign.h"
#include "campaign/results.h"
#include "core/base/error.h"
#include "core/base/range.h"
#include "report/document.h"
#include "runtime/io/output.h"

struct save_folder {
    const char *
        requested_path; /* borrowed: the folder; NULL: the first ringleader-failure-N that is new */
    struct overwrite_policy overwrite;

    char path[PATH_MAX]; /* "" until it is made */
    enum err err;
    struct err_info info;
};

/* Keeps a run that was taken, gives its entry a record, and notes the folder in the results.
 * Without entry->scenario, the scenario is made of the commands that the run was given. */
void save_run(struct save_folder *self, struct results *results, struct entry *entry,
              struct campaign_run *run);

/* Makes the folder and notes it in the results, for a failure that has no trace. */
void save_create_folder(struct save_folder *self, struct results *results);
/* Writes the report into a folder that is made.  Shards may share one, so each has its own name. */
void save_campaign_report(struct save_folder *self, const struct document *report,
                          struct shard_number shard);

/* These two need no folder.  They give an entry the record of its run, unless it has one, and copy
 * the trace to a file.  Errors as campaign_run_ensure_trace(), and those of reading and writing. */
enum err save_load_record(struct entry *entry, struct campaign_run *run, struct err_info *info);
enum err save_trace(struct campaign_run *run, struct overwrite_policy overwrite, const char *path,
                    struct err_info *info);
