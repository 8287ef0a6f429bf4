/* Selects one election when the logs contain several, such as one per queue, lease or shard. */
#pragma once

#include "core/base/error.h"
#include "logs/analysis/findings.h"

/* Selects the election whose name contains `requested`.  In a sharded system, `requested` may also
 * name a node, which selects that node's shard.  If `requested` is NULL, prefers an election that
 * ends without a leader, then the one with the most events.  Returns ERR_TRACE if there is no such
 * election. */
enum err groups_choose(struct analysis *analysis, const char *requested, struct err_info *info);
