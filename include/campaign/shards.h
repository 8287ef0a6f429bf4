/* Reads saved results and merges the shards of one campaign.  A shard is the share of the runs that
 * one command executed with --shard.
 *
 *     struct shards shards = { .kinds = kinds };
 *     err = shards_read(&shards, &file, &info);          for each file
 *     err = shards_merge(&shards, &results, &info);
 *     shards_free(&shards);
 */
#pragma once

#include "campaign/results.h"
#include "core/base/error.h"
#include "runtime/io/lines.h"

struct shards {
    const struct results_kind *const *kinds; /* accepted kinds; NULL-terminated */
    struct saved_shard *first;               /* owned; sorted by shard index */
};

/* Reads all results in `file`, skipping other text such as progress lines or the partial output of
 * a killed shard.  If a shard occurs twice, the results with more failures are used, or on a tie
 * the more complete ones.  Returns the errors of lines_next(), or ERR_TRACE if the results are
 * invalid or belong to another campaign. */
enum err shards_read(struct shards *self, struct lines *file, struct err_info *info);

/* Moves the merged results to *out, which must not own memory.  Returns ERR_TRUNCATED if no results
 * were read. */
enum err shards_merge(struct shards *self, struct results *out, struct err_info *info);

void shards_free(struct shards *self);
