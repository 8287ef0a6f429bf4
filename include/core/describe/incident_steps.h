/* Finds, adds and merges the steps of an incident.
 *
 * `state` is the state before the current event.  A pointer to a step is valid until another step
 * is added or removed.  A `kind` is an enum incident_step_kind, or a subject-defined kind.
 */
#pragma once

#include <stdint.h>

#include "core/base/node.h"
#include "core/describe/incident.h"
#include "core/trace/state.h"

/* ---- queries ---- */

/* Returns the index of the first step of this kind at or after `from`, or -1. */
int incident_first_step_index(const struct incident *self, int kind, int from);
/* Returns the last step of this kind whose main node is `node`, or NULL. */
struct incident_step *incident_find_step(struct incident *self, int kind, uint8_t node,
                                         bool since_last_cause);
/* Returns the step of this kind that includes node `involved` and has step->node == `main_node`, or
 * NULL.  Searches only since the last cause or new leader.  NODE_NONE matches any node. */
struct incident_step *incident_find_involving(struct incident *self, int kind, uint8_t involved,
                                              uint8_t main_node);
/* Returns the newest step if it is of this kind and the incident is not over, else NULL. */
struct incident_step *incident_newest_step(struct incident *self, int kind);
/* Like incident_newest_step(), but only if the step began recently enough for an event at `t_us` to
 * be merged into it. */
struct incident_step *incident_mergeable_step(struct incident *self, const struct state *state,
                                              int kind, int64_t t_us);
/* Returns the time of the last cause, or TIME_DISTANT_PAST. */
int64_t incident_last_cause_us(const struct incident *self, bool skips_repairs);

/* Returns the index in steps[0..count) of the last cause that is not a repair; negative if none. */
int incident_last_fault(const struct incident_step *steps, int count);
/* Returns the index in steps[0..count) of the fault that caused the latest failover, which may
 * still be ongoing.  That is the fault that affected the leader, or else the last fault before the
 * election.  If there was no failover, returns incident_last_fault(). */
int incident_main_fault(const struct incident_step *steps, int count);

/* ---- updates ---- */

/* Returns a new step at `t_us`, with the current event as evidence.  `node` may be NODE_NONE. */
struct incident_step incident_step_make(const struct state *state, int kind, int64_t t_us,
                                        uint8_t node);
/* Inserts `step` in chronological order.  Never begins a new incident, even if self->is_over. */
struct incident_step *incident_insert_step(struct incident *self, struct incident_step step);
/* Adds and returns a step.  Begins a new incident if self->is_over. */
struct incident_step *incident_add_step(struct incident *self, const struct state *state, int kind,
                                        int64_t t_us, uint8_t node);
/* Counts a repetition of the step at `t_us`, without changing step->t_us. */
void incident_step_repeat(struct incident_step *step, const struct state *state, int64_t t_us);
/* If `node` has a step of this kind since the last cause or new leader, counts a repetition of that
 * step.  Otherwise adds a step. */
struct incident_step *incident_add_or_repeat(struct incident *self, const struct state *state,
                                             int kind, int64_t t_us, uint8_t node);
/* Adds `nodes` and the current event to `step`, which must be the newest.  Sets step->t_us to
 * `t_us`, since only then is the step true of all its nodes. */
void incident_step_merge(struct incident_step *step, const struct state *state,
                         struct node_set nodes, int64_t t_us);

/* Adds the evidence of `earlier` to `step`, for when `step` replaces `earlier`. */
void incident_step_merge_evidence(struct incident_step *step, const struct incident_step *earlier);
/* Adds an INCIDENT_DENY or INCIDENT_DENY_PRE_VOTE of one voter.  Simultaneous denials for the same
 * reason are merged, and a repeated denial of the same candidate is only counted. */
void incident_add_denial(struct incident *self, const struct state *state,
                         const struct incident_step *step);
void incident_remove_step(struct incident *self, const struct incident_step *step);
/* Adds an event number to the step's evidence.  If the list is full, replaces its last entry. */
void incident_step_add_evidence(struct incident_step *step, uint64_t event);
/* Sets the step's text, truncating it if necessary. */
void incident_step_set_text(struct incident_step *step, const char *text);

/* Marks the `count` most important steps in is_retained[], starting with `selected` (-1 for
 * none). */
void incident_select_steps(const struct incident *self, int count, int selected,
                           bool is_retained[static INCIDENT_STEPS_MAX]);
