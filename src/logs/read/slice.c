/* Searching in slices of text. */
#include "logs/read/slice.h"

#include <string.h>

/* Returns the first occurrence of `part`, which must not be empty, or NULL.  Faster than
 * memmem() on lines this short. */
const char *slice_find(struct slice slice, struct slice part) {
    static const bool common[256] = {
        [' '] = true, ['e'] = true, ['t'] = true, ['a'] = true, ['o'] = true,
        ['i'] = true, ['n'] = true, ['s'] = true, ['r'] = true
    };
    if (slice.length < part.length)
        return NULL;

    /* `end` is just behind the last position at which the part could begin. */
    const char *end = slice.data + (slice.length - part.length) + 1;
    size_t rare = 0; /* search for the first byte that is not a common one */
    while (rare + 1 < part.length && common[(unsigned char)part.data[rare]])
        rare++;

    for (const char *at = slice.data; at < end; at++) {
        at = memchr(at + rare, part.data[rare], (size_t)(end - at));
        if (at == NULL)
            break;

        at -= rare;
        if (at[part.length - 1] == part.data[part.length - 1] &&
            memcmp(at, part.data, part.length) == 0)
            return at;
    }

    return NULL;
}

/* Is the slice one of these words?  Each must be followed by a blank, the last too: "ts time ". */
bool slice_among(struct slice slice, const char *words) {
    while (*words != '\0') {
        const char *end = words;
        while (*end != ' ')
            end++;
        if (slice.length > 0 && *slice.data == *words &&
            slice_equal(slice, slice_between(words, end)))
            return true;

        words = end + 1;
    }

    return false;
}
