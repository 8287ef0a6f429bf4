/* Waiting for a program's answer in virtual time. */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "core/base/error.h"
#include "runtime/program/launcher.h"
#include "runtime/program/process.h"
#include "runtime/threads/buffer.h"
#include "runtime/threads/sys.h"

/* The lines that a program writes in answer to one, up to its `state`. */
enum { PROGRAM_LINES_MAX = 4096, RESPONSE_BYTES_MAX = 4 << 20 };
struct response {
    struct buffer lines; /* each with its newline */
    int count;
};

enum response_status {
    RESPONSE_COMPLETE,
    RESPONSE_LINE_DROPPED, /* whole, but for a line that was too long */
    RESPONSE_EXTRA_OUTPUT, /* there is more after its `state`; for the caller to find out */
    RESPONSE_TIMED_OUT,    /* timed out */
    RESPONSE_CPU_STARVED,  /* in virtual time: the machine is too busy to give the program its time
                            */
    RESPONSE_NO_INIT_OK,   /* in real time: no init_ok came */
    RESPONSE_STDIN_UNREAD, /* none was due, but the program does not even read */
    RESPONSE_EXITED,       /* the program has ended */
    RESPONSE_TOO_LONG,
    RESPONSE_NO_MEMORY,
};

/* Timeouts for an answer, and for that to `init`, when a program may be slow to start. */
#define RESPONSE_TIMEOUT_NS (2 * NS_PER_S)
#define RESPONSE_INIT_TIMEOUT_NS (10 * NS_PER_S)

/* Does the launcher's owner want us to stop waiting, as after Ctrl-C? */
bool response_is_cancelled(const struct process *process);

/* Tells the launcher's owner, once, that a program has written nothing for RESPONSE_TIMEOUT_NS
 * since its `init`. */
void response_notify_slow_init(struct launcher *launcher);

/* Replaces *self by the program's next answer, and returns how that ended.  The time in which the
 * program waits for a core does not count against timeout_ns.  If that is still not used up after
 * RESPONSE_REAL_TIME_FACTOR times as much real time, the result is RESPONSE_CPU_STARVED. */
enum { RESPONSE_REAL_TIME_FACTOR = 15 };
enum response_status response_read(struct response *self, struct process *process,
                                   int64_t timeout_ns);

/* Describes RESPONSE_CPU_STARVED of the node with this name, and returns ERR_BUSY. */
enum err response_starved_error(const char *name, struct err_info *info);

/* Appends a line, which has no newline.  Returns RESPONSE_COMPLETE, RESPONSE_TOO_LONG or
 * RESPONSE_NO_MEMORY. */
enum response_status response_add_line(struct response *self, const char *line, size_t length);

/* Iterates over the lines, from *at == 0.  Returns false if there are no more. */
bool response_next_line(const struct response *self, size_t *at, const char **line, size_t *length);

/* The offset of the first line in which two answers differ; their end if they are equal. */
size_t response_first_difference(const struct response *self, const struct response *other);

/* Frees the lines, and leaves an empty answer. */
void response_free(struct response *self);

struct silence {
    int64_t from_ns;                   /* real time; 0: it is not silent */
    int64_t first_cpu_ns, last_cpu_ns; /* its CPU time at the first and at the last check */
};

/* For runs in real time: returns whether a program has been silent for too long.  One that uses no
 * CPU for timeout_ns is stuck.  One that runs gets several times as long, for the machine may be
 * busy, unless it has used half of timeout_ns in CPU time.  Call it about once a second. */
bool silence_is_too_long(struct silence *self, const struct process *process, int64_t timeout_ns);
