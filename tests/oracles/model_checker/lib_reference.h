/* A reference search of the built-in election, used to cross-check `ringleader test --only model`.
 *
 * It was written from the manual and include/core/election only, independently of
 * src/harness/model_checker.  It depends on src/core/election alone and shares no code with the
 * model checker or src/core/checker.  It is deliberately naive: it tries every order, advances time
 * tick by tick and compares whole states.  Where the documentation was ambiguous, it adopts the
 * model checker's choice; README.md lists these cases.
 *
 * Model: links are FIFO, and a message arrives within `hop` ticks.  Everything due in a tick
 * (arrivals, timers, changes of the active list) happens in any order, and time advances only when
 * nothing else is due.  Faults occur between any two steps, and their number is bounded.  Repairs
 * are not bounded and happen at any time or never: a revival, a resumption, the healing of all
 * links, the arrival of a late message.  A leader writes to the fence whenever it is granted a
 * lease.
 *
 * With `between_ticks`, nodes and links fail and recover, and leaders resign, only where time could
 * advance.  Messages are still lost, duplicated and delayed at any step.  At the start, a node that
 * has not voted waits one unit before it campaigns, so that a fault can precede the first election.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

#include "core/election/elect.h"
#include "core/election/cluster_config.h"

enum reference_fault {
    REFERENCE_KILL,      /* messages to a dead node are dropped */
    REFERENCE_PAUSE,     /* also between a leader's lease check and its write */
    REFERENCE_LOSS,      /* of any message */
    REFERENCE_DUPLICATE, /* the duplicate directly follows the original */
    REFERENCE_LATE,      /* a message ignores its link's order and time limit */
    REFERENCE_PARTITION, /* into two groups; messages on a cut link are dropped */
    REFERENCE_CUT,       /* of one direction of one link */
    REFERENCE_RESIGN,
    REFERENCE_FAULT_COUNT
};

enum { REFERENCE_NODES_MAX = 5, REFERENCE_TERM_MAX = 7, REFERENCE_NEVER = 250 };

struct reference_query {
    struct cluster_config config; /* no stagger; the timers may use any unit */
    int tick;                     /* in the unit of the timers */
    int hop_ticks;
    bool drift;  /* each clock runs 20% fast or 20% slow */
    int channel; /* queue length of a paused node; further messages are lost */
    int faults[REFERENCE_FAULT_COUNT];
    bool between_ticks;
    unsigned checked; /* bit i: the safety property with code Si (S1-S6, S8) */
    bool liveness;
    size_t states_max;
    /* Optional.  Modifies the freshly started nodes, once for each number below `starts`. */
    void (*init_nodes)(uint64_t start, struct elect nodes[]);
    uint64_t starts;
};

/* The nodes' decisions in a state in which time may advance, and the faults used to get there.
 * Times are relative to now, on each node's clock.  Contains nothing that a reduction may
 * discard. */
struct decision {
    struct {
        char status;          /* ' ' up, '~' paused, 'x' down */
        char vote_state;      /* '*' holds a lease, '?' requests votes, 'A' follows A, '-' none */
        uint8_t remaining;    /* time left of the lease or vote */
        uint8_t blocked;      /* bitmask of the nodes that it cannot reach */
        bool is_member;       /* of the active list */
        struct plan {         /* only for a running node */
            uint8_t acts_in;  /* time until it campaigns, sends a heartbeat or gives up */
            bool is_direct;   /* it will then ask all nodes directly (rule 8) */
            uint8_t skips_in; /* time until a hop times out; 0: no hop, or hops take time */
            uint8_t behind;   /* bitmask of the nodes with a lower term */
        } plan;
    } node[REFERENCE_NODES_MAX];
    uint8_t left[REFERENCE_FAULT_COUNT];
};

/* Sets `vote_state`, `remaining` and `plan` of node i.  Its `status` must already be set. */
void decision_describe(struct decision *self, uint8_t i, const struct elect *const all[],
                       const struct cluster_config *config, int64_t now, int64_t unit);

/* A sorted set.  Initialize with {}, and free `v` after use. */
struct decisions {
    size_t count;
    struct decision *v;
};

void decisions_add(struct decisions *self, struct decision decision);
bool decisions_have(const struct decisions *self, struct decision decision);
void decision_print(struct decision decision, FILE *out);

struct reference_result {
    int violated; /* i of the first violated property Si, which ends the search; or 0 */
    size_t states;
    bool is_stopped;              /* reached states_max */
    size_t moves_beyond_term_max; /* not followed */
    /* With `liveness`: the maximum number of ticks from the last fault or repair to a stable
     * agreement on a leader.  REFERENCE_NEVER means at least that many, or never. */
    int recovery_ticks;
    struct decisions decisions; /* owned by the caller */
};

struct reference_result reference_search(const struct reference_query *requested);

enum { REFERENCE_WALK_TICKS_MAX = 30 };

/* One random behaviour. */
struct reference_walk {
    int ticks;
    struct decision decision[REFERENCE_WALK_TICKS_MAX]; /* at the end of each tick */
    int violated; /* after these ticks; see reference_result */
    /* Hints for reproducing the walk: the node and link states that occurred during each tick. */
    struct reference_hint {
        uint8_t up, paused, down, blocked[REFERENCE_NODES_MAX]; /* node bitmasks */
    } hint[REFERENCE_WALK_TICKS_MAX + 1];
};

void reference_walk(const struct reference_query *requested, uint64_t seed,
                    struct reference_walk *out);
