/* Reads a node program's responses, with timeouts. */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "core/base/error.h"
#include "runtime/program/launcher.h"
#include "runtime/program/process.h"
#include "runtime/threads/buffer.h"
#include "runtime/threads/sys.h"

/* A response consists of the lines that a program writes for one input line, up to and including
 * its `state` line. */
enum { PROGRAM_LINES_MAX = 4096, RESPONSE_BYTES_MAX = 4 << 20 };
struct response {
    struct buffer lines; /* newline-terminated */
    int line_count;
};

enum response_status {
    RESPONSE_COMPLETE,
    RESPONSE_LINE_DROPPED, /* complete, except for an overlong line */
    RESPONSE_EXTRA_OUTPUT, /* output after the `state`; detected by the caller */
    RESPONSE_TIMED_OUT,
    RESPONSE_CPU_STARVED,  /* the machine was too busy to run the program */
    RESPONSE_NO_INIT_OK,   /* real time only */
    RESPONSE_STDIN_UNREAD, /* no response was due, but the program does not read its stdin */
    RESPONSE_EXITED,
    RESPONSE_TOO_LONG,
};

/* Timeouts for a response.  The timeout for `init` is longer, to allow for a slow startup. */
#define RESPONSE_TIMEOUT_NS (2 * NS_PER_S)
#define RESPONSE_INIT_TIMEOUT_NS (10 * NS_PER_S)

/* Returns true if launcher.is_cancelled() asks to stop waiting, as after Ctrl-C. */
bool response_is_cancelled(const struct process *process);

/* Calls launcher->on_slow_init, at most once, to report that a program has not responded to `init`
 * within RESPONSE_TIMEOUT_NS. */
void response_notify_slow_init(struct launcher *launcher);

/* response_read() replaces *self with the program's next response.  Time spent waiting for a CPU
 * does not count against `timeout_ns`.  If RESPONSE_REAL_TIME_FACTOR * timeout_ns of real time pass
 * before the timeout expires, the result is RESPONSE_CPU_STARVED. */
enum { RESPONSE_REAL_TIME_FACTOR = 15 };
enum response_status response_read(struct response *self, struct process *process,
                                   int64_t timeout_ns);

/* Sets *info to the message for RESPONSE_CPU_STARVED of node `name`, and returns ERR_BUSY. */
enum err response_starved_error(const char *name, struct err_info *info);

/* Appends a line, given without its newline.  Returns RESPONSE_COMPLETE on success, or
 * RESPONSE_TOO_LONG. */
enum response_status response_add_line(struct response *self, const char *line, size_t length);

/* Iterates over the lines, starting with *at == 0.  Returns false at the end. */
bool response_next_line(const struct response *self, size_t *at, const char **line, size_t *length);

/* Returns the offset of the first line that differs, or the end offset if the responses are
 * equal. */
size_t response_first_difference(const struct response *self, const struct response *other);

/* Frees the lines and leaves *self empty. */
void response_free(struct response *self);
