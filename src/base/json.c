/* JSON, checked once and then read in place. */
#include "base.h"

#include <ctype.h>

static bool is_blank(char c) {
    return c == ' ' || c == '\t' || c == '\r' || c == '\n';
}

static bool is_digit(char c) {
    return c >= '0' && c <= '9';
}

/* ---- checking: on failure `at` is at the offending byte, or at the end ---------------------- */

struct scan {
    const char *at, *end;
};

static void pass_blanks(struct scan *s) {
    while (s->at < s->end && is_blank(*s->at)) s->at++;
}

static bool take(struct scan *s, char c) {
    if (s->at == s->end || *s->at != c) return false;
    s->at++;
    return true;
}

static bool check_word(struct scan *s, const char *word) {
    while (*word != '\0' && take(s, *word)) word++;
    return *word == '\0';
}

static bool check_digits(struct scan *s) {
    const char *first = s->at;
    while (s->at < s->end && is_digit(*s->at)) s->at++;
    return s->at > first;
}

static bool check_escape(struct scan *s) {
    s->at++;
    if (!take(s, 'u')) {
        for (const char *letter = "\"\\/bfnrt"; *letter != '\0'; letter++) {
            if (take(s, *letter)) return true;
        }
        return false;
    }
    for (int i = 0; i < 4; i++, s->at++) {
        if (s->at == s->end || !isxdigit((unsigned char)*s->at)) return false;
    }
    return true;
}

static bool check_string(struct scan *s) {
    if (!take(s, '"')) return false;
    while (s->at < s->end && *s->at != '"') {
        if (*s->at == '\\') {
            if (!check_escape(s)) return false;
            continue;
        }
        const bool ascii = (unsigned char)*s->at < 0x80; /* nearly all: saves a call */
        const size_t bytes = ascii ? 1 : text_character(s->at, (size_t)(s->end - s->at));
        if (bytes == 0 || (unsigned char)*s->at < 0x20) {
            const char *rest = s->at; /* does the text end within a character? */
            while (rest < s->end && (unsigned char)*rest >= 0x80) rest++;
            if (rest == s->end) s->at = rest;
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
    if (take(s, closing)) return true;
    do {
        pass_blanks(s);
        if (closing == '}') {
            if (!check_string(s)) return false;
            pass_blanks(s);
            if (!take(s, ':')) return false;
        }
        if (!check_value(s, depth - 1)) return false;
        pass_blanks(s);
    } while (take(s, ','));
    return take(s, closing);
}

static bool check_value(struct scan *s, int depth) {
    pass_blanks(s);
    if (s->at == s->end) return false;
    switch (*s->at) {
    case '{': return depth > 0 && check_members(s, '}', depth);
    case '[': return depth > 0 && check_members(s, ']', depth);
    case '"': return check_string(s);
    case 't': return check_word(s, "true");
    case 'f': return check_word(s, "false");
    case 'n': return check_word(s, "null");
    default: break;
    }
    (void)take(s, '-');
    if (!take(s, '0') && !check_digits(s)) return false;
    if (take(s, '.') && !check_digits(s)) return false;
    if (!take(s, 'e') && !take(s, 'E')) return true;
    if (!take(s, '+')) (void)take(s, '-');
    return check_digits(s);
}

bool json_check(const char *text, size_t length, size_t *wrong) {
    struct scan scan = { text, text + length };
    pass_blanks(&scan);
    const bool is_object = scan.at < scan.end && *scan.at == '{';
    const bool good = is_object && check_value(&scan, JSON_DEPTH_MAX);
    if (good) pass_blanks(&scan);
    *wrong = (size_t)(scan.at - text);
    return good && scan.at == scan.end;
}

/* ---- reading what was checked ---------------------------------------------------------------- */

static const char *after_blanks(const char *at) {
    while (is_blank(*at)) at++;
    return at;
}

static size_t integer_length(const char *number) {
    size_t length = *number == '-' ? 1 : 0;
    while (is_digit(number[length])) length++;
    return length;
}

enum json_type json_type_of(const char *value) {
    switch (*value) {
    case '{': return JSON_OBJECT;
    case '[': return JSON_LIST;
    case '"': return JSON_STRING;
    case 't':
    case 'f': return JSON_BOOL;
    case 'n': return JSON_NULL;
    default: break;
    }
    const char next = value[integer_length(value)];
    return next == '.' || next == 'e' || next == 'E' ? JSON_FRACTION : JSON_INTEGER;
}

static const char *end_of_string(const char *at) {
    for (at++; *at != '"'; at++) {
        if (*at == '\\') at++;
    }
    return at + 1;
}

/* The value must be inside a list or an object, so that something follows it. */
static const char *end_of(const char *at) {
    int depth = 0;
    if (*at == '"') return end_of_string(at);
    if (*at != '{' && *at != '[') {
        while (!is_blank(*at) && *at != ',' && *at != '}' && *at != ']') at++;
        return at;
    }
    do {
        if (*at == '"') {
            at = end_of_string(at);
            continue;
        }
        if (*at == '{' || *at == '[') depth++;
        if (*at == '}' || *at == ']') depth--;
        at++;
    } while (depth > 0);
    return at;
}

/* Between two calls *at is a comma or the closing bracket. */
bool json_next(const char **at, struct json_member *out) {
    const char *next = after_blanks(*at);
    if (*next == '}' || *next == ']') return false;
    next = after_blanks(next + 1);
    if (*next == '}' || *next == ']') return false;
    *out = (struct json_member){ .value = next };
    if (*next == '"') {
        const char *colon = after_blanks(end_of_string(next));
        if (*colon == ':') *out = (struct json_member){ next, after_blanks(colon + 1) };
    }
    *at = after_blanks(end_of(out->value));
    return true;
}

bool json_integer(const char *integer, int64_t *out) {
    return text_parse_int(integer, integer_length(integer), out);
}

static uint32_t hex_number(const char *digits) {
    const char copy[5] = { digits[0], digits[1], digits[2], digits[3] };
    return (uint32_t)strtoul(copy, NULL, 16);
}

static size_t encode(uint32_t character, char out[4]) {
    if (character < 0x80) {
        out[0] = (char)character;
        return 1;
    }
    const size_t size = character < 0x800 ? 2 : character < 0x10000 ? 3 : 4;
    for (size_t i = size; i-- > 1; character >>= 6) out[i] = (char)(0x80 | (character & 0x3F));
    out[0] = (char)((0xF00u >> size | character) & 0xFF);
    return size;
}

/* *at follows "\u". */
static uint32_t take_character(const char **at) {
    uint32_t character = hex_number(*at);
    *at += 4;
    if (character >= 0xD800 && character < 0xDC00 && (*at)[0] == '\\' && (*at)[1] == 'u') {
        const uint32_t low = hex_number(*at + 2);
        if (low >= 0xDC00 && low < 0xE000) {
            *at += 6;
            return 0x10000 + ((character - 0xD800) << 10) + (low - 0xDC00);
        }
    }
    const bool is_half = character >= 0xD800 && character < 0xE000;
    return is_half || character == 0 ? 0xFFFD : character;
}

/* The next bytes that a string stands for, up to four. */
static size_t take_bytes(const char **at, char out[4]) {
    static const char escaped[] = "bfnrt", meant[] = "\b\f\n\r\t";
    out[0] = *(*at)++;
    if (out[0] != '\\') return 1;
    out[0] = *(*at)++;
    if (out[0] == 'u') return encode(take_character(at), out);
    const char *letter = strchr(escaped, out[0]);
    if (letter != NULL) out[0] = meant[letter - escaped];
    return 1;
}

void json_string(const char *string, struct text *out) {
    for (const char *at = string + 1; *at != '"';) {
        char bytes[4];
        size_t plain = 0;
        while (at[plain] != '"' && at[plain] != '\\') plain++;
        text_add_n(out, at, plain);
        at += plain;
        if (*at == '\\') text_add_n(out, bytes, take_bytes(&at, bytes));
    }
}

bool json_string_is(const char *string, const char *word) {
    for (const char *at = string + 1; *at != '"';) {
        if (*at != '\\') {
            if (*at++ != *word++) return false; /* no string has a '\0' */
            continue;
        }
        char bytes[4];
        const size_t count = take_bytes(&at, bytes);
        for (size_t i = 0; i < count; i++) {
            if (*word++ != bytes[i]) return false;
        }
    }
    return *word == '\0';
}

bool json_name_is(const char *string, const char *word) {
    for (const char *at = string + 1;; at++, word++) {
        while (*at == '_') at++;
        while (*word == '_') word++;
        if (*at == '"' || *word == '\0') return *at == '"' && *word == '\0';
        if (tolower((unsigned char)*at) != tolower((unsigned char)*word)) return false;
    }
}

size_t json_length(const char *value) {
    return (size_t)(end_of(value) - value);
}

void json_quote(const char *value, struct text *out) {
    text_add_n(out, value, json_length(value));
}
