/* Escapes text for HTML and for Markdown. */
#include "report/escape.h"

#include <ctype.h>
#include <stdio.h>
#include <string.h>

#include "core/base/text.h"
#include "runtime/io/print.h"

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

/* Returns the length, with backticks, of a quoted name such as `kill-all` or `python3 node.py` at
 * `at`, or 0 if there is none.  Only characters that cannot be markup are accepted. */
static size_t quoted_word_bytes(const char *line, const char *at) {
    if (*at != '`' || at[1] == ' ' || (at > line && at[-1] != ' '))
        return 0;

    const size_t letters = strspn(at + 1, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"
                                          "0123456789-_./= ");
    return letters > 0 && at[letters + 1] == '`' && at[letters + 2] != '`' ? letters + 2 : 0;
}

void escape_html_sentence(FILE *out, const char *string) {
    for (const char *at = string; *at != '\0';) {
        struct text character = text_local(ESCAPED_CHAR_BYTES);
        const size_t quoted = quoted_word_bytes(string, at);
        if (quoted > 0) {
            print(out, "<code>%.*s</code>", (int)quoted - 2, at + 1);
            at += quoted;
        } else {
            at += text_append_escaped_char(&character, at);
            escape_html(out, character.data);
        }
    }
}

/* Returns true if the character at `at` would be markup.  Some characters are markup only at the
 * start of a line, or in a URL. */
static bool is_markup(const char *line, const char *at) {
    const size_t before = (size_t)(at - line);
    if (strchr("\\`*_[]<>|~&#$", *at) != NULL || text_starts_with(at, "://"))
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
        const size_t quoted = quoted_word_bytes(string, at);
        if (quoted > 0) {
            print(out, "%.*s", (int)quoted, at);
            at += quoted;
            continue;
        }

        const char first = *at;
        if (is_markup(string, at))
            fputc('\\', out);
        at += print_character(out, at);

        /* GitHub finds @name and #12 after parsing the Markdown, so a backslash does not help, but
         * a zero-width space does. */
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
