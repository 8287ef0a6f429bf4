/* Builds a state by applying the events of a trace in order. */
#pragma once

#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/state.h"

/* Initializes a state in which no node runs.  Keeps no pointer to the header. */
void state_init(struct state *self, const struct trace_header *header);
/* Applies the next event.  Invalid events from an untrusted trace are harmless. */
void state_apply_event(struct state *self, const struct event *event);
