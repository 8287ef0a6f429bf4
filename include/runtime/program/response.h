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
enum { PROGRAM_LINES_MAX = 4096, ANSWER_BYTES_MAX = 4 << 20 };
struct answer {
    struct buffer lines; /* each with its newline */
    int count;
};

enum answer_end {
    ANSWER_WHOLE,
    ANSWER_LACKS,   /* whole, but for a line that was too long */
    ANSWER_EXTRA,   /* there is more after its `state`; for the caller to find out */
    ANSWER_SILENT,  /* timed out */
    ANSWER_STARVED, /* in virtual time: the machine is too busy to give the program its time */
    ANSWER_UNREADY, /* in real time: no init_ok came */
    ANSWER_DEAF,    /* none was due, but the program does not even read */
    ANSWER_ENDED,   /* the program has ended */
    ANSWER_TOO_LONG,
    ANSWER_NO_MEMORY,
};

/* Timeouts for an answer, and for that to `init`, when a program may be slow to start. */
#define ANSWER_STEP_NS (2 * NS_PER_S)
#define ANSWER_INIT_NS (10 * NS_PER_S)

/* Does the launcher's owner want us to stop waiting, as after Ctrl-C? */
bool answer_is_unwanted(const struct process *process);

/* Tells the launcher's owner, once, that a program has written nothing for ANSWER_STEP_NS since
 * its `init`. */
void answer_note_slow_init(struct launcher *launcher);

/* Replaces *self by the program's next answer, and returns how that ended.  The time in which the
 * program waits for a core does not count against timeout_ns.  If that is still not used up after
 * ANSWER_STRETCH times as much real time, the result is ANSWER_STARVED. */
enum { ANSWER_STRETCH = 15 };
enum answer_end answer_read(struct answer *self, struct process *process, int64_t timeout_ns);

/* Describes ANSWER_STARVED of the node with this name, and returns ERR_BUSY. */
enum err answer_starved(const char *name, struct err_info *info);

/* Appends a line, which has no newline.  Returns ANSWER_WHOLE, ANSWER_TOO_LONG or
 * ANSWER_NO_MEMORY. */
enum answer_end answer_add(struct answer *self, const char *line, size_t length);

/* Iterates over the lines, from *at == 0.  Returns false if there are no more. */
bool answer_next(const struct answer *self, size_t *at, const char **line, size_t *length);

/* The offset of the first line in which two answers differ; their end if they are equal. */
size_t answer_difference(const struct answer *self, const struct answer *other);

/* Frees the lines, and leaves an empty answer. */
void answer_free(struct answer *self);

struct silence {
    int64_t from_ns;           /* real time; 0: it is not silent */
    int64_t first_ns, last_ns; /* its CPU time at the first and at the last check */
};

/* For runs in real time: returns whether a program has been silent for too long.  One that uses no
 * CPU for timeout_ns is stuck.  One that runs gets several times as long, for the machine may be
 * busy, unless it has used half of timeout_ns in CPU time.  Call it about once a second. */
bool silence_is_too_long(struct silence *self, const struct process *process, int64_t timeout_ns);
