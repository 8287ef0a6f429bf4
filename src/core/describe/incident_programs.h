/* The steps of a story that only nodes have which report their roles. */
#pragma once

#include "core/describe/incident.h"
#include "core/trace/event.h"
#include "core/trace/state.h"

/* Adds the steps for a report of a role or of voters, and for a message that refuses a vote.
 * `before` is the state before the event. */
void incident_programs_on_event(struct incident *self, const struct state *before,
                                const struct event *event);

/* Gives a step for this event of a program the message that it followed as its reason, if any. */
void incident_programs_set_reason(const struct incident *self, const struct state *before,
                                  const struct event *event, struct incident_step *step);
