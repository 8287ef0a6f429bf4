/* The names of the kinds of message. */
#include "election/message.h"

#define X(symbol, name, words) { name, words },
const struct message_row message_table[MESSAGE_COUNT] = { MESSAGE_KINDS(X) };
#undef X
