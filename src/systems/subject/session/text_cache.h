/* Texts that are kept under a key until the process ends.  Any thread may call these. */
#pragma once

/* Returns the text of this key, or NULL. */
const char *text_cache_find(const char *key);
/* Keeps a copy of `text` unless the key has one, and returns what is kept.  NULL: no memory. */
const char *text_cache_add(const char *key, const char *text);
