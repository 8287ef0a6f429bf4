/* Splits the text of a user's file into lines. */
#include "core/base/text_lines.h"

#include <string.h>

#include "core/base/text.h"

/* Advances *at past `prefix`, and returns true, if the text up to `end` begins with it. */
static bool skip(const char **at, const char *end, const char *prefix) {
    const size_t length = strlen(prefix);
    const bool matches = (size_t)(end - *at) >= length && memcmp(*at, prefix, length) == 0;
    *at += matches ? length : 0;
    return matches;
}

struct text_lines text_lines_of(const char *text, size_t length) {
    return (struct text_lines){ .at = text, .end = text + length, .line = text };
}

bool text_lines_next(struct text_lines *self) {
    if (self->at == self->end)
        return false;

    size_t length;
    const char *line = text_next_line(&self->at, self->end, &length), *end = line + length;
    /* Any line may have the mark, since files get concatenated. */
    (void)skip(&line, end, BYTE_ORDER_MARK);
    while (end > line && (end[-1] == ' ' || end[-1] == '\t' || end[-1] == '\r'))
        end--;

    self->number++;
    self->line = line;
    self->length = (size_t)(end - line);
    return true;
}

size_t text_utf8_length(const char *text, size_t length) {
    size_t at = 0;
    for (size_t bytes = 1; bytes > 0 && at < length && text[at] != '\0'; at += bytes)
        bytes = text_char_length(text + at, length - at);
    return at;
}

size_t text_blanks_length(const char *at, const char *end) {
    const char *begin = at;
    while (skip(&at, end, " ") || skip(&at, end, "\t") || skip(&at, end, NO_BREAK_SPACE))
        continue;
    return (size_t)(at - begin);
}

const char *text_lines_comment_value(const struct text_lines *self, const char *key) {
    const char *const parts[] = { "#", key, ":", NULL };
    const char *at = self->line, *end = at + self->length;
    for (const char *const *part = parts; *part != NULL; part++) {
        at += text_blanks_length(at, end);
        if (!skip(&at, end, *part))
            return NULL;
    }

    return at + text_blanks_length(at, end);
}
