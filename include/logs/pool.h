/* logs/pool.h - memory for what is kept of logs: strings that are freed together, lists that grow;
 * and parts of a line, which are not kept. */
#ifndef LOGS_POOL_H
#define LOGS_POOL_H

#include <stdbool.h>
#include <stddef.h>
#include <string.h>

/* A part of somebody else's text; all 0: none. */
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
/* Where a part that is not empty first stands in it; NULL. */
const char *piece_find(struct piece piece, struct piece part);
/* Is it one of these words, each of which has a blank behind it: "ts time "? */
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
static inline bool is_wordy(char c) {
    return is_letter(c) || is_digit(c) || c == '_';
}
static inline bool is_blank(char c) {
    return c == ' ' || c == '\t';
}
static inline const char *behind_blanks(const char *at) {
    while (is_blank(*at)) at++;
    return at;
}
static inline const char *behind_digits(const char *at) {
    while (is_digit(*at)) at++;
    return at;
}

/* All 0: empty. */
struct pool {
    struct pool_block *block; /* the newest */
    const char **names;       /* a hash table */
    size_t name_count, name_room;
};

/* A copy with a NUL behind it, until pool_free().  NULL: no memory. */
char *pool_copy(struct pool *self, struct piece text);
/* The same, but equal texts (without a NUL in them) are one pointer. */
const char *pool_name(struct pool *self, struct piece text);
void pool_free(struct pool *self);

/* A list that grows; all 0: empty.  Its owner frees `at`. */
#define LIST(type)                                                                                 \
    struct {                                                                                       \
        type *at;                                                                                  \
        size_t count, room;                                                                        \
    }
/* NOLINTBEGIN(bugprone-sizeof-expression): a row may be a pointer */
/* Makes room for one more.  False: no memory, and it is as it was. */
#define list_grow(list)                                                                            \
    ((list)->count < (list)->room || list_widen(&(list)->at, &(list)->room, sizeof *(list)->at))
#define list_add(list, ...)                                                                        \
    (list_grow(list) ? ((list)->at[(list)->count++] = __VA_ARGS__, true) : false)
/* After a list was copied with `=`: gives the copy rows of its own.  False: no memory, and the copy
 * is empty. */
#define list_detach(list) list_own(&(list)->at, &(list)->count, &(list)->room, sizeof *(list)->at)
/* NOLINTEND(bugprone-sizeof-expression) */

bool list_widen(void *pointer, size_t *room, size_t row_bytes);
bool list_own(void *pointer, size_t *count, size_t *room, size_t row_bytes);

#endif
