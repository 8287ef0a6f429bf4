/* The faults of a real system that have touched nothing, and so have tested nothing: a full disk to
 * which nobody wrote, or a cut link or blocked port that carried no packet.  See
 * systems/subject/trace/impact.h. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/base/node.h"
#include "core/base/text.h"

struct event;
struct state;

enum { INEFFECTIVE_FAULTS_MAX = 8 }; /* while there are so many, further faults are not followed */

/* It begins as zeroes. */
struct ineffective_faults {
    int count;
    struct ineffective_fault {
        int64_t from_us, until_us; /* until_us is TIME_NEVER while it lasts */
        struct node_set nodes;     /* whose disks it strikes, or whose packets it would drop */
        enum fault_resource { RESOURCE_DISK, RESOURCE_LINK, RESOURCE_PORT } target;
        char command[48];
    } fault[INEFFECTIVE_FAULTS_MAX]; /* those without an impact so far, oldest first */
};

/* Takes the next event of a run that counts impacts.  `before` has not folded it yet. */
void ineffective_faults_event(struct ineffective_faults *self, const struct state *before,
                              const struct event *event);
/* Writes a warning about those that have touched nothing by now_us, if there are any.  A fault that
 * is so young that its counts may still be on their way is left out. */
void ineffective_faults_describe(const struct ineffective_faults *self, int64_t now_us,
                                 struct text *out);
