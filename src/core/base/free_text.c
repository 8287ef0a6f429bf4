/* Reads and writes the free text of statements. */
#include "core/base/free_text.h"

#include <string.h>

#include "core/base/reader.h"
#include "core/base/text.h"
#include "core/base/text_lines.h"

enum { UNCUT_NOTE_BYTES = 1024 };

/* Returns the length of the quoted string that the text begins with, or 0. */
static size_t quoted_length(const char *text, size_t length) {
    if (length == 0 || text[0] != '"')
        return 0;

    size_t at = 1;
    while (at < length && text[at] != '"')
        at += text[at] == '\\' ? 2 : 1;
    return at < length ? at + 1 : 0;
}

/* Returns the length up to the `]` that closes a `[` in the first word, or 0. */
static size_t bracketed_length(const char *text, size_t length) {
    size_t depth = 0;
    for (size_t at = 0; at < length && (depth > 0 || strchr(" \t;", text[at]) == NULL); at++) {
        depth += text[at] == '[';
        if (text[at] == ']' && depth > 0 && --depth == 0)
            return at + 1;
    }

    return 0;
}

bool free_text_is_quoted(const char *text, size_t length) {
    const size_t quoted = quoted_length(text, length);
    const size_t rest = quoted + text_blanks_length(text + quoted, text + length);
    return quoted > 0 && (rest == length || text[rest] == '#');
}

size_t free_text_length(const char *text, size_t length, bool is_note) {
    size_t at = is_note ? quoted_length(text, length) : 0;
    if (at > 0) {
        /* Quotes around only a part of the note are ordinary characters. */
        const size_t rest = at + text_blanks_length(text + at, text + length);
        at = rest == length || text[rest] == ';' || text[rest] == '#' ? rest : 0;
    } else if (is_note) {
        at = bracketed_length(text, length);
    }

    while (at < length && (text[at] != ';' || (at > 0 && text[at - 1] == '\\')))
        at++;
    return at;
}

/* Appends the text without the backslash before each of `escaped`. */
static void append_without_escapes(const char *text, size_t length, const char *escaped,
                                   struct text *out) {
    for (size_t at = 0; at < length; at++) {
        at += text[at] == '\\' && at + 1 < length && text[at + 1] != '\0' &&
              strchr(escaped, text[at + 1]) != NULL;
        text_append_char(out, text[at]);
    }
}

void free_text_append_unescaped(const char *text, size_t length, struct text *out) {
    append_without_escapes(text, length, ";", out);
}

/* Consumes the rest of the line, and appends it without its escapes.  A tab becomes a space. */
static bool read_rest(struct reader *in, bool is_quoted, struct text *out) {
    const char *text = in->text + in->word_start, *word;
    const size_t length = in->length - in->word_start;
    if (in->failed || length == 0)
        return reader_rest_of_line(in, out->data, out->capacity); /* records what was expected */

    if (is_quoted)
        append_without_escapes(text + 1, length - 2, "\"\\;", out);
    else
        free_text_append_unescaped(text, length, out);
    for (char *tab = out->data; (tab = strchr(tab, '\t')) != NULL;)
        *tab = ' ';

    in->word_end = in->length;
    return reader_any_word(in, &word) > 0;
}

bool free_text_read(struct reader *in, char *out, size_t bytes) {
    struct text text = text_init(out, bytes);
    reader_begin_text(in);
    const size_t start = in->word_start;
    if (!read_rest(in, false, &text))
        return false;
    if (!text.truncated)
        return true;

    in->word_start = start;
    return reader_failf(in, "the text is too long: expected at most %zu bytes, not %zu", bytes - 1,
                        in->length - start);
}

bool free_text_read_note(struct reader *in, char *out, size_t bytes) {
    const bool is_quoted =
        free_text_is_quoted(in->text + in->word_start, in->length - in->word_start);
    struct text uncut = text_local(UNCUT_NOTE_BYTES);
    if (!is_quoted)
        reader_begin_text(in);

    const bool is_read = read_rest(in, is_quoted, &uncut);
    text_copy(out, bytes,
              uncut.data); /* in one piece, so that the cut leaves no part of a secret */
    return is_read;
}

void free_text_append_note(const char *note, struct text *out) {
    const size_t length = strlen(note);
    if (length == 0 || strchr("\" #", note[0]) != NULL || note[length - 1] == ' ' ||
        note[length - 1] == '\\' || strstr(note, " #") != NULL) {
        reader_append_quoted(note, out);
        return;
    }

    text_append_char(out, ' ');
    for (; *note != '\0'; note++) {
        if (*note == ';')
            text_append_char(out, '\\');
        text_append_char(out, *note);
    }
}
