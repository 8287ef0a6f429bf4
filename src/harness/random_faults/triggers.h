/* Tells from the events of a run when a node has taken a step at which a fault can be aimed.
 *
 * A step is a node's answer to one input.  It is known by the node's role, by what has woken it and
 * by how many messages it sends, so no program has to use certain names. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "harness/random_faults/schedule.h"
#include "core/base/node.h"
#include "core/trace/event.h"
#include "core/trace/state.h"

/* It begins all zero. */
struct triggers {
    bool has_stored;           /* some node, ever */
    struct node_set leading;   /* have the role of leader */
    struct node_set resigning; /* of those, the ones that were asked to give it up */
    struct node_step {
        bool by_timer, by_message; /* what it answers; neither: a command, or its start */
        bool stores, renews, changes_term, is_elected, steps_down;
        uint32_t sends;
        uint32_t term;     /* the last one that it reported */
        unsigned triggers; /* of its steps before this one: a bit for each enum fault_trigger */
    } node[NODES_MAX];
};

/* Takes the next event, with the state that includes it.  Returns whether it is part of a step. */
bool triggers_on_event(struct triggers *self, const struct state *state, const struct event *event);

/* Returns the nodes that have taken such a step since the last triggers_consume().  No step may be
 * unfinished. */
struct node_set triggers_matching_nodes(struct triggers *self, const struct state *state,
                                        enum fault_trigger trigger);

/* Does the same, and then forgets all steps. */
struct node_set triggers_consume(struct triggers *self, const struct state *state,
                                 enum fault_trigger trigger);
