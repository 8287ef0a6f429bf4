/* Key handlers that kill, pause and revive a node.  Each shows an error in the status message if it
 * cannot act.  The bindings are in pages/key_bindings.c. */
#pragma once

#include "tui/model/dashboard.h"

/* For the key k, kills the selected node.  For the key s, pauses or resumes it. */
void key_kill_or_pause(struct dashboard *d);
/* Revives the selected node if it is down.  Otherwise revives the node that went down last. */
void key_revive(struct dashboard *d);
/* Kills the leader.  If there is no leader, kills the next one to be elected. */
void key_kill_leader(struct dashboard *d);
