/* Reads saved results, and adds up those of the shards of one campaign.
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
    const struct results_kind *const *kinds; /* that may be read; ends with NULL */
    struct saved_shard *first;               /* owned; a list by rising index */
};

/* Reads the results in an open file, and skips all else, such as progress or what a killed shard
 * has left.  Of two results of one shard, that with more failures counts, or else the one that
 * got further.  Errors as lines_next(), and ERR_TRACE for wrong results or another campaign's. */
enum err shards_read(struct shards *self, struct lines *file, struct err_info *info);

/* Moves their sum to *out, which must own nothing.  ERR_TRUNCATED: there are none. */
enum err shards_merge(struct shards *self, struct results *out, struct err_info *info);

void shards_free(struct shards *self);
