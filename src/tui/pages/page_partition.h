/* The dialog that partitions the network. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/base/node.h"
#include "core/trace/command.h"
#include "tui/model/dashboard.h"

extern uint8_t partition_group[NODES_MAX]; /* of each node in the dialog, from 0 */

/* Stores the command that the dialog would carry out; a partition into a single group is a `heal`.
 * Returns false if the dialog is not on top, or if there is nothing to do. */
bool partition_command(const struct dashboard *d, struct command *out);
