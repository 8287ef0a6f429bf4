/* The steps of a story that only nodes have which report their roles. */
#pragma once

#include "core/describe/incident.h"
#include "core/trace/event.h"
#include "core/trace/state.h"

/* Adds the steps for a report of a role or of voters, and for a message that refuses a vote.
 * `before` is the state before the event. */
void programs_story_event(struct story *self, const struct state *before,
                          const struct event *event);

/* Gives a step for this event of a program the message that it followed as its reason, if any. */
void programs_story_reason(const struct story *self, const struct state *before,
                           const struct event *event, struct story_step *step);
