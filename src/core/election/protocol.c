/* The table of the rules of the protocol, in words for people. */
#include "core/election/protocol.h"

#define X(symbol, name, when, what, function) { name, when, what, function },
const struct protocol_row protocol_table[PROTOCOL_COUNT] = { PROTOCOL_RULES(X) };
#undef X
