/* Parses the output lines of a node's `state` command,
 * "ROLE [TERM [LEADER]] [position=N] [voters=A,B,C]", and turns them into events.  All calls need
 * the cluster's lock. */
#pragma once

#include <stdint.h>

#include "core/base/node.h"
#include "core/trace/event.h"
#include "runtime/program/host.h"

/* Less than SANDBOX_LINE_BYTES, so that a line that was shortened on its way is rejected, too. */
enum { STATE_LINE_BYTES_MAX = 1000 };

struct state_line {
    char role[64];
    bool is_leader;         /* the role is "leader", "master" or "primary" */
    uint32_t term;          /* or TERM_NONE */
    bool has_leader;        /* the line has a LEADER */
    uint8_t leader;         /* the node that LEADER names, or NODE_NONE */
    struct node_set voters; /* empty if not listed */
    bool has_position;
    uint64_t position; /* in the replicated log; see workload/lag_meter.h */

    /* Set only for a line of the form "exited status=N REASON". */
    bool has_exit_status;
    uint8_t exit_status;
    char exit_reason[EVENT_TEXT_BYTES];
};

/* Returns the role as it appears in a trace. */
static inline const char *state_line_role(const struct state_line *self) {
    return self->is_leader ? "leader" : self->role;
}

/* Parses a line from node `id`, and reports an unknown voter or an overlong line as an error.
 * Returns false if the line is blank or overlong, or if the node is starting and reports `unknown`.
 */
bool state_line_parse(struct host *host, uint8_t id, const char *whole_line,
                      struct state_line *out);

/* Emits events for the changes in `line`.  Set `reports_leaders` if any node has printed a LEADER
 * before.  Returns true if the node has entered or left the leader or starting role. */
bool state_line_emit_changes(struct host *host, uint8_t id, const struct state_line *line,
                             bool reports_leaders);

/* Emits a SYSTEM_EVENT_SERVER_EXIT.  `error` is a log line with its secrets redacted, or
 * "". */
void state_line_emit_exit(struct host *host, uint8_t id, uint8_t status, const char *error);
