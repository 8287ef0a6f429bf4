/* The kinds of line in an answer, and its short form. */
#include "why/why.h"

#include "base/text.h"

#define X(symbol, ...) { __VA_ARGS__ },
const struct why_kind_info why_kind_info[] = { WHY_KINDS(X) };
#undef X

/* Appends the rule's number and, on the same line, the guards (conditions of the rule) that
 * decided and the rules broken on purpose.  Other kinds of line have no prefix and are left out. */
void why_add_short(const struct why *why, struct text *out) {
    static const char *const prefix[WHY_IS_COUNT] = {
        [WHY_IS_HELD] = "", [WHY_IS_FAILED] = "not ", [WHY_IS_BROKEN] = "but "
    };
    /* The rule is -1 if the answer names none.  A `minor` line is a guard that did not decide,
     * or that nearly always holds. */
    const char *separator = why->rule >= 0 ? ": " : "";
    if (why->rule >= 0)
        text_addf(out, "rule %d", why->rule);

    for (int i = 0; i < why->count; i++) {
        const struct why_line *line = &why->line[i];
        if (prefix[line->kind] == NULL || line->minor)
            continue;
        text_addf(out, "%s%s%s", separator, prefix[line->kind], line->text);
        separator = "; ";
    }
}
