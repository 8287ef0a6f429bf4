/* The keys that kill, pause and revive a node.  Each answers why, if it cannot.
 * pages/key_bindings.c binds them to their letters. */
#pragma once

#include "tui/model/dashboard.h"

/* k kills the selected node; s pauses or resumes it. */
void key_kill_or_pause(struct dashboard *d);
/* Revives the selected node if it is down, or else the one that went down last. */
void key_revive(struct dashboard *d);
/* Kills the leader.  If there is none yet, it waits for one. */
void key_kill_leader(struct dashboard *d);
