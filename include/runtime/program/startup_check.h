/* Tells a program that never was a node from a node that fails.
 *
 * A program has not started if it ends within its answer to the first `init`, or answers that with
 * neither `init_ok` nor `state`.  No fault and no message has reached it by then, so nothing about
 * its election is known.  All that goes wrong later is a finding, also after a restart. */
#pragma once

#include "core/base/error.h"
#include "core/trace/header.h"
#include "runtime/program/response.h"
#include "runtime/program/process.h"

/* Takes what a program has answered in a node's first life, and how that ended.  Returns
 * ERR_START_FAILED, with the program's own error and the way to test a server, or ERR_NONE. */
enum err startup_check_response(const struct trace_header *header, const struct process *process,
                                const struct response *response, enum response_status status,
                                struct err_info *info);
