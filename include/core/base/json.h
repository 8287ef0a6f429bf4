/* JSON, read in place.
 *
 * Check a text once with json_validate().  The other functions take a pointer to the first byte of
 * a value in a checked text.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "core/base/text.h"

enum { JSON_DEPTH_MAX = 32 };

/* Is text[0..length) exactly one object (RFC 8259, UTF-8)?  If not, *wrong is the offset of the
 * first bad byte, or `length` if the text ends too early. */
bool json_validate(const char *text, size_t length, size_t *error_offset);

/* Likewise for a string, if it does not matter where that is wrong. */
bool json_is_object(const char *string);

enum json_type {
    JSON_NULL,
    JSON_BOOL,
    JSON_INTEGER,
    JSON_FLOAT,
    JSON_STRING,
    JSON_ARRAY,
    JSON_OBJECT
};

/* The type of a value; a number with a point or an exponent is a JSON_FLOAT. */
enum json_type json_type_of(const char *value);
extern const char *const json_type_names[]; /* for messages: "a list" */

struct json_member {
    const char *name; /* a JSON string; NULL in a list */
    const char *value;
};
/* Iterates over an object or a list, to which *at must point at first.  False: no more members. */
bool json_next(const char **cursor, struct json_member *out);

/* The value of an object's first member of this name, or NULL. */
const char *json_find(const char *object, const char *name);
/* False, and *out is untouched: the value is not an integer from min to max. */
bool json_integer(const char *value, int64_t min, int64_t max, int64_t *out);
/* Decodes a string; U+0000 and lone surrogates become U+FFFD. */
void json_decode_string(const char *string, struct text *out);

/* Does the JSON string, once decoded, equal `word`? */
bool json_string_equals(const char *string, const char *expected);
/* Does it equal `word`, ignoring case and underscores (leader_id, leaderId, LeaderID)? */
bool json_name_matches(const char *string, const char *expected);

/* The bytes of a value as it is written. */
size_t json_length(const char *value);

/* Adds a value to *out as it is written. */
void json_copy_raw(const char *value, struct text *out);
