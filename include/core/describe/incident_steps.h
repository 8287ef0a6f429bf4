/* The list of a story's steps, for the modules that make them.
 *
 * `state` is the state before the current event.  A pointer to a step is valid until another step
 * is added or removed.  A `kind` is an enum story_kind, or one of the subject's own.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/base/node.h"
#include "core/describe/incident.h"
#include "core/trace/state.h"

/* ---- finding ---- */

/* Returns the place of the first step of this kind from place `from` on, or -1. */
int steps_first(const struct story *self, int kind, int from);
/* Returns the last step of this kind about this node, or NULL.  With `recent` it looks back only as
 * far as the last cause. */
struct story_step *steps_find(struct story *self, int kind, uint8_t node, bool recent);
/* Returns the step of this kind since the last cause or new leader that says something of `named`,
 * or NULL.  It must be about the node `about`, unless that is NODE_NONE. */
struct story_step *steps_find_naming(struct story *self, int kind, uint8_t named, uint8_t about);
/* Returns the newest step if it is of this kind and the incident is not over, else NULL. */
struct story_step *steps_newest(struct story *self, int kind);
/* The same, but only if that step began so shortly before t_us that one sentence may tell both. */
struct story_step *steps_joinable(struct story *self, const struct state *state, int kind,
                                  int64_t t_us);
/* Returns when the last cause happened, or TIME_PAST.  With `harmful` it skips repairs. */
int64_t steps_last_cause_us(const struct story *self, bool harmful);

/* These search steps[0, count), and return a negative number if there is no fault. */

/* Returns the index of the last cause that is not a repair. */
int steps_last_fault(const struct story_step *steps, int count);
/* Returns the index of the fault behind the latest failover, finished or not: the one that hit the
 * leader, or else the last one before the election.  Without a failover it is the last fault. */
int steps_main_fault(const struct story_step *steps, int count);

/* ---- changing ---- */

/* Makes a step that happens once, at t_us, and rests on the current event.  `node` may be
 * NODE_NONE. */
struct story_step steps_make(const struct state *state, int kind, int64_t t_us, uint8_t node);
/* Puts a step into the last incident, even if that is over, after all steps that are not later. */
struct story_step *steps_insert(struct story *self, struct story_step step);
/* Adds a step and returns it.  It begins a new incident if the last one is over. */
struct story_step *steps_add(struct story *self, const struct state *state, int kind, int64_t t_us,
                             uint8_t node);
/* Counts that the step has happened again at t_us.  Its claim and its time stay. */
void steps_repeat(struct story_step *step, const struct state *state, int64_t t_us);
/* Repeats the node's step of this kind since the last cause or new leader, or else adds one. */
struct story_step *steps_add_or_repeat(struct story *self, const struct state *state, int kind,
                                       int64_t t_us, uint8_t node);
/* Adds nodes to the newest step, by the current event.  Its sentence is true of them all only from
 * t_us on, so that becomes its time. */
void steps_join(struct story_step *step, const struct state *state, struct node_set nodes,
                int64_t t_us);

/* Lets a step rest also on the events of an earlier one, whose place it takes. */
void steps_take_over(struct story_step *step, const struct story_step *earlier);
/* Adds a STORY_DENY or STORY_DENY_PRE_VOTE of one voter.  It joins others that refuse at once and
 * for the same reason, and is only counted if it has refused this candidate before. */
void steps_add_refusal(struct story *self, const struct state *state,
                       const struct story_step *step);
void steps_remove(struct story *self, const struct story_step *step);
/* Adds an event to those that the step rests on.  Of too many, the first ones and the last stay. */
void steps_rest_on(struct story_step *step, uint64_t event);
/* Sets the step's `text`, and cuts it off if it is too long. */
void steps_quote(struct story_step *step, const char *text);

/* Marks in kept[] the `count` steps that matter most, with the step `picked` (-1: none) first. */
void steps_choose(const struct story *self, int count, int picked,
                  bool kept[static STORY_STEPS_MAX]);
