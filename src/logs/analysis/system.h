/* Detects which system wrote the logs. */
#pragma once

#include "core/base/error.h"
#include "logs/analysis/findings.h"

/* Selects the system named `requested` or, if NULL, the one whose leaders appear in the most logs.
 * Creates an entry for each fact that applies to that system.  An entry's `node` is LOG_NODE_NONE
 * if its log is not a node's, and otherwise 0 until writers_find().  ERR_TRACE: no rules match.
 * ERR_NO_MEMORY. */
enum err system_choose(struct analysis *analysis, const char *requested, struct err_info *info);
