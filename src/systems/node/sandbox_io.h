/* I/O helpers for ringleader's own processes inside a sandbox: the init process (member.h), the
 * supervisor (supervisor.h) and the clock tracer.  Their stdout goes to the main ringleader
 * process, and their stderr is the node's log. */
#pragma once

#include <stdint.h>
#include <sys/types.h>

#include "core/base/text.h"
#include "runtime/program/process.h"
#include "systems/subject/trace/impact.h"

/* The size of a line to or from a sandbox.  Its last field may be free text, which is shortened. */
enum { SANDBOX_LINE_BYTES = 1024 };

/* Like process_read_line(), but warns ringleader once that overlong lines are dropped. */
enum process_read_result sandbox_io_next_line(struct process *io, const char **line,
                                              size_t *length);
/* Replaces *out with the next line from a pipe.  Returns false if no complete line is available. */
bool sandbox_io_read_line(struct process *io, struct text *out);

/* Writes `prefix` and `rest` as one line, shortened if necessary.  Uses one write(), so that
 * lines of different processes do not interleave. */
void sandbox_io_write_line(int fd, const char *prefix, const char *rest);

/* Sends a line to ringleader, like sandbox_io_write_line(). */
void sandbox_io_report(const char *prefix, const char *rest);

/* Reports the effect of a fault to ringleader, unless `count` is 0. */
void sandbox_io_report_impact(enum impact impact, uint64_t count);

/* Writes `context` and `reason` to the log as one line, and exits. */
[[noreturn]] void sandbox_io_fail(const char *context, const char *reason);

/* Execs a shell that runs `command` with `verb` (may be NULL) as "$1".  The descriptors become its
 * stdin, stdout and stderr.  An `input` of -1 means /dev/null. */
[[noreturn]] void sandbox_io_exec_shell(const char *command, const char *verb, int input,
                                        int output, int errors);

/* Waits for a child to exit, and returns its status as a shell reports it. */
int sandbox_io_wait(pid_t pid);
