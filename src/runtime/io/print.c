/* Terminal-safe printing. */
#include "runtime/io/print.h"

#include <langinfo.h>
#include <locale.h>
#include <stdarg.h>
#include <stdlib.h>
#include <stdio.h>
#include <string.h>

#include "core/base/macros.h"
#include "core/base/redact.h"
#include "core/base/text.h"
#include "core/trace/summary.h"
#include "runtime/io/output.h"
#include "runtime/threads/memory.h"
#include "runtime/threads/waiting.h"

static void put(FILE *out, const char *string) {
    if (out == stdout || out == stderr)
        waiting_erase();
    fputs(string, out);
}

void print(FILE *out, const char *format, ...) {
    va_list arguments;
    va_start(arguments, format);
    print_va_list(out, format, arguments);
    va_end(arguments);
}

void print_va_list(FILE *out, const char *format, va_list arguments) {
    char buffer[1 << 15], *larger = NULL;
    struct text text = text_init(buffer, sizeof buffer);
    for (;;) {
        va_list copy;
        va_copy(copy, arguments);
        text_vappendf(&text, format, copy);
        va_end(copy);
        if (!text.truncated)
            break;

        larger = xrealloc(larger, 4 * text.capacity);
        text = text_init(larger, 4 * text.capacity);
    }

    put(out, text.data);
    free(larger);
}

size_t print_character(FILE *out, const char *string) {
    char buffer[ESCAPED_CHAR_BYTES];
    struct text text = text_init(buffer, sizeof buffer);
    const size_t bytes = text_append_escaped_char(&text, string);
    put(out, buffer);
    return bytes;
}

void print_lines(FILE *out, const char *string) {
    print_lines_until(out, string, string + strlen(string));
}

void print_lines_until(FILE *out, const char *string, const char *end) {
    while (string < end) {
        if (*string == '\n')
            fputc(*string++, out);
        else
            string += print_character(out, string);
    }
}

static void put_escaped(FILE *out, const char *string, const char *special) {
    for (; *string != '\0'; string += print_character(out, string)) {
        if (strchr(special, *string) != NULL)
            fputc('\\', out);
    }
}

void print_escaped(FILE *out, const char *string, const char *special) {
    char *redacted = xstrdup(string);
    redact_in_place(redacted, strlen(redacted));
    put_escaped(out, redacted, special);
    free(redacted);
}

void print_quoted(FILE *out, const char *string) {
    fputc('"', out);
    print_escaped(out, string, "\"\\");
    fputc('"', out);
}

void print_quoted_verbatim(FILE *out, const char *string) {
    fputc('"', out);
    put_escaped(out, string, "\"\\");
    fputc('"', out);
}

struct line_text did_you_mean(const char *word, const char *const *words, int count) {
    struct line_text hint = { "" };
    const size_t dashes = strspn(word, "-");
    const char *nearest = text_closest_match(word + dashes, words, (size_t)count);
    if (nearest != NULL)
        text_format(hint.data, sizeof hint.data, "; did you mean `%.*s%s`?", (int)dashes, word,
                    nearest);
    return hint;
}

bool print_is_unicode(void) {
    const locale_t locale = newlocale(LC_CTYPE_MASK, "", (locale_t)0);
    if (locale != (locale_t)0) {
        const bool utf8 = strcmp(nl_langinfo_l(CODESET, locale), "UTF-8") == 0;
        freelocale(locale);
        return utf8;
    }

    /* The first of these that is set names the locale, as in POSIX. */
    const char *const variables[] = { "LC_ALL", "LC_CTYPE", "LANG" };
    for (size_t i = 0; i < COUNT_OF(variables); i++) {
        const char *name = getenv(variables[i]);
        if (name == NULL || name[0] == '\0')
            continue;
        return strcasestr(name, "utf-8") != NULL || strcasestr(name, "utf8") != NULL;
    }

    return false;
}

struct line_text print_format_metrics(const struct summary *summary, unsigned style) {
    struct line_text line;
    struct text text = text_init(line.data, sizeof line.data);
    summary_describe(summary, print_is_unicode() ? style : style | SUMMARY_ASCII, &text);
    return line;
}
