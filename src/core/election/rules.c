/* The table of the rules that `--break NAME` can switch off. */
#include "core/election/rules.h"

#include "core/base/text.h"

#define X(symbol, number, name, change, symptom) { number, name, change, symptom },
const struct rule_info rule_table[RULE_COUNT] = { RULES(X) };
#undef X

enum rule rule_by_name(const char *name) {
    unsigned rule = 0;
    while (rule < RULE_COUNT && !text_equal(rule_table[rule].name, name))
        rule++;
    return (enum rule)rule;
}
