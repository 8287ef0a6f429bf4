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

enum { IDLE_FAULTS_MAX = 8 }; /* while there are so many, further faults are not followed */

/* It begins as zeroes. */
struct idle_faults {
    int count;
    struct idle_fault {
        int64_t from_us, until_us; /* until_us is TIME_NEVER while it lasts */
        struct node_set nodes;     /* whose disks it strikes, or whose packets it would drop */
        enum idle_target { IDLE_DISK, IDLE_LINK, IDLE_PORT } target;
        char command[48];
    } fault[IDLE_FAULTS_MAX]; /* those without an impact so far, oldest first */
};

/* Takes the next event of a run that counts impacts.  `before` has not folded it yet. */
void idle_faults_event(struct idle_faults *self, const struct state *before,
                       const struct event *event);
/* Writes a warning about those that have touched nothing by now_us, if there are any.  A fault that
 * is so young that its counts may still be on their way is left out. */
void idle_faults_describe(const struct idle_faults *self, int64_t now_us, struct text *out);
