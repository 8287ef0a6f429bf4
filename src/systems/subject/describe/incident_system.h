/* The steps of a story that tell of a real system's own faults, and of what its clients see. */
#pragma once

#include <stdbool.h>

#include "core/describe/incident.h"
#include "core/trace/event.h"
#include "core/trace/state.h"

/* Adds the step for a fault, an action or the like, which a service can have, too. */
void system_incident_cause(struct incident *self, const struct state *before,
                           const struct event *event);
/* See struct subject_describe. */
bool system_incident_event(struct incident *self, const struct state *before,
                           const struct event *event);
