/* The two components of a real system's node that can be killed, stopped or paused separately.
 *
 * The manager, such as Patroni or Sentinel, decides on failovers.  The server is the database that
 * the manager controls.  The adapter's `# manager:` and `# server:` lines give the text that
 * identifies their processes.
 */
#pragma once

enum component { COMPONENT_MANAGER, COMPONENT_SERVER, COMPONENT_COUNT };

/* The status of a component on a running node. */
enum component_status { COMPONENT_IS_RUNNING, COMPONENT_IS_DOWN, COMPONENT_IS_PAUSED };

/* The change reported by a SYSTEM_EVENT_MANAGER or SYSTEM_EVENT_SERVER.  NOT_* means that the fault
 * could not be injected. */
enum component_change {
    COMPONENT_KILLED,
    COMPONENT_NOT_KILLED,
    COMPONENT_STARTED,
    COMPONENT_EXITED,
    COMPONENT_PAUSED,
    COMPONENT_NOT_PAUSED,
    COMPONENT_RESUMED,
    COMPONENT_STOPPED, /* graceful shutdown has completed */
    COMPONENT_NOT_STOPPED,
    COMPONENT_CHANGE_COUNT
};

/* Returns the component's name.  The name is also the key in the adapter's metadata, and the verb
 * that starts the component. */
static inline const char *component_name(enum component component) {
    return component == COMPONENT_MANAGER ? "manager" : "server";
}

static inline enum component_status component_status_after(enum component_status before,
                                                           enum component_change change) {
    if (change == COMPONENT_KILLED || change == COMPONENT_EXITED || change == COMPONENT_STOPPED)
        return COMPONENT_IS_DOWN;
    if (change == COMPONENT_STARTED || change == COMPONENT_RESUMED)
        return COMPONENT_IS_RUNNING;
    return change == COMPONENT_PAUSED ? COMPONENT_IS_PAUSED : before;
}
