/* Finds secrets in an unparsed line, whose characters may still be escaped. */
#include "logs/read/secrets.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#include "core/base/macros.h"
#include "core/base/text.h"
#include "logs/read/slice.h"

/* ---- names ----------------------------------------------------------------------------------- */

enum name_kind { NAME_PUBLIC, NAME_LABEL, NAME_SECRET, NAME_PASSWORD, NAME_TOKEN };

static const struct {
    struct slice word;
    enum name_kind kind;
} names[] = {
#define X(word, kind) { { word, sizeof(word) - 1 }, NAME_##kind },
#include "adapters/ringleader/secret_names.inc"
#undef X
};

static char to_lower(char c) {
    return is_upper(c) ? (char)(c - 'A' + 'a') : c;
}

static bool ends_in_word(const char *begin, const char *end, struct slice word) {
    while (word.length > 0 && end > begin) {
        const char c = *--end;
        if (c != '-' && c != '_' && to_lower(c) != word.data[--word.length])
            return false;
    }

    return word.length == 0;
}

/* Returns the kind of the name, if any, that the text from `begin` to `end` ends in. */
static enum name_kind kind_before(const char *begin, const char *end) {
    for (size_t i = 0; end > begin && is_letter(end[-1]) && i < COUNT_OF(names); i++) {
        if (ends_in_word(begin, end, names[i].word))
            return names[i].kind;
    }

    return NAME_PUBLIC;
}

/* Returns a bit for each of the 16 bytes from `at` that may begin the last three letters of a name.
 * Reads 19 bytes.  Every line is scanned, and this passes over nearly all of it. */
static unsigned find_name_ends(const char *at) {
    enum { LOWER = 'a' - 'A' };
    const byte_vector a = vector_at(at) | LOWER, b = vector_at(at + 1) | LOWER,
                      c = vector_at(at + 2) | LOWER, next = vector_at(at + 3) | LOWER;
    byte_vector fits = {};
#define X(word, kind)                                                                              \
    if (NAME_##kind >= NAME_SECRET)                                                                \
        fits |= (a == (word)[sizeof(word) - 4]) & (b == (word)[sizeof(word) - 3]) &                \
                (c == (word)[sizeof(word) - 2]);
#include "adapters/ringleader/secret_names.inc"
#undef X
    return vector_to_mask(fits & ((next < 'a') | (next > 'z')));
}

bool secrets_ends_in_label(const char *begin, const char *end) {
    return kind_before(begin, end) != NAME_PUBLIC;
}

/* ---- escaped characters ---------------------------------------------------------------------- */

/* One character, at any depth of JSON string escaping. */
struct character {
    char value;
    size_t backslashes; /* before it */
    char *end;
};

static struct character character_at(char *at) {
    const size_t backslashes = strspn(at, "\\");
    at += backslashes;

    if (backslashes > 0 && text_starts_with(at, "u00") && isxdigit((unsigned char)at[3]) &&
        isxdigit((unsigned char)at[4])) {
        const char digits[] = { at[3], at[4], '\0' };
        const char value = (char)strtol(digits, NULL, 16);
        if (value != '\0')
            return (struct character){ value, backslashes, at + strlen("u00XX") };
    }

    return (struct character){ *at, backslashes, at + (*at != '\0') };
}

static bool is_end_or(char *at, const char *characters) {
    return strchr(characters, character_at(at).value) != NULL;
}

static bool consume(char **at, const char *characters) {
    const struct character next = character_at(*at);
    if (next.value == '\0' || strchr(characters, next.value) == NULL)
        return false;

    *at = next.end;
    return true;
}

static bool consume_all(char **at, const char *characters) {
    const char *start = *at;
    while (consume(at, characters))
        continue;
    return *at > start;
}

/* Returns true if an enclosing quoted string ends at `at`. */
static bool ends_string(char *at) {
    if (!consume_all(&at, "\""))
        return false;

    (void)consume_all(&at, "}]");
    return consume(&at, ",") ? is_end_or(at, "\" {") : is_end_or(at, " \t\"");
}

/* Returns the end of a word: a blank, one of `stops`, or the end of the enclosing string. */
static char *end_of_word(char *at, const char *stops) {
    while (!is_end_or(at, " \t") && !is_end_or(at, stops) && !ends_string(at)) {
        if (!consume_all(&at, "\""))
            at = character_at(at).end;
    }

    return at;
}

/* Returns `end`. */
static char *redact(char *start, char *end) {
    memset(start, '*', (size_t)(end - start));
    return end;
}

/* ---- the values of keys ---------------------------------------------------------------------- */

/* Counts the quotes from *at on that are escaped as often as the opening one, and consumes them. */
static size_t consume_quotes_like(char **at, struct character opening) {
    /* One backslash in the value itself is escaped to this many. */
    const size_t per_backslash = 2 * (opening.backslashes + 1);

    for (size_t count = 0;; count++) {
        const struct character next = character_at(*at);
        if (next.value != opening.value || next.backslashes % per_backslash != opening.backslashes)
            return count;
        *at = next.end;
    }
}

/* Hides the value whose opening quote is at `at`, and returns its end. */
static char *redact_quoted(char *at) {
    const struct character opening = character_at(at);

    /* In a CSV cell, all quotes are doubled. */
    const bool is_doubled = text_starts_with(at, "\"\"") && (at[2] == '"' || !ends_string(at));
    const size_t width = is_doubled ? 2 : 1;
    char *start = opening.end + is_doubled, *end = start;

    for (at = start; *at != '\0'; end = at) {
        /* Two quotes in a row stand for one within the value. */
        const size_t quotes = consume_quotes_like(&at, opening);
        if (quotes / width % 2 == 1) {
            const size_t backslashes = strspn(end, "\\");
            return redact(start, end + backslashes - opening.backslashes);
        }

        if (quotes == 0)
            at = character_at(at).end;
    }

    return redact(start, end);
}

/* Returns true if the value at `at` is a number, as in `42`, `"42"` or `42,`, or is missing. */
static bool is_number(char *at) {
    enum { DIGITS_MAX = 20 };
    (void)consume_all(&at, "\"'");
    const size_t digits = strspn(at, "0123456789");
    at += digits;
    if (consume(&at, "."))
        return digits <= DIGITS_MAX && is_end_or(at, " \t\"'");
    return digits <= DIGITS_MAX && is_end_or(at, " \t\"',;&)]}");
}

/* Redacts the value, if any, of the key that ends at `at`.  Returns where to continue searching. */
static char *redact_value(char *at, enum name_kind kind) {
    const bool is_key_quoted = consume_all(&at, "\"'");
    (void)consume_all(&at, " \t");
    const bool has_equals = consume(&at, "=");
    const bool has_colon = !has_equals && consume(&at, ":");
    if (is_key_quoted && !has_equals && !has_colon)
        return at;

    (void)consume(&at, ">");
    const bool has_blank = consume_all(&at, " \t");
    const struct character first = character_at(at);
    const bool is_quoted = first.value == '"' || first.value == '\'';
    const bool is_assigned = has_equals || (has_colon && (is_key_quoted || is_quoted));
    if ((!is_assigned && kind != NAME_PASSWORD) || (kind == NAME_TOKEN && is_number(at)))
        return at;

    if (is_quoted) {
        const bool is_missing = !is_key_quoted && !is_blank(*first.end) && ends_string(at);
        return is_missing ? at : redact_quoted(at);
    }

    if (is_key_quoted && first.value == '[')
        return redact(first.end, first.end + strcspn(first.end, "]"));
    if (is_key_quoted)
        return redact(at, end_of_word(at, ",{}"));

    return has_equals || (has_colon && !has_blank) ? redact(at, end_of_word(at, "")) : at;
}

static void redact_values(char *line) {
    enum { STEP = sizeof(byte_vector), LETTERS = 3 };
    char *resume = line;
    for (size_t at = 0, length = strlen(line); at < length; at += STEP) {
        char padded[STEP + LETTERS] = {};
        const char *bytes =
            at + sizeof padded <= length ? line + at : memcpy(padded, line + at, length - at);

        for (unsigned ends = find_name_ends(bytes); ends != 0; ends &= ends - 1) {
            char *end = line + at + __builtin_ctz(ends) + LETTERS;
            const enum name_kind kind = end > resume ? kind_before(line, end) : NAME_PUBLIC;
            if (kind >= NAME_SECRET)
                resume = redact_value(end, kind);
        }
    }
}

/* ---- URLs ------------------------------------------------------------------------------------ */

/* Returns the end of "://" if it starts at `at`, otherwise NULL. */
static char *after_scheme(char *at) {
    for (const char *expected = "://"; *expected != '\0'; expected++) {
        const struct character next = character_at(at);
        if (next.value != *expected)
            return NULL;
        at = next.end;
    }

    return at;
}

/* Hides the password, if any, of the URL whose "://" ends at `at`. */
static void redact_in_url(char *at) {
    char *start = end_of_word(at, ":/[");
    if (!consume(&start, ":"))
        return;

    /* A number before a path, or before the next host of a list, is a port. */
    at = start;
    if (consume_all(&at, "0123456789") && is_end_or(at, "/,"))
        return;

    /* An `@` in a password is often not escaped, so use the last one. */
    char *end = start;
    do {
        at = end_of_word(at, ":@");
        if (character_at(at).value == '@')
            end = at;
    } while (after_scheme(at) == NULL && consume(&at, ":@"));

    (void)redact(start, end);
}

static void redact_in_urls(char *line) {
    if (strchr(line, '@') == NULL)
        return;

    for (char *colon = line; (colon = strchr(colon, ':')) != NULL; colon++) {
        char *user = colon[1] == '/' || colon[1] == '\\' ? after_scheme(colon) : NULL;
        if (user != NULL)
            redact_in_url(user);
    }
}

void secrets_redact(char *line) {
    redact_in_urls(line);
    redact_values(line);
}
