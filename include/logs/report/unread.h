/* What can be shown of logs that no rules understand. */
#pragma once

#include <stdbool.h>

#include "core/base/error.h"

struct log_reader;
struct writer;

/* Writes the lines that speak of leaders and elections, in order of time: `all` of them, or the
 * first and the last few.  *info says why the logs were refused.  Returns ERR_NOT_UNDERSTOOD, or
 * ERR_TRACE if there is no such line and nothing was written, or ERR_NO_MEMORY. */
enum err unread_write(struct log_reader *reader, bool all, struct writer *out,
                      struct err_info *info);
