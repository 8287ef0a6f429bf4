/* Key handlers that kill, pause and revive a node.  Each shows an error in the status message if it
 * cannot act.  The bindings are in pages/key_bindings.c. */
#pragma once

#include "tui/model/dashboard.h"

/* k kills the selected node; s pauses or resumes it. */
void key_kill_or_pause(struct dashboard *d);
/* Revives the selected node if it is down, or else the one that went down last. */
void key_revive(struct dashboard *d);
/* Kills the leader, or the next one to be elected if there is none. */
void key_kill_leader(struct dashboard *d);
