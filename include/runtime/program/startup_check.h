/* Distinguishes a node program that fails to start from a node that fails later.
 *
 * A program has failed to start if it exits while responding to the first `init`, or responds with
 * neither `init_ok` nor `state`.  No fault or message has reached it by then, so the failure says
 * nothing about its election algorithm.  Any later failure, even after a restart, is a test
 * failure.
 */
#pragma once

#include "core/base/error.h"
#include "core/trace/header.h"
#include "runtime/program/response.h"
#include "runtime/program/process.h"

/* Checks the first response of a node's first incarnation.  Returns ERR_NONE or ERR_START_FAILED.
 * On failure, *info holds the program's own error message, and advice in case the program is a
 * network server instead of a node program. */
enum err startup_check_response(const struct trace_header *header, const struct process *process,
                                const struct response *response, enum response_status status,
                                struct err_info *info);
