/* Implements `ringleader explain --line`, which shows how a single log line is interpreted. */
#pragma once

struct log_reader;

/* Prints to stdout how `line` is parsed and which rules match it. */
void one_line_explain(struct log_reader *reader, const char *line);
