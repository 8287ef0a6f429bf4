/* Applies message events to the state. */
#pragma once

#include <stdint.h>

#include "core/trace/event.h"
#include "core/trace/state.h"

/* Records a message in flight, its expected arrival time and its effect on the sender.  Invalid
 * events are ignored. */
void state_apply_send(struct state *self, const struct event *event);
/* Removes a delivered or dropped message and applies its effect. */
void state_apply_arrival(struct state *self, const struct event *event);
/* Call when a node becomes the leader.  A program reports its role after it has sent its messages,
 * so its heartbeats in flight are a leader's already. */
void state_adopt_first_heartbeats(struct state *self, uint8_t leader);
void state_end_pre_vote(struct state_node *node);
