/* Completion at the prompt. */
#include "scenario/completion.h"

#include <string.h>

#include "base/node.h"
#include "base/reader.h"
#include "base/text.h"
#include "scenario/condition.h"
#include "scenario/setting.h"
#include "scenario/statement.h"

void completion_offer(struct completion_words *self, const char *word, const char *text,
                      size_t cursor) {
    if (self->count < COMPLETION_WORDS_MAX &&
        strncmp(word, text + self->start, cursor - self->start) == 0)
        self->word[self->count++] = word;
}

static size_t word_start(const char *text, size_t cursor, const char *separators) {
    while (cursor > 0 && strchr(separators, text[cursor - 1]) == NULL)
        cursor--;
    return cursor;
}

void completion_find(enum syntax syntax, const char *text, size_t cursor, uint8_t nodes,
                     struct completion_words *out) {
    struct reader in;
    struct statement statement;
    const bool settings = syntax == SYNTAX_SETTINGS;
    const size_t from = settings ? word_start(text, cursor, ",") : 0;
    *out =
        (struct completion_words){ .start = word_start(text, cursor, settings ? " ,=+" : " \t|>") };
    if (memchr(text, '#', out->start) != NULL)
        return;

    reader_init(&in, text + from, out->start - from, nodes);
    if (settings)
        (void)settings_read(&(struct settings){ 0 }, &in, 1);
    else if (syntax == SYNTAX_STATEMENT)
        (void)statement_read(&in, &statement);
    else if (condition_read(&in, false, &statement.condition))
        (void)reader_end(&in);

    if (reader_more(&in) || (in.failed && in.wanted_count == 0))
        return;

    for (int i = 0; i < in.wanted_count; i++) {
        if (in.wanted[i].kind == WANT_WORD)
            completion_offer(out, in.wanted[i].words, text, cursor);
        for (uint8_t node = 0; node < in.nodes && in.wanted[i].kind == WANT_NODE; node++) {
            if (!set_has(in.named, node))
                completion_offer(out, node_name(node), text, cursor);
        }
    }

    struct text hint = text_in(out->hint, sizeof out->hint);
    reader_describe_wanted(&in, &hint);
}
