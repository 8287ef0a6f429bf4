/* Tracks the operator procedures that the faults so far require, for the `repair` statement.
 *
 * An adapter declares its procedures for the rows of the survey, such as "wipe=rejoin".  A fault
 * makes the procedure of the row that it resembles due on the nodes that it affects.  The procedure
 * stays due on a node until its action is called there, by `repair` or by hand.
 */
#pragma once

#include "core/base/node.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/state.h"
#include "systems/subject/trace/system_commands.h"

enum { PROCEDURES_MAX = 24 };

struct procedures {
    int count;
    struct procedure {
        const char *fault; /* the name of a row; static */
        char action[ACTION_NAME_BYTES];
        struct node_set due_nodes;
    } list[PROCEDURES_MAX];
};

/* Reads the declared procedures into a zeroed struct.  A trace declares none. */
void procedures_init(struct procedures *self, const struct trace_header *header);
/* Updates state->due_procedure.  Call before the generic struct state applies the event. */
void procedures_handle_event(struct state *state, const struct event *event);
