/* The dialog that partitions the network. */
#pragma once

#include <stdbool.h>

#include "core/trace/command.h"
#include "tui/model/dashboard.h"

/* Stores the command that the dialog would run; a single group means `heal`.  Returns false if the
 * dialog is not on top, or there is nothing to do. */
bool partition_get_command(const struct dashboard *d, struct command *out);
