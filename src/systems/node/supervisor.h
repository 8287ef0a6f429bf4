/* The process inside a node's sandbox that runs an adapter's subcommands (verbs).  It exists only
 * if the adapter has actions, a failover manager, a server pattern or one-time setup steps.
 *
 * It replaces the start command as the child of the member's init process, and exits when that
 * command would.  Everything it starts is therefore subject to the node's disk faults.  It reads
 * these requests on stdin and replies to ringleader on stdout:
 *
 *     start            runs the start command            started
 *     call ID VERB [B] runs an action, one at a time     ended ID STATUS LAST-LINE
 *     abandon          kills the action                  (no reply)
 *     kill PART        kills a component's processes     killed PART COUNT (-1 without /proc)
 *     pause PART       stops them                        paused PART COUNT (-1 without /proc)
 *     stop PART SIGNAL shuts them down                   stopped PART COUNT once they are gone,
 *                                                        or overdue PART SECONDS after SIGKILL
 *     resume PART      continues them, as SIGTERM does   resumed PART, if they were paused
 *     revive PART MS   runs the verb that starts it      exited PART STATUS, on failure, or absent
 *                                                        PART STATUS if no process has appeared MS
 *                                                        after the verb's end (0: no limit)
 *
 * B is the target of the action, PART is an enum component as a number, and STATUS is as a shell
 * reports it.  The supervisor also sends `running PART` when a component that was down has a
 * process again, and `died PART` when something else has killed a paused component.  In both
 * directions each line starts with SUPERVISOR_PREFIX, which the init process strips from requests.
 */
#pragma once

#include <string.h>

#include "systems/subject/trace/component.h"

#define SUPERVISOR_PREFIX "supervisor "
/* Environment variable with a shell command that runs the adapter with the verb "$1". */
#define SUPERVISOR_VERB_VARIABLE "RINGLEADER_VERB"

struct components;

/* All fields are borrowed. */
struct supervisor_commands {
    const char *start_command; /* shell command that starts the server */
    const char *verb_command;  /* from SUPERVISOR_VERB_VARIABLE */
    struct components *components;
};

/* Returns the component in a request or reply, which is its second word (PART above). */
static inline enum component supervisor_parse_component(const char *line) {
    const char *blank = strchr(line, ' ');
    return blank != NULL && blank[1] == '0' + COMPONENT_SERVER ? COMPONENT_SERVER
                                                               : COMPONENT_MANAGER;
}

/* Runs the supervisor in this process, which must have no threads.  Forwards SIGTERM, and exits
 * with the status of the start command.  Linux only. */
[[noreturn]] void supervisor_main(struct supervisor_commands commands);
