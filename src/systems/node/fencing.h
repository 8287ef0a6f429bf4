/* The requests with which the nodes of a real system switch each other's power.
 *
 * They come as lines from the members (fence_socket.h), and wait here until they are due.  All
 * calls need the cluster's lock; times are cluster time. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/base/node.h"
#include "core/trace/event.h"
#include "runtime/program/host.h"
#include "systems/node/fence_socket.h"
#include "systems/subject/trace/events.h"

struct fence_request {
    enum fence_action action;
    uint8_t requester, target;
    unsigned long caller; /* in the node `requester` */
    uint64_t incarnation; /* of that node; a later one gets no answer */
    bool is_delayed;      /* the device has it, and acts even if `requester` has gone down since */
    int64_t due_us;
};

struct fencing {
    struct host *host; /* borrowed */
    int count;
    struct fence_request request[NODES_MAX * FENCE_CALLERS_MAX]; /* the earliest first */
};

/* Takes a line from a member.  Returns false if it is about something else. */
bool fencing_handle_line(struct fencing *self, uint8_t node, const char *line);
/* Is a request due? */
bool fencing_is_due(const struct fencing *self);
/* Takes the next request that is due, and emits its event.  Returns false if there is none. */
bool fencing_begin(struct fencing *self, struct fence_request *out);
/* Tells the caller whether the target has power now. */
void fencing_reply(struct fencing *self, const struct fence_request *request);
