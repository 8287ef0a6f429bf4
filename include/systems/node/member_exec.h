/* Runs the user's command in the foreground, inside a running cluster: `ringleader exec` and
 * `ringleader with`.  The command is always a child of the calling process, never of the cluster's.
 */
#pragma once

#include <stdint.h>

#include "core/base/error.h"
#include "core/trace/event.h"

/* Environment variable with the descriptor, in the cluster's process, of the pipe to which
 * member_exec() atomically writes a struct member_exec_notice. */
#define MEMBER_EXEC_PIPE_VARIABLE "RINGLEADER_EXEC_PIPE"
struct member_exec_notice {
    uint8_t node;
    char command_line[EVENT_TEXT_BYTES];
};

/* Environment variable with the names, separated by spaces, of the variables that a command on the
 * application's host gets. */
#define MEMBER_EXPORTS_VARIABLE "RINGLEADER_EXPORTS"

struct exec_result {
    int status;        /* as a shell reports it */
    bool has_executed; /* false if the status is ours, such as 127 for a missing program */
    bool was_ended;    /* by the end of its node or cluster, which *info then describes */
};

/* Runs `command` and waits for it.  `cluster_id` is as for control_socket_call().  `target` is one
 * of:
 *
 *   a node's letter   The command runs in the node's sandbox, and is recorded in the trace.
 *   "leader"          Likewise, for the node that leads now.
 *   "app"             The command uses the network of the application's host, but keeps the files
 *                     and privileges of this process.
 *
 * Signals that a process sends to this one are forwarded to the command.  If a signal ends the
 * command, the terminal's settings are restored.
 *
 * The caller must have no threads.  It stays in the namespaces afterwards, with signals blocked, so
 * it should call _exit() soon.  Returns ERR_USAGE if there is no such target, ERR_UNSUPPORTED if it
 * cannot be entered, or an error of control_socket_call().
 */
enum err member_exec(long cluster_id, const char *target, char *const *command,
                     struct exec_result *out, struct err_info *info);
