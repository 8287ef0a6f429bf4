/* Follows log files that still grow. */
#pragma once

struct dashboard;

/* Takes their new lines, which rebuilds the whole history.  Without memory for that, the dashboard
 * ends. */
void reread_logs(struct dashboard *d);
