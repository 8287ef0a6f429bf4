/* Loads the scenario of a run from a file, the built-in examples or the command line.  Functions
 * that take `diagnostics` clear them first. */
#pragma once

#include <stddef.h>

#include "core/scenario/scenario.h"
#include "runtime/session/diagnostics.h"

#define INLINE_SCENARIO_SOURCE "--scenario"

/* Loads a scenario from the file `path` (`-` is stdin).  If there is no such file, loads the
 * built-in scenario of that name.  The caller frees the result.  Returns NULL on error. */
struct scenario *setup_load(const char *path, struct diagnostics *diagnostics);

/* Loads a built-in scenario, which must exist.  The caller frees it.  Returns NULL on an error. */
struct scenario *setup_load_builtin(const char *name, struct diagnostics *diagnostics);

/* Loads the scenario in the argument of --scenario.  The caller frees it.  Returns NULL on an
 * error. */
struct scenario *setup_load_inline(const char *lines, struct diagnostics *diagnostics);

/* If the text is a single line, replaces each `;` by a newline and each `\;` by `;`, in place.
 * Returns the new length.  A text that is too large for a scenario is left as it is. */
size_t setup_split_one_liner(char *bytes, size_t length);

/* Returns true if `path` is readable and not a directory. */
bool setup_is_readable_file(const char *path);
/* Reads at most `bytes` bytes from a file, or from stdin for "-".  Returns EXIT_PASS on success.
 * On failure, sets errno and returns EXIT_USAGE for a wrong path, or EXIT_ENVIRONMENT otherwise. */
int setup_read_file(const char *path, char *out, size_t bytes, size_t *length);
