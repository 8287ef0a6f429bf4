/* Records the work intervals, overlaps and gaps found by systems/subject/trace/work.c.  The latest
 * span of each kind is updated in place while it grows. */
#include "systems/subject/describe/work_log.h"

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/trace/event.h"
#include "systems/subject/trace/events.h"
#include "systems/subject/trace/work.h"

/* ---- events ---- */

static bool is_same(const struct work_span *a, const struct work_span *b) {
    if (a->kind != b->kind || a->lock != b->lock)
        return false;
    if (a->kind == SPAN_OVERLAP)
        return a->overlap_number == b->overlap_number;
    return a->from_us == b->from_us && set_equal(a->nodes, b->nodes);
}

/* Adds or updates a span.  If the log is full, replaces the span that ended first. */
static void store_span(struct work_log *self, struct work_span span) {
    struct work_span *oldest = self->span;
    for (struct work_span *known = self->span; known < self->span + self->count; known++) {
        if (is_same(known, &span)) {
            *known = span;
            return;
        }

        if (known->until_us < oldest->until_us)
            oldest = known;
    }

    if (self->count < WORK_LOG_SPANS_MAX) {
        self->span[self->count++] = span;
        return;
    }

    self->dropped_until_us = time_max(self->dropped_until_us, oldest->until_us);
    *oldest = span;
}

static struct work_span span_of_work(uint8_t lock, uint8_t node, int64_t from_us,
                                     int64_t until_us) {
    return (struct work_span){ from_us, until_us, .nodes = set_of(node), .kind = SPAN_WORK,
                               .lock = lock };
}

static struct work_span span_of_overlap(const struct work_overlap *overlap) {
    return (struct work_span){
        .from_us = overlap->from_us,
        .until_us = overlap->until_us,
        .overlap_number = overlap->number,
        .nodes = overlap->nodes,
        .kind = SPAN_OVERLAP,
        .lock = overlap->lock_index,
        .slow_holder = overlap->has_slow_holder ? overlap->old_holder : NODE_NONE,
    };
}

/* Stores the spans that an event has changed under one lock, which may be new. */
static void store_lock_spans(struct work_log *self, const struct work *before,
                             const struct work *after, uint8_t lock_index) {
    const struct work_lock *old = &before->lock[lock_index], *lock = &after->lock[lock_index];
    const bool is_new = lock_index >= before->lock_count;
    const struct node_set active = before->uses_begin_end && !is_new
                                       ? work_workers(before, lock_index, old->summed_until_us)
                                       : SET_EMPTY;

    for (uint8_t node = 0; node < NODES_MAX; node++) {
        const struct work_interval *interval = &lock->interval[node];
        const bool has_grown = is_new || interval->last_us != old->interval[node].last_us;
        if (set_has(active, node))
            store_span(self, span_of_work(lock_index, node, old->interval[node].first_us,
                                          lock->summed_until_us));
        else if (has_grown && interval->last_us != TIME_DISTANT_PAST)
            store_span(self, span_of_work(lock_index, node, interval->first_us, interval->last_us));
    }

    if (lock->overlap.number != 0 && lock->overlap.until_us > self->dropped_until_us)
        store_span(self, span_of_overlap(&lock->overlap));
    if (lock->downtime_us > old->downtime_us)
        store_span(self,
                   (struct work_span){ lock->last_outage.from_us,
                                       lock->last_outage.from_us + lock->last_outage.length_us,
                                       .kind = SPAN_GAP, .lock = lock_index });
}

void work_log_handle_event(struct work_log *self, const struct work *before,
                           const struct event *event) {
    const enum event_kind kind = event->kind;
    const bool is_relevant = system_event_kind(event) == SYSTEM_EVENT_WORK ||
                             system_event_kind(event) == SYSTEM_EVENT_EXIT || kind == EVENT_STOP ||
                             kind == EVENT_PAUSE || kind == EVENT_RESUME;
    if (!is_relevant || event->node >= NODES_MAX)
        return;

    if (system_event_kind(event) == SYSTEM_EVENT_WORK)
        text_copy(self->last_line[event->node], EVENT_TEXT_BYTES, event->custom_text);
    if (system_event_kind(event) == SYSTEM_EVENT_EXIT) {
        text_copy(self->stderr_tail[event->node], EVENT_TEXT_BYTES, event->custom_text);
        self->exit_status[event->node] = system_event(event)->exit_status;
    }

    struct work after = *before;
    work_handle_event(&after, event);
    for (uint8_t lock = 0; lock < after.lock_count; lock++)
        store_lock_spans(self, before, &after, lock);
}

/* ---- queries ---- */

/* A query and its partial result.  The masks have one bit per lock. */
struct activity_query {
    uint8_t node;
    int64_t from_us, until_us;
    unsigned works, overlaps, gaps;
};

static void query_add_span(struct activity_query *self, struct work_span span) {
    const unsigned lock = 1u << span.lock;
    if (span.until_us < self->from_us || span.from_us >= self->until_us)
        return;

    if (span.kind == SPAN_GAP)
        self->gaps |= lock;
    if (!set_has(span.nodes, self->node))
        return;

    if (span.kind == SPAN_OVERLAP)
        self->overlaps |= lock;
    if (span.kind == SPAN_WORK || span.slow_holder == self->node)
        self->works |= lock;
}

/* With --begins, work and overlaps continue without events. */
static void query_add_open_work(struct activity_query *self, const struct work *work,
                                int64_t now_us) {
    for (uint8_t lock = 0; lock < work->lock_count; lock++) {
        const struct work_overlap overlap = work_overlap_at(work, lock, now_us);
        if (overlap.number != 0)
            query_add_span(self, span_of_overlap(&overlap));
        if (set_has(work_workers(work, lock, now_us), self->node))
            query_add_span(self,
                           span_of_work(lock, self->node,
                                        work->lock[lock].interval[self->node].first_us, now_us));
    }
}

enum work_activity work_log_activity(const struct work_log *self, const struct work *work,
                                     uint8_t node, int64_t from_us, int64_t until_us,
                                     int64_t now_us) {
    struct activity_query activity_query = { .node = node,
                                             .from_us = from_us,
                                             .until_us = until_us };
    const struct work_metrics metrics = work_metrics(work, now_us);
    for (int i = 0; i < self->count; i++)
        query_add_span(&activity_query, self->span[i]);
    if (work->uses_begin_end)
        query_add_open_work(&activity_query, work, now_us);

    if ((activity_query.works & activity_query.overlaps) != 0)
        return WORK_ACTIVITY_OVERLAP;
    if (activity_query.works != 0)
        return WORK_ACTIVITY_WORKS;
    if (from_us > now_us - WORK_LAG_US || from_us < self->dropped_until_us)
        return WORK_ACTIVITY_UNKNOWN;
    if (activity_query.gaps != 0 || (metrics.is_down && until_us > metrics.last_outage.from_us))
        return WORK_ACTIVITY_DOWNTIME;

    const bool is_silent = from_us > work->instance[node].worked_us &&
                           set_has(work_all_workers(work, now_us - WORK_LAG_US), node);
    if (is_silent)
        return now_us - work->instance[node].worked_us > US_PER_S ? WORK_ACTIVITY_SILENT
                                                                  : WORK_ACTIVITY_UNKNOWN;
    return WORK_ACTIVITY_IDLE;
}
