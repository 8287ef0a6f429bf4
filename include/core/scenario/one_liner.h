/* Statements on a single line, with `;` between them: the argument of --scenario or of `do`. */
#pragma once

#include <stddef.h>

#include "core/base/reader.h"
#include "core/base/text.h"

/* Returns the size of a buffer that is enough for one_liner_split(). */
static inline size_t one_liner_split_bytes(size_t length) {
    return 2 * length + 1;
}

/* Returns true unless the text has a line break before its end. */
bool one_liner_matches(const char *text, size_t length);
/* Appends the text as the lines of a scenario file.  A text of several lines is left as it is. */
void one_liner_split(const char *text, size_t length, struct text *out);

/* Fails if the free text that `in` has read from the offset `start` on has a `;` that is followed
 * by a statement.  A one-liner would execute that statement, so it must not pass for text. */
bool one_liner_reject_in_text(struct reader *in, size_t start, bool is_note);
/* Appends free text as it is written in a file: with `\;` where a `;` would not be read as one. */
void one_liner_append_text(const char *text, struct text *out);
