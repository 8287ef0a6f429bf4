/* The steps of a story that only a service has.  They take the place of all others but the causes
 * and the violations. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/describe/incident.h"
#include "core/trace/event.h"
#include "core/trace/state.h"

/* See struct subject_describe. */
bool service_incident_event(struct incident *self, const struct state *before,
                            const struct event *event);
/* Adds what the work has shown by now_us, and ends the incident if all is well.  Where nodes are
 * asked for their roles, it adds only the overlaps, and leaves the rest to the common story. */
bool service_incident_time(struct incident *self, const struct state *state, int64_t now_us);
