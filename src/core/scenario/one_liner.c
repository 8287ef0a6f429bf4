/* Splits a one-liner into lines, and recognizes one where it is not expected. */
#include "core/scenario/one_liner.h"

#include <ctype.h>
#include <string.h>

#include "core/base/free_text.h"
#include "core/base/macros.h"
#include "core/base/node.h"
#include "core/base/reader.h"
#include "core/base/text.h"
#include "core/base/text_lines.h"
#include "core/base/time.h"
#include "core/scenario/scenario.h"
#include "core/scenario/statement.h"

/* Advances *at past `word` and the blanks after it, and returns true, if that is the next word. */
static bool skip_word(const char **at, const char *end, const char *word) {
    const size_t length = strlen(word);
    if ((size_t)(end - *at) <= length || memcmp(*at, word, length) != 0)
        return false;

    const size_t blanks = text_blanks_length(*at + length, end);
    *at += blanks > 0 ? length + blanks : 0;
    return blanks > 0;
}

/* Returns where the free text of the statement at `at` begins, or NULL if it has none. */
static const char *find_free_text(const char *at, const char *end, bool *is_note) {
    static const char *const keywords[] = { "say", "choice", "hide", "demands", "needs", "suits" };
    at += text_blanks_length(at, end);
    if (at < end && (isdigit((unsigned char)*at) || *at == '+' || *at == '.')) {
        while (at < end && strchr(" \t;", *at) == NULL)
            at++;
        at += text_blanks_length(at, end);
    }

    (void)skip_word(&at, end, "built-in");
    (void)skip_word(&at, end, "ask");
    *is_note = skip_word(&at, end, "note");
    bool has_text = *is_note;
    for (size_t i = 0; i < COUNT_OF(keywords) && !has_text; i++)
        has_text = skip_word(&at, end, keywords[i]);
    return has_text ? at : NULL;
}

/* A one-liner has no comments in a note, so one with a `#` is quoted. */
static void append_note(const char *text, size_t length, struct text *out) {
    while (length > 0 && isspace((unsigned char)text[length - 1]))
        length--;
    const bool needs_quotes =
        memchr(text, '#', length) != NULL && !free_text_is_quoted(text, length);
    if (!needs_quotes) {
        text_append_n(out, text, length);
        return;
    }

    text_append_char(out, '"');
    for (size_t at = 0; at < length; at++) {
        const bool is_escape = text[at] == '\\' && at + 1 < length && text[at + 1] == ';';
        if (text[at] == '"' || (text[at] == '\\' && !is_escape))
            text_append_char(out, '\\');
        text_append_char(out, text[at]);
    }
    text_append_char(out, '"');
}

bool one_liner_matches(const char *text, size_t length) {
    return length == 0 || memchr(text, '\n', length - 1) == NULL;
}

void one_liner_split(const char *text, size_t length, struct text *out) {
    struct text_lines lines = text_lines_of(text, length);
    if (!one_liner_matches(text, length) || !text_lines_next(&lines)) {
        text_append_n(out, text, length);
        return;
    }

    /* Each note may be searched to the end of the text.  The parser rejects this many anyway. */
    int note_count = 0;
    for (const char *at = lines.line, *end = at + lines.length;
         at < end && note_count <= SCENARIO_LINES_MAX;) {
        bool is_note;
        const char *found = find_free_text(at, end, &is_note), *rest = found != NULL ? found : at;
        const size_t rest_length = free_text_length(rest, (size_t)(end - rest), is_note);

        /* Free text keeps its `\;`, which is read with it. */
        text_append_n(out, at, (size_t)(rest - at));
        if (is_note)
            append_note(rest, rest_length, out);
        else if (found != NULL)
            text_append_n(out, rest, rest_length);
        else
            free_text_append_unescaped(rest, rest_length, out);

        note_count += is_note;
        at = rest + rest_length;
        if (at < end) {
            text_append_char(out, '\n');
            at++;
        }
    }
}

/* Returns true for a valid statement, and for what looks like one after a time.  "note that ..." is
 * prose. */
static bool is_statement(const char *text, size_t length) {
    struct statement statement;
    struct duration time;
    struct reader in;
    bool is_relative, is_note;
    reader_init(&in, text, length, NODES_MAX);

    const bool has_time = reader_time(&in, &time, &is_relative);
    if (reader_word(&in, "built-in"))
        return statement_begins(&in, false);
    if (!reader_has_word(&in) || !statement_begins(&in, false))
        return false;
    return has_time || (find_free_text(text, text + length, &is_note) == NULL &&
                        statement_read(&in, &statement));
}

bool one_liner_reject_in_text(struct reader *in, size_t start, bool is_note) {
    size_t at = start + free_text_length(in->text + start, in->length - start, is_note);
    while (at < in->length) {
        const char *next = in->text + at + 1;
        const size_t length = free_text_length(next, in->length - at - 1, false);
        if (is_statement(next, length)) {
            in->word_start = at;
            (void)reader_fail_with(in, "the statement after this `;` would only be text; put it "
                                       "on a line of its own, or write `\\;` for a semicolon");
            return true;
        }

        at += 1 + length;
    }

    return false;
}

void one_liner_append_text(const char *text, struct text *out) {
    if (strchr(text, ';') == NULL) {
        text_append(out, text);
        return;
    }

    /* Escaping one would lengthen what follows the one before, so it is all or none. */
    struct reader in;
    reader_init(&in, text, strlen(text), NODES_MAX);
    reader_begin_text(&in);
    const bool escapes = strstr(text, "\\;") != NULL || one_liner_reject_in_text(&in, 0, false);

    for (const char *at = text; *at != '\0'; at++) {
        if (*at == ';' && escapes)
            text_append_char(out, '\\');
        text_append_char(out, *at);
    }
}
