/* Adds the causes to an incident: injected faults, repairs and node failures. */
#pragma once

#include <stdint.h>

#include "core/base/node.h"
#include "core/describe/incident.h"
#include "core/trace/event.h"
#include "core/trace/state.h"

/* Adds a step if `event` is a cause.  `before` is the state that precedes the event. */
void incident_causes_handle_event(struct incident *self, const struct state *before,
                                  const struct event *event);

/* Merges `nodes` into `step`, or adds a new step if `step` is NULL.  If `nodes` includes the
 * leader, the step records the leader's term.  Returns the step. */
struct incident_step *incident_causes_add_nodes(struct incident *self, struct incident_step *step,
                                                const struct state *before, int kind, int64_t t_us,
                                                struct node_set nodes);
/* Merges the current command into `step`, or adds a new step if `step` is NULL. */
struct incident_step *incident_causes_add_command(struct incident *self, struct incident_step *step,
                                                  const struct state *before, int kind,
                                                  int64_t t_us);
