/* Growable arrays of any type. */
#pragma once

#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>

/* A growable array.  A zeroed list is empty.  The owner frees `data`. */
#define LIST(type)                                                                                 \
    struct {                                                                                       \
        type *data;                                                                                \
        size_t count, capacity;                                                                    \
    }

/* Iterates over the list, with `item` pointing to each element.  The list must not grow during the
 * loop. */
/* NOLINTBEGIN(bugprone-macro-parentheses): a type and a name */
#define LIST_EACH(type, row, list)                                                                 \
    for (type *row = (list)->data; row != NULL && row < (list)->data + (list)->count; row++)
/* NOLINTEND(bugprone-macro-parentheses) */

/* NOLINTBEGIN(bugprone-sizeof-expression): a row may be a pointer */
/* Reserves space for `more` elements. */
#define list_grow(list, more)                                                                      \
    ((list)->count + (more) <= (list)->capacity                                                    \
         ? (void)0                                                                                 \
         : list_reserve(&(list)->data, &(list)->capacity, sizeof *(list)->data,                    \
                        (list)->count + (more)))

#define list_add(list, ...)                                                                        \
    (list_grow(list, 1), (void)((list)->data[(list)->count++] = __VA_ARGS__))

/* Sorts the list with qsort(), unless it is already sorted. */
#define list_sort(list, order)                                                                     \
    list_sort_items((list)->data, (list)->count, sizeof *(list)->data, order)
/* NOLINTEND(bugprone-sizeof-expression) */

#define list_free(list)                                                                            \
    (free((list)->data), (list)->data = NULL, (list)->count = (list)->capacity = 0)

/* Implements list_grow(): doubles the capacity until it is at least `min_count`.  `pointer` is the
 * address of the list's `data`, which may point to any type and is therefore accessed with
 * memcpy(). */
void list_reserve(void *pointer, size_t *capacity, size_t item_bytes, size_t min_count);

void list_sort_items(void *items, size_t count, size_t item_bytes,
                     int (*comparator)(const void *, const void *));
