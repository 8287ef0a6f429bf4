/* Reads a node program's responses, with timeouts. */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "core/base/error.h"
#include "runtime/program/launcher.h"
#include "runtime/program/process.h"
#include "runtime/threads/buffer.h"
#include "runtime/threads/sys.h"

/* A response is the lines that a program writes for one input line, up to and including its
 * `state`. */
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
    RESPONSE_CPU_STARVED,  /* virtual time only: the machine was too busy to run the program */
    RESPONSE_NO_INIT_OK,   /* real time only */
    RESPONSE_STDIN_UNREAD, /* no response was due, but the program does not read its stdin */
    RESPONSE_EXITED,
    RESPONSE_TOO_LONG,
    RESPONSE_NO_MEMORY,
};

/* Timeouts for a response.  That for `init` is longer, to allow for a slow startup. */
#define RESPONSE_TIMEOUT_NS (2 * NS_PER_S)
#define RESPONSE_INIT_TIMEOUT_NS (10 * NS_PER_S)

/* Returns true if the launcher's owner has cancelled the wait, as after Ctrl-C. */
bool response_is_cancelled(const struct process *process);

/* Notifies the launcher's owner, once, that a program has not responded to `init` within
 * RESPONSE_TIMEOUT_NS. */
void response_notify_slow_init(struct launcher *launcher);

/* response_read() replaces *self with the program's next response.  Time spent waiting for a CPU
 * does not count against timeout_ns.  If the timeout has not expired after
 * RESPONSE_REAL_TIME_FACTOR times as much real time, the result is RESPONSE_CPU_STARVED. */
enum { RESPONSE_REAL_TIME_FACTOR = 15 };
enum response_status response_read(struct response *self, struct process *process,
                                   int64_t timeout_ns);

/* Sets *info to the message for RESPONSE_CPU_STARVED of node `name`, and returns ERR_BUSY. */
enum err response_starved_error(const char *name, struct err_info *info);

/* Appends a line, given without its newline.  Returns RESPONSE_COMPLETE on success, or
 * RESPONSE_TOO_LONG or RESPONSE_NO_MEMORY. */
enum response_status response_add_line(struct response *self, const char *line, size_t length);

/* Iterates over the lines, starting with *at == 0.  Returns false at the end. */
bool response_next_line(const struct response *self, size_t *at, const char **line, size_t *length);

/* Returns the offset of the first line that differs, or the end offset if the responses are
 * equal. */
size_t response_first_difference(const struct response *self, const struct response *other);

/* Frees the lines and leaves *self empty. */
void response_free(struct response *self);

struct silence {
    int64_t from_ns;                   /* real time at which the silence began; 0: not silent */
    int64_t first_cpu_ns, last_cpu_ns; /* CPU time at the first and the latest check */
};

/* Returns true if a real-time program has been silent for too long.  The limit is timeout_ns if the
 * program is idle.  A running program gets several times as long, since the machine may be busy,
 * until it has used half of timeout_ns in CPU time.  Call about once a second. */
bool silence_is_too_long(struct silence *self, const struct process *process, int64_t timeout_ns);
