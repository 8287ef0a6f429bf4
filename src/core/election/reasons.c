/* The tables of the reasons for decisions and for dropped messages. */
#include "core/election/reasons.h"

#define X(symbol, rule, words) { rule, words },
const struct reason_row reason_table[WHY_COUNT] = { REASONS(X) };
#undef X

#define X(symbol, name, arrived, words) { name, arrived, words },
const struct drop_row drop_table[DROP_COUNT] = { DROP_REASONS(X) };
#undef X
