/* Carries out `search-log` (systems/subject/trace/log_search.h) on the files into which the nodes
 * log.
 *
 * A node's logs are its output, and each file NODE.*.log in the folder for logs.  log_follower.h
 * shares the list of these.  All calls need the cluster's lock. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/base/node.h"
#include "core/base/time.h"
#include "core/trace/command.h"
#include "runtime/program/host.h"

#define LOG_SCANNER_INTERVAL_US (5 * US_PER_MS) /* so soon a fault can follow a line */
enum { NODE_LOGS_MAX = 8, LOG_PATH_BYTES = 2048 };

/* The offsets are in bytes. */
struct scanned_log {
    char path[LOG_PATH_BYTES];
    int64_t start_offset;    /* its length when the cluster had started */
    int64_t command_offset;  /* its length at the last command */
    int64_t next_offset;     /* where the search goes on */
    int64_t followed_offset; /* where the follower goes on */
    bool is_within_line;     /* that is not the beginning of a line */
};

struct log_scanner {
    struct host *host; /* borrowed; set this, and the rest to zero */
    struct command search;
    bool is_searching;
    bool may_resume;      /* no command has come since the last search, which was SEARCH_ONWARD */
    int64_t next_scan_us; /* when the files are read next */
    struct node_logs {
        int count;
        struct scanned_log log[NODE_LOGS_MAX];
        bool has_gap; /* something that was logged cannot be read */
    } node[NODES_MAX];
};

/* Adds the files that the nodes have begun since the last call.  A node's first is its output. */
void log_scanner_find_files(struct log_scanner *self);
/* Call when the cluster has started.  What was logged before is never found. */
void log_scanner_start(struct log_scanner *self);
/* Call with each command, before it takes effect. */
void log_scanner_command(struct log_scanner *self, const struct command *command);
/* Call when the file with a node's output has been emptied. */
void log_scanner_trimmed(struct log_scanner *self, uint8_t node);
/* Goes on with the search if that is due, and emits at most one event.  Returns the cluster time at
 * which to call it again, or TIME_NEVER. */
int64_t log_scanner_poll(struct log_scanner *self);
