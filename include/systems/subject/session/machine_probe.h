/* Tests whether this machine can inject a fault, by trying the fault on a dummy node in a sandbox.
 * Each probe runs once per process.  On failure, the functions return ERR_UNSUPPORTED with the
 * reason in *info, or an error of programs_open(). */
#pragma once

#include "core/base/error.h"
#include "core/scenario/scenario.h"

/* Checks that a node's clock can be stepped. */
enum err machine_probe_clocks(struct err_info *info);
/* Checks that all faults of the scenario are supported.  On error, *line is the first unsupported
 * line. */
enum err machine_probe_scenario(const struct scenario *scenario, const struct scenario_line **line,
                                struct err_info *info);
