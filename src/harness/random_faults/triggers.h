/* Detects, from the events of a run, the protocol steps that can trigger a fault.
 *
 * A step is a node's response to one input.  It is classified by the node's role, the kind of input
 * and the number of messages sent, so programs need not use particular message names.
 */
#pragma once

#include <stdint.h>

#include "harness/random_faults/schedule.h"
#include "core/base/node.h"
#include "core/trace/event.h"
#include "core/trace/state.h"

/* Initialize to zero. */
struct triggers {
    bool has_stored; /* some node has persisted data */
    struct node_set leaders;
    struct node_set resigning; /* leaders that were asked to resign */
    struct node_step {
        /* The step's input.  If both are false, it is a command or the node's start. */
        bool is_from_timer, is_from_message;
        bool stores, renews, changes_term, is_elected, steps_down;
        uint32_t send_count;
        uint32_t term;     /* last reported */
        unsigned triggers; /* a bit per enum fault_trigger that its completed steps matched */
    } node[NODES_MAX];
};

/* Handles the next event, after it has been applied to `state`.  Returns true if the event is part
 * of a step. */
bool triggers_on_event(struct triggers *self, const struct state *state, const struct event *event);

/* Ends each node's current step, so call it only between steps.  Returns the nodes whose steps
 * have matched `trigger` since the last triggers_consume(). */
struct node_set triggers_end_steps(struct triggers *self, const struct state *state,
                                   enum fault_trigger trigger);

/* Like triggers_end_steps(), but then clears all steps. */
struct node_set triggers_consume(struct triggers *self, const struct state *state,
                                 enum fault_trigger trigger);
