/* A pool of strings that are freed together. */
#pragma once

#include <stddef.h>

#include "logs/read/slice.h"

/* A zeroed pool is empty. */
struct pool {
    struct pool_block *block; /* the newest */
    const char **names;       /* a hash table */
    size_t name_count, name_capacity;
    size_t name_bytes; /* that the interned strings and their table take up */
};

/* A NUL-terminated copy, valid until pool_free().  Returns NULL if memory runs out. */
char *pool_copy(struct pool *self, struct slice text);

/* An interned copy: equal texts give the same pointer.  Returns NULL if memory runs out. */
const char *pool_intern(struct pool *self, struct slice text);

/* Frees all its strings, and leaves it empty. */
void pool_free(struct pool *self);
