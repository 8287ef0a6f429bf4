/* Faults that target the leader, queued until a leader exists. */
#pragma once

#include <stdint.h>

#include "core/base/node.h"
#include "core/base/text.h"

struct dashboard;

enum pending_fault { PENDING_KILL, PENDING_PARTITION };
enum { PENDING_MAX = NODES_MAX };

struct pending {
    enum pending_fault faults[PENDING_MAX]; /* a queue; each fault targets a new leader */
    int count;
    int64_t waiting_since_us; /* cluster time at which the first fault started waiting */
    int64_t leader_seen_us;   /* real time at which a leader appeared, or TIME_NEVER */
};

/* Returns true if a fault that targets the leader should be queued.  Returns false while the past
 * or a lesson is shown, or if no leader can be elected without a repair. */
bool pending_should_queue(const struct dashboard *d);
/* Queues a fault.  Requires pending_should_queue(). */
void pending_add(struct dashboard *d, enum pending_fault fault);
/* Injects the first fault once there is a leader.  Drops the queue if no leader can be elected or
 * the wait times out.  Call it after each batch of events. */
void pending_update(struct dashboard *d);
/* Drops all queued faults and shows a message.  Returns false if there were none. */
bool pending_cancel(struct dashboard *d);
/* Appends a description of the queue, which must not be empty. */
void pending_describe(const struct dashboard *d, struct text *out);
