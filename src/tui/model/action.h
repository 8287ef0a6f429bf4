/* Acting on the ring. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/trace/command.h"

struct dashboard;

/* Returns the screen to the present, where every fault strikes.  Call it before choosing commands
 * from what is shown.  False: the user may not act, and the answer says why. */
bool action_prepare(struct dashboard *d);

/* Carries out commands in one instant.  Requires that the present is shown. */
void action_submit(struct dashboard *d, const struct command *commands, int count);
/* Likewise carries out one command on one node. */
void action_on_node(struct dashboard *d, enum command_kind kind, uint8_t node);
