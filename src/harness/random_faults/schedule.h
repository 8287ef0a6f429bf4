/* A schedule of faults that are aimed at roles and at moments, as plain data.
 *
 * It is made of episodes.  Each begins in a cluster that has settled, has one to three faults, and
 * ends when all are repaired and the cluster has been checked.  Times are tenths of P, the time of
 * a failover, so a schedule fits fast and slow subjects alike.
 *
 * In virtual time every step of a node can be seen, and time stands still meanwhile.  So a schedule
 * there may instead be a series of turns.  A turn waits for a certain step, such as a vote,
 * and sets aside the node that has taken it, mostly until the next turn.
 *
 * schedule_generator.h draws a schedule.  For a real system schedule_script.h writes it as a
 * scenario, and in virtual time nemesis.h plays it.  shrinker.h finds the part of it that matters.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/base/text.h"
#include "core/election/timers.h"
#include "core/scenario/faults.h"

/* Whom a fault strikes, as far as that decides which faults may overlap. */
enum fault_target_class {
    TARGET_CLASS_LEADER,
    TARGET_CLASS_OTHER,
    TARGET_CLASS_MOST,
    TARGET_CLASS_STORE
};

/* Symbol, its words in a scenario, its victim, and its weight in an episode.  The last two have
 * no words, and are known only in a turn: the node whose step it has waited for, and the other
 * nodes that no fault has set aside. */
#define FAULT_TARGETS(X)                                                                           \
    X(LEADER, "leader", TARGET_CLASS_LEADER, 8)                                                    \
    X(MINORITY, "minority", TARGET_CLASS_LEADER, 2)                                                \
    X(NEXT, "next", TARGET_CLASS_OTHER, 2)                                                         \
    X(OTHERS, "others", TARGET_CLASS_MOST, 1)                                                      \
    X(ALL, "all", TARGET_CLASS_MOST, 1)                                                            \
    X(STORE, "store", TARGET_CLASS_STORE, 8)                                                       \
    X(STORE_LEADER, "store leader", TARGET_CLASS_STORE, 8)                                         \
    X(WITNESS, "witness", TARGET_CLASS_OTHER, 2)                                                   \
    X(MONITOR, "monitor", TARGET_CLASS_OTHER, 2)                                                   \
    X(ARBITER, "arbiter", TARGET_CLASS_OTHER, 2)                                                   \
    X(PROXY, "proxy", TARGET_CLASS_OTHER, 2)                                                       \
    X(ACTOR, "", TARGET_CLASS_OTHER, 0)                                                            \
    X(VOTERS, "", TARGET_CLASS_MOST, 0)

enum fault_target {
#define X(symbol, ...) TARGET_##symbol,
    FAULT_TARGETS(X)
#undef X
    TARGET_COUNT
};

/* The steps that a turn can wait for, those of an election first.  They are told by roles, timers
 * and the number of messages, never by their names.  Symbol, what they are, and weight in the first
 * turn, after one in an election, and after one at a leader. */
#define STEP_TRIGGERS(X)                                                                           \
    X(TIMEOUT, "timeouts", 12, 2, 4)                                                               \
    X(REQUEST, "requests for votes", 66, 12, 32)                                                   \
    X(VOTE, "votes", 8, 6, 3)                                                                      \
    X(ELECTION, "elections", 6, 18, 8)                                                             \
    X(RENEWAL, "renewals", 8, 62, 50)                                                              \
    X(HANDOVER, "handovers", 0, 0, 3)

/* When a fault strikes.  Those of episodes come first, from the most distant to the closest to the
 * fault before it. */
enum fault_trigger {
    TRIGGER_STABLE,        /* it begins an episode */
    TRIGGER_AFTER_REPAIR,  /* just after that fault was repaired */
    TRIGGER_TAKEOVER,      /* while that lasts, as soon as another node leads */
    TRIGGER_FAILOVER,      /* while that lasts, within the time of a failover */
    TRIGGER_WITH_PREVIOUS, /* at the same time */
#define X(symbol, ...) TRIGGER_##symbol,
    STEP_TRIGGERS(X)
#undef X
    TRIGGER_COUNT
};

enum {
    SCHEDULE_FAULTS_MAX = 5, /* in episodes */
    SCHEDULE_CAPACITY = 48,
    TENTHS_PER_P = 10,
    OUTLASTS_ALL = UINT8_MAX,
};

struct scheduled_fault {
    const struct fault_template *definition;
    enum fault_target target;
    uint8_t link[2]; /* two different nodes */
    enum fault_trigger trigger;
    int delay_tenths;  /* after that moment; for a step, how long it is waited for at most */
    int length_tenths; /* two faults that overlap end together, after the length of the second */

    /* The rest is 0 in episodes. */
    uint8_t skips;              /* so many steps of its kind pass before it strikes */
    uint8_t delay_hops;         /* after that step; with 1, the step's messages arrive first */
    uint8_t quiet_tenths;       /* no turn follows sooner, so that it can take its course */
    uint8_t outlasted_stages;   /* its length counts from so many turns later */
    uint8_t length_hops;        /* is added to its length */
    bool is_permanent;          /* it is never repaired */
    uint8_t round_trip_percent; /* of P, which a slow network adds */
    uint16_t message;           /* the index of the one of --tell */
};

struct schedule {
    int count;
    struct scheduled_fault fault[SCHEDULE_CAPACITY];
};

/* Adds the statements that begin a fault, with `separator` between them.  `params` gives the
 * message, and may give other words for the target; the rest follows from the fault and the timers.
 */
void fault_format_injection(const struct scheduled_fault *self, struct fault_params params,
                            const struct timers *timers, const char *separator, struct text *out);

/* Does it strike while the fault before it lasts? */
static inline bool fault_overlaps(const struct scheduled_fault *self) {
    return self->trigger >= TRIGGER_TAKEOVER;
}
enum fault_target_class fault_target_class(const struct scheduled_fault *self);

/* A part of a schedule has a bit for each fault that it keeps.  Returns the first `count`. */
static inline unsigned schedule_prefix_mask(int count) {
    return (1u << count) - 1;
}
/* Returns the schedule with only this part.  No two faults come closer than they were. */
struct schedule schedule_select(const struct schedule *self, unsigned mask);
/* Removes the faults that have a bit in `dropped`.  A turn that has any left keeps its moment. */
void schedule_drop(struct schedule *self, uint64_t dropped);
/* Returns the part that is the last episode. */
unsigned schedule_last_episode(const struct schedule *self);
