/* The steps of a story that tell what was done to the cluster, and how nodes failed. */
#pragma once

#include "trace/event.h"
#include "trace/state.h"
#include "view/story.h"

/* Adds the step for an event that is a cause, if it is one.  `before` is the state before it. */
void causes_event(struct story *self, const struct state *before, const struct event *event);
