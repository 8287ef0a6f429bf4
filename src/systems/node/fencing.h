/* Queues the fencing requests with which the nodes of a real system power each other off and on.
 *
 * Requests arrive as lines from the nodes (fence_socket.h) and wait here until they are due.  All
 * calls need the cluster's lock.  Times are measured from the start of the run.
 */
#pragma once

#include <stdint.h>

#include "core/base/node.h"
#include "core/trace/event.h"
#include "runtime/program/host.h"
#include "systems/node/fence_socket.h"
#include "systems/subject/trace/events.h"

struct fence_request {
    enum fence_action action;
    uint8_t requester, target;
    unsigned long caller; /* index of the caller within the requesting node */
    uint64_t incarnation; /* of the requester; if it has restarted since, it gets no reply */
    /* The request has a delay, and is executed even if the requester goes down meanwhile. */
    bool is_delayed;
    int64_t due_us;
};

struct fencing {
    struct host *host; /* borrowed */
    int count;
    struct fence_request requests[NODES_MAX * FENCE_CALLERS_MAX]; /* earliest first */
};

/* Handles a line that `node` sent to ringleader.  Returns false if it is not a fencing request. */
bool fencing_handle_line(struct fencing *self, uint8_t node, const char *line);
bool fencing_has_due_request(const struct fencing *self);
/* Dequeues the next due request into *out and emits its event.  Returns false if there is none. */
bool fencing_dequeue_due(struct fencing *self, struct fence_request *out);
/* Replies to the caller with the target's current power state. */
void fencing_reply(struct fencing *self, const struct fence_request *request);
