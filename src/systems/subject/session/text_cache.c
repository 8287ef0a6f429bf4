/* The cache is an append-only list, so returned pointers stay valid. */
#include "systems/subject/session/text_cache.h"

#include <pthread.h>
#include <stdlib.h>
#include <string.h>

#include "core/base/require.h"
#include "core/base/text.h"
#include "runtime/threads/memory.h"

struct cached_text {
    struct cached_text *next;
    const char *text; /* stored after the key */
    char key[];
};

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static struct cached_text *first;

static const char *find_locked(const char *key) {
    const struct cached_text *entry = first;
    while (entry != NULL && !text_equal(entry->key, key))
        entry = entry->next;
    return entry != NULL ? entry->text : NULL;
}

static const char *add_locked(const char *key, const char *text, size_t text_bytes) {
    const size_t key_bytes = strlen(key) + 1;
    struct cached_text *entry = xmalloc(sizeof *entry + key_bytes + text_bytes);

    memcpy(entry->key, key, key_bytes);
    entry->text = memcpy(entry->key + key_bytes, text, text_bytes);
    entry->next = first;
    first = entry;
    return entry->text;
}

const char *text_cache_find(const char *key) {
    ENSURE(pthread_mutex_lock(&lock) == 0);
    const char *cached = find_locked(key);
    ENSURE(pthread_mutex_unlock(&lock) == 0);
    return cached;
}

const char *text_cache_append(const char *key, const char *text, size_t bytes) {
    ENSURE(pthread_mutex_lock(&lock) == 0);
    const char *cached = find_locked(key);
    if (cached == NULL)
        cached = add_locked(key, text, bytes);
    ENSURE(pthread_mutex_unlock(&lock) == 0);
    return cached;
}
