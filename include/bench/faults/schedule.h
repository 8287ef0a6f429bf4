/* A schedule of faults that are aimed at roles and at moments, as plain data.
 *
 * It is made of episodes.  Each begins in a cluster that has settled, has one to three faults, and
 * ends when all are repaired and the cluster has been checked.  Times are tenths of P, the time of
 * a failover, so a schedule fits fast and slow subjects alike.
 *
 * In virtual time every step of a node can be seen, and time stands still meanwhile.  So a schedule
 * for programs may instead be a series of turns.  A turn waits for a certain step, such as a vote,
 * and sets aside the node that has taken it, mostly until the next turn.
 *
 * schedule_draw.h draws a schedule.  For a real system schedule_script.h writes it as a scenario,
 * and schedule_shrink.h finds the part of it that matters.  On programs bench/faults/aim.h plays
 * it.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/base/text.h"

/* Faults of one family do much the same to a cluster.  Symbol, name, and weight in an episode. */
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
    X(CLOCK, "clock step", 1)                                                                      \
    X(HOLD, "held link", 0)                                                                        \
    X(DRIFT, "drifting clock", 0)                                                                  \
    X(TELL, "message", 0)

enum fault_family {
#define X(symbol, ...) FAMILY_##symbol,
    FAULT_FAMILIES(X)
#undef X
    FAMILY_COUNT
};

/* Whom a fault strikes, as far as that tells one kind of failure from another. */
enum fault_victim { VICTIM_LEADER, VICTIM_OTHER, VICTIM_MOST, VICTIM_STORE, VICTIM_COUNT };

/* Symbol, its words in a scenario, its victim, and its weight in an episode.  The last two have
 * no words, and are known only in a turn: the node whose step it has waited for, and the other
 * nodes that no fault has set aside. */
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
    X(PROXY, "proxy", VICTIM_OTHER, 2)                                                             \
    X(ACTOR, "", VICTIM_OTHER, 0)                                                                  \
    X(VOTERS, "", VICTIM_MOST, 0)

enum fault_target {
#define X(symbol, ...) TARGET_##symbol,
    FAULT_TARGETS(X)
#undef X
    TARGET_COUNT
};

enum fault_trait {
    TRAIT_DEPOSES = 1,    /* a leader that has it for long must be replaced */
    TRAIT_DAMAGES = 2,    /* its node may need an operator, so it shares no episode with another */
    TRAIT_UNAIMED = 4,    /* whom it strikes is not drawn; its target is TARGET_LEADER */
    TRAIT_ONE_WAY = 8,    /* it cuts one direction of one link, which is a cause of its own */
    TRAIT_MAY_HEAL = 16,  /* the node may undo it before the repair, by restarting a process */
    TRAIT_REAL = 32,      /* only real systems and services have it */
    TRAIT_SIMULATED = 64, /* only programs have it */
    TRAIT_BRIEF = 128,    /* in a turn it is repaired at once, or once it has hit a few messages */
    TRAIT_MAY_LAST = 256, /* a majority can do without its repair */
};

/* Is a turn aimed at a step of an election, or at one of a leader? */
enum turn_phase { PHASE_ELECTING, PHASE_LEADING, PHASE_COUNT };

/* One way to have a fault.  In its statements @ is the target, < and ^ are the two ends of a link,
 * ~ is the size of a clock step, % is the greatest drift, and $ is a message of --tell. */
struct fault_form {
    enum fault_family family;
    unsigned traits;
    const char *begin;
    const char *repair; /* statements, one on each line; "" if it needs none */
    /* Its weights as the fault of a turn, and as one that comes with that. */
    uint8_t turn_weight[PHASE_COUNT], companion_weight[PHASE_COUNT];
};

enum { FAULT_FORM_COUNT = 54 };
/* The first form of each family is its plainest. */
extern const struct fault_form fault_forms[FAULT_FORM_COUNT];

/* The steps that a turn can wait for, those of an election first.  They are told by roles, timers
 * and the number of messages, never by their names.  Symbol, what they are, and weight in the first
 * turn, after one in an election, and after one at a leader. */
#define STEP_MOMENTS(X)                                                                            \
    X(TIMEOUT, "timeouts", 12, 2, 4)                                                               \
    X(REQUEST, "requests for votes", 66, 12, 32)                                                   \
    X(VOTE, "votes", 8, 6, 3)                                                                      \
    X(ELECTION, "elections", 6, 18, 8)                                                             \
    X(RENEWAL, "renewals", 8, 62, 50)                                                              \
    X(HANDOVER, "handovers", 0, 0, 3)

/* When a fault strikes.  Those of episodes come first, from the most distant to the closest to the
 * fault before it. */
enum fault_moment {
    MOMENT_SETTLED,  /* it begins an episode */
    MOMENT_RETURN,   /* just after that fault was repaired */
    MOMENT_TAKEOVER, /* while that lasts, as soon as another node leads */
    MOMENT_FAILOVER, /* while that lasts, within the time of a failover */
    MOMENT_TOGETHER, /* at the same time */
#define X(symbol, ...) MOMENT_##symbol,
    STEP_MOMENTS(X)
#undef X
    MOMENT_COUNT
};

enum {
    SCHEDULE_FAULTS_MAX = 5, /* in episodes */
    SCHEDULE_CAPACITY = 48,
    TENTHS_PER_P = 10,
    OUTLASTS_ALL = UINT8_MAX,
};

struct aimed_fault {
    const struct fault_form *form; /* in fault_forms */
    enum fault_target target;
    uint8_t link[2]; /* two different nodes */
    enum fault_moment moment;
    int delay_tenths;  /* after that moment; for a step, how long it is waited for at most */
    int length_tenths; /* two faults that overlap end together, after the length of the second */

    /* The rest is 0 in episodes. */
    uint8_t skips;        /* so many steps of its kind pass before it strikes */
    uint8_t delay_hops;   /* after that step; with 1, the step's messages arrive first */
    uint8_t quiet_tenths; /* no turn follows sooner, so that it can take its course */
    uint8_t outlasts;     /* its length counts from so many turns later */
    uint8_t length_hops;  /* is added to its length */
    bool is_lasting;      /* it is never repaired */
    uint16_t message;     /* the index of the one for $ */
};

struct schedule {
    int count;
    struct aimed_fault fault[SCHEDULE_CAPACITY];
};

/* Returns the form that begins so.  There must be one. */
const struct fault_form *fault_form_named(const char *begin);

/* What stands for the signs in the statements of a form. */
struct form_words {
    const char *target; /* NULL: the words of the fault's own target */
    int64_t failover_us;
    uint32_t drift_ppm;
    const char *message;
};

/* Adds the statements that begin a fault, with `separator` between them. */
void fault_add_beginning(const struct aimed_fault *self, const struct form_words *words,
                         const char *separator, struct text *out);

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
/* Removes the faults that have a bit in `dropped`.  A turn that has any left keeps its moment. */
void schedule_drop(struct schedule *self, uint64_t dropped);
/* Returns the part that is the last episode. */
unsigned schedule_last_episode(const struct schedule *self);
/* Returns the causes of the last episode.  Earlier ones have only prepared the ground. */
uint64_t schedule_causes(const struct schedule *self);
