/* Applies message events to the state. */
#pragma once

#include "core/trace/event.h"
#include "core/trace/state.h"

/* Records a message in flight, its expected arrival time and its effect on the sender.  Any message
 * from a program that leads counts as a heartbeat.  Invalid events are ignored. */
void state_apply_send(struct state *self, const struct event *event);
/* Removes a delivered or dropped message and applies its effect. */
void state_apply_arrival(struct state *self, const struct event *event);
void state_end_pre_vote(struct state_node *node);
