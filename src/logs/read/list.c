/* Growable arrays. */
#include "logs/read/list.h"

#include <stdlib.h>
#include <string.h>

enum { FIRST_ROWS = 16 };

bool list_reserve(void *pointer, size_t *capacity, size_t row_bytes) {
    const size_t wider = *capacity < FIRST_ROWS ? FIRST_ROWS : 2 * *capacity;
    void *rows;
    memcpy(&rows, pointer, sizeof rows);
    rows = realloc(rows, wider * row_bytes);
    if (rows == NULL)
        return false;

    memcpy(pointer, &rows, sizeof rows);
    *capacity = wider;
    return true;
}

bool list_clone(void *pointer, size_t *count, size_t *capacity, size_t row_bytes) {
    void *theirs, *ours = *count > 0 ? malloc(*count * row_bytes) : NULL;
    const bool good = ours != NULL || *count == 0;
    memcpy(&theirs, pointer, sizeof theirs);
    if (ours != NULL)
        memcpy(ours, theirs, *count * row_bytes);
    else
        *count = 0;

    memcpy(pointer, &ours, sizeof ours);
    *capacity = *count;
    return good;
}

size_t list_count_before(const void *rows, size_t count, size_t row_bytes, size_t offset,
                         int64_t t_us) {
    size_t low = 0, high = count;
    while (low < high) {
        const size_t middle = low + (high - low) / 2;
        int64_t row_us;
        memcpy(&row_us, (const char *)rows + middle * row_bytes + offset, sizeof row_us);
        if (row_us < t_us)
            low = middle + 1;
        else
            high = middle;
    }

    return low;
}
