/* The faults that `survey` has, and for whom. */
#pragma once

#include <stdbool.h>

#include "core/trace/header.h"
#include "systems/subject/trace/impact.h"

/* To whom a fault applies. */
enum survey_scope {
    FOR_SYSTEM,
    FOR_SERVICE,
    FOR_NO_STORE, /* a service with --store none */
    FOR_STORE,    /* a service that has a store */
    FOR_REPLICAS, /* a service whose store has several nodes */
};

/* What decides how long a fault lasts, unless --for does. */
enum survey_course {
    COURSE_FIXED,          /* the system's failover time; without a repair it is watched so long */
    COURSE_EACH_LINK,      /* likewise, with a row for each link of bench/survey/survey_links.h */
    COURSE_ROLLING,        /* as long as the built-in scenario of its name */
    COURSE_HOLDER_DOWN,    /* until another copy has taken over, which one must */
    COURSE_HOLDER_AWAY,    /* likewise, but the holder is alive and may keep its lock */
    COURSE_STANDBY_AWAY,   /* for longer than a lease */
    COURSE_STORE_AWAY,     /* likewise, and a lease can still run out after the repair */
    COURSE_BRIEF,          /* it ends once it has struck; what follows is watched for a lease */
    COURSE_STORE_FAILOVER, /* for longer than a lease, and until the store has a new leader */
    COURSE_STORE_SPLIT,    /* until the store's other nodes have let another copy take over */
};

/* The columns are those of struct survey_fault.  X gives a name for the first time, and AGAIN
 * repeats one for another subject.  The faults of a service that find most come first. */
#define SURVEY_FAULTS(X, AGAIN)                                                                    \
    X("kill", FOR_SYSTEM, COURSE_FIXED, IMPACT_NODES_STOPPED, "kill leader", "revive all",         \
      "The leader loses power.")                                                                   \
    X("shutdown", FOR_SYSTEM, COURSE_FIXED, IMPACT_NODES_STOPPED, "shutdown leader", "revive all", \
      "The leader is shut down gracefully, with SIGTERM.")                                         \
    X("partition", FOR_SYSTEM, COURSE_FIXED, IMPACT_PACKETS_DROPPED, "isolate leader", "heal",     \
      "The leader is partitioned from all other nodes.")                                           \
    X("partition-outbound", FOR_SYSTEM, COURSE_FIXED, IMPACT_PACKETS_DROPPED, "cut leader > all",  \
      "heal", "The leader receives packets, but all that it sends are dropped.")                   \
    X("partition-inbound", FOR_SYSTEM, COURSE_FIXED, IMPACT_PACKETS_DROPPED, "cut all > leader",   \
      "heal", "The leader's packets arrive, but it receives none.")                                \
    X("pause", FOR_SYSTEM, COURSE_FIXED, IMPACT_NODES_PAUSED, "pause leader", "resume all",        \
      "The leader's processes are paused, like a virtual machine.")                                \
    X("hung-disk", FOR_SYSTEM, COURSE_FIXED, IMPACT_CALLS_HELD, "disk leader hangs",               \
      "disk all works", "Writes to the leader's disk do not return.")                              \
    X("follower-partition", FOR_SYSTEM, COURSE_FIXED, IMPACT_PACKETS_DROPPED, "isolate next",      \
      "heal", "One follower is partitioned from all other nodes.")                                 \
    X("link-cut", FOR_SYSTEM, COURSE_EACH_LINK, IMPACT_PACKETS_DROPPED, "", "heal",                \
      "One link is cut. Each link that differs has a row.")                                        \
    X("kill-all", FOR_SYSTEM, COURSE_FIXED, IMPACT_NODES_STOPPED, "kill all", "revive all",        \
      "All nodes lose power at the same time.")                                                    \
    X("crash", FOR_SYSTEM, COURSE_FIXED, IMPACT_NODES_STOPPED, "crash leader", "revive all",       \
      "The leader's processes get SIGKILL, and their connections are closed.")                     \
    X("wipe", FOR_SYSTEM, COURSE_FIXED, IMPACT_DISKS_WIPED,                                        \
      "crash leader\nwipe leader\nrevive all", "",                                                 \
      "The leader crashes, and starts again at once with an empty disk.")                          \
    X("reset", FOR_SYSTEM, COURSE_FIXED, IMPACT_CONNECTIONS_RESET, "reset leader all", "",         \
      "The leader's TCP connections are reset, as by a firewall.")                                 \
    X("unplug", FOR_SYSTEM, COURSE_FIXED, IMPACT_CARRIERS_LOST, "unplug leader", "plug all",       \
      "The leader's cable is pulled, so that it loses its carrier.")                               \
    X("full-disk", FOR_SYSTEM, COURSE_FIXED, IMPACT_CALLS_FAILED, "disk leader full",              \
      "disk all works\nrevive all", "The leader's disk is full.")                                  \
    X("manager-crash", FOR_SYSTEM, COURSE_FIXED, IMPACT_PROCESSES_KILLED, "crash-manager leader",  \
      "revive all", "Only the leader's manager gets SIGKILL; its service lives on.")               \
    X("switchover", FOR_SYSTEM, COURSE_FIXED, IMPACT_ACTIONS_DONE, "resign leader", "",            \
      "The system's own command moves the leadership.")                                            \
    X("rolling-restart", FOR_SYSTEM, COURSE_ROLLING, IMPACT_NODES_STOPPED, "", "",                 \
      "Each node in turn is shut down, started again, and waited for.")                            \
    X("clock-forward", FOR_SYSTEM, COURSE_FIXED, IMPACT_CLOCKS_MOVED, "clock leader +1h", "",      \
      "The leader's clock jumps an hour ahead.")                                                   \
    X("clock-back", FOR_SYSTEM, COURSE_FIXED, IMPACT_CLOCKS_MOVED, "clock leader -90s", "",        \
      "The leader's clock jumps back by 90 s.")                                                    \
    X("clock-failover", FOR_SYSTEM, COURSE_FIXED, IMPACT_CLOCKS_MOVED,                             \
      "clock others -90s\n+1P kill leader", "revive all",                                          \
      "The followers' clocks jump back by 90 s. Later the leader loses power.")                    \
                                                                                                   \
    AGAIN("partition", FOR_SERVICE, COURSE_HOLDER_AWAY, IMPACT_PACKETS_DROPPED, "isolate leader",  \
          "heal", "The lock's holder is partitioned from all other nodes.")                        \
    AGAIN("reset", FOR_SERVICE, COURSE_BRIEF, IMPACT_CONNECTIONS_RESET, "reset leader all", "",    \
          "The holder's TCP connections are reset, as by a proxy.")                                \
    AGAIN("pause", FOR_SERVICE, COURSE_HOLDER_AWAY, IMPACT_NODES_PAUSED, "pause leader",           \
          "resume all", "The holder is paused, like a virtual machine.")                           \
    AGAIN("kill", FOR_SERVICE, COURSE_HOLDER_DOWN, IMPACT_NODES_STOPPED, "kill leader",            \
          "revive all", "The holder loses power, so nothing closes its connections.")              \
    X("store-kill", FOR_STORE, COURSE_STORE_AWAY, IMPACT_NODES_STOPPED, "kill store",              \
      "revive all", "The store loses power, and returns with its disk.")                           \
    X("store-pause", FOR_STORE, COURSE_STORE_AWAY, IMPACT_NODES_PAUSED, "pause store",             \
      "resume all", "The store is paused.")                                                        \
    X("store-wipe", FOR_STORE, COURSE_BRIEF, IMPACT_DISKS_WIPED, "shutdown store",                 \
      "wipe store\nrevive all", "The store is restarted with an empty disk.")                      \
    X("store-partition", FOR_REPLICAS, COURSE_STORE_SPLIT, IMPACT_PACKETS_DROPPED,                 \
      "partition leader store leader", "heal",                                                     \
      "The store's leader and the holder are together partitioned from all other nodes.")          \
    X("store-failover", FOR_REPLICAS, COURSE_STORE_FAILOVER, IMPACT_NODES_STOPPED,                 \
      "kill store leader", "revive all", "The store's leader loses power.")                        \
    X("store-restart", FOR_STORE, COURSE_BRIEF, IMPACT_NODES_STOPPED, "shutdown store",            \
      "revive all", "The store is shut down gracefully, and started again.")                       \
    X("standby-partition", FOR_STORE, COURSE_STANDBY_AWAY, IMPACT_PACKETS_DROPPED,                 \
      "isolate others", "heal", "Each waiting copy is partitioned from all other nodes.")          \
    AGAIN("standby-partition", FOR_NO_STORE, COURSE_STANDBY_AWAY, IMPACT_PACKETS_DROPPED,          \
          "isolate next", "heal", "One waiting copy is partitioned from all others.")              \
    AGAIN("crash", FOR_SERVICE, COURSE_HOLDER_DOWN, IMPACT_NODES_STOPPED, "crash leader",          \
          "revive all", "The holder gets SIGKILL, and its connections are closed.")                \
    AGAIN("shutdown", FOR_SERVICE, COURSE_HOLDER_DOWN, IMPACT_NODES_STOPPED, "shutdown leader",    \
          "revive all", "The holder is shut down gracefully, with SIGTERM.")

struct survey_fault {
    const char *name;
    enum survey_scope scope;
    enum survey_course course;
    enum impact proof;       /* without any of this, the fault has touched nothing */
    const char *begin, *end; /* the statements that begin and end it, one on each line, or "" */
    const char *meaning;     /* a whole sentence, for the legend */
};

#define X(...) +1
enum { SURVEY_FAULT_COUNT = SURVEY_FAULTS(X, X) };
#undef X
extern const struct survey_fault survey_faults[SURVEY_FAULT_COUNT];
/* Each name once, and then NULL. */
extern const char *const survey_fault_names[];

/* Does something end it?  A clock step or a switchover needs no repair. */
static inline bool survey_fault_is_repaired(const struct survey_fault *self) {
    return self->end[0] != '\0';
}
/* Is it repaired, or does it end by itself? */
static inline bool survey_fault_ends(const struct survey_fault *self) {
    return survey_fault_is_repaired(self) || self->course == COURSE_ROLLING;
}

/* Returns the fault of this name for the subject of the header, or NULL if that has none. */
const struct survey_fault *survey_fault_find(const char *name, const struct trace_header *header);
/* Returns why it has none, to follow the name in a sentence; static storage. */
const char *survey_fault_why_not(const char *name, const struct trace_header *header);
