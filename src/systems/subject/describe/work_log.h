/* When each copy of a service has worked lately, when two did, and when none did.
 *
 * systems/subject/trace/work.h decides all that, but keeps only the latest of each.  This log keeps
 * the ones before it, for the bars on the dashboard.  Times are cluster time.  It begins all zero;
 * copy it with `=`.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/base/node.h"
#include "core/trace/event.h"
#include "systems/subject/trace/work.h"

enum { WORK_LOG_SPANS_MAX = 512 };

enum work_span_kind { SPAN_WORK, SPAN_OVERLAP, SPAN_GAP };

struct work_span {
    int64_t from_us, until_us; /* both included: a single line has no length */
    uint32_t number;           /* of an overlap */
    struct node_set nodes;     /* the copy that worked, or those of an overlap */
    uint8_t kind, lock;
    uint8_t slow_holder; /* the copy that counts as working all through an overlap, or NODE_NONE */
};

struct work_log {
    int count;
    struct work_span span[WORK_LOG_SPANS_MAX];
    int64_t dropped_until_us; /* spans that had ended by then may have been dropped; 0: none was */
    /* Each copy's last line that matched a pattern, and its last words when it last exited. */
    char last_line[NODES_MAX][EVENT_TEXT_BYTES], stderr_tail[NODES_MAX][EVENT_TEXT_BYTES];
    uint8_t exit_status[NODES_MAX];
};

/* Takes the next event, which `before` does not include yet. */
void work_log_event(struct work_log *self, const struct work *before, const struct event *event);

/* What a copy did in some time.  Of several that apply, the last counts. */
enum work_mark {
    WORK_MARK_UNKNOWN, /* lines of that time may still come, or it is forgotten */
    WORK_MARK_IDLE,
    WORK_MARK_SILENT,   /* it counts as working, but its last line is over a second old */
    WORK_MARK_DOWNTIME, /* no copy worked under some lock */
    WORK_MARK_WORKS,    /* it worked */
    WORK_MARK_OVERLAP,  /* it worked, and so did another under the same lock */
    WORK_MARK_COUNT
};

/* Returns what the copy did in [from_us, until_us), as far as that is known at now_us.  `work` has
 * had the same events as the log. */
enum work_mark work_log_mark(const struct work_log *self, const struct work *work, uint8_t node,
                             int64_t from_us, int64_t until_us, int64_t now_us);
