/* Finds in the history the events that explain another one. */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "core/describe/explanation.h"
#include "runtime/session/history.h"

/* Which events why_find() stops at. */
enum why_steps {
    WHY_STEPS_TURNS,   /* what changed the node: no messages, no skips, not the membership */
    WHY_STEPS_NOTABLE, /* not the routine of messages, renewals and leader writes */
    WHY_STEPS_EACH,    /* each one, acknowledgements too */
};
/* Searches like history_find() for an event that concerns the node (NODE_NONE: any).  Returns `end`
 * if there is none before `end`. */
size_t why_find(const struct history *history, size_t from, size_t end, uint8_t node,
                enum history_direction direction, enum why_steps steps);
/* Returns the node's own latest turn before `end`, or `end` if there is none.  Commands, verdicts
 * and events about all nodes are not its own. */
size_t why_find_own(const struct history *history, size_t end, uint8_t node);
/* Explains an event, and moves the cursor as history_view() does.  Requires history_has(). */
void why_look(const struct history *history, struct moment *cursor, size_t number, struct why *out);
