/* What the faults of a real system have done: the proof that they happened.
 *
 * A cut link that carried no packet, or a hung disk that nobody wrote to, has tested nothing.  So
 * whoever carries out a fault counts what it touches, and the counts become events. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/base/text.h"

struct event;

/* symbol, name in a trace, what is counted, what happened to it.  Those of STOP, PAUSE, START and
 * FENCE events come first; the others are in events of the kind SYSTEM_EVENT_IMPACT. */
#define IMPACTS(X)                                                                                 \
    X(NODES_STOPPED, "nodes-stopped", "node", "stopped")                                           \
    X(NODES_PAUSED, "nodes-paused", "node", "paused")                                              \
    X(DISKS_WIPED, "disks-wiped", "disk", "wiped")                                                 \
    X(FENCINGS, "fencings", "fencing", "done")                                                     \
    X(PROCESSES_KILLED, "processes-killed", "process", "killed")                                   \
    X(PROCESSES_PAUSED, "processes-paused", "process", "paused")                                   \
    X(ACTIONS_DONE, "actions-done", "action", "done")                                              \
    X(CLOCKS_MOVED, "clocks-moved", "process clock", "moved")                                      \
    X(CARRIERS_LOST, "carriers-lost", "carrier", "lost")                                           \
    X(CONNECTIONS_RESET, "connections-reset", "connection", "reset")                               \
    X(CALLS_HELD, "calls-held", "disk call", "held")                                               \
    X(CALLS_FAILED, "calls-failed", "disk call", "failed")                                         \
    X(PACKETS_DROPPED, "packets-dropped", "packet", "dropped")

enum impact {
#define X(symbol, ...) IMPACT_##symbol,
    IMPACTS(X)
#undef X
    IMPACT_COUNT
};

extern const char *const impact_names[IMPACT_COUNT];

/* Sums of impacts; it begins as zeroes. */
struct impacts {
    uint64_t count[IMPACT_COUNT];
};

/* Returns the impact that has this name in a trace, or IMPACT_COUNT. */
enum impact impact_by_name(const char *name);
/* Writes "1,204 packets dropped". */
void impact_describe(enum impact impact, uint64_t count, struct text *out);

/* Adds what an event tells.  `began_empty`: its node's latest start was with a wiped disk. */
void impacts_event(struct impacts *self, const struct event *event, bool began_empty);
/* Writes those that are above 0: "1 carrier lost, 1,204 packets dropped". */
void impacts_describe(const struct impacts *self, struct text *out);
