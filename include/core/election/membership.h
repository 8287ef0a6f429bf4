/* The membership: the list of who counts in the quorum policy `active`.
 *
 * Killing removes a node from the list, reviving adds it; a partition or a
 * pause changes nothing.  There is one leader in a term (S1) and one lease at a time (S2)
 * because (a) a node leaves only once it is dead, (b) the list changes by one node at a time,
 * (c) two changes lie at least L/(1-rho) apart (the first is made at once, later ones queue).
 * A revived node joins only P+H+R after its revival.  Kept by the engine, on
 * cluster time; the nodes only read a struct membership.
 *
 * Quorums of lists that lie further apart need have no node in common, so votes
 * alone do not make terms rise from leader to leader.  The list remembers the
 * greatest term in which a lease was granted: up to it no other node gets one (rule 4).
 *
 *    member --killed--> leaving (dead, still counted) --turn--> absent
 *    leaving --revived--> member           (the removal is cancelled)
 *    absent --revived--> joining (alive, not yet counted) --turn--> member
 *    joining --killed--> absent            (the joining is cancelled)
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/base/node.h"
#include "core/election/rules.h"
#include "core/election/timers.h"

/* What a node may know of the list, read at one instant. */
struct membership {
    struct node_set members;
    struct node_set absent; /* known dead: neither member nor joining; may be skipped at once */
    uint32_t granted_term;  /* greatest term in which a lease was granted; 0: none yet */
};

struct membership_change {
    uint8_t node;
    bool is_join;     /* else leave */
    int64_t ready_us; /* not before */
};

struct membership_manager {
    uint8_t nodes;
    uint8_t pending_count;
    struct node_set members;
    uint32_t version;      /* 1 at the start, +1 with each change */
    uint32_t granted_term; /* as in struct membership */
    int64_t changed_us;    /* last change; TIME_PAST before the first */
    int64_t change_delay_us;
    int64_t join_delay_us;
    struct membership_change pending[NODES_MAX]; /* oldest first; each node at most once */
};

/* All nodes are members; version 1.  With `membership-delay` broken, no change waits. */
void membership_init(struct membership_manager *self, uint8_t nodes, const struct timers *timers,
                     struct rule_set broken);
/* The node is dead, and its thread is gone.  No-op for a node that is leaving or absent. */
void membership_on_kill(struct membership_manager *self, uint8_t node, int64_t now_us);
/* The node has been started again. No-op for a member that is not leaving. */
void membership_on_revive(struct membership_manager *self, uint8_t node, int64_t now_us);
/* Make the next change if one is ready and the membership delay is over; at most one.
 * True when the list changed: call again until false. */
bool membership_advance(struct membership_manager *self, int64_t now_us);
/* A node was granted or renewed a lease in this term: to be called before the next
 * step of any node reads the membership. */
void membership_record_grant(struct membership_manager *self, uint32_t term);
/* When membership_advance will next have something to do; TIME_NEVER when nothing waits. */
int64_t membership_next_change_us(const struct membership_manager *self);

/* What a node may know of the membership now. */
struct membership membership_snapshot(const struct membership_manager *self);

/* The revived nodes that are not members yet. */
struct node_set membership_joining(const struct membership_manager *self);

/* The dead nodes that are still members. */
struct node_set membership_leaving(const struct membership_manager *self);
