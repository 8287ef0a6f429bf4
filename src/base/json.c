/* JSON, checked once and then read in place. */
#include "base/json.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#include "base/text.h"

static bool is_blank(char c) {
    return c == ' ' || c == '\t' || c == '\r' || c == '\n';
}

/* ---- checking: on failure `at` is at the offending byte, or at the end ---------------------- */

struct scan {
    const char *at, *end;
};

static void pass_blanks(struct scan *s) {
    while (s->at < s->end && is_blank(*s->at))
        s->at++;
}

static bool take(struct scan *s, char c) {
    if (s->at == s->end || *s->at != c)
        return false;
    s->at++;
    return true;
}

static bool check_word(struct scan *s, const char *word) {
    while (*word != '\0' && take(s, *word))
        word++;
    return *word == '\0';
}

static bool check_digits(struct scan *s) {
    const char *first = s->at;
    while (s->at < s->end && isdigit((unsigned char)*s->at))
        s->at++;
    return s->at > first;
}

static bool check_escape(struct scan *s) {
    s->at++;
    for (const char *letter = "\"\\/bfnrt"; *letter != '\0'; letter++) {
        if (take(s, *letter))
            return true;
    }

    if (!take(s, 'u'))
        return false;

    for (int i = 0; i < 4; i++, s->at++) {
        if (s->at == s->end || !isxdigit((unsigned char)*s->at))
            return false;
    }

    return true;
}

static bool check_string(struct scan *s) {
    if (!take(s, '"'))
        return false;

    while (s->at < s->end && *s->at != '"') {
        if (*s->at == '\\') {
            if (!check_escape(s))
                return false;
            continue;
        }

        const bool ascii = (unsigned char)*s->at < 0x80; /* nearly all: saves a call */
        const size_t bytes = ascii ? 1 : text_character(s->at, (size_t)(s->end - s->at));
        if (bytes == 0 || (unsigned char)*s->at < 0x20) {
            const char *rest = s->at; /* does the text end within a character? */
            while (rest < s->end && (unsigned char)*rest >= 0x80)
                rest++;
            if (rest == s->end)
                s->at = rest;
            return false;
        }

        s->at += bytes;
    }

    return take(s, '"');
}

static bool check_value(struct scan *s, int depth);

static bool check_members(struct scan *s, char closing, int depth) {
    s->at++;
    pass_blanks(s);
    if (take(s, closing))
        return true;

    do {
        pass_blanks(s);
        if (closing == '}') {
            if (!check_string(s))
                return false;
            pass_blanks(s);
            if (!take(s, ':'))
                return false;
        }

        if (!check_value(s, depth - 1))
            return false;

        pass_blanks(s);
    } while (take(s, ','));
    return take(s, closing);
}

static bool check_value(struct scan *s, int depth) {
    pass_blanks(s);
    if (s->at == s->end)
        return false;

    switch (*s->at) {
    case '{':
        return depth > 0 && check_members(s, '}', depth);
    case '[':
        return depth > 0 && check_members(s, ']', depth);
    case '"':
        return check_string(s);
    case 't':
        return check_word(s, "true");
    case 'f':
        return check_word(s, "false");
    case 'n':
        return check_word(s, "null");
    default:
        break;
    }

    (void)take(s, '-');
    if (!take(s, '0') && !check_digits(s))
        return false;
    if (take(s, '.') && !check_digits(s))
        return false;
    if (!take(s, 'e') && !take(s, 'E'))
        return true;
    if (!take(s, '+'))
        (void)take(s, '-');

    return check_digits(s);
}

bool json_check(const char *text, size_t length, size_t *wrong) {
    struct scan scan = { text, text + length };
    pass_blanks(&scan);
    const bool is_object = scan.at < scan.end && *scan.at == '{';
    const bool good = is_object && check_value(&scan, JSON_DEPTH_MAX);
    if (good)
        pass_blanks(&scan);

    *wrong = (size_t)(scan.at - text);
    return good && scan.at == scan.end;
}

/* ---- reading what was checked ---------------------------------------------------------------- */

static const char *after_blanks(const char *at) {
    while (is_blank(*at))
        at++;
    return at;
}

static size_t integer_length(const char *number) {
    size_t length = *number == '-' ? 1 : 0;
    while (isdigit((unsigned char)number[length]))
        length++;
    return length;
}

const char *const json_type_words[] = { "null",     "true or false", "an integer", "a fraction",
                                        "a string", "a list",        "an object" };

enum json_type json_type_of(const char *value) {
    switch (*value) {
    case '{':
        return JSON_OBJECT;
    case '[':
        return JSON_LIST;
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
    return next == '.' || next == 'e' || next == 'E' ? JSON_FRACTION : JSON_INTEGER;
}

static const char *end_of_string(const char *at) {
    for (at++; *at != '"'; at++) {
        if (*at == '\\')
            at++;
    }
    return at + 1;
}

/* The value must be inside a list or an object, so that something follows it. */
static const char *end_of(const char *at) {
    int depth = 0;
    if (*at == '"')
        return end_of_string(at);
    if (*at != '{' && *at != '[') {
        while (!is_blank(*at) && *at != ',' && *at != '}' && *at != ']')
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

/* Between two calls *at is a comma or the closing bracket. */
bool json_next(const char **at, struct json_member *out) {
    const char *next = after_blanks(*at);
    if (*next == '}' || *next == ']')
        return false;

    next = after_blanks(next + 1);
    if (*next == '}' || *next == ']')
        return false;

    *out = (struct json_member){ .value = next };
    if (*next == '"') {
        const char *colon = after_blanks(end_of_string(next));
        if (*colon == ':')
            *out = (struct json_member){ next, after_blanks(colon + 1) };
    }

    *at = after_blanks(end_of(out->value));
    return true;
}

const char *json_find(const char *object, const char *name) {
    struct json_member member;
    while (json_next(&object, &member) && member.name != NULL) {
        if (json_string_is(member.name, name))
            return member.value;
    }
    return NULL;
}

bool json_integer(const char *value, int64_t min, int64_t max, int64_t *out) {
    int64_t number;
    if (json_type_of(value) != JSON_INTEGER ||
        !text_parse_int(value, integer_length(value), &number) || number < min || number > max)
        return false;
    *out = number;
    return true;
}

static uint32_t hex_number(const char *digits) {
    const char copy[5] = { digits[0], digits[1], digits[2], digits[3] };
    return (uint32_t)strtoul(copy, NULL, 16);
}

/* The code point of the escape at *at, which is moved behind it. */
static uint32_t take_escape(const char **at) {
    static const char escaped[] = "bfnrt", meant[] = "\b\f\n\r\t";
    const char letter = (*at)[1], *control = strchr(escaped, letter);
    *at += letter == 'u' ? 6 : 2;
    if (letter != 'u')
        return (uint32_t)(control != NULL ? meant[control - escaped] : letter);

    const uint32_t code = hex_number(*at - 4);
    const uint32_t low = (*at)[0] == '\\' && (*at)[1] == 'u' ? hex_number(*at + 2) : 0;
    if (code >= 0xD800 && code < 0xDC00 && low >= 0xDC00 && low < 0xE000) { /* a surrogate pair */
        *at += 6;
        return 0x10000 + ((code - 0xD800) << 10) + (low - 0xDC00);
    }

    return (code >= 0xD800 && code < 0xE000) || code == 0 ? 0xFFFD : code;
}

void json_string(const char *string, struct text *out) {
    for (const char *at = string + 1; *at != '"';) {
        size_t plain = 0;
        while (at[plain] != '"' && at[plain] != '\\')
            plain++;
        text_add_n(out, at, plain);
        at += plain;
        if (*at == '\\')
            text_add_code(out, take_escape(&at));
    }
}

bool json_string_is(const char *string, const char *word) {
    size_t same = 0;
    while (string[same + 1] == word[same] && word[same] != '"' && word[same] != '\\')
        same++;
    if (string[same + 1] != '\\')
        return string[same + 1] == '"' && word[same] == '\0';

    struct text decoded = text_local(256); /* seldom needed */
    json_string(string, &decoded);
    return !decoded.cut && text_equal(decoded.data, word);
}

bool json_name_is(const char *string, const char *word) {
    for (const char *at = string + 1;; at++, word++) {
        while (*at == '_')
            at++;
        while (*word == '_')
            word++;
        if (*at == '"' || *word == '\0')
            return *at == '"' && *word == '\0';
        if (tolower((unsigned char)*at) != tolower((unsigned char)*word))
            return false;
    }
}

size_t json_length(const char *value) {
    return (size_t)(end_of(value) - value);
}

void json_quote(const char *value, struct text *out) {
    text_add_n(out, value, json_length(value));
}
