/* Selects one election when the logs contain several, such as one per queue, lease or shard. */
#pragma once

#include "core/base/error.h"
#include "logs/analysis/findings.h"

/* Selects the election whose name contains `requested`, or the shard of the node with that name.
 * If `requested` is NULL, prefers an election that ends without a leader, then the one with the
 * most events.  ERR_TRACE: no such election.  ERR_NO_MEMORY. */
enum err groups_choose(struct analysis *analysis, const char *requested, struct err_info *info);
