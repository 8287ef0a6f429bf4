/* The kinds of line in an explanation, and its simplified and short forms. */
#include "core/describe/explanation.h"

#include "core/base/text.h"

#define X(symbol, ...) { __VA_ARGS__ },
const struct explanation_kind_info explanation_kind_info[] = { EXPLANATION_KINDS(X) };
#undef X

/* Returns the text of a line; for a guard, only the facts after the condition. */
static const char *line_facts(const struct explanation_line *line) {
    return line->text + line->facts_offset;
}

void explanation_simplify(struct explanation *self) {
    const int count = self->count;
    self->count = 0;

    for (int i = 0; i < count; i++) {
        struct explanation_line line = self->line[i];
        if (line.is_detail)
            continue;

        if (line.kind != EXPLANATION_SUMMARY) {
            text_format(line.text, sizeof line.text, "%s.", line_facts(&self->line[i]));
            line.facts_offset = 0;
            if (line.text[0] >= 'a' && line.text[0] <= 'z')
                line.text[0] = (char)(line.text[0] - 'a' + 'A');
        }

        self->line[self->count++] = line;
    }
}

void explanation_append_short(const struct explanation *explanation, struct text *out) {
    const char *separator = "";
    for (const struct explanation_line *line = explanation->line;
         line < explanation->line + explanation->count; line++) {
        const bool is_guard = line->kind == EXPLANATION_HELD || line->kind == EXPLANATION_FAILED;
        if ((!is_guard && line->kind != EXPLANATION_BROKEN) || line->is_minor)
            continue;

        text_appendf(out, "%s%s%s", separator, is_guard ? "" : "but ", line_facts(line));
        separator = "; ";
    }
}
