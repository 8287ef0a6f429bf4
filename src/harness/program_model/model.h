/* A cluster of programs as a model for the search: its states, their moves, message sets and
 * symmetry.  A state is an array of 16-bit numbers, laid out as struct explorer says. */
#pragma once

#include <pthread.h>
#include <stdatomic.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "harness/program_model/cache.h"
#include "harness/program_model/program_check.h"
#include "harness/model_checker/config.h"
#include "harness/model_checker/search.h"
#include "core/base/rng.h"
#include "runtime/threads/buffer.h"

enum {
    STATE_LENGTH_MAX = 5 * EXPLORE_NODES_MAX + 5 +
                       (EXPLORE_TERMS_MAX + 1) * (EXPLORE_NODES_MAX + 1) +
                       EXPLORE_NODES_MAX * EXPLORE_NODES_MAX * CHANNEL_MAX
};

struct action {
    enum {
        ACTION_DELIVER,
        ACTION_DUPLICATE, /* the message arrives, and stays on its link */
        ACTION_FROM_SET,  /* the same with message sets, where it is no fault */
        ACTION_WAKE,
        ACTION_REVIVE,
        ACTION_RESIGN,
        ACTION_INJECT,
        ACTION_DELIVER_TO_DOWN, /* a message arrives at a dead node */
        ACTION_LOSE,
        ACTION_KILL,
        ACTION_WAIT, /* with a clock: time passes until the next timer is due */
    } kind;
    uint8_t node, from; /* from: the sender of a message */
    uint8_t violated;   /* enum property; PROPERTY_COUNT: none */
    uint8_t message;    /* ACTION_INJECT: its index in the config */
    uint32_t step;      /* the node's answer; 0: there is none */
    uint32_t outcome;   /* of that step */
};

struct transition {
    struct action action;
    uint16_t state[STATE_LENGTH_MAX]; /* after it */
};

struct explorer {
    struct program_check *check;
    bool tracks_full; /* states remember that a link has been full */

    /* Message sets: see model.c.  While check->sets, each link's first entry is a set. */
    uint16_t stale_sets[EXPLORE_NODES_MAX * EXPLORE_NODES_MAX]
                       [EXPLORE_TERMS_MAX + 1]; /* link, term */
    bool tried_sets; /* so the cache may have steps that no ring takes within the bounds */

    /* The layout: first the local state of each node, then at these offsets.  Those that are
     * not needed are 0. */
    int crashes_offset; /* of each node, if there may be several */
    int wakes_offset, leases_offset,
        slow_offset;             /* with a clock, of each node: see timed_state.c */
    int budget_offset;           /* the faults that are left */
    int full_offset;             /* 1: a link has been full */
    int injections_offset;       /* how many are left */
    int late_offset, now_offset; /* with a clock: the delays that are left, and the time */
    int terms_offset; /* for each term, and last for none, who has led and who is followed in it */
    int links_offset; /* `channel` message bodies for each link, padded with 0 */
    int length;
    int nodes, channel;
    int entries_per_term; /* entries for each term number: 1, or one for each name that may go with
                             it */

    struct symmetry *symmetry;   /* owned; NULL: every state stands only for itself */
    atomic_bool has_seen_leader; /* some node has led */
    struct transition *path;     /* owned: the start state, then the check's `steps` */
    uint32_t stuck_step,
        loop_length;          /* L1: after this step none can lead; so many last ones repeat */
    bool has_unbounded_terms; /* L1: terms rise for ever instead */

    pthread_mutex_t lock;    /* guards `quiescent` */
    struct buffer quiescent; /* the states without a leader or a message: struct quiescent_state */
    size_t bytes;            /* of that and the cache, when last no other thread ran */
    struct cache cache;
};

/* Which moves are made. */
struct scope {
    struct explorer *explorer;
    const uint16_t *start;
    bool uses_symmetry; /* uses explorer->symmetry */
    bool is_fault_free; /* no faults and no judges; a move after which a node leads "violates" L1 */
    bool uses_sets;     /* links are message sets; never if calm */
    bool is_guided;     /* only to local states that are `is_on_path` */
    bool allows_any_delay;    /* with a clock: messages are late without a bound */
    uint32_t max_term;        /* higher ones are not followed */
    struct rng *rng;          /* for a random walk; else NULL */
    uint32_t preferred_class; /* in its next step: 0 a fault, 1 a wake or revival, else a message */
};

/* The messages of an answer that their links do not take: a bit each, at its place in the answer.
 */
struct lost_sends {
    uint64_t all;
    uint64_t repeated; /* those whose link ends with the same message; the others' is full */
};

/* Lays the states out, and makes the start state in *out by giving each node its first `init`.
 * Returns false after an error in the cache, if terms turn out to have names, or if out->action
 * already violates a property. */
bool model_start(struct explorer *self, struct transition *out);

/* Switches to message sets: sets check->sets and `stale`, and converts the start state. */
void model_start_sets(struct explorer *self);

/* Returns the model that search_run() takes; it borrows `scope`.  The rank of a violation is
 * (its property + 1) << 8 | the faults before it. */
struct model model_for_search(struct scope *scope);

/* Makes a move from at[0] to at[1]: the first that violates `broken` (PROPERTY_COUNT: nothing)
 * and leads to the fingerprint (0: any).  With scope->rng it draws one, and returns whether
 * there is any. */
bool model_find_move(const struct scope *scope, struct transition *at, uint8_t violated,
                     uint64_t fingerprint);

/* Makes one move without a fault, and replaces *at by it: delivers the first message from `from` to
 * `node`, or wakes or revives `node` if `from` is NODE_NONE.  Returns false if there is no such
 * move.  Sets *lost if a message found no space on its link. */
bool model_advance(struct explorer *self, struct transition *at, uint8_t from, uint8_t node,
                   bool *lost);

/* Makes this very move in place, and judges it.  Of `wanted`, kind, node, from, message and
 * outcome count.  False: there is no such move. */
bool model_apply(const struct scope *scope, struct transition *at, struct action action);

/* Returns the offset in a state of the first message on a link; 0 there: the link is empty. */
static inline int model_link_offset(const struct explorer *self, int from, int to) {
    return self->links_offset + (from * self->nodes + to) * self->channel;
}

/* Returns the messages that an action loses, as send_all() does, but changes no state.  `before` is
 * the state before the action, or NULL at the start. */
struct lost_sends model_lost_sends(const struct explorer *self, const uint16_t *before,
                                   struct action action);

/* Returns how many faults have happened on the path to a state. */
int model_fault_count(const struct explorer *self, const uint16_t *state);

/* Sets self->symmetry, to be freed with free(), or fails for lack of memory. */
void model_symmetry_open(struct explorer *self);

/* Checks the steps that are new in the cache.  False: the nodes are not interchangeable. */
bool model_symmetry_holds(struct explorer *self);

/* Picks one state for all renamings of this one.  Returns the permutation that leads there. */
int model_symmetry_canonicalize(struct explorer *self, const uint16_t *state, uint16_t *out);

/* Writes to `out` what a state becomes when the nodes are renamed by a permutation. */
void model_symmetry_apply(struct explorer *self, int permutation, const uint16_t *state,
                          uint16_t *out);
