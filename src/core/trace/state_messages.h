/* What messages change in the state. */
#pragma once

#include "core/trace/event.h"
#include "core/trace/state.h"

/* Records a message in flight, with the time at which it should arrive, and what it tells of its
 * sender.  Any message of a program that leads counts as a heartbeat.  Events that make no
 * sense, as a foreign trace may have, are ignored. */
void state_apply_send(struct state *self, const struct event *event);
/* Takes a message that was delivered or dropped out of flight, and applies its effect. */
void state_apply_arrival(struct state *self, const struct event *event);
/* Ends the node's pre-vote: it waits for no more answers. */
void state_end_pre_vote(struct state_node *node);
