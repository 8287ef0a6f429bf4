/* Key scripts (--keys FILE): scripts that press keys and wait for text on the screen, for tests and
 * recordings. */
#include <stddef.h>
#include <stdint.h>
#include <sys/stat.h>

#include "core/base/reader.h"
#include "tui/model/dashboard.h"

#pragma once

enum { SCRIPT_BYTES_MAX = 1 << 18 };

/* Validates the script in `bytes`, which are borrowed, and makes it the current script.  Returns 0,
 * or the number of the first invalid line.  If has_terminal, the statement `screen -` (write to
 * stdout) is invalid. */
uint32_t script_parse(const char *bytes, size_t length, bool has_terminal,
                      struct statement_error *error);
/* Reads a script from a file or stdin (-) into `bytes`, which must outlive its execution.  Prints
 * errors on stderr and returns the exit code. */
int script_load(const char *path, bool has_terminal, char bytes[SCRIPT_BYTES_MAX + 1]);
/* Executes the script's steps until one has to wait.  A failed step makes the dashboard exit. */
void script_advance(struct dashboard *d);
/* Prints the failed step, if any.  Call it after the terminal is restored. */
void script_print_failure(const struct dashboard *d);
