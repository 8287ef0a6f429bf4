/* Undoes what terminals, web pages, mail and Markdown add to a log line. */
#pragma once

#include "logs/read/slice.h"

/* Returns true if the text has an escape or a byte that is not ASCII, other than the µ that some
 * logs have in every duration. */
bool paste_has_special_bytes(struct slice text);

/* A quick test: returns false if the line begins with neither a margin nor a color. */
static inline bool paste_may_have_margin(struct slice line) {
    return line.length > 0 && !is_word_char(*line.data) && *line.data != '{';
}

/* Returns true if the line begins with a color code whose escape byte was lost or spelled out. */
bool paste_starts_with_color(struct slice line);

/* Removes color codes and invisible characters in place, and turns each kind of space into a blank.
 * Returns the new end.  Invalid bytes stay, and set *is_not_utf8. */
char *paste_clean(char *at, char *end, bool *is_not_utf8);

/* Returns the line without its indentation, byte order mark, `> ` quoting, the sign of a diff,
 * backticks and `**`.  Nothing remains of a Markdown fence. */
struct slice paste_trim_margin(struct slice line);
