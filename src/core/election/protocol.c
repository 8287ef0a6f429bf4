/* The table of the rules of the protocol, in words for people. */
#include "core/election/protocol.h"

#define X(symbol, name, condition, action, function) { name, condition, action, function },
const struct protocol_rule_info protocol_table[PROTOCOL_COUNT] = { PROTOCOL_RULES(X) };
#undef X
