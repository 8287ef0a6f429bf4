/* explore/election_model.h - the state of a small ring that runs the built-in election.
 *
 * A state is complete: real struct elects, messages in flight, clocks, the active list, the fence,
 * the faults that are left, and what the judges must remember.
 *
 * Time is counted in ticks.  Within a tick, everything that is due happens in any order: a message
 * arrives (up to ticks.hop ticks after it was sent), a timer fires.  Time passes only when nothing
 * more must happen in this tick.  Only faults break that rule: a late message, a stalled node. */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include "base/node.h"
#include "base/rng.h"
#include "election/active.h"
#include "election/elect.h"
#include "election/leader_write.h"
#include "election/message.h"
#include "election/quorum.h"
#include "election/rules.h"
#include "explore/config.h"
#include "explore/search.h"
#include "explore/search_election.h"
#include "judge/judge_safety.h"
#include "judge/violations.h"
#include "ring/node_clock.h"
#include "trace/event.h"

enum {
    FLIGHTS_MAX = 48, /* a move that needs more is counted, but not followed */
    GRANTS_MAX = 16,
    MOVES_MAX = 255,
    MOVE_EVENTS_MAX = 64,
    PACK_BYTES_MAX = 1024,
    DRIFT_PPM = 200000,
};

enum life { LIFE_DOWN, LIFE_UP, LIFE_STALLED };

struct flight {
    struct message message;
    uint8_t to;
    uint8_t rest; /* ticks it may still travel */
    bool late;    /* held back: may arrive at any time, out of order */
    uint32_t id;  /* for traces; not part of the state */
};

/* The leases granted so far that a later one could still conflict with.  Only the judges use it. */
struct grants {
    uint32_t highest_term; /* the active list has it too, but it is packed only here */
    uint8_t highest_node;  /* NODE_NONE: it no longer matters */
    uint8_t count;
    struct {
        uint32_t term;
        uint8_t node;
    } v[GRANTS_MAX];
};

struct explore_node {
    enum life life;
    bool holds_write; /* stalled in the middle of a duty: the write leaves when it wakes */
    uint32_t write_term;
    struct node_set members; /* the active list that its lease was counted by */
    struct node_set voters;  /* who signed for it in its current term; ELECTED and LEADER only */
    struct node_clock clock; /* as read at the state's now_us */
    struct elect elect;      /* while it is down: a follower that waits for nothing */
};

struct explore_state {
    const struct explore_config *config; /* borrowed */
    int64_t now_us;
    uint32_t last_id;
    uint8_t flight_count;
    bool overflow; /* something did not fit: this state must not be used */
    uint8_t left[BOUND_COUNT];
    struct node_set blocked[EXPLORE_NODES_MAX]; /* [from]: the nodes it cannot reach */
    struct fence fence;
    struct active active;
    struct grants grants;
    struct flight flight[FLIGHTS_MAX];
    struct explore_node node[EXPLORE_NODES_MAX];
};

static inline int64_t local_us(const struct explore_state *self, uint8_t node) {
    return self->node[node].clock.local_us;
}

static inline bool reduces(const struct explore_config *config, enum reduction reduction) {
    return (config->reductions >> reduction & 1) != 0;
}

/* Can a hop take longer than its sender waits?  If not, it does not matter when it was sent. */
static inline bool has_slow_hops(const struct explore_config *config) {
    return config->ticks.hop > 0 || config->bound[BOUND_LATE] > 0 ||
           config->bound[BOUND_STALLS] > 0;
}

/* Is a quorum always more than half of all nodes, if votes count at all? */
static inline bool has_fixed_quorum(const struct explore_config *config) {
    return config->elect.policy != QUORUM_ACTIVE || config->bound[BOUND_KILLS] == 0;
}

/* Old terms may be forgotten, unless a broken rule lets a node return to one. */
static inline bool terms_only_rise(const struct explore_config *config) {
    return !rule_broken(config->elect.broken, RULE_STABLE_STORAGE) &&
           !rule_broken(config->elect.broken, RULE_TERM_ORDER) &&
           !rule_broken(config->elect.broken, RULE_RETURNED_TERM);
}

/* ---- moves.c ---- */

enum move_kind {
    MOVE_DELIVER,
    MOVE_TIMER,
    MOVE_LIST, /* the active list changes */
    MOVE_TICK,
    /* The rest count as faults: L1 judges how the ring goes on without them. */
    MOVE_FIRST_FAULT,
    MOVE_TICK_LATE = MOVE_FIRST_FAULT, /* time passes although a message is held back */
    MOVE_DELIVER_LOST_ACK,
    MOVE_DELIVER_LATE_ACK,
    MOVE_LOSE,
    MOVE_DOUBLE,
    MOVE_HOLD,
    MOVE_KILL,
    MOVE_REVIVE,
    MOVE_STALL,
    MOVE_STALL_MID_WRITE, /* a leader freezes between the test of its lease and its write */
    MOVE_WAKE,
    MOVE_RESIGN,
    MOVE_PARTITION,
    MOVE_CUT,
    MOVE_HEAL,
    MOVE_COUNT
};

struct move {
    uint8_t kind; /* enum move_kind */
    uint8_t a;    /* an index into flight[], a node, ticks, or a group of nodes as bits */
    uint8_t b;    /* MOVE_CUT: the receiver */
};

/* What happened during a move. */
struct move_log {
    bool complete; /* set by the caller: log every event, not only those that are judged */
    bool forged;   /* see explore_forges() */
    int count;
    struct event event[MOVE_EVENTS_MAX];
};

/* The start state with this index, below explore_starts(). */
void explore_start(struct explore_state *self, const struct explore_config *config, uint64_t index,
                   struct move_log *log);
/* Copies only what is in use. */
void explore_copy(struct explore_state *to, const struct explore_state *from);
/* Lists the moves of a normalized state, in the same order as for its packed form. */
int explore_moves(const struct explore_state *self, struct move out[MOVES_MAX]);
/* Makes one of them and overwrites the log.  reduce_normalize() must follow. */
void explore_apply(struct explore_state *self, struct move move, struct move_log *log);
/* Does a step forward a LEADER token that is neither the message it took (or NULL) nor one that
 * was waiting?  S6 is judged by the tokens that exist, so none may come from nowhere. */
bool explore_forges(const struct effects *effects, uint8_t node, const struct message *taken,
                    const struct waiting *waited, int count);

/* ---- ticks.c ---- */

/* Takes the next digit of a start index, and puts a node that has just started into that state. */
void explore_any_state(const struct explore_config *config, uint64_t *index, struct elect *elect);

/* ---- reduce.c ---- */

/* Brings states that behave alike into one form. */
void reduce_normalize(struct explore_state *self);

enum { PLACE_DIRECT = 31 };

/* The part of a message that the future depends on.  Packing and sorting both use it. */
struct essence {
    uint16_t votes;
    uint8_t place; /* of the hop in its sender's waiting list, from 1; 0: not there; PLACE_DIRECT */
    uint8_t age;   /* units since the hop was sent, as far as its acknowledgement can tell */
    uint8_t left;  /* LEADER: units in which it can still grant a lease */
};
struct essence essence_of_token(const struct explore_state *state, const struct message *message);
struct essence essence_of_flight(const struct explore_state *state, const struct flight *flight);
/* Equal for messages of equal essence. */
uint64_t essence_key(const struct explore_state *state, const struct flight *flight);

/* Is no fault left to choose? */
static inline bool faults_are_spent(const struct explore_state *self) {
    static const uint8_t none[BOUND_COUNT];
    return memcmp(self->left, none, sizeof none) == 0;
}

/* The faults that may still begin while a message is under way: a bit per enum bound. */
static inline unsigned interruptions(const struct explore_state *self) {
    unsigned bits = 0;
    if (faults_are_spent(self))
        return 0;
    for (int i = 0; i < BOUND_COUNT; i++)
        bits |= (unsigned)(self->left[i] > 0) << i;
    if (!self->config->between_ticks || self->config->ticks.hop > 0)
        return bits;
    return bits & (1u << BOUND_LOSSES | 1u << BOUND_DUPLICATES | 1u << BOUND_LATE);
}

/* Is no link cut, and just one cut left?  Then no healing can come before that cut. */
static inline bool has_one_cut_left(const struct explore_state *self) {
    static const struct node_set none[EXPLORE_NODES_MAX];
    return self->left[BOUND_CUTS] == 1 && memcmp(self->blocked, none, sizeof none) == 0;
}

static inline bool has_flight(const struct explore_state *self, uint8_t from, uint8_t to) {
    for (int i = 0; i < self->flight_count; i++) {
        if (self->flight[i].message.from == from && self->flight[i].to == to)
            return true;
    }
    return false;
}

/* `safe hops`: forgets waits and backoffs that cannot matter. */
void reduce_safe_hops(struct explore_state *self);
/* `acks`: does the acknowledgement of this hop end a wait of the node, at once? */
bool reduce_ack_ends_wait(const struct explore_state *self, uint8_t node,
                          const struct message *hop);
/* `acks` and `dead acks`: may the node take the acknowledgement of this hop at once? */
bool reduce_ack_at_once(const struct explore_state *self, uint8_t node, const struct message *hop);
/* Is the node bound by its promise for the rest of this tick, unless a RELEASE comes? */
bool reduce_stays_bound(const struct explore_state *self, uint8_t node);
/* Will the node drop this token without any effect, whenever in this tick it comes?  Requires that
 * no RELEASE comes, and that the node is not killed and revived before. */
bool reduce_token_ends(const struct explore_state *self, const struct message *token, uint8_t node);
bool reduce_is_dead_token(const struct explore_state *self, const struct flight *flight);
/* May a promise end early, because a leader has resigned or still may? */
bool reduce_release_may_come(const struct explore_state *self);

/* ---- order.c ---- */

/* `order of steps`: keeps only the moves that go first, and returns their number.  Requires that
 * something must happen before time passes. */
int order_reduce(const struct explore_state *state, struct move *moves, int count);

/* ---- pack.c ---- */

/* Writes the canonical bytes of a normalized state whose unit is EXPLORE_UNIT_US.  Returns their
 * number, or 0 if the state has overflowed or its terms are too far apart. */
size_t pack_state(const struct explore_state *state, uint8_t out[PACK_BYTES_MAX]);
void unpack_state(const uint8_t *at, size_t bytes, const struct explore_config *config,
                  struct explore_state *out);

/* ---- state_judge.c ---- */

/* No state holds a judge.  This rebuilds one that has seen everything up to the state. */
void state_judge_resume(struct judge_safety *judge, const struct explore_state *state);
/* Judges a move with a judge from before it, and stores in the state what the judge must remember.
 * True: one of config->properties is violated, as *out says. */
bool state_judge_move(struct judge_safety *judge, struct explore_state *state,
                      const struct move_log *log, struct violation *out);

enum agreement {
    AGREEMENT_NOT_REQUIRED, /* no quorum is connected */
    AGREEMENT_MISSING,
    AGREEMENT_REACHED, /* a node leads, and all that are connected to it acknowledge it */
    /* A quorum is connected, but some link is cut one way.  A node that the ring skips may stay
     * unserved, yet there must be a leader. */
    LEADER_MISSING,
    LEADER_PRESENT,
};
enum agreement state_judge_agreement(const struct explore_state *state);
/* The recovery time that L1 allows from this state, in ticks, rounded up. */
int state_judge_bound_ticks(const struct explore_state *state);

/* ---- walks.c ---- */

struct walks {
    struct explore_result *result; /* borrowed; gets the shortest violating walk */
    bool (*interrupted)(void);     /* may be NULL */
    struct rng chance;
    uint64_t steps, transitions; /* of all walks; of the search, when the last level began */
};
/* A model's `scout`: walks as far as the growth of the search warrants. */
bool walks_scout(void *walks, const struct search_stats *stats);

/* ---- search_election.c ---- */

/* The model for search_run(); borrows the config. */
struct model election_model(struct explore_config *config);
