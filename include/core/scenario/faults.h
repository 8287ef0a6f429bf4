/* The table of faults: the dashboard's menu offers its rows, the random search draws them, and the
 * survey measures them.  A subject adds rows of its own in subject_scenario.faults. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/base/text.h"
#include "core/trace/subject.h"

/* Faults of one family do much the same to a cluster.  Symbol, and weight in an episode. */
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
    /* Who has it. */
    TRAIT_REAL_TIME = 1 << 0,        /* only subjects that run in real time */
    TRAIT_SIMULATED = 1 << 1,        /* only the others */
    TRAIT_PROGRAMS = 1 << 2,         /* only those that speak the node protocol */
    TRAIT_REPLICATED_STORE = 1 << 3, /* only runs with a store of several nodes */

    /* What it does. */
    TRAIT_DEPOSES = 1 << 4, /* a leader that has it for long must be replaced */
    TRAIT_DAMAGES = 1 << 5, /* its node may need an operator, so it comes alone */
    TRAIT_ONE_WAY = 1 << 6, /* it cuts one direction of one link, which is a cause of its own */
    TRAIT_MAY_SELF_HEAL =
        1 << 7, /* the node may undo it before the repair, by restarting a process */
    TRAIT_REPAIR_OPTIONAL = 1 << 8, /* a majority can do without its repair */
    TRAIT_MILD = 1 << 9, /* it hides no live node, so even the quorum `none` survives it */

    /* How it is drawn. */
    TRAIT_NOT_RANDOM = 1 << 10,
    TRAIT_FIXED_TARGET = 1 << 11, /* its statements say whom it strikes */
    TRAIT_NOT_ALL = 1 << 12, /* it sets its target against `all`, which so cannot be the target */
    TRAIT_BRIEF = 1 << 13,   /* in a turn it is repaired at once, or after a few messages */
};

/* Does a random fault strike at a step of an election, or at one of a leader? */
enum turn_phase { PHASE_ELECTING, PHASE_LEADING, PHASE_COUNT };

/* One way to have a fault.  Statements stand one on each line, and may name the members of struct
 * fault_params in braces. */
struct fault_template {
    const char *name;
    const char *inject;
    const char *repair; /* "" if it needs none */

    /* ---- in the random search; harness/random_faults/schedule.h explains episodes and turns ----
     */

    enum fault_family family;
    unsigned traits;
    uint8_t min_peers; /* it needs so many nodes that elect among themselves, without a store */
    /* Its weights as the fault of a turn, and as one that comes with that. */
    uint8_t turn_weight[PHASE_COUNT], companion_weight[PHASE_COUNT];

    /* ---- in the menu ---- */

    const char *description; /* NULL: it is not offered */
    /* What is offered, if that is not `inject`.  After a blank at its end the user types the rest.
     */
    const char *menu_command;

    /* ---- in the survey ---- */

    const struct fault_survey *survey; /* NULL: it is not measured */
    /* The row only says how the row of this name is surveyed, and has its statements. */
    const char *based_on;
};

static inline bool fault_template_has(const struct fault_template *self, enum fault_trait trait) {
    return (self->traits & trait) != 0;
}

/* Returns the nth of the common rows and then the subject's own, or NULL after the last. */
const struct fault_template *fault_template_at(const struct subject *subject, int nth);
/* Returns the first of those that has this name.  There must be one. */
const struct fault_template *fault_template_by_name(const struct subject *subject,
                                                    const char *name);
/* Is the row meant for such a subject?  statement_validate() may still refuse it in a certain run.
 */
bool fault_template_applies_to(const struct fault_template *self, const struct subject *subject);

/* What stands for the words in braces. */
struct fault_params {
    const char *target;
    const char *leader;
    const char *from, *to; /* the ends of a link */
    const char *step;      /* how far a clock jumps */
    const char *drift;     /* the greatest that the timers allow for, in ppm */
    const char *slack;     /* the longest delay with which no hop times out */
    const char *latency;   /* of a slow network, one way */
    const char *message;   /* one of --tell */
};

/* Adds statements with their words filled in, and with `separator` between them.  Returns false if
 * they need a word that is NULL. */
bool fault_params_expand(const struct fault_params *self, const char *statements,
                         const char *separator, struct text *out);
