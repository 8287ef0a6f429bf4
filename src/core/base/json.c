/* An in-place JSON (RFC 8259) parser that does not allocate.
 *
 * Each check_x() consumes an x and returns true if it is well-formed.  The accessors in the second
 * half assume validated text and do no bounds checks.  A pointer to a string points to its opening
 * quote.
 */
#include "core/base/json.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#include "core/base/text.h"

static bool is_blank(char c) {
    return c == ' ' || c == '\t' || c == '\r' || c == '\n';
}

/* ---- validation: on failure, `pos` is at the invalid byte or at the end ---- */

struct scan {
    const char *pos, *end;
};

static void skip_blanks(struct scan *scan) {
    while (scan->pos < scan->end && is_blank(*scan->pos))
        scan->pos++;
}

static bool consume(struct scan *scan, char c) {
    if (scan->pos == scan->end || *scan->pos != c)
        return false;
    scan->pos++;
    return true;
}

static bool check_literal(struct scan *scan, const char *word) {
    while (*word != '\0' && consume(scan, *word))
        word++;
    return *word == '\0';
}

/* Consumes one or more digits. */
static bool check_digits(struct scan *scan) {
    const char *first = scan->pos;
    while (scan->pos < scan->end && isdigit((unsigned char)*scan->pos))
        scan->pos++;
    return scan->pos > first;
}

/* Validates an escape sequence, starting at its backslash. */
static bool check_escape(struct scan *scan) {
    scan->pos++;
    for (const char *letter = "\"\\/bfnrt"; *letter != '\0'; letter++) {
        if (consume(scan, *letter))
            return true;
    }

    if (!consume(scan, 'u'))
        return false;

    for (int i = 0; i < 4; i++, scan->pos++) {
        if (scan->pos == scan->end || !isxdigit((unsigned char)*scan->pos))
            return false;
    }

    return true;
}

/* Checks a string with its quotes: valid escapes, valid UTF-8, and no control characters. */
static bool check_string(struct scan *scan) {
    if (!consume(scan, '"'))
        return false;

    while (scan->pos < scan->end && *scan->pos != '"') {
        if (*scan->pos == '\\') {
            if (!check_escape(scan))
                return false;
            continue;
        }

        const bool ascii = (unsigned char)*scan->pos < 0x80;
        const size_t bytes =
            ascii ? 1 : text_char_length(scan->pos, (size_t)(scan->end - scan->pos));
        if (bytes == 0 || (unsigned char)*scan->pos < 0x20) {
            /* If the text ends inside a character, report it as truncated. */
            const char *rest = scan->pos;
            while (rest < scan->end && (unsigned char)*rest >= 0x80)
                rest++;
            if (rest == scan->end)
                scan->pos = rest;
            return false;
        }

        scan->pos += bytes;
    }

    return consume(scan, '"');
}

static bool check_value(struct scan *scan, int depth);

/* Validates an object or array, starting at its opening bracket. */
static bool check_members(struct scan *scan, char closing, int depth) {
    scan->pos++;
    skip_blanks(scan);
    if (consume(scan, closing))
        return true;

    do {
        skip_blanks(scan);
        if (closing == '}') {
            if (!check_string(scan))
                return false;
            skip_blanks(scan);
            if (!consume(scan, ':'))
                return false;
        }

        if (!check_value(scan, depth - 1))
            return false;

        skip_blanks(scan);
    } while (consume(scan, ','));
    return consume(scan, closing);
}

/* `depth` is the remaining nesting allowance, which bounds the recursion. */
static bool check_value(struct scan *scan, int depth) {
    skip_blanks(scan);
    if (scan->pos == scan->end)
        return false;

    switch (*scan->pos) {
    case '{':
        return depth > 0 && check_members(scan, '}', depth);
    case '[':
        return depth > 0 && check_members(scan, ']', depth);
    case '"':
        return check_string(scan);
    case 't':
        return check_literal(scan, "true");
    case 'f':
        return check_literal(scan, "false");
    case 'n':
        return check_literal(scan, "null");
    default:
        break;
    }

    /* A number: a sign, an integer part without leading zeroes, a fraction, an exponent. */
    (void)consume(scan, '-');
    if (!consume(scan, '0') && !check_digits(scan))
        return false;
    if (consume(scan, '.') && !check_digits(scan))
        return false;
    if (!consume(scan, 'e') && !consume(scan, 'E'))
        return true;
    if (!consume(scan, '+'))
        (void)consume(scan, '-');

    return check_digits(scan);
}

bool json_validate(const char *text, size_t length, size_t *error_offset) {
    struct scan scan = { text, text + length };
    skip_blanks(&scan);
    const bool is_object = scan.pos < scan.end && *scan.pos == '{';
    const bool is_valid = is_object && check_value(&scan, JSON_DEPTH_MAX);
    if (is_valid)
        skip_blanks(&scan);

    *error_offset = (size_t)(scan.pos - text);
    return is_valid && scan.pos == scan.end;
}

bool json_is_too_deep(const char *text, size_t length, size_t error_offset) {
    struct scan scan = { text, text + length };
    skip_blanks(&scan);
    if (scan.pos == scan.end || *scan.pos != '{')
        return false;

    (void)check_value(&scan, JSON_DEPTH_MAX + 1);
    return scan.pos > text + error_offset;
}

bool json_is_object(const char *string) {
    size_t error_offset;
    return json_validate(string, strlen(string), &error_offset);
}

/* ---- access to validated text ---- */

static const char *after_blanks(const char *at) {
    while (is_blank(*at))
        at++;
    return at;
}

/* Returns the length of a number's sign and digits, excluding any fraction or exponent. */
static size_t integer_length(const char *number) {
    size_t length = *number == '-' ? 1 : 0;
    while (isdigit((unsigned char)number[length]))
        length++;
    return length;
}

const char *const json_type_names[] = { "null",     "true or false", "an integer", "a fraction",
                                        "a string", "a list",        "an object" };

enum json_type json_type_of(const char *value) {
    switch (*value) {
    case '{':
        return JSON_OBJECT;
    case '[':
        return JSON_ARRAY;
    case '"':
        return JSON_STRING;
    case 't':
    case 'f':
        return JSON_BOOL;
    case 'n':
        return JSON_NULL;
    default:
        break;
    }

    const char next = value[integer_length(value)];
    return next == '.' || next == 'e' || next == 'E' ? JSON_FLOAT : JSON_INTEGER;
}

static const char *end_of_string(const char *at) {
    for (at++; *at != '"'; at++) {
        if (*at == '\\')
            at++;
    }
    return at + 1;
}

/* Returns a pointer just past the value.  A number or literal must be inside an array or object, so
 * that a delimiter follows it. */
static const char *end_of_value(const char *at) {
    int depth = 0;
    if (*at == '"')
        return end_of_string(at);
    if (*at != '{' && *at != '[') {
        while (*at != '\0' && !is_blank(*at) && *at != ',' && *at != '}' && *at != ']')
            at++;
        return at;
    }

    do {
        if (*at == '"') {
            at = end_of_string(at);
            continue;
        }

        if (*at == '{' || *at == '[')
            depth++;
        if (*at == '}' || *at == ']')
            depth--;
        at++;
    } while (depth > 0);

    return at;
}

bool json_next(const char **cursor, struct json_member *out) {
    /* The cursor is at the opening bracket, a comma or the closing bracket. */
    const char *next = after_blanks(*cursor);
    if (*next == '}' || *next == ']')
        return false;

    /* Skip the opening bracket or comma; the container may be empty. */
    next = after_blanks(next + 1);
    if (*next == '}' || *next == ']')
        return false;

    /* A string followed by a colon is a member name. */
    *out = (struct json_member){ .value = next };
    if (*next == '"') {
        const char *colon = after_blanks(end_of_string(next));
        if (*colon == ':')
            *out = (struct json_member){ next, after_blanks(colon + 1) };
    }

    *cursor = after_blanks(end_of_value(out->value));
    return true;
}

const char *json_find(const char *object, const char *name) {
    struct json_member member;
    /* Array elements have no name. */
    while (json_next(&object, &member) && member.name != NULL) {
        if (json_string_equals(member.name, name))
            return member.value;
    }
    return NULL;
}

const char *json_member_or_null(const char *object, const char *name) {
    const char *value = json_type_of(object) == JSON_OBJECT ? json_find(object, name) : NULL;
    return value != NULL ? value : "null";
}

bool json_parse_integer(const char *value, int64_t min, int64_t max, int64_t *out) {
    int64_t number;
    if (json_type_of(value) != JSON_INTEGER ||
        !text_parse_int(value, integer_length(value), &number) || number < min || number > max)
        return false;
    *out = number;
    return true;
}

static uint32_t parse_hex4(const char *digits) {
    const char copy[5] = { digits[0], digits[1], digits[2], digits[3] };
    return (uint32_t)strtoul(copy, NULL, 16);
}

/* Decodes the escape sequence at *at and advances past it.  A UTF-16 surrogate pair counts as one
 * sequence.  Lone surrogates and NUL become U+FFFD. */
static uint32_t decode_escape(const char **at) {
    static const char escaped[] = "bfnrt", unescaped[] = "\b\f\n\r\t";
    const char letter = (*at)[1], *control = strchr(escaped, letter);
    *at += letter == 'u' ? 6 : 2;
    if (letter != 'u')
        return (uint32_t)(control != NULL ? unescaped[control - escaped] : letter);

    const uint32_t code = parse_hex4(*at - 4);
    const uint32_t low = (*at)[0] == '\\' && (*at)[1] == 'u' ? parse_hex4(*at + 2) : 0;
    if (code >= 0xD800 && code < 0xDC00 && low >= 0xDC00 && low < 0xE000) {
        *at += 6;
        return 0x10000 + ((code - 0xD800) << 10) + (low - 0xDC00);
    }

    return (code >= 0xD800 && code < 0xE000) || code == 0 ? 0xFFFD : code;
}

void json_decode_string(const char *string, struct text *out) {
    for (const char *at = string + 1; *at != '"';) {
        size_t plain = 0;
        while (at[plain] != '"' && at[plain] != '\\')
            plain++;
        text_append_n(out, at, plain);
        at += plain;
        if (*at == '\\')
            text_append_codepoint(out, decode_escape(&at));
    }
}

bool json_string_equals(const char *string, const char *expected) {
    /* Decode only if the comparison reaches an escape. */
    size_t matched = 0;
    /* string[0] is the opening quote.  A quote or backslash in `expected` can match only an escape,
     * so the plain comparison stops there. */
    while (string[matched + 1] == expected[matched] && expected[matched] != '"' &&
           expected[matched] != '\\')
        matched++;
    if (string[matched + 1] != '\\')
        return string[matched + 1] == '"' && expected[matched] == '\0';

    /* A string with escapes that decodes to more than 255 bytes never matches. */
    struct text decoded = text_local(256);
    json_decode_string(string, &decoded);
    return !decoded.truncated && text_equal(decoded.data, expected);
}

bool json_name_matches(const char *string, const char *expected) {
    for (const char *at = string + 1;; at++, expected++) {
        while (*at == '_')
            at++;
        while (*expected == '_')
            expected++;
        if (*at == '"' || *expected == '\0')
            return *at == '"' && *expected == '\0';
        if (tolower((unsigned char)*at) != tolower((unsigned char)*expected))
            return false;
    }
}

size_t json_length(const char *value) {
    return (size_t)(end_of_value(value) - value);
}

void json_copy_raw(const char *value, struct text *out) {
    text_append_n(out, value, json_length(value));
}
