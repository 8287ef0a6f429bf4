/* The table of fault templates, shared by the dashboard's fault menu, the random fault search and
 * the survey.  A subject (system under test) adds its own in subject_scenario.faults.
 *
 * A random schedule consists of episodes (one to three faults in a stable cluster), or of stages
 * (faults triggered by protocol steps); see harness/random_faults/schedule.h.
 */
#pragma once

#include <stdint.h>

#include "core/base/text.h"
#include "core/trace/subject.h"

/* Groups of faults with a similar effect: X(symbol, weight in an episode). */
#define FAULT_FAMILIES(X)                                                                          \
    X(RESTART, 4)                                                                                  \
    X(PARTITION, 4)                                                                                \
    X(PAUSE, 4)                                                                                    \
    X(LINK, 4)                                                                                     \
    X(SWITCHOVER, 2)                                                                               \
    X(MANAGER, 1)                                                                                  \
    X(SERVER, 1)                                                                                   \
    X(NETWORK, 1)                                                                                  \
    X(RESET, 1)                                                                                    \
    X(DISK, 1)                                                                                     \
    X(WIPE, 1)                                                                                     \
    X(CLOCK, 1)                                                                                    \
    X(HOLD, 0)                                                                                     \
    X(DRIFT, 0)                                                                                    \
    X(TELL, 0)                                                                                     \
    X(LATENCY, 0)

enum fault_family {
#define X(symbol, ...) FAMILY_##symbol,
    FAULT_FAMILIES(X)
#undef X
    FAMILY_COUNT
};

enum fault_trait {
    /* Where the fault applies. */
    TRAIT_REAL_TIME = 1 << 0,        /* only subjects that run in real time */
    TRAIT_SIMULATED = 1 << 1,        /* only simulated subjects */
    TRAIT_PROGRAMS = 1 << 2,         /* only subjects that speak the node protocol */
    TRAIT_REPLICATED_STORE = 1 << 3, /* only runs with a lock store of several nodes */

    /* Effects. */
    TRAIT_FORCES_FAILOVER = 1 << 4, /* if it persists on the leader, a failover must follow */
    TRAIT_DESTRUCTIVE = 1 << 5, /* may need manual recovery, so never combined with other faults */
    TRAIT_ONE_WAY = 1 << 6,     /* cuts one direction of one link; reported as a separate cause */
    TRAIT_MAY_SELF_HEAL = 1 << 7,   /* the node may recover early by restarting a process */
    TRAIT_REPAIR_OPTIONAL = 1 << 8, /* a majority can continue without the repair */
    TRAIT_MILD = 1 << 9, /* makes no running node unreachable, so even quorum `none` tolerates it */

    /* Random selection. */
    TRAIT_NOT_RANDOM = 1 << 10,
    TRAIT_FIXED_TARGET = 1 << 11, /* the statements determine the target */
    TRAIT_TARGET_NOT_ALL =
        1 << 12,           /* separates the target from `all`, so the target cannot be `all` */
    TRAIT_BRIEF = 1 << 13, /* in a stage, repaired immediately or after a few messages */
};

/* Whether a random fault is triggered during an election or while there is a leader. */
enum stage_phase { PHASE_ELECTING, PHASE_LEADING, PHASE_COUNT };

/* A fault and its repair, as scenario statements, one per line.  The statements may contain
 * placeholders such as `{target}`; see struct fault_params. */
struct fault_template {
    const char *name;
    const char *inject;
    const char *repair; /* "" if no repair is needed */

    /* Random search. */

    enum fault_family family;
    /* SURVIVES() mask of the fault classes that `inject` causes.  The simulator skips the fault if
     * a node program has waived one of them. */
    unsigned classes;
    unsigned traits;
    /* Minimum number of nodes that elect a leader among themselves, without a lock store. */
    uint8_t min_peers;
    /* Weights as the main fault of a stage, and as an accompanying fault. */
    uint8_t stage_weight[PHASE_COUNT], companion_weight[PHASE_COUNT];

    /* Fault menu. */

    const char *description; /* NULL if not in the menu */
    /* The menu's command, if it differs from `inject`.  If it ends in a blank, the user types the
     * rest. */
    const char *menu_command;

    /* Survey. */

    const struct fault_survey *survey; /* NULL if not surveyed */
    /* If set, this entry only adds survey details to the template with this name, and uses that
     * template's statements. */
    const char *based_on;
};

static inline bool fault_template_has_trait(const struct fault_template *self,
                                            enum fault_trait trait) {
    return (self->traits & trait) != 0;
}

/* Returns the nth template, or NULL after the last.  Common templates precede the subject's. */
const struct fault_template *fault_template_at(const struct subject *subject, int nth);
/* Returns the first template with this name, which must exist. */
const struct fault_template *fault_template_by_name(const struct subject *subject,
                                                    const char *name);
/* Returns true if the template applies to `subject`.  statement_check_supported() may still reject
 * it in a particular run. */
bool fault_template_applies_to(const struct fault_template *self, const struct subject *subject);

/* Values for the placeholders in a template. */
struct fault_params {
    const char *target;
    const char *leader;
    const char *from, *to;  /* the ends of a link */
    const char *clock_step; /* how far a clock jumps */
    const char *drift;      /* the maximum that the timers tolerate, in ppm */
    const char *slack;      /* the longest delay that causes no hop timeout */
    const char *latency;    /* one-way delay of a slow network */
    const char *message;    /* a message from --send */
};

/* Appends `statements` with placeholders expanded and newlines replaced by `separator`.  Returns
 * false if a required value is NULL. */
bool fault_params_expand(const struct fault_params *self, const char *statements,
                         const char *separator, struct text *out);
