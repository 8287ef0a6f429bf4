/* The dialog that partitions the network. */
#pragma once

#include "core/trace/command.h"
#include "tui/model/dashboard.h"

/* Stores the command that the dialog would run in *out.  If all nodes are in one group, the command
 * is `heal`.  Returns false if the dialog is not the top page, or there is nothing to do. */
bool partition_get_command(const struct dashboard *d, struct command *out);
