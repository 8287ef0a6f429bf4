/* The kinds of line in an answer, and its plain and short forms. */
#include "core/describe/explanation.h"

#include <string.h>

#include "core/base/text.h"

#define X(symbol, ...) { __VA_ARGS__ },
const struct why_kind_info why_kind_info[] = { WHY_KINDS(X) };
#undef X

/* Returns the text of a line.  Of a guard that is only its facts, which follow the condition and
 * are a sentence by themselves. */
static const char *facts_of(const struct why_line *line) {
    const char *colon = strstr(line->text, ": ");
    const bool is_guard = line->kind == WHY_IS_HELD || line->kind == WHY_IS_FAILED;
    return is_guard && colon != NULL ? colon + strlen(": ") : line->text;
}

void why_make_plain(struct why *self) {
    const int count = self->count;
    self->count = 0;

    for (int i = 0; i < count; i++) {
        struct why_line line = self->line[i];
        if (line.on_request)
            continue;

        if (line.kind != WHY_IS_SAYS) {
            text_format(line.text, sizeof line.text, "%s.", facts_of(&self->line[i]));
            if (line.text[0] >= 'a' && line.text[0] <= 'z')
                line.text[0] = (char)(line.text[0] - 'a' + 'A');
        }

        self->line[self->count++] = line;
    }
}

void why_add_short(const struct why *why, struct text *out) {
    const char *separator = "";
    for (const struct why_line *line = why->line; line < why->line + why->count; line++) {
        const bool is_guard = line->kind == WHY_IS_HELD || line->kind == WHY_IS_FAILED;
        if ((!is_guard && line->kind != WHY_IS_BROKEN) || line->minor)
            continue;

        text_addf(out, "%s%s%s", separator, is_guard ? "" : "but ", facts_of(line));
        separator = "; ";
    }
}
