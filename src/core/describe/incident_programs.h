/* Adds the incident steps that are specific to nodes that report their roles. */
#pragma once

#include "core/describe/incident.h"
#include "core/trace/event.h"
#include "core/trace/state.h"

/* Adds the steps for a reported role or voter list, and tracks vote requests.  `before` is the
 * state that precedes the event. */
void incident_programs_handle_event(struct incident *self, const struct state *before,
                                    const struct event *event);

/* If the node reported an explanation with `event`, makes that the reason of `step`.  Otherwise
 * uses the message that preceded the event, if any. */
void incident_programs_set_reason(const struct incident *self, const struct state *before,
                                  const struct event *event, struct incident_step *step);
