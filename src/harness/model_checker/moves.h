/* The moves of the built-in election: what can happen next in a state, and making it happen. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "harness/model_checker/config.h"
#include "harness/model_checker/explore_state.h"
#include "core/election/elect.h"
#include "core/election/message.h"
#include "core/trace/event.h"

enum move_kind {
    MOVE_DELIVER,
    MOVE_TIMER,
    MOVE_UPDATE_MEMBERS, /* the active list changes */
    MOVE_TICK,
    /* The rest count as faults: L1 (recovery) judges how the ring goes on without them. */
    MOVE_FIRST_FAULT,
    MOVE_TICK_LATE = MOVE_FIRST_FAULT, /* time passes although a message is held back */
    MOVE_DELIVER_LOST_ACK,
    MOVE_DELIVER_LATE_ACK,
    MOVE_LOSE,
    MOVE_DUPLICATE,
    MOVE_DELAY,
    MOVE_KILL,
    MOVE_REVIVE,
    MOVE_PAUSE,
    MOVE_PAUSE_BEFORE_WRITE, /* a leader freezes between the test of its lease and its write */
    MOVE_RESUME,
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
    bool logs_all; /* set by the caller: log every event, not only those that are judged */
    bool has_forged_heartbeat; /* see explore_forges_heartbeat() */
    int count;
    struct event event[MOVE_EVENTS_MAX];
};

/* The start state with this index, below explore_initial_state_count(). */
void explore_initial_state(struct explore_state *self, const struct explore_config *config,
                           uint64_t index, struct move_log *log);

/* Copies a state, but only the messages, nodes and waiting hops that are in use. */
void explore_copy(struct explore_state *to, const struct explore_state *from);

/* Lists the moves of a normalized state, in the same order as for its packed form.  Returns
 * their number. */
int explore_enabled_moves(const struct explore_state *self, struct move out[MOVES_MAX]);

/* Makes a move that explore_enabled_moves() has listed, and overwrites the log.  reduce_normalize()
 * must follow.  It charges the move to its bound on faults. */
void explore_apply(struct explore_state *self, struct move move, struct move_log *log);

/* Does a step forward a heartbeat that is neither the message it took (or NULL) nor one of the
 * `count` that were waiting?  S6 (known leader) is judged by the heartbeats that exist, so none
 * may come from nowhere. */
bool explore_forges_heartbeat(const struct effects *effects, uint8_t node,
                              const struct message *received, const struct pending_hop *pending,
                              int count);
