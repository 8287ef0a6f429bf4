/* Finds, pauses and kills the processes of a member's manager or server.
 *
 * Only the supervisor does that, and only to its descendants.  The first process shares the memory,
 * so that it can thaw the node without waking what has been paused.  Only for Linux. */
#pragma once

#include <stdbool.h>
#include <sys/types.h>

#include "systems/subject/trace/component.h"

/* Environment variables with the texts by which the components' command lines are known. */
#define MEMBER_MANAGER_VARIABLE "RINGLEADER_MANAGER"
#define MEMBER_SERVER_VARIABLE "RINGLEADER_SERVER"

struct components;

/* Call this before the supervisor is forked.  The texts are borrowed, and may be "".  Returns NULL
 * with errno if there is no memory; that is never freed. */
struct components *components_open(const char *manager, const char *server);

/* In these four, the process `exempt_pid` and its descendants do not count; it may be 0. */

/* Sends a component SIGSTOP.  Returns the number of its processes, or -1 if /proc is not the
 * sandbox's own. */
int components_pause(struct components *self, enum component component, pid_t exempt_pid);
/* Likewise with SIGKILL.  It waits up to a second for them to let go of their ports and files. */
int components_kill(struct components *self, enum component component, pid_t exempt_pid);
/* Begins a graceful shutdown: those of its processes whose parent is none of them get the signal,
 * and all get SIGCONT.  Returns as components_pause(). */
int components_stop(struct components *self, enum component component, pid_t exempt_pid,
                    int signal_number);
/* Has the component a process? */
bool components_exist(const struct components *self, enum component component, pid_t exempt_pid);

/* Is any of the processes left that components_stop() has found? */
bool components_are_stopping(const struct components *self, enum component component);

/* Is any of the processes left that components_pause() has stopped? */
bool components_are_paused(const struct components *self, enum component component);
/* Sends them SIGCONT, and forgets them. */
void components_resume(struct components *self, enum component component);

/* For the first process: sends SIGCONT to all others in the sandbox, except those. */
void components_thaw(const struct components *self);
