/* Growable arrays. */
#include "logs/read/list.h"

#include <stdlib.h>
#include <string.h>

enum { FIRST_BYTES = 1024 };

bool list_reserve(void *pointer, size_t *capacity, size_t row_bytes) {
    const size_t wider = *capacity == 0 ? FIRST_BYTES / row_bytes + 1 : 2 * *capacity;
    void *rows;
    memcpy(&rows, pointer, sizeof rows);
    rows = realloc(rows, wider * row_bytes);
    if (rows == NULL)
        return false;

    memcpy(pointer, &rows, sizeof rows);
    *capacity = wider;
    return true;
}

bool list_reserve_rows(void *pointer, size_t *capacity, size_t row_bytes, size_t rows) {
    while (*capacity < rows) {
        if (!list_reserve(pointer, capacity, row_bytes))
            return false;
    }

    return true;
}

void list_sort(void *rows, size_t count, size_t row_bytes,
               int (*order)(const void *, const void *)) {
    const char *row = rows;
    for (size_t i = 1; i < count; i++, row += row_bytes) {
        if (order(row, row + row_bytes) > 0) {
            qsort(rows, count, row_bytes, order);
            return;
        }
    }
}
