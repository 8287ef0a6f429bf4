/* Counts the effects of faults on each node (systems/subject/trace/impact.h), and reports them as
 * rate-limited events: the first immediately, then one per second. */
#pragma once

#include <stdint.h>

#include "core/base/node.h"
#include "core/network/network.h"
#include "systems/subject/trace/impact.h"

/* Initialize to zero. */
struct impact_counter {
    bool has_pending;
    struct impact_tally {
        uint32_t count; /* not yet reported */
        int64_t due_us; /* the earliest time for the next event */
    } tally[NODES_MAX][IMPACT_COUNT];
};

void impact_counter_add(struct impact_counter *self, uint8_t node, enum impact impact,
                        uint64_t count);
/* Handles the line "impact NAME COUNT" from `node`.  Returns false for any other line. */
bool impact_counter_handle_line(struct impact_counter *self, uint8_t node, const char *line);
/* Emits one SYSTEM_EVENT_IMPACT.  Returns false if none is due. */
bool impact_counter_emit(struct impact_counter *self, struct network *network);
