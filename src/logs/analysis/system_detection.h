/* Detects which system wrote the logs. */
#pragma once

#include "core/base/error.h"
#include "logs/analysis/findings.h"

/* Selects the system named `requested`.  If `requested` is NULL, selects the system whose leaders
 * appear in the most logs.  Creates an entry for each fact that applies to the system.  In a node's
 * log, entry->node is 0 until writers_assign() sets it.  In other logs it is LOG_NODE_NONE. Returns
 * ERR_TRACE if no rules match. */
enum err system_choose(struct analysis *analysis, const char *requested, struct err_info *info);
