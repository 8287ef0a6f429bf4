/* The faults that commands leave in the state: cuts, slow or lossy links, disks and clocks. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/trace/command.h"
#include "core/trace/state.h"

/* Applies a command to the cuts, disks, clock rates and link faults.  Kills, pauses and the like
 * change the state only through the events that they lead to. */
void state_apply_command(struct state *self, const struct command *command);
/* Is the command's effect already in place?  False if the state cannot show it. */
bool state_reflects(const struct state *self, const struct command *command);
/* Does the link work, and neither lose nor reorder messages? */
bool state_is_reliable(const struct state *self, uint8_t from, uint8_t to);
