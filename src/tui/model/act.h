/* Acting on the ring. */
#pragma once

#include <stdbool.h>

#include "trace/command.h"

struct dashboard;

/* Carries out commands in one instant; in the past, or off a lesson's track, on a new branch.
 * False: the answer says why not. */
bool act_on_ring(struct dashboard *d, const struct command *commands, int count);
