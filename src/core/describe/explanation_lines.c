/* Builds the lines of an explanation. */
#include "core/describe/explanation_lines.h"

#include <stdarg.h>

#include "core/base/text.h"
#include "core/election/protocol.h"
#include "core/election/rules.h"
#include "core/describe/explanation.h"
#include "core/trace/state.h"

void explanation_add_labeled(struct explanation *out, enum explanation_kind kind, const char *label,
                             const char *format, ...) {
    if (out->count == EXPLANATION_LINES_MAX)
        return;

    struct explanation_line *line = &out->line[out->count++];
    *line = (struct explanation_line){ .kind = kind };
    text_copy(line->label, sizeof line->label, label != NULL ? label : "");
    struct text text = text_init(line->text, sizeof line->text);
    va_list arguments;
    va_start(arguments, format);
    text_vappendf(&text, format, arguments);
    va_end(arguments);
}

struct guard_text guard_format(const char *condition, const char *format, ...) {
    struct guard_text guard;
    struct text facts = text_init(guard.facts, sizeof guard.facts);
    text_copy(guard.condition, sizeof guard.condition, condition);
    va_list arguments;
    va_start(arguments, format);
    text_vappendf(&facts, format, arguments);
    va_end(arguments);
    return guard;
}

void explanation_add_guard_text(struct explanation *out, bool held, struct guard_text guard) {
    if (out->count == EXPLANATION_LINES_MAX)
        return;

    explanation_add(out, held ? EXPLANATION_HELD : EXPLANATION_FAILED, "%s: %s", guard.condition,
                    guard.facts);
    out->line[out->count - 1].facts_offset = strlen(guard.condition) + strlen(": ");
}

void explanation_add_rule(enum protocol_rule rule, struct explanation *out) {
    out->rule = (int)rule;
    explanation_add(out, EXPLANATION_RULE, "rule %d, %s: %s", out->rule, protocol_table[rule].name,
                    protocol_table[rule].action);
    explanation_add(out, EXPLANATION_WHEN, "%s", protocol_table[rule].condition);
    explanation_add_reference(out,
                              "ringleader list rules, rule %d; src/core/election/elect.c, %s()",
                              out->rule, protocol_table[rule].function);
}

bool explanation_add_if_broken(const struct state *state, enum rule rule, struct explanation *out) {
    if (!rule_is_broken(state->cluster.broken_rules, rule))
        return false;
    if (!rule_is_broken(out->broken_rules, rule))
        explanation_add(out, EXPLANATION_BROKEN, "rule %s is broken: %s", rule_table[rule].name,
                        rule_table[rule].change);

    out->broken_rules = rule_set_with(out->broken_rules, rule);
    return true;
}

void explanation_sort(struct explanation *out) {
    for (int i = 1; i < out->count; i++) {
        const struct explanation_line line = out->line[i];
        int at = i;
        for (; at > 0 && explanation_kind_info[out->line[at - 1].kind].order >
                             explanation_kind_info[line.kind].order;
             at--)
            out->line[at] = out->line[at - 1];

        out->line[at] = line;
    }
}
