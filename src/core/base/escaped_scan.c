/* Finds the characters, words and quoted strings of escaped text. */
#include "core/base/escaped_scan.h"

#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include "core/base/byte_range.h"
#include "core/base/text.h"

struct escaped_char scan_peek(struct byte_range rest) {
    const size_t quote_bytes = range_shell_quote_length(rest);
    if (quote_bytes > 0)
        return (struct escaped_char){ '\'', 1, rest.begin + quote_bytes };

    struct escaped_char next = { .end = rest.begin };
    for (; next.end < rest.end && *next.end == '\\'; next.end++)
        next.backslashes++;

    rest.begin = next.end;
    uint64_t code;
    if (next.backslashes > 0 && range_length(rest) >= strlen("u00XX") &&
        range_starts_with(rest, "u00") &&
        text_parse_uint((char[]){ '0', 'x', rest.begin[3], rest.begin[4] }, 4, &code)) {
        next.value = (char)code;
        next.end += strlen("u00XX");
    } else if (next.end < rest.end) {
        next.value = *next.end++;
    }

    if (next.value == '\n' || next.value == '\r')
        next.value = '\0';
    return next;
}

bool scan_is_end_or(struct byte_range rest, const char *characters) {
    return strchr(characters, scan_peek(rest).value) != NULL;
}

bool scan_consume(struct byte_range *rest, const char *characters) {
    const struct escaped_char next = scan_peek(*rest);
    if (next.value == '\0' || strchr(characters, next.value) == NULL)
        return false;

    rest->begin = next.end;
    return true;
}

bool scan_consume_all(struct byte_range *rest, const char *characters) {
    const char *start = rest->begin;
    while (scan_consume(rest, characters))
        continue;
    return rest->begin > start;
}

bool scan_consume_blanks(struct byte_range *rest) {
    bool has_blank = scan_consume_all(rest, " \t");
    while (scan_consume(rest, "\033")) {
        (void)scan_consume_all(rest, "[0123456789;");
        (void)scan_consume(rest, "m");
        has_blank |= scan_consume_all(rest, " \t");
    }

    return has_blank;
}

bool scan_ends_string(struct byte_range rest) {
    if (scan_consume_all(&rest, "'`")) {
        (void)scan_consume_all(&rest, ")]}.,;:");
        return scan_is_end_or(rest, " \t\"`");
    }
    if (!scan_consume_all(&rest, "\""))
        return false;

    (void)scan_consume_all(&rest, "}])");
    return scan_consume(&rest, ",") ? scan_is_end_or(rest, "\" {")
                                    : scan_is_end_or(rest, " \t\"'`");
}

struct byte_range scan_first_word(struct byte_range rest, const char *stops) {
    const char *begin = rest.begin;
    while ((!scan_is_end_or(rest, " \t\033") || range_starts_with(rest, "\\ ")) &&
           !scan_is_end_or(rest, stops) && !scan_ends_string(rest)) {
        if (!scan_consume_all(&rest, "\"") && !scan_consume_all(&rest, "'`"))
            rest.begin = scan_peek(rest).end;
    }

    return (struct byte_range){ begin, rest.begin };
}

/* Counts the quotes that are escaped as often as the opening one, and consumes them. */
static size_t consume_quotes_like(struct byte_range *rest, struct escaped_char opening) {
    /* One backslash in the value itself is escaped to this many. */
    const size_t per_backslash = 2 * (opening.backslashes + 1);

    for (size_t count = 0;; count++) {
        const struct escaped_char next = scan_peek(*rest);
        if (next.value != opening.value || next.backslashes % per_backslash != opening.backslashes)
            return count;
        rest->begin = next.end;
    }
}

struct byte_range scan_first_quoted(struct byte_range rest) {
    const struct escaped_char opening = scan_peek(rest);

    /* In a CSV cell, all quotes are doubled. */
    const bool is_doubled = range_starts_with(rest, "\"\"") &&
                            (range_starts_with(rest, "\"\"\"") || !scan_ends_string(rest));
    const size_t width = is_doubled ? 2 : 1;
    const char *begin = opening.end + is_doubled;

    for (rest.begin = begin; scan_peek(rest).value != '\0';) {
        const char *end = rest.begin;
        const struct escaped_char next = scan_peek(rest);

        /* Two quotes in a row stand for one within the value. */
        const size_t quotes = consume_quotes_like(&rest, opening);
        if (quotes / width % 2 == 1)
            return (struct byte_range){ begin, end + (next.backslashes - opening.backslashes) };
        if (quotes == 0)
            rest.begin = next.end;
    }

    return (struct byte_range){ begin, rest.begin };
}

bool scan_starts_with_quote(struct byte_range rest) {
    return scan_consume(&rest, "\"'");
}

struct byte_range scan_first_value(struct byte_range rest, const char *stops) {
    rest.begin += range_starts_with(rest, "$'");
    if (scan_starts_with_quote(rest)) {
        struct byte_range value = scan_first_quoted(rest);

        /* A shell joins quoted parts, as in 'a'"b". */
        const struct byte_range closing = { value.end, rest.end };
        const struct byte_range next = { scan_peek(closing).end, rest.end };
        if (scan_peek(closing).value == '\'' && scan_peek(next).value == '"' &&
            !scan_ends_string(next))
            value.end = scan_first_word(next, "").end;
        return value;
    }

    struct byte_range word = scan_first_word(rest, stops);
    if (word.end > word.begin && (word.end[-1] == ',' || word.end[-1] == ';'))
        word.end--;
    return word;
}
