/* The steps of a story that tell what was done to the cluster, and how nodes failed. */
#pragma once

#include <stdint.h>

#include "core/base/node.h"
#include "core/describe/incident.h"
#include "core/trace/event.h"
#include "core/trace/state.h"

/* Adds the step for an event that is a cause, if it is one.  `before` is the state before it. */
void incident_causes_on_event(struct incident *self, const struct state *before,
                              const struct event *event);

/* Joins the nodes to `step`, or adds a step for them if that is NULL.  If one of them was leading,
 * the step notes its term. */
struct incident_step *incident_causes_add_nodes(struct incident *self, struct incident_step *step,
                                                const struct state *before, int kind, int64_t t_us,
                                                struct node_set nodes);
/* Joins the current command to `step`, or adds a step for it if that is NULL. */
struct incident_step *incident_causes_add_command(struct incident *self, struct incident_step *step,
                                                  const struct state *before, int kind,
                                                  int64_t t_us);
