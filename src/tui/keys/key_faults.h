/* The keys that cause faults and repair them.  Each answers why, if it cannot. */
#pragma once

#include "tui/model/dashboard.h"

/* k kills the selected node; s pauses or resumes it. */
void key_kill_or_pause(struct dashboard *d);
/* Revives the selected node if it is down, or else the one that went down last. */
void key_revive(struct dashboard *d);
/* Kills the leader.  If there is none yet, it waits for one. */
void key_kill_leader(struct dashboard *d);
/* Isolates the selected node from all others, or reconnects it. */
void key_isolate(struct dashboard *d);
/* Restores all links. */
void key_heal(struct dashboard *d);
/* Undoes the last fault that is still in force. */
void key_undo(struct dashboard *d);
