/* Detects a connection pooler or proxy among the processes in the sandbox of the user's
 * application.  If there is one, the connections to the nodes are not those of the application's
 * database driver. */
#pragma once

#include <stdint.h>

#include "systems/subject/trace/app_connections.h"

/* Initialize to zero. */
struct intermediary {
    int64_t polled_us;
    char name[APP_PROCESS_NAME_BYTES]; /* "" until one is found */
};

/* Scans /proc at most once a second.  Returns true the first time it finds a well-known pooler, or
 * any process that is connected to a node and also accepts TCP connections from inside the sandbox.
 * If uses_request_option is set, local connections to one port are expected, because the --request
 * command makes them.  now_us is real time. */
bool intermediary_poll(struct intermediary *self, int64_t now_us, bool uses_request_option);
