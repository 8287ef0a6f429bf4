/* Borrowed text that need not be NUL-terminated. */
#pragma once

#include <stddef.h>
#include <string.h>

struct byte_range {
    const char *begin, *end;
};

static inline size_t range_length(struct byte_range text) {
    return (size_t)(text.end - text.begin);
}

static inline bool range_starts_with(struct byte_range text, const char *prefix) {
    return range_length(text) >= strlen(prefix) && memcmp(text.begin, prefix, strlen(prefix)) == 0;
}

/* Returns the length of a quote within the quotes of a shell, if `text` begins with one, or 0. */
static inline size_t range_shell_quote_length(struct byte_range text) {
    if (range_starts_with(text, "'\\''"))
        return strlen("'\\''");
    return range_starts_with(text, "'\"'\"'") ? strlen("'\"'\"'") : 0;
}
