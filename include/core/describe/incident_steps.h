/* The list of a story's steps, for the modules that make them.
 *
 * `state` is the state before the current event.  A pointer to a step is valid until another step
 * is added or removed.  A `kind` is an enum incident_step_kind, or one of the subject's own.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/base/node.h"
#include "core/describe/incident.h"
#include "core/trace/state.h"

/* ---- finding ---- */

/* Returns the place of the first step of this kind from place `from` on, or -1. */
int incident_first_step(const struct incident *self, int kind, int from);
/* Returns the last step of this kind about this node, or NULL.  With `since_last_cause` it looks
 * back only as far as the last cause. */
struct incident_step *incident_find_step(struct incident *self, int kind, uint8_t node,
                                         bool since_last_cause);
/* Returns the step of this kind since the last cause or new leader that says something of
 * `involved`, or NULL.  It must be about the node `main_node`, unless that is NODE_NONE. */
struct incident_step *incident_find_involving(struct incident *self, int kind, uint8_t involved,
                                              uint8_t main_node);
/* Returns the newest step if it is of this kind and the incident is not over, else NULL. */
struct incident_step *incident_newest_step(struct incident *self, int kind);
/* The same, but only if that step began so shortly before t_us that one sentence may tell both. */
struct incident_step *incident_mergeable_step(struct incident *self, const struct state *state,
                                              int kind, int64_t t_us);
/* Returns when the last cause happened, or TIME_PAST.  With `skips_repairs` it skips repairs. */
int64_t incident_last_cause_us(const struct incident *self, bool skips_repairs);

/* These search steps[0, count), and return a negative number if there is no fault. */

/* Returns the index of the last cause that is not a repair. */
int incident_last_fault(const struct incident_step *steps, int count);
/* Returns the index of the fault behind the latest failover, finished or not: the one that hit the
 * leader, or else the last one before the election.  Without a failover it is the last fault. */
int incident_main_fault(const struct incident_step *steps, int count);

/* ---- changing ---- */

/* Makes a step that happens once, at t_us, and rests on the current event.  `node` may be
 * NODE_NONE. */
struct incident_step incident_step_make(const struct state *state, int kind, int64_t t_us,
                                        uint8_t node);
/* Puts a step into the last incident, even if that is over, after all steps that are not later. */
struct incident_step *incident_insert_step(struct incident *self, struct incident_step step);
/* Adds a step and returns it.  It begins a new incident if the last one is over. */
struct incident_step *incident_add_step(struct incident *self, const struct state *state, int kind,
                                        int64_t t_us, uint8_t node);
/* Counts that the step has happened again at t_us.  Its claim and its time stay. */
void incident_step_repeat(struct incident_step *step, const struct state *state, int64_t t_us);
/* Repeats the node's step of this kind since the last cause or new leader, or else adds one. */
struct incident_step *incident_add_or_repeat(struct incident *self, const struct state *state,
                                             int kind, int64_t t_us, uint8_t node);
/* Adds nodes to the newest step, by the current event.  Its sentence is true of them all only from
 * t_us on, so that becomes its time. */
void incident_step_merge(struct incident_step *step, const struct state *state,
                         struct node_set nodes, int64_t t_us);

/* Lets a step rest also on the events of an earlier one, whose place it takes. */
void incident_step_merge_evidence(struct incident_step *step, const struct incident_step *earlier);
/* Adds a INCIDENT_DENY or INCIDENT_DENY_PRE_VOTE of one voter.  It joins others that refuse at once
 * and for the same reason, and is only counted if it has refused this candidate before. */
void incident_add_denial(struct incident *self, const struct state *state,
                         const struct incident_step *step);
void incident_remove_step(struct incident *self, const struct incident_step *step);
/* Adds an event to those that the step rests on.  Of too many, the first ones and the last stay. */
void incident_step_add_evidence(struct incident_step *step, uint64_t event);
/* Sets the step's `text`, and cuts it off if it is too long. */
void incident_step_set_text(struct incident_step *step, const char *text);

/* Marks in kept[] the `count` steps that matter most, with the step `selected` (-1: none) first. */
void incident_select_steps(const struct incident *self, int count, int selected,
                           bool is_retained[static INCIDENT_STEPS_MAX]);
