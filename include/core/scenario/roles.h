/* Rewrites commands in terms of roles: `kill A` becomes `kill leader`.
 *
 * Only the simulator elects the same leaders in every run.  With other engines, a scenario with
 * node names would target different roles when it is run again.  Saved scenarios and the commands
 * in reports are written through this module.
 */
#pragma once

#include <stdint.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/scenario/anchor.h"
#include "core/trace/command.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/state.h"

/* The roles of a command's nodes at the time it was issued.  If all fields are zero, the node names
 * are kept. */
struct roles {
    uint16_t selectors[NODES_MAX]; /* bits of enum selector, per node list; 0 keeps the names */
    uint8_t implicit_group;        /* 1-based partition group that can be omitted; 0 if none */
    /* No selectors matched, so the names remain and may have other roles in another run. */
    bool is_approximate;
    struct node_set leader; /* the leader at that time, if any */
};

/* Tracks roles during a run.  Zero-initialize before use. */
struct role_tracker {
    struct node_set leader, followers; /* after the last event */
    struct anchor anchor;              /* as it will be when the rewritten scenario runs */
};

/* Handles an event; `after` is the state with the event applied.  For a command event, returns the
 * roles of the command's nodes. */
struct roles role_tracker_handle_event(struct role_tracker *self, const struct event *event,
                                       const struct state *after);

/* Appends a statement that repeats `command` in a run with this header. */
void roles_print(const struct roles *self, const struct command *command,
                 const struct trace_header *header, struct text *out);

struct roles_warning {
    char line[80];
};
/* If self->is_approximate, returns a scenario comment, with newline, which warns that the names may
 * have other roles in another run.  Otherwise returns "". */
struct roles_warning roles_format_warning(const struct roles *self,
                                          const struct trace_header *header);
