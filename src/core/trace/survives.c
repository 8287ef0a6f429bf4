/* The words of `survives`. */
#include "core/trace/survives.h"

#define X(symbol, word, what) { word, what },
const struct survivable_info survivable_info[SURVIVES_COUNT] = { SURVIVABLE_FAULTS(X) };
#undef X
