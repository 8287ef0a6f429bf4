/* Escapes text for HTML and for Markdown. */
#include "report/escape.h"

#include <ctype.h>
#include <stdbool.h>
#include <stdio.h>
#include <string.h>

#include "base/text.h"
#include "io/print.h"

void escape_html(FILE *out, const char *string) {
    static const char special[] = "<>&\"'";
    static const char *const entities[] = { "&lt;", "&gt;", "&amp;", "&quot;", "&#39;" };

    while (*string != '\0') {
        const char *found = strchr(special, *string);
        if (found != NULL)
            print_lines(out, entities[found - special]);
        string += found != NULL ? 1 : print_character(out, string);
    }
}

/* Would the character at `at` be markup?  Some are only at the beginning of a line, where they
 * make a list or a heading, and some only in an address, which would become a link. */
static bool is_markup(const char *line, const char *at) {
    const size_t before = (size_t)(at - line);
    if (strchr("\\`*_[]<>|~&#$", *at) != NULL || text_starts(at, "://"))
        return true;
    if (*at == '.' && before >= 3 && text_find(at - 3, 3, "www") == 0)
        return true;
    if (before == 0)
        return strchr("-+=", *at) != NULL;

    const bool follows_number = strspn(line, "0123456789") == before;
    return follows_number && (*at == '.' || *at == ')') && (at[1] == ' ' || at[1] == '\0');
}

void escape_markdown(FILE *out, const char *string) {
    /* Blanks at the beginning would make a code block, or hide a list from is_markup(). */
    string += strspn(string, " ");

    for (const char *at = string; *at != '\0';) {
        const char first = *at;
        if (is_markup(string, at))
            fputc('\\', out);
        at += print_character(out, at);

        /* GitHub finds @name and #12 after it has read the Markdown, so no backslash helps.  A
         * space without width does. */
        if ((first == '@' && *at != '\0') || (first == '#' && isdigit((unsigned char)*at)))
            fputs("&#8203;", out);
    }
}

static void put_fence(FILE *out, size_t length) {
    while (length-- > 0)
        fputc('`', out);
}

void escape_markdown_code(FILE *out, const char *language, const char *lines) {
    /* Only a row of backticks that is as long as the fence can close it. */
    size_t fence = 3;
    for (const char *at = lines; (at = strchr(at, '`')) != NULL;) {
        const size_t length = strspn(at, "`");
        if (length >= fence)
            fence = length + 1;
        at += length;
    }

    put_fence(out, fence);
    print(out, "%s\n", language);
    print_lines(out, lines);
    if (*lines != '\0' && lines[strlen(lines) - 1] != '\n')
        fputc('\n', out);
    put_fence(out, fence);
    fputc('\n', out);
}
