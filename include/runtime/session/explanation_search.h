/* Finds in the history the events that explain another one. */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "core/describe/explanation.h"
#include "runtime/session/history.h"

/* Which events explanation_find_event() stops at. */
enum explanation_filter {
    EXPLANATION_FILTER_CHANGES, /* what changed the node: no messages, no skips, not the membership
                                 */
    EXPLANATION_FILTER_NOTABLE, /* not the routine of messages, renewals and leader writes */
    EXPLANATION_FILTER_ALL,     /* each one, acknowledgements too */
};
/* Searches like history_find() for an event that concerns the node (NODE_NONE: any).  Returns `end`
 * if there is none before `end`. */
size_t explanation_find_event(const struct history *history, size_t from, size_t end, uint8_t node,
                              enum history_direction direction, enum explanation_filter filter);
/* Returns the node's own latest turn before `end`, or `end` if there is none.  Commands, verdicts
 * and events about all nodes are not its own. */
size_t explanation_find_last_change(const struct history *history, size_t end, uint8_t node);
/* Explains an event, and moves the cursor as history_view() does.  Requires history_has(). */
void explanation_from_history(const struct history *history, struct history_cursor *cursor,
                              size_t number, struct explanation *out);
