/* Stores EVENT_BUSY as time spans, assuming that waiting is spread evenly within each span. */
#include "core/trace/busy.h"

#include <string.h>

#include "core/base/time.h"
#include "core/trace/event.h"

#define SIGNIFICANT_WAIT_US                                                                        \
    (10 * US_PER_MS)                /* any machine delays a thread by a time slice or two */
enum { SIGNIFICANT_FRACTION = 20 }; /* 1/20 of the measured time */

/* Returns the cost of merging a span with the next.  Short, old spans are merged first, because
 * deadlines concern the recent past. */
static double cost_of_merging(const struct busy_span *first, int64_t now_us) {
    const struct busy_span *second = first + 1;
    const int64_t gap_us = second->from_us - first->until_us;
    const double blur_us = (double)(second->until_us - first->from_us) + 4 * (double)gap_us;
    return blur_us / (double)(now_us - second->until_us + 10 * US_PER_S);
}

/* Frees one slot. */
static void merge_cheapest_pair(struct busy *self, int64_t now_us) {
    struct busy_span *best = self->span, *const last = &self->span[self->span_count - 1];
    for (struct busy_span *span = self->span; span < last; span++) {
        if (cost_of_merging(span, now_us) < cost_of_merging(best, now_us))
            best = span;
    }

    best->until_us = best[1].until_us;
    best->waited_us = time_plus(best->waited_us, best[1].waited_us);
    memmove(best + 1, best + 2, (size_t)(last - best - 1) * sizeof *best);
    self->span_count--;
}

void busy_add_span(struct busy *self, struct busy_span span) {
    if (self->span_count == BUSY_SPANS_MAX)
        merge_cheapest_pair(self, span.until_us);

    /* An untrusted trace may have overlapping or inverted spans. */
    const int64_t last_us = self->span_count > 0 ? self->span[self->span_count - 1].until_us : 0;
    span.from_us = time_min(time_max(span.from_us, last_us), span.until_us);
    self->span[self->span_count++] = span;
}

void busy_handle_event(struct busy *self, const struct event *event) {
    busy_add_span(self, (struct busy_span){ event->span_from_us, event->t_us, event->cpu_wait_us });
}

int64_t busy_share_us(int64_t us, int64_t part, int64_t whole) {
    return part >= whole ? us : (int64_t)((double)us * (double)part / (double)whole);
}

int64_t busy_waited_us(const struct busy *self, int64_t from_us, int64_t until_us) {
    int64_t waited_us = 0;
    for (const struct busy_span *span = self->span; span < self->span + self->span_count; span++) {
        if (span->until_us <= from_us || span->from_us > until_us)
            continue;

        const int64_t inside_us =
            time_min(span->until_us, until_us) - time_max(span->from_us, from_us);
        waited_us = time_plus(
            waited_us, busy_share_us(span->waited_us, inside_us, span->until_us - span->from_us));
    }

    return waited_us;
}

bool busy_is_significant(int64_t waited_us, int64_t length_us) {
    return waited_us >= time_max(SIGNIFICANT_WAIT_US, length_us / SIGNIFICANT_FRACTION);
}

bool busy_explains_overrun(const struct busy *self, const struct missed_limit *miss) {
    const int64_t end_us = time_max(miss->overrun_until_us, miss->until_us);
    int64_t late_us = time_minus(end_us, miss->until_us);
    if (!miss->has_ended)
        late_us = time_max(late_us, time_minus(miss->until_us, miss->from_us) / 2);

    return busy_waited_us(self, miss->from_us, end_us) >= time_max(late_us, SIGNIFICANT_WAIT_US);
}
