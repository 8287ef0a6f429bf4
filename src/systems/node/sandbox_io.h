/* What the processes of ringleader inside a member's sandbox have in common: the first process, the
 * supervisor and the tracer.  Their stdout leads to ringleader, and their stderr is the node's log.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/base/text.h"
#include "runtime/program/process.h"
#include "systems/subject/trace/impact.h"

/* Replaces *out by the next line from a pipe.  Returns false if there is no whole line now. */
bool sandbox_io_read_line(struct process *io, struct text *out);

/* Writes `prefix` and at most 500 bytes of `rest` as one line.  That takes a single write(), which
 * keeps it apart from the lines of the other processes. */
void sandbox_io_write_line(int fd, const char *prefix, const char *rest);

/* Sends ringleader such a line. */
void sandbox_io_report(const char *prefix, const char *rest);

/* Tells ringleader what a fault has done, unless the count is 0. */
void sandbox_io_report_impact(enum impact impact, uint64_t count);

/* Writes such a line to the log, and exits. */
_Noreturn void sandbox_io_fail(const char *context, const char *reason);

/* Replaces this process by a shell that runs the command with `verb`, which may be NULL, as its
 * "$1".  The descriptors become its stdin, stdout and stderr; an `input` of -1 is empty. */
_Noreturn void sandbox_io_exec_shell(const char *command, const char *verb, int input, int output,
                                     int errors);
