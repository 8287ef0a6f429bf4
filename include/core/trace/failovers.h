/* The failovers of a run: each time that leadership has moved from one node to another.
 *
 * A failover ends when another node leads.  It begins at the first of these that there is:
 *   1. the fault that struck the leader: it was killed, paused, shut down, asked to resign or
 *      partitioned from the majority, its disk hung, a fault of the subject's own hit it, or
 *      a node with the role `store` came back empty;
 *   2. the cut of the link between the old leader and the new one;
 *   3. the cut of another of the old leader's links, if no other fault has come since;
 *   4. the old leader's loss of leadership.
 * A leader that is elected again, with no other in between, has had no failover.  Nor is it one if
 * a second leader appears without any of the four: it would have no beginning.  Nor does a node
 * that is itself partitioned from the majority take over from a leader that leads on unharmed.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/base/node.h"

struct command;
struct state;

/* What a command does to the leader, beyond what the state shows of its life, disk and links. */
enum fault_effect {
    FAULT_EFFECT_NONE,
    FAULT_EFFECT_HIT,      /* a failover that follows counts from here */
    FAULT_EFFECT_OBSTRUCT, /* it stops a part of the leader's traffic, which may not matter */
    FAULT_EFFECT_CLEAR,    /* nothing obstructs the leader any more */
};

struct failover {
    int64_t from_us, length_us;
    bool is_by_fault; /* from_us is when a fault struck the old leader */
};

/* Part of struct availability.  A time that has not happened is TIME_PAST. */
struct failovers {
    bool has_many_leaders;
    uint64_t count;
    /* These two are valid if count > 0.  The longest is among those that a fault caused, if there
     * are any: an election after a repair is not what the fault's failover took. */
    struct failover longest, last;
    uint8_t first_leader;       /* or NODE_NONE */
    uint8_t leader;             /* the node that was elected last, or NODE_NONE */
    int64_t lost_us;            /* since when it cannot act as the leader */
    int64_t fault_start_us;     /* when a fault last took it away or partitioned it */
    int64_t fault_end_us;       /* when that fault ended; TIME_NEVER while it lasts */
    int64_t cut_us[NODES_MAX];  /* when its link with each node was cut, while that lasts */
    int64_t last_command_us;    /* the last command that acted on any node or link */
    struct node_set cut;        /* the nodes with which it has no working link */
    struct node_set obstructed; /* the leader, after FAULT_EFFECT_OBSTRUCT */
    bool is_shutting_down;
};

/* Before the first leader. */
void failovers_init(struct failovers *self, bool has_many_leaders);
/* Takes a command that the state has just applied.  failovers_update() must follow. */
void failovers_on_command(struct failovers *self, const struct state *state,
                          const struct command *command);
/* Takes the start of a node with an empty disk. */
void failovers_on_wipe(struct failovers *self, const struct state *state, uint8_t node,
                       int64_t t_us);
/* From t_us on, `leaders` can act, and `serving` can also commit.  `elected` has won an election at
 * this instant, or is NODE_NONE. */
void failovers_update(struct failovers *self, const struct state *state, int64_t t_us,
                      struct node_set leaders, struct node_set serving, uint8_t elected);
/* When the failover that is due began: the leader is lost, or a fault has struck it and lasts.
 * TIME_PAST: none is due. */
int64_t failovers_due_us(const struct failovers *self);
