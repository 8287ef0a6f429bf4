/* Finds, pauses and kills the processes of one component of a node.  A component is either the
 * server (such as PostgreSQL) or its failover manager (such as Patroni).
 *
 * Only the node's supervisor (supervisor.h) does this, and only to its descendants.  The sandbox's
 * init process shares the state, so that it can resume a paused node without resuming paused
 * components.  Linux only.
 */
#pragma once

#include <sys/types.h>

#include "systems/subject/trace/component.h"

/* Environment variables with the substrings that identify each component's command line. */
#define MEMBER_MANAGER_VARIABLE "RINGLEADER_MANAGER"
#define MEMBER_SERVER_VARIABLE "RINGLEADER_SERVER"

struct components;

/* Allocates the shared state, which is never freed.  Call before forking the supervisor.  `manager`
 * and `server` are substrings of the components' command lines.  They are borrowed and may be "".
 */
struct components *components_open(const char *manager, const char *server);

/* The next four functions ignore the process exempt_pid (0 for none) and its descendants. */

/* Sends SIGSTOP to a component.  Returns its number of processes, or -1 if the sandbox has no /proc
 * of its own. */
int components_pause(struct components *self, enum component component, pid_t exempt_pid);
/* Like components_pause(), but sends SIGKILL and waits up to a second for the processes to release
 * their ports and files. */
int components_kill(struct components *self, enum component component, pid_t exempt_pid);
/* Starts a graceful shutdown: sends the signal to the component's top-level processes, and SIGCONT
 * to all.  Returns the same as components_pause(). */
int components_stop(struct components *self, enum component component, pid_t exempt_pid,
                    int signal_number);
bool components_have_processes(const struct components *self, enum component component,
                               pid_t exempt_pid);

/* Returns true if any process found by components_stop() still exists. */
bool components_are_stopping(const struct components *self, enum component component);

/* Returns true if any process stopped by components_pause() still exists. */
bool components_are_paused(const struct components *self, enum component component);
/* Sends SIGCONT to the paused processes and forgets them. */
void components_resume(struct components *self, enum component component);

/* Sends SIGCONT to all other processes in the sandbox, except paused components.  Called by the
 * init process. */
void components_thaw(const struct components *self);
