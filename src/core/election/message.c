/* Names of the message kinds. */
#include "core/election/message.h"

#define X(symbol, name) name,
const char *const message_names[MESSAGE_COUNT] = { MESSAGE_KINDS(X) };
#undef X
