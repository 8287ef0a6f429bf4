/* Runs a command in a node of a real system, and shows its output. */
#pragma once

#include <stdbool.h>

#include "tui/model/dashboard.h"

/* Carries out `:exec NODE COMMAND`, given the line after "exec".  Returns false if that is
 * malformed; the answer says how. */
bool exec_command(struct dashboard *d, const char *line);
