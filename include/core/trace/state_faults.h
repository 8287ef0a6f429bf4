/* The faults that commands leave in the state: cuts, slow or lossy links, disks and clocks. */
#pragma once

#include <stdint.h>

#include "core/trace/command.h"
#include "core/trace/state.h"

/* Applies a command to the cuts, disks, clocks and link faults.  Kills and pauses change the state
 * only through the events that they cause. */
void state_apply_command(struct state *self, const struct command *command);
/* Returns true if the command's effect is already in place.  Returns false for a command whose
 * effect the state does not record. */
bool state_reflects_command(const struct state *self, const struct command *command);
/* Returns true if the link works and neither loses nor reorders messages. */
bool state_link_is_reliable(const struct state *self, uint8_t from, uint8_t to);
/* Returns the cuts, plus the links that lose every message. */
struct cuts state_effective_cuts(const struct state *self);
