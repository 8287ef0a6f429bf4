/* Keeps the latest log lines of each node for the dashboard's explanation page (`y`). */
#pragma once

#include <stdint.h>

#include "core/base/node.h"
#include "core/describe/view.h"
#include "core/describe/explanation.h"
#include "core/trace/event.h"
#include "logs/live/line_matcher.h"

enum { LOG_LINES_MAX = 8 };

struct recent_line {
    int64_t last_us;
    uint32_t count;
    uint32_t key; /* as in struct line_match; 0 if the line matched no log rule */
    char text[MATCHED_TEXT_BYTES];
};

struct log_lines {
    struct node_lines {
        int count;
        struct recent_line line[LOG_LINES_MAX]; /* newest first */
    } node[NODES_MAX];
};

/* Records the line of a log or exit event.  A line that matches a log rule evicts all lines of its
 * node that matched none. */
void log_lines_handle_event(struct log_lines *self, const struct event *event);

/* Adds the node's latest log lines to the empty explanation *out. */
void log_lines_explain_node(const struct view *view, uint8_t node, int64_t now_us,
                            struct explanation *out);
