/* Gives a whole cluster one share of the cores, so that its bursts do not delay other clusters.
 *
 * Linux divides the cores between sessions first (sched(7), "The autogroup feature").  Where that
 * feature is off, as in a cgroup with CPU limits, this has no effect.
 *
 * Do not lower the share of a starting cluster: it would yield to every other program on the
 * machine, and miss its startup deadline under load. */
#pragma once

/* An environment variable.  While it is set, members must not begin sessions of their own. */
#define CPU_SHARE_VARIABLE "RINGLEADER_SESSION"

/* Begins a session that the members of this process's clusters stay in.  Call it before any thread
 * starts. */
void cpu_share_begin(void);
