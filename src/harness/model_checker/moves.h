/* The next-state relation of the built-in election.  A move is one transition: a delivery, a timer,
 * a tick or a fault. */
#pragma once

#include <stdint.h>

#include "harness/model_checker/explore_config.h"
#include "harness/model_checker/explore_state.h"
#include "core/election/elect.h"
#include "core/election/message.h"
#include "core/trace/event.h"

enum move_kind {
    MOVE_DELIVER,
    MOVE_TIMER,
    MOVE_UPDATE_MEMBERS, /* the active list changes */
    MOVE_TICK,
    /* The following kinds count as faults.  The liveness check does not follow them. */
    MOVE_FIRST_FAULT,
    MOVE_TICK_LATE = MOVE_FIRST_FAULT, /* time advances while a message is delayed */
    MOVE_DELIVER_LOST_ACK,
    MOVE_DELIVER_LATE_ACK,
    MOVE_LOSE,
    MOVE_DUPLICATE,
    MOVE_DELAY,
    MOVE_KILL,
    MOVE_REVIVE,
    MOVE_PAUSE,
    MOVE_PAUSE_BEFORE_WRITE, /* a leader pauses between its lease check and its write */
    MOVE_RESUME,
    MOVE_RESIGN,
    MOVE_PARTITION,
    MOVE_CUT,
    MOVE_HEAL,
    MOVE_COUNT
};

struct move {
    uint8_t kind; /* enum move_kind */
    /* Depends on `kind`: an index into explore_state.inflight, a node, a number of ticks, or a bit
     * set of nodes. */
    uint8_t operand;
    uint8_t receiver; /* MOVE_CUT only; `operand` is the sender */
};

/* The events of one move. */
struct move_log {
    bool logs_all; /* set by the caller: log all events, not only those that invariants need */
    bool has_forged_heartbeat; /* see explore_forges_heartbeat() */
    int count;
    struct event event[MOVE_EVENTS_MAX];
};

/* Builds the initial state number `index`, which must be below explore_initial_state_count(). */
void explore_initial_state(struct explore_state *self, const struct explore_config *config,
                           uint64_t index, struct move_log *log);

/* Copies a state, skipping the unused elements of its arrays. */
void explore_copy(struct explore_state *to, const struct explore_state *from);

/* Lists the enabled moves of a normalized state (see reduce_normalize()) and returns their number.
 * Packing and unpacking the state does not change their order. */
int explore_enabled_moves(const struct explore_state *self, struct move out[MOVES_MAX]);

/* Applies a move listed by explore_enabled_moves(), charges it to the fault budget, and overwrites
 * the log.  The caller must call reduce_normalize() next. */
void explore_apply(struct explore_state *self, struct move move, struct move_log *log);

/* Returns true if `effects` contains a heartbeat of another node that is neither `received` (may be
 * NULL) nor one of the `count` hops in `pending`.  The known-leader invariant relies on nodes never
 * forging a heartbeat. */
bool explore_forges_heartbeat(const struct effects *effects, uint8_t node,
                              const struct message *received, const struct pending_hop *pending,
                              int count);
