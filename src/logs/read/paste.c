/* Cleans pasted log lines.  Most lines need nothing, and are only scanned. */
#include "logs/read/paste.h"

#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include "core/base/macros.h"
#include "core/base/text.h"

static inline bool begins_with(const char *at, const char *end, const char *prefix) {
    return (size_t)(end - at) >= strlen(prefix) && memcmp(at, prefix, strlen(prefix)) == 0;
}

/* Returns the first escape or byte that is not ASCII, or `end`. */
static inline const char *find_special_byte(const char *at, const char *end) {
    for (; end - at >= (ptrdiff_t)sizeof(byte_vector); at += sizeof(byte_vector)) {
        const byte_vector bytes = vector_at(at);
        const unsigned hits =
            vector_to_mask((byte_vector)((bytes == '\x1b') | ((bytes & '\x80') != 0)));
        if (hits != 0)
            return at + __builtin_ctz(hits);
    }

    while (at < end && *at != '\x1b' && (unsigned char)*at < 0x80)
        at++;
    return at;
}

bool paste_has_special_bytes(struct slice text) {
    const char *end = text.data + text.length;
    const char *at = find_special_byte(text.data, end);
    while (begins_with(at, end, "µ"))
        at = find_special_byte(at + strlen("µ"), end);
    return at != end;
}

/* ---- color codes ---- */

/* Returns the end of the terminal code at `at`, or `at` if there is none. */
static const char *skip_terminal_code(const char *at, const char *end) {
    /* The escape byte, as terminals, browsers and syslog show it. */
    static const char *const escapes[] = { "\x1b[", "\uFFFD[", "\u241B[", "^[[", "#033[", "[" };
    size_t i = 0;
    while (i < COUNT_OF(escapes) && !begins_with(at, end, escapes[i]))
        i++;
    if (i == COUNT_OF(escapes))
        return at;

    const char *parameters = at + strlen(escapes[i]), *last = parameters;
    while (last < end && *last >= '0' && *last <= '?')
        last++;
    if (*at == '\x1b')
        return last + (last < end && is_letter(*last));

    /* Without the escape byte, only colors count, and no duration such as [5m]. */
    return last > parameters && begins_with(last, end, "m") && !begins_with(last, end, "m]")
               ? last + 1
               : at;
}

bool paste_starts_with_color(struct slice line) {
    enum { CODE_BYTES_MAX = 24 };
    return line.length > 0 && (*line.data == '[' || *line.data == '^') &&
           memchr(line.data, 'm', line.length < CODE_BYTES_MAX ? line.length : CODE_BYTES_MAX) !=
               NULL &&
           skip_terminal_code(line.data, line.data + line.length) > line.data;
}

/* ---- characters ---- */

/* Unicode's category Zs, without the ASCII blank and the visible Ogham mark. */
static bool is_other_space(uint32_t code) {
    return code == 0xA0 || (code >= 0x2000 && code <= 0x200A) || code == 0x202F || code == 0x205F ||
           code == 0x3000;
}

/* A soft hyphen, a zero-width space, a direction mark, a word joiner or a byte order mark. */
static bool is_invisible(uint32_t code) {
    return code == 0xAD || code == 0x200B || code == 0x200E || code == 0x200F || code == 0x2060 ||
           code == 0xFEFF;
}

char *paste_clean(char *at, char *end, bool *is_not_utf8) {
    const bool has_ascii_colors = paste_starts_with_color(slice_between(at, end));
    char *to = at;
    for (const char *from = at; from < end;) {
        const char *special = has_ascii_colors ? from : find_special_byte(from, end);
        if (to != from)
            memmove(to, from, (size_t)(special - from));
        to += special - from;
        from = skip_terminal_code(special, end);
        if (from > special || from == end)
            continue;

        const size_t bytes = text_char_length(from, (size_t)(end - from));
        const size_t length = bytes > 0 ? bytes : 1;
        const uint32_t code = bytes > 0 ? text_decode_char(from, bytes) : 0;
        *is_not_utf8 |= bytes == 0;
        if (is_other_space(code))
            *to++ = ' ';
        else if (!is_invisible(code))
            to = (char *)memmove(to, from, length) + length;
        from += length;
    }

    return to;
}

/* ---- margins ---- */

struct slice paste_trim_margin(struct slice line) {
    const char *at = line.data, *end = at + line.length;
    if (begins_with(at, end, "\uFEFF"))
        at += strlen("\uFEFF");
    while (at < end && (is_blank(*at) || *at == '>'))
        at++;
    if (end - at > 1 && (*at == '+' || *at == '-') && (is_word_char(at[1]) || at[1] == '{'))
        at++; /* of a diff */
    if (!begins_with(at, end, "`") && !begins_with(at, end, "~~~") && !begins_with(at, end, "**"))
        return slice_between(at, end);

    const char mark = *at;
    while (at < end && (*at == mark || is_blank(*at)))
        at++;
    while (end > at && (end[-1] == mark || is_blank(end[-1])))
        end--;

    /* A single word is the language of a fence. */
    const bool is_fence =
        mark != '*' && at < end && *at != '{' && memchr(at, ' ', (size_t)(end - at)) == NULL;
    return slice_between(is_fence ? end : at, end);
}
