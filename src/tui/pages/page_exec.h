/* Runs a command typed at the prompt inside a node, and shows its output.  The subject (the kind of
 * system under test) provides this as a struct node_exec. */
#pragma once

#include "tui/model/dashboard.h"

/* Starts the command in `line`, which has the form "NODE COMMAND".  The subject must have a
 * node_exec.  If `line` is malformed, shows the usage and returns false. */
bool exec_start(struct dashboard *d, const char *line);
