/* Growable arrays. */
#include "logs/read/list.h"

#include <stdlib.h>
#include <string.h>

enum { FIRST_BYTES = 1024 };

bool list_reserve(void *pointer, size_t *capacity, size_t row_bytes, size_t rows) {
    size_t wider = *capacity == 0 ? FIRST_BYTES / row_bytes + 1 : 2 * *capacity;
    while (wider < rows)
        wider *= 2;

    void *data;
    memcpy(&data, pointer, sizeof data);
    data = realloc(data, wider * row_bytes);
    if (data == NULL)
        return false;

    memcpy(pointer, &data, sizeof data);
    *capacity = wider;
    return true;
}

void list_sort_rows(void *rows, size_t count, size_t row_bytes,
                    int (*order)(const void *, const void *)) {
    const char *row = rows;
    for (size_t i = 1; i < count; i++, row += row_bytes) {
        if (order(row, row + row_bytes) > 0) {
            qsort(rows, count, row_bytes, order);
            return;
        }
    }
}
