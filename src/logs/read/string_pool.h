/* A pool of strings that are freed together. */
#pragma once

#include <stddef.h>

#include "logs/read/slice.h"

/* A zeroed pool is empty. */
struct pool {
    struct pool_block *block;
    const char **names; /* hash table of the interned strings */
    size_t name_count, name_capacity;
    size_t name_bytes; /* memory used by the interned strings and their table */
};

/* Returns a NUL-terminated copy of `text`, valid until pool_free(). */
char *pool_copy(struct pool *self, struct slice text);

/* Returns an interned copy of `text` (equal texts give the same pointer). */
const char *pool_intern(struct pool *self, struct slice text);

/* Frees all strings and leaves the pool empty. */
void pool_free(struct pool *self);
