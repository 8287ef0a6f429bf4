/* Tails the nodes' logs and emits notable lines as SYSTEM_EVENT_LOG.
 *
 * Each line that matches a log rule becomes an event.  Equal lines read in the same poll share one
 * event.  If no line of a node has matched for LOG_RECENT_US, the node's last few lines (its tail)
 * are reported instead, once a second.  All calls except open and close need the cluster's lock.
 */
#pragma once

#include <stdint.h>

#include "core/base/node.h"
#include "core/base/time.h"
#include "core/trace/event.h"
#include "logs/live/line_matcher.h"
#include "systems/node/log_scanner.h"

#define LOG_RECENT_US (60 * US_PER_S)
enum { LOG_TAIL_LINES = 4, LOG_PENDING_MAX = 64 };

struct log_follower {
    struct log_scanner *scanner; /* borrowed */
    struct line_matcher *matcher;
    /* Rotates with each poll, so that one noisy node cannot starve the others. */
    uint8_t first_node;
    int64_t flush_us; /* when the tails are next reported */

    struct followed_node {
        int64_t tail_from_us; /* until then the node has a recent match and needs no tail */
        int tail_count;
        char tail[LOG_TAIL_LINES][MATCHED_TEXT_BYTES]; /* not yet reported, oldest first */
    } node[NODES_MAX];

    int pending_next, pending_count;
    struct event pending[LOG_PENDING_MAX];
};

/* Initializes a zeroed struct.  `system` is as for line_matcher_open(). */
void log_follower_open(struct log_follower *self, struct log_scanner *scanner, const char *system);
/* Reads what has been logged since the last call, limited to a few milliseconds of work. */
void log_follower_poll(struct log_follower *self);
/* Call when a node starts, so that matches from its previous incarnation no longer count as
 * recent. */
void log_follower_handle_node_start(struct log_follower *self, uint8_t node);
/* Emits the next event that polling has produced.  Returns false if there is none. */
bool log_follower_emit(struct log_follower *self);
/* Also accepts a zeroed struct that was never opened. */
void log_follower_close(struct log_follower *self);
