/* Scripts of keys (--keys FILE). */
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/stat.h>

#include "core/base/reader.h"
#include "tui/model/dashboard.h"

#pragma once

enum { SCRIPT_BYTES_MAX = 1 << 18 };

/* Checks the text (borrowed) and makes it the script.  Returns 0, or the first wrong line.  With a
 * terminal, the screen cannot be written to stdout. */
uint32_t script_parse(const char *bytes, size_t length, bool has_terminal,
                      struct statement_error *error);
/* Reads the script from a file, or from stdin (-), into `bytes`, which must last while it plays.
 * Prints errors on stderr and returns the exit code. */
int script_load(const char *path, bool has_terminal, char bytes[SCRIPT_BYTES_MAX]);
/* Plays as far as it can go now.  A failure ends the dashboard. */
void script_advance(struct dashboard *d);
/* Prints why the script has failed, if it has.  Call it once the terminal is restored. */
void script_report(const struct dashboard *d);
