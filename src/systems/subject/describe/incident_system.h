/* Adds steps to the incident summary for the faults specific to real systems, and for the damage
 * that clients observe. */
#pragma once

#include "core/describe/incident.h"
#include "core/trace/event.h"
#include "core/trace/state.h"

/* Adds a step if `event` is a fault, an adapter's action or another cause.  Also used for
 * services. */
void system_incident_add_cause(struct incident *self, const struct state *before,
                               const struct event *event);
/* Adds the steps for an event.  Returns true if the generic incident code must not add a step of
 * its own. */
bool system_incident_handle_event(struct incident *self, const struct state *before,
                                  const struct event *event);
