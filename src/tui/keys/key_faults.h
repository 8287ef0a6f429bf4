/* Key handlers that isolate a node, heal the network and undo a fault.  Each shows an error in the
 * status message if it cannot act. */
#pragma once

#include "tui/model/dashboard.h"

/* Isolates the selected node from all others, or reconnects it. */
void key_isolate(struct dashboard *d);
void key_heal(struct dashboard *d);
/* Undoes the most recent fault that is still active. */
void key_undo(struct dashboard *d);
