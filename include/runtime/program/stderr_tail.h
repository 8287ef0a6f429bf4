/* Extracts the line that explains a failure from a program's output, in constant memory.
 *
 * Normally this is the last message line.  Any line is a message line unless it is indented and has
 * no time or log level, consists of punctuation, is the heading of a list, or is a trailer such as
 * a hint about --help. If the output ends in a stack trace, the last line of that trace that names
 * an error is used instead.
 */
#pragma once

#include <stddef.h>

#include "core/base/text.h"

enum { STDERR_TAIL_LINE_BYTES = 400, STDERR_TAIL_LOCATION_BYTES = 64 };

struct output_line {
    char text[STDERR_TAIL_LINE_BYTES];         /* "" if there is none */
    char location[STDERR_TAIL_LOCATION_BYTES]; /* " (raft.py, line 12)", or "" */
};

/* Zero-initialize. */
struct stderr_tail {
    struct output_line last;    /* last non-blank line */
    struct output_line message; /* last message line */
    struct output_line error;   /* last error line; cleared once no stack trace can follow it */
    int messages_since_error;   /* not counting stack frames */
    bool is_last_message;       /* `last` is a message line */
    bool ends_in_stack_trace;   /* an indented line followed the last message line */
    bool is_error_continued;    /* `last` is the error line, and ends with a colon */
    char location[STDERR_TAIL_LOCATION_BYTES]; /* for the next unindented line */
};

/* Returns true for a line that names an error, such as "KeyError: 'term'", but not for a stack
 * frame such as "main.onError(0x1)". */
bool stderr_tail_is_error_line(const char *line);

/* Processes one or more complete lines.  The last line needs no newline.  The caller must redact
 * secrets first. */
void stderr_tail_add(struct stderr_tail *self, const char *lines, size_t length);

/* Appends the extracted line, and its source location if a traceback gave one.  If `out` is too
 * small, the line is truncated, not the location. */
void stderr_tail_describe(const struct stderr_tail *self, struct text *out);
