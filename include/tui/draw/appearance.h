/* The styles and glyphs of nodes, messages and events. */
#pragma once

#include <stdint.h>

#include "core/election/message.h"
#include "core/trace/event.h"
#include "core/trace/state.h"
#include "tui/draw/style.h"

/* Indexed by node status, and by message type of the built-in election. */
extern const struct appearance {
    enum style style;
    const char *glyph;
    uint32_t line; /* line character in the space-time diagram */
} appearance_of_status[STATUS_COUNT], appearance_of_message[MESSAGE_COUNT];

/* An event's symbol in the event list and the space-time diagram.  A lane is one node's line in the
 * diagram. */
enum { GLYPH_WEIGHT_MAX = 9 };
struct glyph {
    enum style style;
    const char *symbol;
    /* If several events fall on one cell of a lane, the highest weight is drawn.  Weight 0 is never
     * drawn on a lane. */
    int weight;
    const char *label; /* shown next to the lane; may be NULL */
};
/* Returns the glyph of an event.  The default is a dim dot. */
struct glyph appearance_of_event(const struct event *event);
