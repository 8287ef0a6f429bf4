/* Has the verb `settings` run once, and makes events of its lines.  All calls need the cluster's
 * lock; times are cluster time. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "runtime/program/host.h"

/* It begins as zeroes. */
struct settings_query {
    int64_t until_us; /* then it is given up on; 0: it has not begun */
    uint8_t node;     /* that is asked */
    bool is_over;
};

/* Asks `leader`, unless a node has been asked.  Returns true once there is nothing to wait for.  A
 * verb that fails or hangs gives only a warning. */
bool settings_query_tick(struct settings_query *self, struct host *host, uint8_t leader);
/* Takes a line from a member.  Returns false if it is no answer to this. */
bool settings_query_take_line(struct settings_query *self, struct host *host, const char *line);
