/* Tab completion for the dashboard's prompt.  It runs the real parser on the text before the word
 * under the cursor, and offers the tokens that the parser expected next. */
#include "core/scenario/completion.h"

#include <string.h>

#include "core/base/node.h"
#include "core/base/reader.h"
#include "core/base/text.h"
#include "core/scenario/condition.h"
#include "core/scenario/setting.h"
#include "core/scenario/statement.h"
#include "core/scenario/subject_scenario.h"
#include "core/trace/header.h"

void completion_offer(struct completions *self, const char *word, const char *text, size_t cursor) {
    if (self->count < COMPLETIONS_MAX &&
        strncmp(word, text + self->start, cursor - self->start) == 0)
        self->word[self->count++] = word;
}

void completion_offer_custom(struct completions *self, const struct trace_header *header,
                             const char *text, size_t cursor) {
    const struct subject_scenario *hooks = subject_scenario_of(header->subject);
    if (hooks->complete != NULL)
        hooks->complete(self, header, text, cursor);
}

/* Returns the offset just after the last of the `separators` before the cursor, or 0 if there is
 * none. */
static size_t word_start(const char *text, size_t cursor, const char *separators) {
    while (cursor > 0 && strchr(separators, text[cursor - 1]) == NULL)
        cursor--;
    return cursor;
}

void completion_find(enum syntax syntax, const char *text, size_t cursor, uint8_t nodes,
                     struct completions *out) {
    struct reader in;
    struct statement statement;
    const bool settings = syntax == SYNTAX_SETTINGS;

    /* Settings are separated by commas, and only the last one matters. */
    const size_t from = settings ? word_start(text, cursor, ",") : 0;

    /* The word under the cursor starts after a blank or another separator, as in `A B | C`, `A > B`
     * or `quorum=none`. */
    *out = (struct completions){ .start = word_start(text, cursor, settings ? " ,=+" : " \t|>") };
    if (memchr(text, '#', out->start) != NULL)
        return; /* the cursor is in a comment */

    reader_init(&in, text + from, out->start - from, nodes);

    /* Only the expected tokens matter, so the parse results are discarded. */
    if (settings)
        (void)settings_read(&(struct settings){}, &in, 1);
    else if (syntax == SYNTAX_STATEMENT)
        (void)statement_read(&in, &statement);
    else if (condition_read(&in, CONDITION_IN_WAIT, &statement.condition))
        (void)reader_end(&in);

    /* Offer nothing if there is a syntax error before the word under the cursor. */
    if (reader_has_word(&in) || (in.failed && in.expected_count == 0))
        return;

    for (int i = 0; i < in.expected_count; i++) {
        out->accepts_value |= in.expected[i].kind == EXPECTED_VALUE;
        if (in.expected[i].kind == EXPECTED_WORD)
            completion_offer(out, in.expected[i].text, text, cursor);
        for (uint8_t node = 0; node < in.node_count && in.expected[i].kind == EXPECTED_NODE;
             node++) {
            if (!set_has(in.used_nodes, node))
                completion_offer(out, node_name(node), text, cursor);
        }
    }

    struct text hint = text_init(out->hint, sizeof out->hint);
    reader_describe_expected(&in, &hint);
}
