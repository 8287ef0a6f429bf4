/* Tries in an empty sandbox whether this machine can do a fault to a real system.  Each fault is
 * tried once in a process.  The errors are ERR_UNSUPPORTED, with the reason in *info, and those of
 * programs_open(). */
#pragma once

#include "core/base/error.h"
#include "core/scenario/scenario.h"

/* Can the clock of a node jump? */
enum err machine_probe_clocks(struct err_info *info);
/* Can all faults of the scenario be had?  If not, *line is the first that cannot. */
enum err machine_probe_scenario(const struct scenario *scenario, const struct scenario_line **line,
                                struct err_info *info);
