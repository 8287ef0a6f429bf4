/* Implements `ringleader explain --line`, which shows how a single log line is interpreted. */
#pragma once

#include "core/base/error.h"

struct log_reader;

/* Prints to stdout how `line` is parsed and which rules match it.  Fails only with
 * ERR_NO_MEMORY. */
enum err one_line_explain(struct log_reader *reader, const char *line, struct err_info *info);
