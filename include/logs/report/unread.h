/* What can be shown of logs that no rules understand. */
#pragma once

#include <stdio.h>

#include "core/base/error.h"

struct log_reader;

enum unread_form {
    UNREAD_FEW, /* as text: the first and the last few lines */
    UNREAD_ALL, /* as text */
    UNREAD_JSON,
};

/* Writes the lines that speak of leaders and elections, in order of time.
 * *info says why the logs were refused.  Returns ERR_NOT_UNDERSTOOD, or
 * ERR_TRACE if there is no such line and nothing was written, or ERR_NO_MEMORY. */
enum err unread_write(struct log_reader *reader, enum unread_form form, FILE *out,
                      struct err_info *info);
