/* A schedule of faults that are aimed at roles and at moments, as plain data.
 *
 * It is made of episodes.  Each begins in a cluster that has settled, has one to three faults, and
 * ends when all are repaired and the cluster has been checked.  Times are tenths of P, the time of
 * a failover, so a schedule fits fast and slow subjects alike.
 *
 * schedule_draw.h draws one, schedule_script.h writes it as a scenario, and schedule_shrink.h finds
 * the part of it that matters.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "base/text.h"

/* Faults of one family do much the same to a cluster.  Symbol, name, and weight in a draw. */
#define FAULT_FAMILIES(X)                                                                          \
    X(RESTART, "restart", 4)                                                                       \
    X(PARTITION, "partition", 4)                                                                   \
    X(PAUSE, "pause", 4)                                                                           \
    X(LINK, "cut link", 4)                                                                         \
    X(SWITCHOVER, "switchover", 2)                                                                 \
    X(MANAGER, "manager fault", 1)                                                                 \
    X(SERVER, "server fault", 1)                                                                   \
    X(NETWORK, "bad network", 1)                                                                   \
    X(RESET, "connection reset", 1)                                                                \
    X(DISK, "disk fault", 1)                                                                       \
    X(WIPE, "wipe", 1)                                                                             \
    X(CLOCK, "clock step", 1)

enum fault_family {
#define X(symbol, ...) FAMILY_##symbol,
    FAULT_FAMILIES(X)
#undef X
    FAMILY_COUNT
};

/* Whom a fault strikes, as far as that tells one kind of failure from another. */
enum fault_victim { VICTIM_LEADER, VICTIM_OTHER, VICTIM_MOST, VICTIM_STORE, VICTIM_COUNT };

/* Symbol, its words in a scenario, its victim, and its weight in a draw. */
#define FAULT_TARGETS(X)                                                                           \
    X(LEADER, "leader", VICTIM_LEADER, 8)                                                          \
    X(MINORITY, "minority", VICTIM_LEADER, 2)                                                      \
    X(NEXT, "next", VICTIM_OTHER, 2)                                                               \
    X(OTHERS, "others", VICTIM_MOST, 1)                                                            \
    X(ALL, "all", VICTIM_MOST, 1)                                                                  \
    X(STORE, "store", VICTIM_STORE, 8)                                                             \
    X(STORE_LEADER, "store leader", VICTIM_STORE, 8)                                               \
    X(WITNESS, "witness", VICTIM_OTHER, 2)                                                         \
    X(MONITOR, "monitor", VICTIM_OTHER, 2)                                                         \
    X(ARBITER, "arbiter", VICTIM_OTHER, 2)                                                         \
    X(PROXY, "proxy", VICTIM_OTHER, 2)

enum fault_target {
#define X(symbol, ...) TARGET_##symbol,
    FAULT_TARGETS(X)
#undef X
    TARGET_COUNT
};

enum fault_trait {
    TRAIT_DEPOSES = 1,   /* a leader that has it for long must be replaced */
    TRAIT_DAMAGES = 2,   /* its node may need an operator, so it has an episode to itself */
    TRAIT_UNAIMED = 4,   /* whom it strikes is not drawn; its target is TARGET_LEADER */
    TRAIT_ONE_WAY = 8,   /* it cuts one direction of one link, which is a cause of its own */
    TRAIT_MAY_HEAL = 16, /* the node may undo it before the repair, by restarting a process */
};

/* One way to have a fault.  In its statements @ is the target, < and ^ are the two ends of a link,
 * and ~ is the size of a clock step. */
struct fault_form {
    enum fault_family family;
    unsigned traits;
    const char *begin;
    const char *repair; /* statements, one on each line; "" if it needs none */
};

enum { FAULT_FORM_COUNT = 33 };
/* The first form of each family is its plainest. */
extern const struct fault_form fault_forms[FAULT_FORM_COUNT];

/* When a fault strikes, from the most distant to the closest to the fault before it. */
enum fault_moment {
    MOMENT_SETTLED,  /* it begins an episode */
    MOMENT_RETURN,   /* just after that fault was repaired */
    MOMENT_TAKEOVER, /* while that lasts, as soon as another node leads */
    MOMENT_FAILOVER, /* while that lasts, within the time of a failover */
    MOMENT_TOGETHER, /* at the same time */
};

enum { SCHEDULE_FAULTS_MAX = 5, TENTHS_PER_P = 10 };

struct aimed_fault {
    const struct fault_form *form; /* in fault_forms */
    enum fault_target target;
    uint8_t link[2]; /* two different nodes */
    enum fault_moment moment;
    int delay_tenths;  /* after that moment; above 0 */
    int length_tenths; /* two faults that overlap end together, after the length of the second */
};

struct schedule {
    int count;
    struct aimed_fault fault[SCHEDULE_FAULTS_MAX];
};

/* Does it strike while the fault before it lasts? */
static inline bool fault_overlaps(const struct aimed_fault *self) {
    return self->moment >= MOMENT_TAKEOVER;
}
/* Does it last longer than a failover? */
static inline bool fault_is_long(const struct aimed_fault *self) {
    return self->length_tenths > TENTHS_PER_P;
}
enum fault_victim fault_victim(const struct aimed_fault *self);

/* A cause is a family and a victim, such as a pause of the leader.  Returns the bit of this one. */
uint64_t fault_cause(const struct aimed_fault *self);
/* Adds a set of causes: "a restart of the store and a cut link". */
void fault_causes_describe(uint64_t causes, struct text *out);

/* A part of a schedule has a bit for each fault that it keeps.  Returns the first `count`. */
static inline unsigned schedule_first(int count) {
    return (1u << count) - 1;
}
/* Returns the schedule with only this part.  No two faults come closer than they were. */
struct schedule schedule_part(const struct schedule *self, unsigned part);
/* Returns the part that is the last episode. */
unsigned schedule_last_episode(const struct schedule *self);
/* Returns the causes of the last episode.  Earlier ones have only prepared the ground. */
uint64_t schedule_causes(const struct schedule *self);
