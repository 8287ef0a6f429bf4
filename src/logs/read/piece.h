/* Pieces of borrowed text, and classes of ASCII characters. */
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
