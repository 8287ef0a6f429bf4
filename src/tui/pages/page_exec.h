/* Runs a command in a node of a real system, and shows its output. */
#pragma once

#include <stdbool.h>

#include "tui/model/dashboard.h"

/* `:exec NODE COMMAND`.  False: the answer says what is wrong with the line. */
bool exec_command(struct dashboard *d, const char *line);
