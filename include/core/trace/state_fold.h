/* Folds the events of a trace into a state. */
#pragma once

#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/state.h"

/* The state before the first event: no node runs.  It keeps no pointer to the header. */
void state_init(struct state *self, const struct trace_header *header);
/* The next event of the trace.  Nonsense from a foreign trace does no harm. */
void state_apply_event(struct state *self, const struct event *event);
