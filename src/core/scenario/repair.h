/* Chooses the commands of the `repair` statement, which ends every fault. */
#pragma once

#include "core/trace/command.h"
#include "core/trace/state.h"

/* Sets *out to the next command of a repair, or returns false if it is complete.  *step is the
 * repair's progress, and starts at 0.  Call again once the command has taken effect.
 *
 * Links, clocks and disks come first, so that nodes resume and restart without a fault.  The
 * operator procedures come last.  Each kind of fault is ended at most once, so a node that exits
 * again stays down.
 */
bool repair_next_command(const struct state *state, int *step, struct command *out);
