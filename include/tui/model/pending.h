/* Faults that are aimed at the leader, and wait until there is one. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/base/node.h"
#include "core/base/text.h"

struct dashboard;

enum pending_fault { PENDING_KILL, PENDING_PARTITION };
enum { PENDING_MAX = NODES_MAX };

struct pending {
    enum pending_fault fault[PENDING_MAX]; /* each of them hits one leader, in this order */
    int count;
    int64_t since_us; /* cluster time at which the first began to wait */
    int64_t seen_us;  /* real time since which its leader is there; TIME_NEVER: none is */
};

/* Would a fault that is aimed at the leader have to wait now, and may it?  It may not in the past,
 * in a lesson, or if no leader can be elected without a repair. */
bool pending_would_wait(const struct dashboard *d);
/* Lets the fault wait behind the others.  Requires pending_would_wait(). */
void pending_add(struct dashboard *d, enum pending_fault fault);
/* Carries out the first fault if its leader has come, or drops all that can no longer be carried
 * out.  Call it after each intake of events. */
void pending_update(struct dashboard *d);
/* Drops all faults that wait, and says so.  Returns false if there were none. */
bool pending_cancel(struct dashboard *d);
/* Appends a sentence that tells what waits.  Requires that a fault does. */
void pending_describe(const struct dashboard *d, struct text *out);
