/* Picks from a program's output the line that says why it has failed.
 *
 * That is its last statement: a line that is not indented, is more than punctuation, heads no list,
 * and is no closing remark such as a hint at --help.  If the output ends in a stack trace, it is
 * the last line of that trace which names an error.  Output of any length takes the same memory. */
#pragma once

#include <stdbool.h>
#include <stddef.h>

#include "core/base/text.h"

enum { STDERR_TAIL_LINE_BYTES = 400, STDERR_TAIL_LOCATION_BYTES = 64 };

struct output_line {
    char text[STDERR_TAIL_LINE_BYTES];         /* "": there is none */
    char location[STDERR_TAIL_LOCATION_BYTES]; /* " (raft.py, line 12)", or "" */
};

/* All zero is a program that has printed nothing. */
struct stderr_tail {
    struct output_line last;    /* that is not blank */
    struct output_line message; /* the last */
    struct output_line error;   /* the last that names one, while a trace may still belong to it */
    int messages_since_error;   /* statements after it, other than frames of a trace */
    bool is_last_message;       /* `last` is a statement */
    bool ends_in_stack_trace;   /* something indented has come since the last statement */
    bool is_error_continued;    /* `last` is the error, and ends with a colon */
    char location[STDERR_TAIL_LOCATION_BYTES]; /* for the next line that is not indented */
};

/* Does the line name an error?  "KeyError: 'term'" does, but not a frame: "main.onError(0x1)". */
bool stderr_tail_is_error_line(const char *line);

/* Takes one or more whole lines, of which the last needs no newline.  Hide secrets first. */
void stderr_tail_add(struct stderr_tail *self, const char *lines, size_t length);

/* Adds the line, as it was printed, and its place in the source if a traceback has named that.  If
 * `out` lacks space, the line is shortened rather than the place. */
void stderr_tail_describe(const struct stderr_tail *self, struct text *out);
