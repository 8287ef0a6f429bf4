/* Tells processes apart by the ids in their lines. */
#pragma once

#include "logs/analysis/findings.h"

/* Returns true if both lines have a process id of the same program, and the ids differ. */
bool processes_differ(const struct log_entry *a, const struct log_entry *b);

/* Marks each node as mixed whose log has the roles of processes that ran at the same time.  The
 * entries must still be grouped by log. */
void processes_mark_mixed(struct analysis *analysis);
