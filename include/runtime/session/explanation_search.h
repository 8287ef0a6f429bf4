/* Searches the history of a run for the events that explain another event, for the dashboard's
 * "Why?" page. */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "core/describe/explanation.h"
#include "runtime/session/history.h"

/* The events at which explanation_find_event() stops. */
enum explanation_filter {
    /* Changes of a node's state, but not messages, skipped nodes or membership changes. */
    EXPLANATION_FILTER_CHANGES,
    EXPLANATION_FILTER_NOTABLE, /* all but routine messages, renewals and leader writes */
    EXPLANATION_FILTER_ALL,     /* all events, including acknowledgements */
};
/* Searches like history_find() for an event that concerns `node`, or any node if `node` is
 * NODE_NONE.  Returns the event's number, or `end` if there is none before `end`. */
size_t explanation_find_event(const struct history *history, size_t from, size_t end, uint8_t node,
                              enum history_direction direction, enum explanation_filter filter);
/* Returns the number of the node's latest state change before `end`, or `end` if there is none.
 * Commands, verdicts and cluster-wide events do not count. */
size_t explanation_find_last_change(const struct history *history, size_t end, uint8_t node);
/* Fills *out with the explanation of event `number`, moving `cursor` as history_view() does.
 * Requires history_has(). */
void explanation_from_history(const struct history *history, struct history_cursor *cursor,
                              size_t number, struct explanation *out);
