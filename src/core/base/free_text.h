/* The free text at the end of a statement, as in `note TEXT` or `say TEXT`.
 *
 * In it, only a `#` that stands alone begins a comment, and `\;` is a semicolon.  A note may also
 * be quoted as a whole; `\"` and `\\` then stand for a quote and a backslash.
 */
#pragma once

#include <stddef.h>

#include "core/base/reader.h"
#include "core/base/text.h"

/* Reads the text up to the comment.  It is an error if it does not fit. */
bool free_text_read(struct reader *in, char *out, size_t bytes);
/* Reads the text of a note.  If it does not fit, it ends with "...". */
bool free_text_read_note(struct reader *in, char *out, size_t bytes);

/* Appends a space and the note, in a form that free_text_read_note() reads as the same note. */
void free_text_append_note(const char *note, struct text *out);

/* Returns the length of text[0, length) up to the first `;` that could end the statement.  That
 * excludes `\;`.  In a note, it also excludes a `;` within its quotes, or within square brackets
 * that open in its first word, where test runners put the parameters of a test. */
size_t free_text_length(const char *text, size_t length, bool is_note);
/* Returns true if the note in text[0, length) is quoted as a whole. */
bool free_text_is_quoted(const char *text, size_t length);
/* Appends unquoted text, with a semicolon for each `\;`. */
void free_text_append_unescaped(const char *text, size_t length, struct text *out);
