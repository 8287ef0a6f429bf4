/* The faults that `survey` has, and for whom. */
#pragma once

#include <stdbool.h>

#include "trace/header.h"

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
    COURSE_FIXED,          /* the system's failover time */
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
    X("kill", "kill", FOR_SYSTEM, COURSE_FIXED, "kill leader", "revive all",                       \
      "The leader loses power.")                                                                   \
    X("shutdown", "clean-stop", FOR_SYSTEM, COURSE_FIXED, "shutdown leader", "revive all",         \
      "The leader is shut down gracefully, with SIGTERM.")                                         \
    X("partition", "cut", FOR_SYSTEM, COURSE_FIXED, "isolate leader", "heal",                      \
      "The leader is partitioned from all other nodes.")                                           \
    X("partition-outbound", "mute", FOR_SYSTEM, COURSE_FIXED, "cut leader > all", "heal",          \
      "The leader receives packets, but all that it sends are dropped.")                           \
    X("partition-inbound", "deaf", FOR_SYSTEM, COURSE_FIXED, "cut all > leader", "heal",           \
      "The leader's packets arrive, but it receives none.")                                        \
    X("pause", "frozen", FOR_SYSTEM, COURSE_FIXED, "pause leader", "resume all",                   \
      "The leader's processes are paused, like a virtual machine.")                                \
    X("hung-disk", "hung-disk", FOR_SYSTEM, COURSE_FIXED, "hang disk leader", "free disk all",     \
      "Writes to the leader's disk do not return.")                                                \
    X("follower-partition", "follower-cut", FOR_SYSTEM, COURSE_FIXED, "isolate next", "heal",      \
      "One follower is partitioned from all other nodes.")                                         \
    X("link-cut", "link-cut", FOR_SYSTEM, COURSE_FIXED, "cut leader next", "heal",                 \
      "The link between the leader and one follower is cut.")                                      \
    X("kill-all", "kill-all", FOR_SYSTEM, COURSE_FIXED, "kill all", "revive all",                  \
      "All nodes lose power at the same time.")                                                    \
                                                                                                   \
    AGAIN("partition", "partition", FOR_SERVICE, COURSE_HOLDER_AWAY, "isolate leader", "heal",     \
          "The lock's holder is partitioned from all other nodes.")                                \
    X("reset", "reset", FOR_SERVICE, COURSE_BRIEF, "reset leader all", "",                         \
      "The holder's TCP connections are reset, as by a proxy.")                                    \
    AGAIN("pause", "pause", FOR_SERVICE, COURSE_HOLDER_AWAY, "pause leader", "resume all",         \
          "The holder is paused, like a virtual machine.")                                         \
    AGAIN("kill", "kill", FOR_SERVICE, COURSE_HOLDER_DOWN, "kill leader", "revive all",            \
          "The holder loses power, so nothing closes its connections.")                            \
    X("store-kill", "store-kill", FOR_STORE, COURSE_STORE_AWAY, "kill store", "revive all",        \
      "The store loses power, and returns with its disk.")                                         \
    X("store-pause", "store-pause", FOR_STORE, COURSE_STORE_AWAY, "pause store", "resume all",     \
      "The store is paused.")                                                                      \
    X("store-wipe", "store-wipe", FOR_STORE, COURSE_BRIEF, "shutdown store",                       \
      "wipe store\nrevive all", "The store is restarted with an empty disk.")                      \
    X("store-partition", "store-partition", FOR_REPLICAS, COURSE_STORE_SPLIT,                      \
      "partition leader store leader", "heal",                                                     \
      "The store's leader and the holder are together partitioned from all other nodes.")          \
    X("store-failover", "store-failover", FOR_REPLICAS, COURSE_STORE_FAILOVER,                     \
      "kill store leader", "revive all", "The store's leader loses power.")                        \
    X("store-restart", "store-restart", FOR_STORE, COURSE_BRIEF, "shutdown store", "revive all",   \
      "The store is shut down gracefully, and started again.")                                     \
    X("standby-partition", "standby-partition", FOR_STORE, COURSE_STANDBY_AWAY, "isolate others",  \
      "heal", "Each waiting copy is partitioned from all other nodes.")                            \
    AGAIN("standby-partition", "standby-partition", FOR_NO_STORE, COURSE_STANDBY_AWAY,             \
          "isolate next", "heal", "One waiting copy is partitioned from all others.")              \
    X("crash", "crash", FOR_SERVICE, COURSE_HOLDER_DOWN, "crash leader", "revive all",             \
      "The holder gets SIGKILL, and its connections are closed.")                                  \
    AGAIN("shutdown", "shutdown", FOR_SERVICE, COURSE_HOLDER_DOWN, "shutdown leader",              \
          "revive all", "The holder is shut down gracefully, with SIGTERM.")

struct survey_fault {
    const char *name;
    const char *earlier_name; /* --only still accepts it, and the JSON has it as `fault` */
    enum survey_scope scope;
    enum survey_course course;
    const char *begin, *end; /* the statements that begin and end it, one on each line */
    const char *meaning;     /* a whole sentence, for the legend */
};

#define X(...) +1
enum { SURVEY_FAULT_COUNT = SURVEY_FAULTS(X, X) };
#undef X
extern const struct survey_fault survey_faults[SURVEY_FAULT_COUNT];
/* Each name once, and then NULL. */
extern const char *const survey_fault_names[];

/* Returns the fault of this name for the subject of the header, or NULL if that has none. */
const struct survey_fault *survey_fault_find(const char *name, const struct trace_header *header);
/* Returns why it has none, to follow the name in a sentence; static storage. */
const char *survey_fault_why_not(const char *name, const struct trace_header *header);
