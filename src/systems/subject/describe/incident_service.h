/* Adds the incident steps specific to services.  They replace all common steps except causes and
 * violations. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/describe/incident.h"
#include "core/trace/event.h"
#include "core/trace/state.h"

/* Adds the steps for an event; see struct subject_describe. */
bool service_incident_handle_event(struct incident *self, const struct state *before,
                                   const struct event *event);
/* Adds the steps that the work shows by now_us, and closes the incident once the service is steady.
 * If roles are polled, adds only overlaps and tokens, and returns false to leave the rest to the
 * common code. */
bool service_incident_handle_time(struct incident *self, const struct state *state, int64_t now_us);
