/* String slices (borrowed text) and ASCII character classes. */
#pragma once

#include <stddef.h>
#include <stdint.h>
#include <string.h>

#ifdef __SSE2__
#include <emmintrin.h>
#endif

/* Borrowed text that need not be NUL-terminated.  A zeroed slice means none. */
struct slice {
    const char *data;
    size_t length;
};

static inline struct slice slice_between(const char *from, const char *to) {
    return (struct slice){ from, (size_t)(to - from) };
}

static inline struct slice slice_of(const char *string) {
    return (struct slice){ string, strlen(string) };
}

static inline bool slice_equal(struct slice a, struct slice b) {
    return a.length == b.length && (a.length == 0 || memcmp(a.data, b.data, a.length) == 0);
}

static inline bool slice_equals_string(struct slice slice, const char *string) {
    return slice_equal(slice, slice_of(string));
}

/* Returns the first occurrence of the non-empty `part`, or NULL. */
const char *slice_find(struct slice slice, struct slice part);

/* Returns true if `slice` is one of `words`, each of which is followed by a blank: "ts time ". */
bool slice_in_list(struct slice slice, const char *words);

typedef char byte_vector __attribute__((vector_size(16)));

/* Loads a vector, which need not be aligned. */
static inline byte_vector vector_at(const char *at) {
    byte_vector bytes;
    memcpy(&bytes, at, sizeof bytes);
    return bytes;
}

/* Converts a comparison result to a mask with one bit per byte, lowest bit first. */
static inline unsigned vector_to_mask(byte_vector results) {
#ifdef __SSE2__
    return (unsigned)_mm_movemask_epi8((__m128i)results);
#else
    uint64_t halves[2];
    memcpy(halves, &results, sizeof halves);
    if ((halves[0] | halves[1]) == 0)
        return 0;

    unsigned bits = 0;
    for (unsigned i = 0; i < sizeof results; i++)
        bits |= (results[i] & 1u) << i;
    return bits;
#endif
}

/* These character classes ignore the locale. */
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

/* The skip functions return the first byte outside their class.  The text must contain such a byte,
 * for example a NUL. */
static inline const char *skip_blanks(const char *at) {
    while (is_blank(*at))
        at++;
    return at;
}

static inline const char *skip_lower(const char *at) {
    while (is_lower(*at))
        at++;
    return at;
}

static inline const char *skip_digits(const char *at) {
    while (is_digit(*at))
        at++;
    return at;
}
