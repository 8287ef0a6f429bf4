/* Queries the version and settings of each node's server by running the adapter's `settings`
 * subcommand, and turns its output into events.  All calls need the cluster's lock.  Times are
 * measured from the start of the run. */
#pragma once

#include <stdint.h>

#include "core/base/node.h"
#include "runtime/program/host.h"

/* Initialize to zero. */
struct settings_query {
    bool has_begun;
    int64_t deadline_us;     /* for the first replies */
    struct node_set pending; /* nodes whose first reply is missing */
    struct node_set stale;   /* nodes that have restarted and may run a different version */
};

/* Queries all running nodes on the first call.  Returns true once no reply is pending.  A query
 * that fails or hangs only causes a warning. */
bool settings_query_tick(struct settings_query *self, struct host *host);
/* Call when a node starts.  In a run with upgrades, its version is queried again. */
void settings_query_handle_node_start(struct settings_query *self, const struct host *host,
                                      uint8_t node);
/* Queries each node in `stale` again, once it has a role. */
void settings_query_refresh(struct settings_query *self, struct host *host);
/* Handles a line that `node` sent to ringleader.  Returns false if it is not a reply to this
 * query. */
bool settings_query_handle_line(struct settings_query *self, struct host *host, uint8_t node,
                                const char *line);
