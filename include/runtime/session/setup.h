/* Loads scenarios, and builds a run's header (its complete configuration) from a scenario and
 * settings.  Functions that take `diagnostics` clear them first. */
#pragma once

#include <stdbool.h>
#include <stddef.h>

#include "core/base/error.h"
#include "core/base/time.h"
#include "core/scenario/scenario.h"
#include "core/scenario/setting.h"
#include "core/trace/header.h"
#include "runtime/session/diagnostics.h"

/* Default message latency for node programs.  It is far above a program's response time. */
#define PROGRAM_HOP_US (5 * US_PER_MS)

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
/* Reads at most `bytes` bytes from a file, or from stdin for "-".  Returns EXIT_PASS on success.
 * On failure, sets errno and returns EXIT_USAGE for a wrong path, or EXIT_ENVIRONMENT otherwise. */
int setup_read_file(const char *path, char *out, size_t bytes, size_t *length);

/* Applies `overrides` to the scenario's header (or to the defaults if `scenario` is NULL), derives
 * the timers and validates the result.  An unspecified seed is chosen at random.  `source` names
 * the scenario's file in messages, and may be NULL.  Returns false on error. */
bool setup_build_header(const struct settings *overrides, const struct scenario *scenario,
                        const char *source, struct trace_header *out,
                        struct diagnostics *diagnostics);
/* Returns true if the recorded run with header `run` can be checked against `limits`, such as
 * --max-downtime.  Otherwise sets *info. */
bool setup_check_limits(const struct settings *limits, const struct trace_header *run,
                        struct err_info *info);
