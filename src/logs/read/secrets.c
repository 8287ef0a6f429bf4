/* Finds passwords in an unparsed line, whose characters may still be escaped. */
#include "logs/read/secrets.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "core/base/text.h"
#include "logs/read/slice.h"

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

/* Redacts the value, if any, of the key that ends at `at`.  Returns where to continue searching. */
static char *redact_value(char *at) {
    const bool is_key_quoted = consume_all(&at, "\"'");
    (void)consume_all(&at, " \t");
    const bool has_equals = consume(&at, "=");
    const bool has_colon = !has_equals && consume(&at, ":");
    if (is_key_quoted && !has_equals && !has_colon)
        return at;

    (void)consume(&at, ">");
    const bool has_blank = consume_all(&at, " \t");
    const struct character first = character_at(at);

    if (first.value == '"' || first.value == '\'') {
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
    /* Every line is scanned, so search for `w`, the rarest letter in the keys. */
    const size_t before = strlen("pass");
    for (char *at = line; (at = strpbrk(at, "wW")) != NULL;) {
        const bool follows_pass =
            at >= line + before && strncasecmp(at - before, "pass", before) == 0;

        if (follows_pass && strncasecmp(at, "word", strlen("word")) == 0)
            at = redact_value(at + strlen("word"));
        else if (follows_pass && strncasecmp(at, "wd", strlen("wd")) == 0)
            at = redact_value(at + strlen("wd"));
        else
            at++;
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
