/* Dynamic membership for the quorum policy `active`: the nodes that count towards a quorum.
 *
 * Killing a node removes it and reviving it adds it; partitions and pauses change nothing.  There
 * is one leader per term and one lease at a time because (a) a node leaves only when it is down,
 * (b) the membership changes by one node at a time, and (c) changes are at least one lease apart,
 * allowing for clock drift (timers_membership_delay_us()).  A revived node joins only after
 * timers_join_delay_us().  The engine maintains the membership in cluster time; nodes only read a
 * snapshot.
 *
 * Quorums that are several changes apart need not intersect, so votes alone do not make terms
 * increase from leader to leader.  The manager therefore records the highest term in which a lease
 * was granted, and no other node may get a lease up to that term (rule 4).
 *
 *    member  --killed-->  leaving (down, still counted)  --delay--> absent
 *    leaving --revived--> member (removal cancelled)
 *    absent  --revived--> joining (up, not yet counted)  --delay--> member
 *    joining --killed-->  absent (join cancelled)
 */
#pragma once

#include <stdint.h>

#include "core/base/node.h"
#include "core/election/rules.h"
#include "core/election/timers.h"

/* A snapshot of the membership, as nodes see it. */
struct membership {
    struct node_set members;
    struct node_set absent; /* known to be down (neither member nor joining); skipped on the ring */
    uint32_t granted_term;  /* highest term in which a lease was granted, or 0 */
};

struct membership_change {
    uint8_t node;
    bool is_join;     /* false: leave */
    int64_t ready_us; /* earliest time to apply the change */
};

struct membership_manager {
    uint8_t node_count;
    uint8_t pending_count;
    struct node_set members;
    uint32_t version;      /* starts at 1; incremented on each change */
    uint32_t granted_term; /* as in struct membership */
    int64_t changed_us;    /* last change; TIME_DISTANT_PAST before the first */
    int64_t change_delay_us;
    int64_t join_delay_us;
    struct membership_change pending[NODES_MAX]; /* oldest first; each node at most once */
};

/* Starts with all nodes as members.  With `--break membership-delay`, changes are not delayed. */
void membership_init(struct membership_manager *self, uint8_t nodes, const struct timers *timers,
                     struct rule_set broken);
/* Queues the removal of a killed node whose thread has exited.  No-op if it is leaving or
 * absent. */
void membership_handle_kill(struct membership_manager *self, uint8_t node, int64_t now_us);
/* Queues the addition of a restarted node.  No-op for a member that is not leaving. */
void membership_handle_revive(struct membership_manager *self, uint8_t node, int64_t now_us);
/* Applies at most one due change and returns true if it did.  Call repeatedly until it returns
 * false. */
bool membership_advance(struct membership_manager *self, int64_t now_us);
/* Records that a lease was granted or renewed in `term`.  Call before any node takes its next
 * step. */
void membership_record_grant(struct membership_manager *self, uint32_t term);
/* Returns when the next change is due, or TIME_NEVER if none is queued. */
int64_t membership_next_change_us(const struct membership_manager *self);

struct membership membership_snapshot(const struct membership_manager *self);

/* Returns the revived nodes that are not members yet. */
struct node_set membership_joining(const struct membership_manager *self);

/* Returns the killed nodes that are still members. */
struct node_set membership_leaving(const struct membership_manager *self);
