/* A thread-safe string cache whose entries live until the process exits. */
#pragma once

/* Returns the text cached under `key`, or NULL. */
const char *text_cache_find(const char *key);
/* Stores a copy of `text` unless `key` already exists, and returns the cached text.  Returns NULL
 * if out of memory. */
const char *text_cache_append(const char *key, const char *text);
