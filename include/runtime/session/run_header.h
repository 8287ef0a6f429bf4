/* Builds a run's header, which is its complete configuration, from a scenario and settings. */
#pragma once

#include "core/base/error.h"
#include "core/base/time.h"
#include "core/scenario/scenario.h"
#include "core/scenario/setting.h"
#include "core/trace/header.h"
#include "runtime/session/diagnostics.h"

/* Default message latency for node programs.  It is far above a program's response time. */
#define PROGRAM_HOP_US (5 * US_PER_MS)

/* Applies `overrides` to the scenario's header (or to the defaults if `scenario` is NULL), derives
 * the timers and validates the result.  An unspecified seed is chosen at random.  `source` names
 * the scenario's file in messages, and may be NULL.  Clears `diagnostics` first.  Returns false on
 * error. */
bool run_header_build(const struct settings *overrides, const struct scenario *scenario,
                      const char *source, struct trace_header *out,
                      struct diagnostics *diagnostics);

/* Returns true if the recorded run with header `run` can be checked against `limits`, such as
 * --max-downtime.  Otherwise sets *info. */
bool run_header_check_limits(const struct settings *limits, const struct trace_header *run,
                             struct err_info *info);
