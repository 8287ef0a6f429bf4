/* Retells a command by the roles of its nodes: `kill A` becomes `kill leader`.
 *
 * Only the simulator elects the same leaders in every run.  Elsewhere a script with names would
 * strike other roles when it is played again, and so be another experiment.  Saved scenarios and
 * the commands in reports are both written through this module. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/scenario/anchor.h"
#include "core/trace/command.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/state.h"

/* What the nodes of one command were when it was given.  All zero: they keep their names. */
struct roles {
    uint16_t
        selectors[NODES_MAX]; /* bits of enum selector, for each list of nodes in turn; 0: names */
    uint8_t implicit_group;   /* a partition's group that can go unnamed, counted from 1; 0: none */
    bool is_approximate;      /* some name is left, and may have another role in another run */
    struct node_set leader;   /* the node that led, if one did */
};

/* Follows a run.  It begins all zero. */
struct role_tracker {
    struct node_set leader, followers; /* after the last event */
    struct anchor anchor;              /* as it will be when the script is played */
};

/* Takes the next event, with the state that includes it.  Returns the roles if it is a command. */
struct roles role_tracker_on_event(struct role_tracker *self, const struct event *event,
                                   const struct state *after);

/* Adds the statement that gives the command again in a run with this header. */
void roles_print(const struct roles *self, const struct command *command,
                 const struct trace_header *header, struct text *out);

struct roles_warning {
    char line[80];
};
/* Returns a line of comment, with its newline, to stand above that statement, or "". */
struct roles_warning roles_warning(const struct roles *self, const struct trace_header *header);
