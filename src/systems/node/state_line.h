/* A line of a member's state command: "ROLE [TERM [LEADER]] [voters=A,B,C]".  All calls need the
 * cluster's lock. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/base/node.h"
#include "core/trace/event.h"
#include "runtime/program/host.h"

struct state_line {
    char role[64];          /* as it was printed */
    bool is_leader;         /* the role is one of the words for a leader */
    uint32_t term;          /* or TERM_NONE */
    bool has_leader;        /* there is a third word */
    uint8_t leader;         /* the node that this word names, or NODE_NONE */
    struct node_set voters; /* empty if it names none */

    /* Only in "exited status=N REASON". */
    bool has_exit_status;
    uint8_t exit_status;
    char exit_reason[EVENT_TEXT_BYTES];
};

/* Returns the role as a trace has it. */
static inline const char *state_line_role(const struct state_line *self) {
    return self->is_leader ? "leader" : self->role;
}

/* Reads a line, and reports a voter that is no node.  Returns false if it tells nothing: it is
 * blank, or a member that is starting does not know its state yet. */
bool state_line_parse(struct host *host, uint8_t id, const char *whole_line,
                      struct state_line *out);

/* Emits events for what is new in a line.  `reports_leaders` says that some line of any member has
 * had a LEADER.  Returns true if the member has begun or ceased to lead or to start. */
bool state_line_report(struct host *host, uint8_t id, const struct state_line *line,
                       bool reports_leaders);

/* Emits a SYSTEM_EVENT_SERVER_EXIT.  `error` is a line of the log without the known secrets, or "".
 */
void state_line_emit_exit(struct host *host, uint8_t id, uint8_t status, const char *error);
