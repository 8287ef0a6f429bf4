/* Loads the scenario of a run from a file, the built-in examples or the command line.  Functions
 * that take `diagnostics` clear them first. */
#pragma once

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

/* Returns true if `path` is readable and not a directory. */
bool setup_is_readable_file(const char *path);
