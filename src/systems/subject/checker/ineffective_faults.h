/* Detects injected faults that had no effect and therefore tested nothing, such as a full disk that
 * was never written to, or a cut link that carried no packet.  An impact is a measured effect of a
 * fault; see systems/subject/trace/impact.h. */
#pragma once

#include <stdint.h>

#include "core/base/node.h"
#include "core/base/text.h"

struct event;
struct state;

enum { INEFFECTIVE_FAULTS_MAX = 8 }; /* further faults are not tracked */

/* Zero-initialize before use. */
struct ineffective_faults {
    int count;
    struct ineffective_fault {
        int64_t from_us, until_us; /* until_us is TIME_NEVER while the fault is active */
        struct node_set nodes;     /* nodes whose disks or packets are affected */
        enum fault_resource { RESOURCE_DISK, RESOURCE_LINK, RESOURCE_PORT } resource;
        char command[48];
    } fault[INEFFECTIVE_FAULTS_MAX]; /* faults without an impact so far, oldest first */
    /* The latest way in which a server could evade a disk fault, or NULL; static. */
    const char *bypass;
    uint8_t bypass_node;
};

/* Updates the tracked faults.  Call only if the run counts impacts.  `before` is the state before
 * the event. */
void ineffective_faults_handle_event(struct ineffective_faults *self, const struct state *before,
                                     const struct event *event);
/* Appends a warning if any fault had no impact by now_us, or could be evaded.  Skips recent faults,
 * whose impacts may not have been reported yet. */
void ineffective_faults_describe(const struct ineffective_faults *self, int64_t now_us,
                                 struct text *out);
