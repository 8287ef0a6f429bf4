/* The dialogs that cut links. */
#pragma once

#include <stdint.h>

#include "base/node.h"
#include "trace/command.h"
#include "tui/model/dashboard.h"

enum { LINK_COMMANDS_MAX = 2 };

extern uint8_t links_group[NODES_MAX]; /* of each node in the partition dialog, from 0 */

/* What the dialog on top would do to the links.  Returns the number of commands. */
int links_commands(const struct dashboard *d, struct command out[LINK_COMMANDS_MAX]);
/* Cuts the link from `from` to `to`, that way only, or restores it. */
void links_toggle(struct dashboard *d, uint8_t from, uint8_t to);
