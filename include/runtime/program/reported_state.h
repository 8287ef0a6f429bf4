/* Tracks the role, term, leader and voters that a node program has reported in its `state`
 * messages. */
#pragma once

#include <stdint.h>

#include "core/election/elect.h"
#include "core/trace/event.h"
#include "core/trace/voters.h"
#include "runtime/program/node_protocol.h"

/* The accumulated `state` reports of a program.  Padding is zeroed, for memcmp(). */
struct reported_state {
    /* The program has reported a role at least once.  If it has not, it counts as the leader while
     * it names itself as leader or holds a lease. */
    bool has_role;
    uint32_t term;  /* latest term, possibly from an earlier incarnation, or TERM_NONE */
    uint8_t leader; /* the node it follows, itself if it leads, or NODE_NONE */
    char role[EVENT_WORD_BYTES];
    uint8_t voter_status;   /* enum voter_status; survives a crash, as does `view` */
    struct voter_view view; /* the nodes it counts as voters */
};

static inline bool reported_state_is_leader(const struct reported_state *self) {
    return role_by_name(self->role) == ROLE_LEADER;
}

/* The changes that a `state` can make.  Each produces an event. */
enum {
    CHANGED_ROLE = 1 << 0,       /* new role or term */
    CHANGED_LEADERSHIP = 1 << 1, /* became leader, leads in a new term, or extended its lease */
    CHANGED_LEADER = 1 << 2,     /* new leader, or the same leader in a new term */
    CHANGED_VOTERS = 1 << 3,
};

/* Returns the reported state of a node that has never started. */
struct reported_state reported_state_initial(void);

/* Returns the part of the reported state that survives a crash: the last term (to detect decreasing
 * terms), has_role, and the voters. */
struct reported_state reported_state_after_crash(const struct reported_state *self);

/* Resets the node to a follower without a leader, for a new incarnation. */
void reported_state_restart(struct reported_state *self);

/* Merges a `state` message from `node` into *self and returns the CHANGED_* bits.  An absent field
 * keeps its value, but does not count as reported again.  For example, a message with only a new
 * term does not claim leadership in that term. */
unsigned reported_state_update(struct reported_state *self, uint8_t node,
                               const struct parsed_line *state);
