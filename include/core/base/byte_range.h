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
