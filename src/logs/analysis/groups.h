/* The choice among several elections in the same logs: those of queues, leases or shards. */
#pragma once

#include "core/base/error.h"
#include "logs/analysis/findings.h"

/* Chooses the election with `requested` in its name, or the shard of that node.  For NULL it is one
 * that ends without a leader, or else the most eventful.  ERR_TRACE: there is no such election.
 * ERR_NO_MEMORY. */
enum err groups_choose(struct analysis *analysis, const char *requested, struct err_info *info);
