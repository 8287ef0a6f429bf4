/* Adds the incident steps for system-specific faults and for client observations. */
#pragma once

#include <stdbool.h>

#include "core/describe/incident.h"
#include "core/trace/event.h"
#include "core/trace/state.h"

/* Adds the step for a fault, action or other cause.  Also used for services. */
void system_incident_add_cause(struct incident *self, const struct state *before,
                               const struct event *event);
/* Adds the steps for an event; see struct subject_describe. */
bool system_incident_handle_event(struct incident *self, const struct state *before,
                                  const struct event *event);
