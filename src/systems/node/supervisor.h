/* The process inside a member that runs the verbs of a file with actions, a manager, `settings`,
 * or steps that run once.  Other files have none.
 *
 * It takes the place of the start command as the child of the member's first process, and ends when
 * that command would.  So all that it starts shares the faults of the node's disk.  It reads these
 * requests on stdin, and answers ringleader on stdout:
 *   start            runs the start command              started
 *   call ID VERB [B] runs an action, one at a time       ended ID STATUS LAST-LINE
 *   settings         runs that verb                      settings line LINE, for each, and then
 *                                                        settings done, or settings failed WHY
 *   abandon          kills the action, without an answer
 *   kill PART        kills a component's processes       killed PART COUNT, or -1 without a /proc
 *   pause PART       stops them                          paused PART COUNT, likewise
 *   stop PART SIGNAL shuts them down                     stopped PART COUNT, once they are gone;
 *                                                        or overdue PART SECONDS, after SIGKILL
 *   resume PART      continues them, as SIGTERM does     resumed PART, if they were paused
 *   revive PART      runs the verb that starts it        exited PART STATUS, if that goes wrong
 * B is the target of the action.
 * PART is the number of an enum component.  Unasked, it says `back PART` when one that was down has
 * a process again, and `gone PART` when somebody else has killed one that was paused.
 * In both directions each line begins with SUPERVISOR_PREFIX, which the first process removes from
 * a request when it passes it on.  A status is as a shell reports it. */
#pragma once

#include <string.h>

#include "systems/subject/trace/component.h"

#define SUPERVISOR_PREFIX "supervisor "
/* An environment variable: a shell command that runs the file with the verb "$1". */
#define SUPERVISOR_VERB_VARIABLE "RINGLEADER_VERB"

struct components;

/* All is borrowed. */
struct supervisor_commands {
    const char *start;             /* the shell command of the service */
    const char *verb;              /* from SUPERVISOR_VERB_VARIABLE */
    struct components *components; /* components.h */
};

/* Returns the PART of a request or an answer, which is its second word. */
static inline enum component supervisor_component(const char *line) {
    const char *blank = strchr(line, ' ');
    return blank != NULL && blank[1] == '0' + COMPONENT_SERVER ? COMPONENT_SERVER
                                                               : COMPONENT_MANAGER;
}

/* Makes this process, which must have no threads, the supervisor.  It passes SIGTERM on, and exits
 * with the service's status.  Only for Linux. */
_Noreturn void supervisor_main(struct supervisor_commands commands);
