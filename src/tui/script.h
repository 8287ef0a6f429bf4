/* Key scripts (--keys FILE). */
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/stat.h>

#include "core/base/reader.h"
#include "tui/model/dashboard.h"

#pragma once

enum { SCRIPT_BYTES_MAX = 1 << 18 };

/* Validates `bytes`, which are borrowed, and makes them the current script.  Returns 0, or the
 * number of the first invalid line.  With a terminal, `screen -` is an error. */
uint32_t script_parse(const char *bytes, size_t length, bool has_terminal,
                      struct statement_error *error);
/* Reads a script from a file or stdin (-) into `bytes`, which must outlive its execution.  Prints
 * errors on stderr and returns the exit code. */
int script_load(const char *path, bool has_terminal, char bytes[SCRIPT_BYTES_MAX]);
/* Executes the steps that are ready.  A failure ends the dashboard. */
void script_advance(struct dashboard *d);
/* Prints the script's failure, if any.  Call it after the terminal is restored. */
void script_print_failure(const struct dashboard *d);
