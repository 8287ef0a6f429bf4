/* Reads saved results and merges the shards of one campaign.  A shard is the share of the runs that
 * one command executed with --shard.
 *
 *     struct shards shards = { .kinds = kinds };
 *     err = shards_read(&shards, &file, &info);          for each file
 *     err = shards_merge(&shards, &results, &info);
 *     shards_free(&shards);
 *
 * Two whole results of `compared_kind` are not merged; shards_take() returns them in turn.
 */
#pragma once

#include "campaign/results.h"
#include "core/base/error.h"
#include "runtime/io/lines.h"
#include "runtime/threads/buffer.h"

struct shards {
    const struct results_kind *const *kinds;  /* accepted kinds; NULL-terminated */
    const struct results_kind *compared_kind; /* may be NULL */
    struct saved_shard *first;                /* owned; sorted by shard index */
    struct buffer unread;                     /* lines, as in `struct results` */
};

/* Reads all results in `file`, skipping other text such as progress lines.  Truncated results, or a
 * file without any, make the merged results incomplete.  If a shard occurs twice, the results with
 * more failures are used, or on a tie the more complete ones.  Returns the errors of lines_next(),
 * or ERR_TRACE if the results are invalid, or can be neither merged nor compared with the earlier
 * ones.  file->path is borrowed. */
enum err shards_read(struct shards *self, struct lines *file, struct err_info *info);

/* Returns true if all was read, and is two results that are compared instead of merged. */
bool shards_are_pair(const struct shards *self);
/* Moves the first of the remaining results to *out, which must not own memory.  Returns the path of
 * their file. */
const char *shards_take(struct shards *self, struct results *out);

/* Moves the merged results to *out, which must not own memory.  Returns ERR_TRUNCATED if no results
 * were read, and ERR_TRACE if results to compare could not be read. */
enum err shards_merge(struct shards *self, struct results *out, struct err_info *info);

void shards_free(struct shards *self);
