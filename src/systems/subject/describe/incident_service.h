/* Builds the incident summary of a service from the work that its instances print.  These steps
 * replace all steps of the generic incident code, except causes and violations. */
#pragma once

#include <stdint.h>

#include "core/describe/incident.h"
#include "core/trace/event.h"
#include "core/trace/state.h"

/* Implements on_incident_event of struct subject_describe. */
bool service_incident_handle_event(struct incident *self, const struct state *before,
                                   const struct event *event);
/* Adds the steps for outages, overlaps and fencing tokens detected by now_us, and closes the
 * incident once the service is steady.  If roles are polled instead of derived from work, adds only
 * overlaps and tokens, and returns false so that the generic code adds the rest. */
bool service_incident_handle_time(struct incident *self, const struct state *state, int64_t now_us);
