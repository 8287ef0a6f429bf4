/* Which system has written the logs. */
#pragma once

#include "core/base/error.h"
#include "logs/analysis/findings.h"

/* Chooses the system called `requested`, or for NULL the one whose leaders the most logs show, and
 * makes an entry of each fact that counts for it.  Its `node` is NOBODY if its log is not a node's,
 * and else 0 for now.  ERR_TRACE: no rules fit.  ERR_NO_MEMORY. */
enum err system_choose(struct analysis *analysis, const char *requested, struct err_info *info);
