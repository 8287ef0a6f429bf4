/* Submits the user's commands to the cluster. */
#pragma once

#include <stdint.h>

#include "core/trace/command.h"

struct dashboard;

/* Moves the view to the present, where commands take effect.  Call it before choosing commands
 * based on the view.  If the user may not change the cluster, shows an error and returns false. */
bool action_prepare(struct dashboard *d);

/* Submits commands to take effect at the same instant.  The view must be at the present. */
void action_submit(struct dashboard *d, const struct command *commands, int count);
void action_submit_to_node(struct dashboard *d, enum command_kind kind, uint8_t node);
