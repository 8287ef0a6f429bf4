/* The steps of a story that only a service has.  They take the place of all others but the causes
 * and the violations. */
#pragma once

#include <stdint.h>

#include "trace/event.h"
#include "trace/state.h"
#include "view/story.h"

/* Adds the steps for an event, with the state before it. */
void service_story_event(struct story *self, const struct state *before, const struct event *event);
/* Adds what the work has shown by now_us, and ends the incident if all is well. */
void service_story_time(struct story *self, const struct state *state, int64_t now_us);
