/* A pool of strings that are freed together, and a hash table of those that are interned. */
#include "logs/read/string_pool.h"

#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "logs/read/slice.h"
#include "runtime/threads/memory.h"

enum { BLOCK_BYTES = 16384, FIRST_NAMES = 64 };

struct pool_block {
    struct pool_block *older;
    size_t used, capacity;
    char bytes[];
};

/* The interned empty text of every pool. */
static const char no_name[] = "";

char *pool_copy(struct pool *self, struct slice text) {
    struct pool_block *block = self->block;
    /* Begin a new block unless the text and its NUL fit; the rest of the old one stays unused. */
    if (block == NULL || block->capacity - block->used <= text.length) {
        const size_t capacity = text.length < BLOCK_BYTES ? BLOCK_BYTES : text.length + 1;
        block = xmalloc(sizeof *block + capacity);
        *block = (struct pool_block){ .older = self->block, .capacity = capacity };
        self->block = block;
    }

    char *copy = block->bytes + block->used;
    if (text.length > 0)
        memcpy(copy, text.data, text.length);
    copy[text.length] = '\0';
    block->used += text.length + 1;
    return copy;
}

/* The slot that holds the name, or the free one for it.  The hash is FNV-1a.  `capacity` is a
 * power of two, and pool_intern() keeps slots free, so the probing ends. */
static const char **slot_of(const char **names, size_t capacity, struct slice text) {
    uint32_t hash = 2166136261u;
    for (size_t i = 0; i < text.length; i++)
        hash = (hash ^ (unsigned char)text.data[i]) * 16777619u;
    size_t i = hash & (capacity - 1);
    while (names[i] != NULL && !slice_equals_string(text, names[i]))
        i = (i + 1) & (capacity - 1);

    return &names[i];
}

const char *pool_intern(struct pool *self, struct slice text) {
    if (text.length == 0)
        return no_name;
    if (2 * self->name_count >= self->name_capacity) {
        const size_t capacity = self->name_capacity > 0 ? 2 * self->name_capacity : FIRST_NAMES;
        const char **names = xcalloc(capacity, sizeof *names);
        for (size_t i = 0; i < self->name_capacity; i++) {
            const char *name = self->names[i];
            if (name != NULL)
                *slot_of(names, capacity, slice_of(name)) = name;
        }

        free(self->names);
        self->names = names;
        self->name_bytes += (capacity - self->name_capacity) * sizeof *names;
        self->name_capacity = capacity;
    }

    const char **slot = slot_of(self->names, self->name_capacity, text);
    if (*slot == NULL) {
        *slot = pool_copy(self, text);
        self->name_count++;
        self->name_bytes += text.length + 1;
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
    *self = (struct pool){};
}
