/* Counts impacts, the observed effects of faults on a real system, as proof that the faults were
 * injected.
 *
 * A cut link that carried no packet, or a hung disk that was never written to, has tested nothing.
 * So each fault injector counts the affected operations, and the counts become events.
 */
#pragma once

#include <stdint.h>

#include "core/base/text.h"

struct event;

/* X(symbol, name in a trace, noun, verb).  NODES_STOPPED through FENCINGS are derived from STOP,
 * POWER_LOSS, PAUSE, START and FENCE events.  The others are reported by SYSTEM_EVENT_IMPACT.
 * *_MISSED count what a disk fault cannot affect. */
#define IMPACTS(X)                                                                                 \
    X(NODES_STOPPED, "nodes-stopped", "node", "stopped")                                           \
    X(UNSYNCED_DROPPED, "unsynced-bytes-dropped", "unsynced byte", "dropped")                      \
    X(NODES_PAUSED, "nodes-paused", "node", "paused")                                              \
    X(DISKS_WIPED, "disks-wiped", "disk", "wiped")                                                 \
    X(FENCINGS, "fencings", "fencing", "done")                                                     \
    X(PROCESSES_KILLED, "processes-killed", "process", "killed")                                   \
    X(PROCESSES_PAUSED, "processes-paused", "process", "paused")                                   \
    X(ADAPTER_ACTIONS_RUN, "actions-done", "action", "done")                                       \
    X(CLOCKS_STEPPED, "clocks-moved", "process clock", "moved")                                    \
    X(CARRIERS_LOST, "carriers-lost", "carrier", "lost")                                           \
    X(CONNECTIONS_RESET, "connections-reset", "connection", "reset")                               \
    X(DISK_OPS_DELAYED, "calls-held", "disk operation", "held")                                    \
    X(DISK_OPS_FAILED, "calls-failed", "disk operation", "failed")                                 \
    X(IO_URINGS_MISSED, "io-urings-missed", "server", "able to write through io_uring")            \
    X(MAPPINGS_MISSED, "mappings-missed", "server", "able to write through mmap")                  \
    X(PACKETS_DROPPED, "packets-dropped", "packet", "dropped")

enum impact {
#define X(symbol, ...) IMPACT_##symbol,
    IMPACTS(X)
#undef X
    IMPACT_COUNT
};

extern const char *const impact_names[IMPACT_COUNT];

/* Totals per impact.  Zero-initialize before use. */
struct impacts {
    uint64_t count[IMPACT_COUNT];
};

/* Returns the impact that has this name in a trace, or IMPACT_COUNT. */
enum impact impact_by_name(const char *name);
/* Appends a text such as "1,204 packets dropped". */
void impact_describe(enum impact impact, uint64_t count, struct text *out);

/* Returns "io_uring" or "mmap" for a *_MISSED impact, and otherwise NULL. */
const char *impact_bypass_name(enum impact impact);

/* Adds the impact of an event to the totals.  started_with_wiped_disk matters only for an
 * EVENT_START. */
void impacts_count_event(struct impacts *self, const struct event *event,
                         bool started_with_wiped_disk);
/* Appends the nonzero totals: "1 carrier lost, 1,204 packets dropped". */
void impacts_describe(const struct impacts *self, struct text *out);
