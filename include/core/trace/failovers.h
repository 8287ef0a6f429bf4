/* Failover measurement.
 *
 * A failover ends with the election of a leader that lasts.  It begins at the first of these that
 * applies:
 *  1. the fault that hit the leader: a kill, pause, shutdown, resignation, partition from the
 *     majority, hung disk or subject-defined fault, or the restart of a `store` node with an empty
 *     disk;
 *  2. the cut of the link between the old leader and the new one;
 *  3. the cut of another link of the old leader, if no other fault has followed;
 *  4. the old leader's loss of leadership.
 * These are not failovers: the reelection of the same leader, a second leader that appears without
 * any of the above, and a leader in a minority while the unaffected leader continues.
 *
 * A new leader has not lasted if, before any further fault, it leaves the cluster without a leader
 * for longer than it led.  Nor has it if it does so within one election timeout, unless a repair
 * came first, which may itself cause an election.  For example, A is killed at 0 s, B leads from
 * 10 s to 14 s, and C from 80 s: that is one failover of 80 s.
 */
#pragma once

#include <stdint.h>

#include "core/base/node.h"

struct command;
struct state;

/* The effect of a command on the leader, beyond what the state shows of its process, disk and
 * links. */
enum fault_effect {
    FAULT_EFFECT_NONE,
    FAULT_EFFECT_HIT,      /* a subsequent failover is measured from here */
    FAULT_EFFECT_OBSTRUCT, /* blocks part of the leader's traffic, which may be harmless */
    FAULT_EFFECT_CLEAR,    /* ends all obstructions of the leader */
};

struct failover {
    int64_t from_us, length_us;
    bool is_caused_by_fault; /* from_us is the time of a fault */
};

/* Part of struct availability.  Unset times are TIME_DISTANT_PAST. */
struct failovers {
    bool is_multi_primary;
    bool has_rotating_leader; /* set by the subject: leaders take turns, so none is meant to last */
    uint64_t count;
    /* Valid if count > 0.  For `longest`, failovers caused by a fault come first: one of 2 s after
     * `kill` is reported rather than an election of 5 s after `heal`. */
    struct failover longest, last;
    uint8_t first_leader;   /* or NODE_NONE */
    uint8_t leader;         /* the last elected node, or NODE_NONE */
    int64_t lost_us;        /* since when `leader` cannot act */
    int64_t fault_start_us; /* start of the last fault on `leader` */
    int64_t fault_end_us;   /* TIME_NEVER while that fault lasts */
    /* For each peer, when its link to `leader` was cut, if it is still cut. */
    int64_t cut_us[NODES_MAX];
    int64_t last_command_us;    /* time of the last command that affected any node or link */
    struct node_set cut_peers;  /* the nodes to which `leader` has no two-way link */
    struct node_set obstructed; /* contains `leader` after FAULT_EFFECT_OBSTRUCT */
    bool is_shutting_down;
    /* When `leader` ended the failover `last`.  Unset by the next fault. */
    int64_t took_over_us;
    bool is_repaired; /* since took_over_us, and while `leader` still led */
    int64_t election_timeout_us;
};

void failovers_init(struct failovers *self, bool is_multi_primary);
/* Handles a command already applied to the state.  Call failovers_update() afterwards. */
void failovers_handle_command(struct failovers *self, const struct state *state,
                              const struct command *command);
/* Handles the start of a node with an empty disk. */
void failovers_handle_wipe(struct failovers *self, const struct state *state, uint8_t node,
                           int64_t t_us);
/* Records that from t_us on, `leaders` can act and `serving` can also commit.  `elected` is the
 * winner of an election at this instant, or NODE_NONE. */
void failovers_update(struct failovers *self, const struct state *state, int64_t t_us,
                      struct node_set leaders, struct node_set serving, uint8_t elected);
/* Returns true if the leader has turned out by now_us not to last, so that `last` has not ended. */
bool failovers_is_reopened(const struct failovers *self, int64_t now_us);
/* Returns when the pending failover began, or TIME_DISTANT_PAST.  A failover is pending if the
 * leader is lost or has an ongoing fault. */
int64_t failovers_pending_since_us(const struct failovers *self);
