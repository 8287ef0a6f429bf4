/* The keys that isolate a node, heal the network and undo a fault.  Each answers why, if it cannot.
 */
#pragma once

#include "tui/model/dashboard.h"

/* Isolates the selected node from all others, or reconnects it. */
void key_isolate(struct dashboard *d);
/* Restores all links. */
void key_heal(struct dashboard *d);
/* Undoes the last fault that is still in force. */
void key_undo(struct dashboard *d);
