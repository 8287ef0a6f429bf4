/* A streaming JSON writer.  It does not buffer or report errors.
 *
 *     struct writer out = { .out = stdout };
 *     writer_begin(&out, NULL, '{');
 *     writer_put(&out, "name", name);       {"name":"demo",
 *     writer_put(&out, "events", count);     "events":79}
 *     writer_end(&out);
 *
 * The key is NULL for a list item and for the top-level value.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

struct writer {
    FILE *out;
    bool needs_comma;
    int depth;
    char closing_brackets[8]; /* one for each open object or list */
};

/* Opens an object ('{') or a list ('['). */
void writer_begin(struct writer *self, const char *key, char bracket);
/* Closes the innermost open object or list. */
void writer_end(struct writer *self);

void writer_new_line(struct writer *self);

/* Writes a number, a bool or a string.  A NULL string is written as null. */
#define writer_put(self, key, value)                                                               \
    _Generic((value),                                                                              \
        char *: writer_string,                                                                     \
        const char *: writer_string,                                                               \
        double: writer_double,                                                                     \
        bool: writer_bool,                                                                         \
        default: writer_number)(self, key, value)

/* The type-specific implementations of writer_put(). */
void writer_string(struct writer *self, const char *key, const char *value);
void writer_number(struct writer *self, const char *key, int64_t value);
void writer_double(struct writer *self, const char *key, double value);
void writer_bool(struct writer *self, const char *key, bool value);
/* Writes `value`, which must be valid JSON, verbatim. */
void writer_literal(struct writer *self, const char *key, const char *value);
/* Writes a number, or null for SUMMARY_UNMEASURED. */
void writer_measured(struct writer *self, const char *key, int64_t value);
