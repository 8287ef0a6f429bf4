#include "io/print.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "base/text.h"
#include "election/rules.h"

/* Enough for the longest path, even if all its characters are escaped. */
enum { PRINTED_BYTES_MAX = 1 << 15 };

void print(FILE *out, const char *format, ...) {
    va_list arguments;
    va_start(arguments, format);
    print_arguments(out, format, arguments);
    va_end(arguments);
}

void print_arguments(FILE *out, const char *format, va_list arguments) {
    char buffer[PRINTED_BYTES_MAX];
    struct text text = text_in(buffer, sizeof buffer);
    text_vaddf(&text, format, arguments);
    fputs(buffer, out);
    if (text.cut)
        fputs("...\n", out);
}

size_t print_character(FILE *out, const char *string) {
    char buffer[VISIBLE_BYTES];
    struct text text = text_in(buffer, sizeof buffer);
    const size_t bytes = text_add_visible(&text, string);
    fputs(buffer, out);
    return bytes;
}

void print_lines(FILE *out, const char *string) {
    while (*string != '\0') {
        if (*string == '\n')
            fputc(*string++, out);
        else
            string += print_character(out, string);
    }
}

void print_escaped(FILE *out, const char *string, const char *special) {
    for (; *string != '\0'; string += print_character(out, string)) {
        if (strchr(special, *string) != NULL)
            fputc('\\', out);
    }
}

void print_quoted(FILE *out, const char *string) {
    fputc('"', out);
    print_escaped(out, string, "\"\\");
    fputc('"', out);
}

const char *did_you_mean(const char *word, const char *const *words, int count) {
    static char hint[100];
    const size_t dashes = strspn(word, "-");
    const char *nearest = text_nearest(word + dashes, words, (size_t)count);
    if (nearest == NULL)
        return "";

    snprintf(hint, sizeof hint, "; did you mean `%.*s%s`?", (int)dashes, word, nearest);
    return hint;
}

void print_broken_rules(FILE *out, struct rule_set broken) {
    for (enum rule rule = 0; rule < RULE_COUNT; rule++) {
        if (rule_broken(broken, rule))
            print(out, "broken on purpose: %s (%s)\n", rule_table[rule].name,
                  rule_table[rule].change);
    }
}
