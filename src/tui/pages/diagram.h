/* Collects the contents of the space-time diagram from the history.
 *
 * Time runs downwards, and each node has a vertical line, its lane.  An arrow is a message between
 * two lanes.  In all functions, `end` is the number of events up to the displayed time; later
 * events are ignored.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>
#include <sys/stat.h>

#include "core/base/node.h"
#include "core/election/reasons.h"
#include "core/trace/event.h"
#include "core/trace/state.h"
#include "runtime/session/history.h"
#include "tui/draw/cells.h"
#include "tui/draw/appearance.h"

enum { DIAGRAM_ITEMS_MAX = 2048, DIAGRAM_ROWS_MAX = CELLS_ROWS_MAX };

enum arrow_outcome {
    ARROW_IN_FLIGHT, /* end_us is an estimate */
    ARROW_ARRIVED,
    ARROW_LOST,
    ARROW_DISCARDED, /* arrived, but had no effect */
};

struct arrow {
    struct state_message sent;
    int64_t end_us;
    enum arrow_outcome outcome;
    enum drop_reason reason; /* for ARROW_LOST and ARROW_DISCARDED */
};

/* An event that is not a message. */
struct diagram_mark {
    size_t event_index; /* in the history */
    int64_t t_us;
    uint8_t node; /* NODE_NONE for the whole cluster */
    struct glyph glyph;
};

/* The diagram for one time window. */
struct diagram {
    /* The time at the top row, the time per row, and the displayed time.  Nothing is known after
     * now_us. */
    int64_t top_us, row_us, now_us;
    int rows;
    bool shows_acks; /* include hop acknowledgements and routine packets */

    int arrow_count, mark_count;
    bool is_truncated; /* some items did not fit */
    struct lane_cell {
        enum node_status status;
        bool has_active_vote;
    } cell[NODES_MAX][DIAGRAM_ROWS_MAX]; /* state at the end of each row */
    struct arrow arrows[DIAGRAM_ITEMS_MAX];
    struct diagram_mark marks[DIAGRAM_ITEMS_MAX];
};

/* Fills in the arrows, marks and lane cells.  The caller sets top_us, row_us, now_us, rows and
 * shows_acks first.  `cache` is passed to history_view(). */
void diagram_fill(struct diagram *self, const struct history *history, size_t end,
                  struct history_cursor *cache);
/* Returns the arrow of the message that the event sends, delivers or drops, or NULL if it is not in
 * the window. */
struct arrow *diagram_find_arrow(struct diagram *self, const struct event *event);

/* Moves the event index *number to the previous or next event drawn on the lane of `node`.  Returns
 * false if a search of bounded length finds none. */
bool diagram_find_adjacent_event(const struct history *history, size_t end, uint8_t node,
                                 bool shows_acks, bool forward, size_t *number);
