/* The tables of decision reasons and drop reasons. */
#include "core/election/reasons.h"

#define X(symbol, rule, description) { rule, description },
const struct reason_info reason_table[REASON_COUNT] = { REASONS(X) };
#undef X

#define X(symbol, name, arrived, description) { name, arrived, description },
const struct drop_reason_info drop_table[DROP_COUNT] = { DROP_REASONS(X) };
#undef X
