/* Who is who: which logs, ids, addresses and names belong to the same member. */
#pragma once

#include "base/error.h"
#include "logs/analyse/analyzer.h"

/* ERR_TRACE: there are too many members. */
enum err members_find(struct analyzer *analyzer, struct err_info *info);
