/* Searching in pieces of text, the string pool and growable lists. */
#include "logs/read/string_pool.h"

#include <stdint.h>
#include <stdlib.h>
#include <string.h>

enum { BLOCK_BYTES = 16384, FIRST_NAMES = 64, FIRST_ROWS = 16 };

struct pool_block {
    struct pool_block *older;
    size_t used, capacity;
    char bytes[];
};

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

char *pool_copy(struct pool *self, struct piece text) {
    struct pool_block *block = self->block;
    if (block == NULL || block->capacity - block->used <= text.length) {
        const size_t capacity = text.length < BLOCK_BYTES ? BLOCK_BYTES : text.length + 1;
        block = malloc(sizeof *block + capacity);
        if (block == NULL) return NULL;
        *block = (struct pool_block){ .older = self->block, .capacity = capacity };
        self->block = block;
    }
    char *copy = block->bytes + block->used;
    if (text.length > 0) memcpy(copy, text.at, text.length);
    copy[text.length] = '\0';
    block->used += text.length + 1;
    return copy;
}

/* The slot that holds the name, or the free one for it.  The hash is FNV-1a. */
static const char **slot_of(const char **names, size_t capacity, struct piece text) {
    uint32_t hash = 2166136261u;
    for (size_t i = 0; i < text.length; i++) hash = (hash ^ (unsigned char)text.at[i]) * 16777619u;
    size_t i = hash & (capacity - 1);
    while (names[i] != NULL && !piece_is(text, names[i])) i = (i + 1) & (capacity - 1);
    return &names[i];
}

const char *pool_name(struct pool *self, struct piece text) {
    static const char none[] = "";
    if (text.length == 0) return none;
    if (2 * self->name_count >= self->name_capacity) {
        const size_t capacity = self->name_capacity > 0 ? 2 * self->name_capacity : FIRST_NAMES;
        const char **names = calloc(capacity, sizeof *names);
        if (names == NULL) return NULL;
        for (size_t i = 0; i < self->name_capacity; i++) {
            const char *name = self->names[i];
            if (name != NULL) *slot_of(names, capacity, piece_of(name)) = name;
        }
        free(self->names);
        self->names = names;
        self->name_capacity = capacity;
    }
    const char **slot = slot_of(self->names, self->name_capacity, text);
    if (*slot == NULL) {
        *slot = pool_copy(self, text);
        self->name_count++;
    }
    return *slot;
}

void pool_free(struct pool *self) {
    while (self->block != NULL) {
        struct pool_block *older = self->block->older;
        free(self->block);
        self->block = older;
    }
    free(self->names);
    *self = (struct pool){ 0 };
}

bool list_reserve(void *pointer, size_t *capacity, size_t row_bytes) {
    const size_t wider = *capacity < FIRST_ROWS ? FIRST_ROWS : 2 * *capacity;
    void *rows;
    memcpy(&rows, pointer, sizeof rows);
    rows = realloc(rows, wider * row_bytes);
    if (rows == NULL) return false;
    memcpy(pointer, &rows, sizeof rows);
    *capacity = wider;
    return true;
}

bool list_clone(void *pointer, size_t *count, size_t *capacity, size_t row_bytes) {
    void *theirs, *ours = *count > 0 ? malloc(*count * row_bytes) : NULL;
    const bool good = ours != NULL || *count == 0;
    memcpy(&theirs, pointer, sizeof theirs);
    if (ours != NULL) memcpy(ours, theirs, *count * row_bytes);
    else *count = 0;
    memcpy(pointer, &ours, sizeof ours);
    *capacity = *count;
    return good;
}
