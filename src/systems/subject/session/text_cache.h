/* A thread-safe string cache whose entries live until the process exits. */
#pragma once

#include <stddef.h>

/* Returns the text cached under `key`, or NULL. */
const char *text_cache_find(const char *key);
/* Stores a copy of text[0, bytes), which ends with a NUL, unless `key` already exists.  Returns the
 * cached text. */
const char *text_cache_append(const char *key, const char *text, size_t bytes);
