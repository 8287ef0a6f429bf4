/* The table of survivable faults. */
#include "core/trace/survives.h"

#define X(symbol, name, description) { name, description },
const struct survivable_info survivable_info[SURVIVES_COUNT] = { SURVIVABLE_FAULTS(X) };
#undef X
