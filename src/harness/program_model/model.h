/* The state space of a cluster of node programs: states and moves (transitions).
 *
 * A state is an array of 16-bit numbers, whose layout is in struct explorer.  Links are FIFO
 * queues.  With the message-set abstraction, a link is instead the set of all messages ever sent on
 * it, and each can be delivered at any time.
 */
#pragma once

#include <pthread.h>
#include <stdatomic.h>
#include <stddef.h>
#include <stdint.h>

#include "harness/program_model/cache.h"
#include "harness/program_model/program_check.h"
#include "harness/model_checker/explore_config.h"
#include "harness/model_checker/search.h"
#include "core/base/rng.h"
#include "runtime/threads/buffer.h"

enum {
    STATE_LENGTH_MAX = 5 * EXPLORE_NODES_MAX + 5 +
                       (EXPLORE_TERMS_MAX + 1) * (EXPLORE_NODES_MAX + 1) +
                       EXPLORE_NODES_MAX * EXPLORE_NODES_MAX * QUEUE_CAPACITY_MAX
};

/* In a state, the entry of a term holds three sets of nodes, which begin at these bits. */
enum {
    LED_SHIFT = 0, /* reported leading in the term */
    /* The node led, but crashed before reporting it.  Without terms: the node sent a message. */
    MAY_HAVE_LED_SHIFT = EXPLORE_NODES_MAX,
    FOLLOWED_SHIFT = 2 * EXPLORE_NODES_MAX, /* followed in the term before having led */
    NODE_SET_MASK = (1 << EXPLORE_NODES_MAX) - 1,
};
static_assert(FOLLOWED_SHIFT + EXPLORE_NODES_MAX <= 16, "three sets fit into an entry");

struct action {
    enum {
        ACTION_DELIVER,
        ACTION_DUPLICATE, /* delivers a message and leaves it on its link */
        ACTION_FROM_SET,  /* delivers a message from a message set; not a fault */
        ACTION_WAKE,
        ACTION_REVIVE,
        ACTION_RESIGN,
        ACTION_INJECT,
        ACTION_DELIVER_TO_DOWN, /* a message arrives at a node that is down */
        ACTION_LOSE,
        ACTION_KILL,
        ACTION_WAIT, /* timed mode: advance to the next timer */
    } kind;
    uint8_t node, from;        /* from: the sender of a message */
    uint8_t violated_property; /* enum property, or PROPERTY_COUNT for none */
    uint8_t message;           /* ACTION_INJECT: index into config.messages */
    uint32_t step;             /* id of the node's response in the cache, or 0 */
    uint32_t outcome;          /* index into the outcomes of `step` */
};

struct transition {
    struct action action;
    uint16_t state[STATE_LENGTH_MAX]; /* after the action */
};

struct explorer {
    struct program_check *check;
    bool tracks_overflow; /* states record whether a link has overflowed */

    /* Message sets: the messages of old terms, by link and term (see model.c).  In a state, the
     * first entry of each link is then the id of a set. */
    uint16_t stale_sets[EXPLORE_NODES_MAX * EXPLORE_NODES_MAX][EXPLORE_TERMS_MAX + 1];
    /* If so, the cache may hold steps that are unreachable within the bounds. */
    bool has_tried_sets;

    /* State layout: the local state of each node, then the parts at these offsets.  The offset of
     * an unused part is 0. */
    int crashes_offset;                           /* crash count per node, if several are allowed */
    int wakes_offset, leases_offset, slow_offset; /* timed mode, per node: see timed_state.c */
    int budget_offset;                            /* remaining faults */
    int overflow_offset;                          /* 1 if a link has overflowed */
    int injections_offset;                        /* remaining --send messages */
    /* Timed mode: the remaining budget of late messages, and the current time. */
    int late_offset, now_offset;
    /* History variable: the leaders and followed nodes of each term.  The last entry is for nodes
     * that report no term. */
    int terms_offset;
    int links_offset; /* link_capacity message ids for each link, padded with 0 */
    int state_length;
    int nodes, link_capacity;
    int entries_per_term; /* 1, or nodes + 1 if terms include a node name */

    struct symmetry *symmetry; /* owned; NULL: no symmetry reduction */
    atomic_bool has_seen_leader;
    struct transition *path; /* owned: the initial state, then one entry per step */
    /* Liveness violation: no leader is possible after stuck_step, and the last loop_length steps
     * repeat. */
    uint32_t stuck_step, loop_length;
    bool has_unbounded_terms; /* liveness violation: terms increase forever instead of looping */

    pthread_mutex_t lock; /* guards quiescent_states */
    /* Array of struct quiescent_state: states without a leader or messages. */
    struct buffer quiescent_states;
    /* Used by quiescent_states and the cache; updated under exclusive access. */
    size_t memory_bytes;
    struct cache cache;
};

/* Selects the moves that are generated. */
struct move_scope {
    struct explorer *explorer;
    const uint16_t *initial_state;
    bool uses_symmetry; /* uses explorer->symmetry */
    /* Generate no faults and check no invariants.  A move that elects a leader is reported as a
     * violation of PROPERTY_RECOVERY, which ends the search. */
    bool is_fault_free;
    bool uses_sets;        /* links are message sets; never with is_fault_free */
    bool is_guided;        /* only moves to local states that have is_on_path set */
    bool allows_any_delay; /* timed mode: no bound on late messages */
    uint32_t max_term;     /* higher terms are not explored */
    struct rng *rng;       /* NULL except in a random walk */
    /* The kind of move that the random walk prefers next: 0 for a fault, 1 for a wake or restart,
     * otherwise a delivery. */
    uint32_t preferred_class;
};

/* The messages of a response that were dropped, as a bit per position in the response. */
struct lost_sends {
    uint64_t all;
    /* The subset that repeated the last message on its link.  The others found the link full. */
    uint64_t repeated;
};

/* Computes the state layout, and builds the initial state in *out by sending each node its first
 * `init`.  Returns false after a cache error, or if out->action already violates a property.  Also
 * returns false if a term includes a node name and the layout has no entries for that; the caller
 * must then start again. */
bool model_init(struct explorer *self, struct transition *out);

/* Switches to message sets, and converts the initial state. */
void model_switch_to_sets(struct explorer *self);

/* Returns the model for search_run(), which borrows `scope`.  The rank of a violation is ((property
 * + 1) << 8) | fault count. */
struct model model_for_search(struct move_scope *scope);

/* Finds the first move from at[0] that violates the property `violated` and leads to the state with
 * `fingerprint`, and writes it to at[1].  PROPERTY_COUNT selects moves without a violation, and a
 * fingerprint of 0 matches any state.  If scope->rng is set, picks a random move instead.  Returns
 * false if there is no such move. */
bool model_find_move(const struct move_scope *scope, struct transition *at, uint8_t violated,
                     uint64_t fingerprint);

/* Applies one fault-free move to *at.  If `from` is a node, delivers the first message from `from`
 * to `node`.  If `from` is NODE_NONE, wakes or restarts `node`.  Returns false if the move is not
 * enabled.  Sets *lost if a link overflowed. */
bool model_advance(struct explorer *explorer, struct transition *at, uint8_t from, uint8_t node,
                   bool *lost);

/* Applies `action` to *at and checks the result.  Only its kind, node, from, message and outcome
 * are used.  Returns false if the action is not enabled. */
bool model_apply(const struct move_scope *scope, struct transition *at, struct action action);

/* Returns the offset in a state of a link's first message.  That entry is 0 if the link is
 * empty. */
static inline int model_link_offset(const struct explorer *self, int from, int to) {
    return self->links_offset + (from * self->nodes + to) * self->link_capacity;
}

/* Returns the messages that `action` would drop.  `before` is the state before the action, or NULL
 * for the initial state. */
struct lost_sends model_lost_sends(const struct explorer *self, const uint16_t *before,
                                   struct action action);

/* Returns the number of faults on the path to a state. */
int model_fault_count(const struct explorer *self, const uint16_t *state);

/* Appends a copy of the last move to self->path and returns it. */
struct transition *model_extend_path(struct explorer *self);
