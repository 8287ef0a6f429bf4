/* Implements the `search-log` scenario command (systems/subject/trace/log_search.h) on the nodes'
 * log files.
 *
 * A node's logs are its own output and every file NODE.*.log in the log directory.  log_follower.h
 * shares this list.  All calls need the cluster's lock.
 */
#pragma once

#include <stdint.h>

#include "core/base/node.h"
#include "core/base/time.h"
#include "core/trace/command.h"
#include "runtime/program/host.h"

#define LOG_SCANNER_INTERVAL_US                                                                    \
    (5 * US_PER_MS) /* bounds how soon a fault can follow a log line                               \
                     */
enum { NODE_LOGS_MAX = 8, LOG_PATH_BYTES = 2048 };

/* The offsets are in bytes. */
struct scanned_log {
    char path[LOG_PATH_BYTES];
    int64_t start_offset;    /* file size when the cluster finished starting */
    int64_t command_offset;  /* file size at the last command */
    int64_t next_offset;     /* where the search continues */
    int64_t followed_offset; /* where log_follower.h continues */
    bool is_within_line;     /* followed_offset is in the middle of a line */
};

struct log_scanner {
    struct host *host; /* borrowed; set this and zero the rest */
    struct command search;
    bool is_searching;
    bool may_resume; /* the last search was not `so-far`, and no command has come since */
    int64_t next_scan_us;
    struct node_logs {
        int count;
        struct scanned_log log[NODE_LOGS_MAX];
        bool is_incomplete; /* some of the node's output cannot be read */
    } node[NODES_MAX];
};

/* Adds the log files created since the last call.  A node's first file is its own output. */
void log_scanner_add_new_files(struct log_scanner *self);
/* Call when the cluster has finished starting.  Searches ignore everything logged before. */
void log_scanner_handle_cluster_start(struct log_scanner *self);
/* Call with each command, before it takes effect. */
void log_scanner_handle_command(struct log_scanner *self, const struct command *command);
/* Call when a node's output file has been truncated. */
void log_scanner_handle_truncation(struct log_scanner *self, uint8_t node);
/* Continues the search if it is due, emitting at most one event.  Returns the time of the run at
 * which to call again, or TIME_NEVER. */
int64_t log_scanner_poll(struct log_scanner *self);
