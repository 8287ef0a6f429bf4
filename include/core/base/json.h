/* An in-place JSON parser.
 *
 * Validate a text once with json_validate().  The other functions take a pointer to the first byte
 * of a value in a validated text.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "core/base/text.h"

enum { JSON_DEPTH_MAX = 32 };

/* Returns true if text[0..length) is exactly one JSON object (RFC 8259, UTF-8).  Otherwise sets
 * *error_offset to the first invalid byte, or to `length` if the text ends too early. */
bool json_validate(const char *text, size_t length, size_t *error_offset);
/* Returns true if json_validate() failed at `error_offset` because of JSON_DEPTH_MAX. */
bool json_is_too_deep(const char *text, size_t length, size_t error_offset);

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

/* Returns the type of a value.  A number with a decimal point or an exponent is a JSON_FLOAT. */
enum json_type json_type_of(const char *value);
extern const char *const json_type_names[]; /* for messages: "a list" */

struct json_member {
    const char *name; /* a JSON string; NULL in an array */
    const char *value;
};
/* Gets the next member of an object or array; returns false at the end.  Before the first call,
 * *cursor must point to the object or array. */
bool json_next(const char **cursor, struct json_member *out);

/* Returns the value of the object's first member with this name, or NULL. */
const char *json_find(const char *object, const char *name);
/* Like json_find(), but returns "null" if the member is missing or `object` is of another type. */
const char *json_member_or_null(const char *object, const char *name);
/* Parses an integer from min to max.  On failure returns false and leaves *out unchanged. */
bool json_parse_integer(const char *value, int64_t min, int64_t max, int64_t *out);
/* Decodes a string; U+0000 and lone surrogates become U+FFFD. */
void json_decode_string(const char *string, struct text *out);

/* Returns true if the decoded JSON string equals `expected`. */
bool json_string_equals(const char *string, const char *expected);
/* Compares a JSON string with `expected`, ignoring case and underscores (leader_id, LeaderID). */
bool json_name_matches(const char *string, const char *expected);

size_t json_length(const char *value);

void json_copy_raw(const char *value, struct text *out);
