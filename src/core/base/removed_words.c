/* Finds and describes removed words.  CHANGELOG.md lists them by version. */
#include "core/base/removed_words.h"

#include <stddef.h>

#include "core/base/reader.h"
#include "core/base/text.h"

static bool is_blank(char c) {
    return c == ' ' || c == '\t';
}

/* A space in `phrase` matches any blanks. */
static bool begins_with_phrase(const char *text, size_t length, const char *phrase) {
    const char *end = text + length;
    for (; *phrase != '\0'; phrase++) {
        if (text == end || (*phrase == ' ' ? !is_blank(*text) : *text != *phrase))
            return false;

        text++;
        while (*phrase == ' ' && text < end && is_blank(*text))
            text++;
    }

    return text == end || is_blank(*text) || *text == '=';
}

const struct removed_word *removed_word_find(const struct removed_word *table, const char *text,
                                             size_t length) {
    for (const struct removed_word *row = table; row->phrase != NULL; row++) {
        if (begins_with_phrase(text, length, row->phrase))
            return row;
    }

    return NULL;
}

void removed_word_describe(const struct removed_word *self, struct text *out) {
    if (self->new_name != NULL)
        text_appendf(out, "`%s` was renamed to `%s`", self->phrase, self->new_name);
    else
        text_appendf(out, "`%s` was removed: %s", self->phrase,
                     self->instead != NULL ? self->instead : "it has no replacement");
}

bool removed_word_report(struct reader *in, const struct removed_word *removed) {
    if (removed == NULL)
        return false;

    struct text message = text_local(STATEMENT_MESSAGE_BYTES);
    removed_word_describe(removed, &message);
    (void)reader_fail_with(in, message.data);
    return true;
}

bool removed_word_reject(struct reader *in, const struct removed_word *table) {
    return removed_word_report(
        in, removed_word_find(table, in->text + in->word_start, in->length - in->word_start));
}
