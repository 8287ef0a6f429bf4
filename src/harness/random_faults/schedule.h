/* A fault schedule: plain data describing faults by target role and trigger.
 *
 * A schedule consists of episodes.  An episode starts in a stable cluster, has one to three faults,
 * and ends when all are repaired and the cluster has been checked.  Members named *_tenths are in
 * tenths of the cluster's failover time, so that a schedule works for both fast and slow systems.
 *
 * In a simulation every step of a node is observable, so a schedule may instead be a series of
 * stages.  A stage waits for a protocol step, such as a vote, and disables the node that took the
 * step (the actor), usually until the next stage.
 *
 * schedule_generator.h generates a schedule.  schedule_script.h converts it to a scenario for a
 * real system, and nemesis.h executes it in a simulation.  shrinker.h minimizes it.
 */
#pragma once

#include <stdint.h>

#include "core/base/text.h"
#include "core/election/timers.h"
#include "core/scenario/faults.h"

/* A coarse class of targets, which determines the faults that may overlap. */
enum fault_target_class {
    TARGET_CLASS_LEADER,
    TARGET_CLASS_OTHER,
    TARGET_CLASS_MOST,
    TARGET_CLASS_STORE
};

/* Columns: symbol, selector in a scenario, class, weight in an episode.  ACTOR and VOTERS exist
 * only in stages and have no selector.  VOTERS are the nodes other than the actor that no fault has
 * disabled. */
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

/* The protocol steps that a stage can wait for, election steps first.  They are recognized by
 * roles, timers and message counts, never by message names.  Columns: symbol, description, and
 * three weights: for the first stage, after a stage triggered during an election, and after a stage
 * triggered by a leader. */
#define STEP_TRIGGERS(X)                                                                           \
    X(TIMEOUT, "timeouts", 12, 2, 4)                                                               \
    X(REQUEST, "requests for votes", 66, 12, 32)                                                   \
    X(VOTE, "votes", 8, 6, 3)                                                                      \
    X(ELECTION, "elections", 6, 18, 8)                                                             \
    X(RENEWAL, "renewals", 8, 62, 50)                                                              \
    X(HANDOVER, "handovers", 0, 0, 3)

/* When a fault is injected.  The episode triggers come first, ordered by decreasing distance from
 * the previous fault. */
enum fault_trigger {
    TRIGGER_STABLE,       /* starts an episode */
    TRIGGER_AFTER_REPAIR, /* just after the previous fault was repaired */
    TRIGGER_TAKEOVER,     /* during the previous fault, as soon as another node leads */
    TRIGGER_FAILOVER,     /* during the previous fault, within the failover time */
    TRIGGER_WITH_PREVIOUS,
#define X(symbol, ...) TRIGGER_##symbol,
    STEP_TRIGGERS(X)
#undef X
    TRIGGER_COUNT
};

enum {
    EPISODE_SCHEDULE_FAULTS_MAX = 5, /* over all episodes of a schedule */
    SCHEDULE_CAPACITY = 48,
    TENTHS_PER_FAILOVER = 10,
    OUTLASTS_ALL = UINT8_MAX,
};

struct scheduled_fault {
    const struct fault_template *definition;
    enum fault_target target;
    uint8_t link[2]; /* the two ends of a link, for faults that affect one */
    enum fault_trigger trigger;
    /* Delay after the trigger.  For one of the STEP_TRIGGERS, the maximum wait for the step. */
    int delay_tenths;
    /* Two faults that overlap end together, after the duration of the second. */
    int duration_tenths;

    /* The remaining members are 0 in episodes. */
    uint8_t steps_to_skip;
    /* Delay after the step, in message delays.  With 1, the step's messages arrive first. */
    uint8_t delay_hops;
    uint8_t quiet_tenths;     /* minimum time until the next stage */
    uint8_t outlasted_stages; /* the duration starts this many stages later */
    uint8_t duration_hops;    /* added to the duration, in message delays */
    bool is_permanent;        /* never repaired */
    /* Round-trip time added by a slow network, in percent of the failover time. */
    uint8_t round_trip_percent;
    uint16_t message_index; /* index of a --send message */
};

struct schedule {
    int count;
    struct scheduled_fault faults[SCHEDULE_CAPACITY];
};

/* Appends the statements that inject a fault, joined by `separator`.  `params` supplies the message
 * and may override the target; the other parameters come from the fault and the timers. */
void fault_format_injection(const struct scheduled_fault *self, struct fault_params params,
                            const struct timers *timers, const char *separator, struct text *out);

/* Returns true if the fault is injected while the previous one is active. */
static inline bool fault_overlaps_previous(const struct scheduled_fault *self) {
    return self->trigger >= TRIGGER_TAKEOVER;
}
enum fault_target_class fault_target_class(const struct scheduled_fault *self);

/* Returns the mask of the first `count` faults of a schedule. */
static inline unsigned schedule_prefix_mask(int count) {
    return (1u << count) - 1;
}
/* Returns the schedule with only the faults in `mask`.  No two faults end up closer together than
 * they were: if the first fault of an episode is dropped, the next one inherits TRIGGER_STABLE, and
 * does not join the episode before. */
struct schedule schedule_select(const struct schedule *self, unsigned mask);
/* Removes the faults that have a bit in `dropped`.  A stage with remaining faults keeps its
 * trigger. */
void schedule_drop(struct schedule *self, uint64_t dropped);
/* Returns the mask of the faults in the last episode. */
unsigned schedule_last_episode_mask(const struct schedule *self);
