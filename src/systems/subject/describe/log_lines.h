/* The latest log lines of each real node, as the dashboard's `y` shows them. */
#pragma once

#include <stdbool.h>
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
    uint32_t key; /* as in struct line_match; 0: it has matched no rule */
    char text[MATCHED_TEXT_BYTES];
};

/* It begins as zeroes. */
struct log_lines {
    struct node_lines {
        int count;
        struct recent_line line[LOG_LINES_MAX]; /* the newest first */
    } node[NODES_MAX];
};

/* Takes the next event.  A line that a rule has matched replaces those that no rule has. */
void log_lines_event(struct log_lines *self, const struct event *event);

/* Adds what the node has logged so far to the empty answer *out. */
void log_lines_explain_node(const struct view *view, uint8_t node, int64_t now_us,
                            struct explanation *out);
