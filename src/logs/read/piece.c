/* Searching in pieces of text. */
#include "logs/read/piece.h"

#include <string.h>

/* Faster than memmem() on lines this short. */
const char *piece_find(struct piece piece, struct piece part) {
    static const bool common[256] = {
        [' '] = true, ['e'] = true, ['t'] = true, ['a'] = true, ['o'] = true,
        ['i'] = true, ['n'] = true, ['s'] = true, ['r'] = true
    };
    if (piece.length < part.length) return NULL;
    const char *end = piece.at + (piece.length - part.length) + 1;
    size_t rare = 0; /* search for the first byte that is not a common one */
    while (rare + 1 < part.length && common[(unsigned char)part.at[rare]]) rare++;
    for (const char *at = piece.at; at < end; at++) {
        at = memchr(at + rare, part.at[rare], (size_t)(end - at));
        if (at == NULL) break;
        at -= rare;
        if (at[part.length - 1] == part.at[part.length - 1] &&
            memcmp(at, part.at, part.length) == 0)
            return at;
    }
    return NULL;
}

bool piece_among(struct piece piece, const char *words) {
    while (*words != '\0') {
        const char *end = words;
        while (*end != ' ') end++;
        if (piece.length > 0 && *piece.at == *words &&
            piece_equal(piece, piece_between(words, end)))
            return true;
        words = end + 1;
    }
    return false;
}
