/* logs/read/string_pool.h - pieces of borrowed text, a pool of strings freed together, and growable
 * lists. */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <string.h>

/* Part of a borrowed text, without a NUL; all 0: none. */
struct piece {
    const char *at;
    size_t length;
};

static inline struct piece piece_between(const char *from, const char *to) {
    return (struct piece){ from, (size_t)(to - from) };
}
static inline struct piece piece_of(const char *string) {
    return (struct piece){ string, strlen(string) };
}
static inline bool piece_equal(struct piece a, struct piece b) {
    return a.length == b.length && (a.length == 0 || memcmp(a.at, b.at, a.length) == 0);
}
static inline bool piece_is(struct piece piece, const char *string) {
    return piece_equal(piece, piece_of(string));
}
/* The first occurrence of a non-empty part, or NULL. */
const char *piece_find(struct piece piece, struct piece part);
/* Is it one of these words?  Each is followed by a blank: "ts time ". */
bool piece_among(struct piece piece, const char *words);

/* ASCII, whatever the locale. */
static inline bool is_digit(char c) {
    return c >= '0' && c <= '9';
}
static inline bool is_lower(char c) {
    return c >= 'a' && c <= 'z';
}
static inline bool is_upper(char c) {
    return c >= 'A' && c <= 'Z';
}
static inline bool is_letter(char c) {
    return is_lower((char)(c | 0x20));
}
static inline bool is_word_char(char c) {
    return is_letter(c) || is_digit(c) || c == '_';
}
static inline bool is_blank(char c) {
    return c == ' ' || c == '\t';
}
static inline const char *skip_blanks(const char *at) {
    while (is_blank(*at)) at++;
    return at;
}
static inline const char *skip_digits(const char *at) {
    while (is_digit(*at)) at++;
    return at;
}

/* A zeroed pool is empty. */
struct pool {
    struct pool_block *block; /* the newest */
    const char **names;       /* a hash table */
    size_t name_count, name_capacity;
};

/* A NUL-terminated copy, valid until pool_free().  NULL: no memory. */
char *pool_copy(struct pool *self, struct piece text);
/* The same, but interned: equal texts give the same pointer. */
const char *pool_name(struct pool *self, struct piece text);
void pool_free(struct pool *self);

/* Operations on a LIST of logs.h. */
/* NOLINTBEGIN(bugprone-sizeof-expression): a row may be a pointer */
/* Makes room for one more.  False: no memory; the list is unchanged. */
#define list_grow(list)                                                                            \
    ((list)->count < (list)->capacity ||                                                           \
     list_reserve(&(list)->at, &(list)->capacity, sizeof *(list)->at))
#define list_add(list, ...)                                                                        \
    (list_grow(list) ? ((list)->at[(list)->count++] = __VA_ARGS__, true) : false)
/* Turns a shallow copy of a list into a deep one.  False: no memory; the copy is empty. */
#define list_detach(list)                                                                          \
    list_clone(&(list)->at, &(list)->count, &(list)->capacity, sizeof *(list)->at)
/* NOLINTEND(bugprone-sizeof-expression) */

bool list_reserve(void *pointer, size_t *capacity, size_t row_bytes);
bool list_clone(void *pointer, size_t *count, size_t *capacity, size_t row_bytes);
