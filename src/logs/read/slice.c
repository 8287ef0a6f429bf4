/* Searching in slices of text. */
#include "logs/read/slice.h"

#include <string.h>

/* Tests one vector's worth of positions, filtering by the first and last byte of `part`. */
static inline const char *find_in_vector(const char *at, struct slice part) {
    const size_t last = part.length - 1;
    const byte_vector hits =
        (byte_vector)((vector_at(at) == part.data[0]) & (vector_at(at + last) == part.data[last]));

    for (unsigned left = vector_to_mask(hits); left != 0; left &= left - 1) {
        const char *start = at + __builtin_ctz(left);
        if (memcmp(start, part.data, part.length) == 0)
            return start;
    }

    return NULL;
}

const char *slice_find(struct slice slice, struct slice part) {
    /* This is faster than memmem() on lines this short. */
    if (slice.length < part.length)
        return NULL;

    const size_t positions = slice.length - part.length + 1;
    if (positions < sizeof(byte_vector)) {
        for (const char *at = slice.data; at < slice.data + positions; at++) {
            if (*at == *part.data && memcmp(at, part.data, part.length) == 0)
                return at;
        }
        return NULL;
    }

    /* The last vector overlaps the one before it, so that nothing is read beyond the slice. */
    const char *last = slice.data + positions - sizeof(byte_vector);
    for (const char *at = slice.data; at < last; at += sizeof(byte_vector)) {
        const char *found = find_in_vector(at, part);
        if (found != NULL)
            return found;
    }

    return find_in_vector(last, part);
}

bool slice_in_list(struct slice slice, const char *words) {
    while (*words != '\0') {
        const char *end = strchr(words, ' ');
        if (slice.length > 0 && *slice.data == *words &&
            slice_equal(slice, slice_between(words, end)))
            return true;

        words = end + 1;
    }

    return false;
}
