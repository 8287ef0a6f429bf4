/* Runs a command in the sandbox of a node: `ringleader exec`. */
#pragma once

#include <stdint.h>

#include "core/base/error.h"
#include "core/trace/event.h"

/* Environment variable with the path of the pipe to which member_exec() atomically writes a struct
 * member_exec_notice. */
#define MEMBER_EXEC_PIPE_VARIABLE "RINGLEADER_EXEC_PIPE"
struct member_exec_notice {
    uint8_t node;
    char command_line[EVENT_TEXT_BYTES];
};

/* Runs `command` in the sandbox of `node`, which belongs to another ringleader process, and waits
 * for it.  Notifies that process first, so that it can record the command in its trace.
 * ringleader_pid may be 0 if only one ringleader is running.  *status is the exit status as a shell
 * reports it.
 *
 * The caller must have no threads, and stays in the sandbox afterwards.  Returns ERR_USAGE if there
 * is no such node or there are several, and ERR_UNSUPPORTED if the sandbox cannot be entered.
 */
enum err member_exec(long ringleader_pid, uint8_t node, char *const *command, int *status,
                     struct err_info *info);
