/* Picks from a program's output the line that says why it has failed.
 *
 * That is its last statement: a line that is not indented, is more than punctuation, heads no list,
 * and is no closing remark such as a hint at --help.  If the output ends in a stack trace, it is
 * the last line of that trace which names an error.  Output of any length takes the same memory. */
#pragma once

#include <stdbool.h>
#include <stddef.h>

#include "core/base/text.h"

enum { LAST_WORDS_LINE_BYTES = 400, LAST_WORDS_PLACE_BYTES = 64 };

struct said_line {
    char text[LAST_WORDS_LINE_BYTES];   /* "": there is none */
    char place[LAST_WORDS_PLACE_BYTES]; /* " (raft.py, line 12)", or "" */
};

/* All zero is a program that has printed nothing. */
struct last_words {
    struct said_line last;      /* that is not blank */
    struct said_line statement; /* the last */
    struct said_line error;     /* the last that names one, while a trace may still belong to it */
    int since_error;            /* statements after it, other than frames of a trace */
    bool follows_statement;     /* `last` is a statement */
    bool ends_in_trace;         /* something indented has come since the last statement */
    bool error_goes_on;         /* `last` is the error, and ends with a colon */
    char place[LAST_WORDS_PLACE_BYTES]; /* for the next line that is not indented */
};

/* Does the line name an error?  "KeyError: 'term'" does, but not a frame: "main.onError(0x1)". */
bool last_words_names_error(const char *line);

/* Takes one or more whole lines, of which the last needs no newline.  Hide secrets first. */
void last_words_take(struct last_words *self, const char *lines, size_t length);

/* Adds the line, as it was printed, and its place in the source if a traceback has named that.  If
 * `out` lacks space, the line is shortened rather than the place. */
void last_words_describe(const struct last_words *self, struct text *out);
