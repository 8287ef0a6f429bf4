/* Finds a pooler or a proxy among the processes of the application's sandbox.  The connections to
 * the nodes are then not those of the application's driver. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "systems/subject/trace/app_connections.h"

/* It begins all zero. */
struct intermediary {
    int64_t polled_us;
    char name[APP_PROCESS_NAME_BYTES]; /* "" until one is found */
};

/* Looks at /proc, at most once a second, and returns true when it first finds a well-known pooler,
 * or another process that has a connection to a node and accepts TCP connections from within the
 * sandbox.  has_request: --request runs, which accounts for the connections to one port.
 * now_us is real time. */
bool intermediary_poll(struct intermediary *self, int64_t now_us, bool has_request);
