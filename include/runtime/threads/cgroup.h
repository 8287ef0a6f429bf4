/* Finds the control groups whose limits apply to this process, with cgroup v1 and v2. */
#pragma once

/* Calls `visit` with the directory of this process's cgroup and then of each ancestor, for each
 * hierarchy that can limit CPU or memory.  In a container, some of the directories do not exist. */
void cgroup_walk(void (*visit)(void *context, const char *dir), void *context);
