/* Who is who: which logs, ids, addresses and names belong to the same member. */
#pragma once

#include "base/error.h"
#include "logs/analyse/analyzer.h"

/* Fills in the members, and in each entry who wrote it and whom it is about.  ERR_TRACE: there are
 * too many members. */
enum err members_find(struct analyzer *analyzer, struct err_info *info);
