/* The names and texts of the tables in election.h. */
#include "base/text.h"
#include "election/elect.h"
#include "election/message.h"
#include "election/protocol.h"
#include "election/quorum.h"
#include "election/reasons.h"
#include "election/rules.h"

#define X(symbol, number, name, change, caught) { number, name, change, caught },
const struct rule_row rule_table[RULE_COUNT] = { RULES(X) };
#undef X

#define X(symbol, name, help) { name, help },
const struct quorum_row quorum_table[QUORUM_COUNT] = { QUORUM_POLICIES(X) };
#undef X

#define X(symbol, name, words) { name, words },
const struct message_row message_table[MESSAGE_COUNT] = { MESSAGE_KINDS(X) };
#undef X

#define X(symbol, rule, name, words) { rule, name, words },
const struct reason_row reason_table[WHY_COUNT] = { REASONS(X) };
#undef X

#define X(symbol, name, arrived, words) { name, arrived, words },
const struct drop_row drop_table[DROP_COUNT] = { DROP_REASONS(X) };
#undef X

#define X(symbol, name, when, what, function) { name, when, what, function },
const struct protocol_row protocol_table[PROTOCOL_COUNT] = { PROTOCOL_RULES(X) };
#undef X

const char *const role_names[ROLE_COUNT] = { "follower", "elected", "leader" };

enum rule rule_by_name(const char *name) {
    unsigned rule = 0;
    while (rule < RULE_COUNT && !text_equal(rule_table[rule].name, name))
        rule++;
    return (enum rule)rule;
}
