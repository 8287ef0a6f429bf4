/* Growable arrays. */
#include "logs/read/list.h"

#include <stdlib.h>
#include <string.h>

#include "runtime/threads/memory.h"

enum { FIRST_BYTES = 1024 };

void list_reserve(void *pointer, size_t *capacity, size_t item_bytes, size_t min_count) {
    size_t new_capacity = *capacity == 0 ? FIRST_BYTES / item_bytes + 1 : 2 * *capacity;
    while (new_capacity < min_count)
        new_capacity *= 2;

    void *old_data;
    memcpy(&old_data, pointer, sizeof old_data);
    void *data = xrealloc(old_data, new_capacity * item_bytes);
    memcpy(pointer, &data, sizeof data);
    *capacity = new_capacity;
}

void list_sort_items(void *items, size_t count, size_t item_bytes,
                     int (*comparator)(const void *, const void *)) {
    const char *item = items;
    for (size_t i = 1; i < count; i++, item += item_bytes) {
        if (comparator(item, item + item_bytes) > 0) {
            qsort(items, count, item_bytes, comparator);
            return;
        }
    }
}
