/* The lines of an answer, and the phrases that go into them. */
#include "core/describe/explanation_lines.h"

#include <stdarg.h>

#include "core/base/text.h"
#include "core/election/protocol.h"
#include "core/election/rules.h"
#include "core/describe/explanation.h"
#include "core/trace/state.h"

void why_add(struct why *out, enum why_kind kind, const char *label, const char *format, ...) {
    if (out->count == WHY_LINES_MAX)
        return;

    struct why_line *line = &out->line[out->count++];
    *line = (struct why_line){ .kind = kind };
    text_copy(line->label, sizeof line->label, label != NULL ? label : "");
    struct text text = text_in(line->text, sizeof line->text);
    va_list arguments;
    va_start(arguments, format);
    text_vaddf(&text, format, arguments);
    va_end(arguments);
}

void why_rule(enum protocol_rule rule, struct why *out) {
    out->rule = (int)rule;
    why_add_plain(out, WHY_IS_RULE, "rule %d, %s: %s", out->rule, protocol_table[rule].name,
                  protocol_table[rule].what);
    why_add_plain(out, WHY_IS_WHEN, "%s", protocol_table[rule].when);
    why_see(out, "ringleader list rules, rule %d; src/core/election/elect.c, %s()", out->rule,
            protocol_table[rule].function);
}

bool why_broken(const struct state *state, enum rule rule, struct why *out) {
    if (!rule_broken(state->elect.broken, rule))
        return false;
    if (!rule_broken(out->broken, rule))
        why_add_plain(out, WHY_IS_BROKEN, "rule %s is broken: %s", rule_table[rule].name,
                      rule_table[rule].change);

    out->broken = rule_break(out->broken, rule);
    return true;
}

void why_sort(struct why *out) {
    for (int i = 1; i < out->count; i++) {
        const struct why_line line = out->line[i];
        int at = i;
        for (;
             at > 0 && why_kind_info[out->line[at - 1].kind].order > why_kind_info[line.kind].order;
             at--)
            out->line[at] = out->line[at - 1];

        out->line[at] = line;
    }
}

struct phrase why_phrase(const char *format, ...) {
    struct phrase phrase;
    struct text text = text_in(phrase.data, sizeof phrase.data);

    va_list arguments;
    va_start(arguments, format);
    text_vaddf(&text, format, arguments);
    va_end(arguments);
    return phrase;
}
