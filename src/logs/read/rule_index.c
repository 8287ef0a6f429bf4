/* Makes the entries of an index of rules. */
#include "logs/read/rule_index.h"

#include <string.h>

#include "logs/read/pattern.h"
#include "logs/read/rules.h"

_Static_assert(PATTERN_BYTES_MAX <= UINT16_MAX, "an entry holds the length of a pattern");

static enum rivalry rivalry_of(const struct log_rule *rule) {
    if (rule_only_declares(rule) || rule->is_additional)
        return NO_RIVALS;
    return rule->cause != NULL ? AMONG_CAUSES : AMONG_MEANINGS;
}

struct indexed_rule rule_index_entry(const struct log_rule *rule) {
    return (struct indexed_rule){
        .pattern_bytes = (uint16_t)strlen(rule->pattern),
        .rivalry = (uint8_t)rivalry_of(rule),
        .is_step = rule->cause != NULL && rule->cause->kind == CAUSE_STEP,
    };
}
