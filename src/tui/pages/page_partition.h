/* The dialog that partitions the network. */
#pragma once

#include <stdbool.h>

#include "core/trace/command.h"
#include "tui/model/dashboard.h"

/* Stores the command that the dialog would carry out; a partition into a single group is a `heal`.
 * Returns false if the dialog is not on top, or if there is nothing to do. */
bool partition_command(const struct dashboard *d, struct command *out);
