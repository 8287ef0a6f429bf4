/* Reads the members' logs as they grow, and emits their notable lines as SYSTEM_EVENT_LOG.
 *
 * Each line that a rule of `explain` matches becomes an event; equal lines that are read together
 * share one.  A node that has had no such line for LOG_RECENT_US reports its last few lines
 * instead, once a second.  All calls but the first and the last need the cluster's lock. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/base/error.h"
#include "core/base/node.h"
#include "core/base/time.h"
#include "core/trace/event.h"
#include "logs/live/line_matcher.h"
#include "systems/node/log_scanner.h"

#define LOG_RECENT_US (60 * US_PER_S)
enum { LOG_TAIL_LINES = 4, LOG_PENDING_MAX = 64 };

struct log_follower {
    struct log_scanner *files; /* borrowed */
    struct line_matcher *matcher;
    bool out_of_memory;
    uint8_t first_node; /* of the next poll, so that a flood from one cannot starve the others */
    int64_t flush_us;   /* when the last lines are reported next */

    struct followed_node {
        int64_t tail_from_us; /* until then it has a recent match, and needs no last lines */
        int tail_count;
        char tail[LOG_TAIL_LINES][MATCHED_TEXT_BYTES]; /* not yet reported, the oldest first */
    } node[NODES_MAX];

    int pending_next, pending_count;
    struct event pending[LOG_PENDING_MAX];
};

/* Sets up a zeroed struct.  `system` is as for line_matcher_open().  ERR_NO_MEMORY. */
enum err log_follower_open(struct log_follower *self, struct log_scanner *files, const char *system,
                           struct err_info *info);
/* Reads what has been logged since the last call, or as much of it as takes a few milliseconds. */
void log_follower_poll(struct log_follower *self);
/* Call when a node starts: the lines of its last incarnation are no longer recent. */
void log_follower_restart(struct log_follower *self, uint8_t node);
/* Emits the next event that polling has produced.  Returns false if there is none. */
bool log_follower_emit(struct log_follower *self);
/* A struct that was never opened is allowed. */
void log_follower_close(struct log_follower *self);
