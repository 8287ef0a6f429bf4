/* The styles and glyphs of nodes, messages and events. */
#pragma once

#include <stdint.h>

#include "core/election/message.h"
#include "core/trace/event.h"
#include "core/trace/state.h"
#include "tui/draw/style.h"

/* How a node's status, and a message of the built-in election, look on every page. */
extern const struct appearance {
    enum style style;
    const char *glyph;
    uint32_t line; /* in the space-time diagram */
} appearance_of_status[STATUS_COUNT], appearance_of_message[MESSAGE_COUNT];

/* How an event looks in the list of events and in the space-time diagram. */
enum { GLYPH_WEIGHT_MAX = 9 };
struct glyph {
    enum style style;
    const char *symbol;
    int weight;        /* on a node's lane the heaviest is on top; 0: it is not there */
    const char *label; /* beside the lane; may be NULL */
};
/* Returns how an event is drawn: style, symbol, weight (of several in one cell the heaviest is
 * shown) and a word to put beside it.  An event without a look of its own is a dim dot. */
struct glyph appearance_of_event(const struct event *event);
