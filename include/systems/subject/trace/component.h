/* The two components of a real system's node that can be killed, stopped or paused on their own.
 *
 * The manager decides on failovers, as Patroni and Sentinel do.  The server is the database that it
 * looks after.  The head of the system's file says by which text their processes are known. */
#pragma once

enum component { COMPONENT_MANAGER, COMPONENT_SERVER, COMPONENT_COUNT };

/* What faults have left of a component, in a node that runs. */
enum component_status { COMPONENT_RUNS, COMPONENT_IS_DOWN, COMPONENT_IS_PAUSED };

/* What a SYSTEM_EVENT_MANAGER or SYSTEM_EVENT_SERVER says. */
enum component_change {
    COMPONENT_KILLED,
    COMPONENT_NOT_KILLED,
    COMPONENT_STARTED,
    COMPONENT_EXITED,
    COMPONENT_PAUSED,
    COMPONENT_NOT_PAUSED,
    COMPONENT_RESUMED,
    COMPONENT_STOPPED, /* its graceful shutdown has ended */
    COMPONENT_NOT_STOPPED,
    COMPONENT_CHANGE_COUNT
};

/* Its word in sentences, which is also its key in a file's head and the verb that starts it. */
static inline const char *component_name(enum component component) {
    return component == COMPONENT_MANAGER ? "manager" : "server";
}

/* Returns the status of a component after such a change. */
static inline enum component_status component_status_after(enum component_status before,
                                                           enum component_change change) {
    if (change == COMPONENT_KILLED || change == COMPONENT_EXITED || change == COMPONENT_STOPPED)
        return COMPONENT_IS_DOWN;
    if (change == COMPONENT_STARTED || change == COMPONENT_RESUMED)
        return COMPONENT_RUNS;
    return change == COMPONENT_PAUSED ? COMPONENT_IS_PAUSED : before;
}
