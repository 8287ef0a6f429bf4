/* Records when each instance of a service worked, and the overlaps and outages, for the dashboard's
 * activity bars.
 *
 * systems/subject/trace/work.h computes these spans but keeps only the latest of each kind.  Times
 * are cluster time.  Zero-initialize a struct work_log.  It can be copied by assignment.
 */
#pragma once

#include <stdint.h>

#include "core/base/node.h"
#include "core/trace/event.h"
#include "systems/subject/trace/work.h"

enum { WORK_LOG_SPANS_MAX = 512 };

enum work_span_kind { SPAN_WORK, SPAN_OVERLAP, SPAN_GAP };

struct work_span {
    /* Both bounds are inclusive.  A single output line has zero length. */
    int64_t from_us, until_us;
    uint32_t overlap_number; /* SPAN_OVERLAP only */
    struct node_set nodes;   /* the working instance, or those in an overlap */
    uint8_t kind, lock;
    uint8_t slow_holder; /* the old holder if work_overlap.is_slow is set, else NODE_NONE */
};

struct work_log {
    int count;
    struct work_span span[WORK_LOG_SPANS_MAX];
    int64_t dropped_until_us; /* spans that ended by then may have been dropped; 0: none */
    /* Each instance's last work line, and the stderr tail of its last exit. */
    char last_line[NODES_MAX][EVENT_TEXT_BYTES], stderr_tail[NODES_MAX][EVENT_TEXT_BYTES];
    uint8_t exit_status[NODES_MAX];
};

/* Records the spans that `event` changes.  `before` is the struct work before the event. */
void work_log_handle_event(struct work_log *self, const struct work *before,
                           const struct event *event);

/* An instance's activity in an interval.  If several values apply, the highest wins. */
enum work_activity {
    WORK_ACTIVITY_UNKNOWN, /* lines may still arrive, or the spans were dropped */
    WORK_ACTIVITY_IDLE,
    WORK_ACTIVITY_SILENT,   /* counts as working, but its last line is over a second old */
    WORK_ACTIVITY_DOWNTIME, /* no instance worked under some lock */
    WORK_ACTIVITY_WORKS,
    WORK_ACTIVITY_OVERLAP, /* another instance worked under the same lock */
    WORK_ACTIVITY_COUNT
};

/* Returns the activity of `node` in [from_us, until_us), as known at now_us.  `work` must have
 * received the same events as the log. */
enum work_activity work_log_activity(const struct work_log *self, const struct work *work,
                                     uint8_t node, int64_t from_us, int64_t until_us,
                                     int64_t now_us);
