/* The table of protocol rule descriptions. */
#include "core/election/protocol.h"

#define X(symbol, name, condition, action, function) { name, condition, action, function },
const struct protocol_rule_info protocol_table[PROTOCOL_COUNT] = { PROTOCOL_RULES(X) };
#undef X
