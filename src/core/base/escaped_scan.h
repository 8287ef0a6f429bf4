/* Reads text that may be escaped for JSON, CSV or a shell, at any depth, without decoding it.
 * `rest` is what is still to be read.  Nothing is read beyond the end of its line. */
#pragma once

#include <stddef.h>

#include "core/base/byte_range.h"

/* One character, at any depth of escaping.  Its value is NUL at the end of a line. */
struct escaped_char {
    char value;
    size_t backslashes; /* before it */
    const char *end;
};

struct escaped_char scan_peek(struct byte_range rest);
bool scan_is_end_or(struct byte_range rest, const char *characters);
bool scan_consume(struct byte_range *rest, const char *characters);
bool scan_consume_all(struct byte_range *rest, const char *characters);
/* Skips blanks and the colours of a terminal.  Returns true if there was a blank. */
bool scan_consume_blanks(struct byte_range *rest);
/* Returns true if an enclosing quoted string ends here. */
bool scan_ends_string(struct byte_range rest);
/* Returns the text up to a blank, one of `stops`, or the end of the enclosing string. */
struct byte_range scan_first_word(struct byte_range rest, const char *stops);
/* Returns what is between the quote that `rest` begins with and its partner, or the line's end. */
struct byte_range scan_first_quoted(struct byte_range rest);
bool scan_starts_with_quote(struct byte_range rest);
/* Returns the quoted string, or the word without a final separator. */
struct byte_range scan_first_value(struct byte_range rest, const char *stops);
