/* Gives a whole cluster one share of the cores, so that its bursts do not delay other clusters.
 *
 * Linux divides the cores between sessions first, and lets anybody lower the share of their own
 * session and raise it again (sched(7), "The autogroup feature").  Where that feature is off, as in
 * a cgroup with CPU limits, these functions do no harm and no good. */
#pragma once

#include <stdbool.h>

/* An environment variable.  While it is set, members must not begin sessions of their own. */
#define CPU_SHARE_VARIABLE "RINGLEADER_SESSION"

/* Begins a session that the members of this process's clusters stay in.  Call it before any thread
 * starts. */
void cpu_share_begin(void);
/* Lets that session give way to all others, or gives it a usual share again. */
void cpu_share_give_way(bool gives_way);
