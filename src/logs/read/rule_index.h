/* What the matcher must know of a file of rules before any of them has matched.
 *
 * The build makes an index of each built-in file (assets/index_rules.c).  So the program reads and
 * parses only the files of those systems whose lines it meets. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "logs/read/rules.h"

/* Of a system's rules with meanings only the first match counts, and so it is among its causes. */
enum rivalry { AMONG_MEANINGS, AMONG_CAUSES, NO_RIVALS };

struct indexed_rule {
    uint16_t pattern_bytes;
    uint8_t rivalry; /* enum rivalry */
    bool is_step;    /* it is a line of a `step` block */
};

struct rule_index {
    const char *name;     /* as in `struct log_system` */
    bool is_common;       /* likewise */
    const char *patterns; /* of all rules, one right behind the other */
    const struct indexed_rule *rules;
    int rule_count;
};

/* One for each row of `log_rules` in io/builtin.h, in the same order. */
extern const struct rule_index *const builtin_rule_indexes[];

/* What an index says about this rule. */
struct indexed_rule rule_index_entry(const struct log_rule *rule);
