/* Runs the verb `settings` on each node, and turns its lines into events.  All calls need the
 * cluster's lock; times are cluster time. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/base/node.h"
#include "runtime/program/host.h"

/* Initialize it with zeroes. */
struct settings_query {
    bool has_begun;
    int64_t deadline_us;     /* the first answers are awaited until then */
    struct node_set pending; /* their first answer is missing */
    struct node_set stale;   /* they have restarted, and may run another version now */
};

/* Asks all running nodes on the first call.  Returns true once there is nothing to wait for.  A
 * verb that fails or hangs gives only a warning. */
bool settings_query_tick(struct settings_query *self, struct host *host);
/* Call it when a node starts.  In a run with upgrades, the node is asked for its version again. */
void settings_query_restart(struct settings_query *self, const struct host *host, uint8_t node);
/* Asks those restarted nodes that have a role by now. */
void settings_query_refresh(struct settings_query *self, struct host *host);
/* Takes a line from a member.  Returns false if it is no answer to this. */
bool settings_query_handle_line(struct settings_query *self, struct host *host, uint8_t node,
                                const char *line);
