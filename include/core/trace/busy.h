/* Machine load: when, and for how long, a real-time run has waited for a CPU. */
#pragma once

#include <stdint.h>

struct event;

enum { BUSY_SPANS_MAX = 48 }; /* beyond this, adjacent spans are merged */

/* Part of struct state.  It stays zero on an idle machine and in the simulator. */
struct busy {
    int span_count;
    struct busy_span {
        int64_t from_us, until_us;
        int64_t waited_us;  /* total within the span */
    } span[BUSY_SPANS_MAX]; /* oldest first */
};

/* A time limit that was exceeded, and the overrun observed so far. */
struct missed_limit {
    int64_t from_us, until_us; /* the allowed interval */
    int64_t overrun_until_us;  /* last time the failure was observed, or 0 */
    bool has_ended;            /* the failure was observed to end at overrun_until_us */
};

/* Records an EVENT_BUSY. */
void busy_handle_event(struct busy *self, const struct event *event);
/* Records a span, which must not end before the last one. */
void busy_add_span(struct busy *self, struct busy_span span);
/* Returns the CPU wait time within an interval.  Waiting before time 0, while programs start,
 * counts only if from_us is negative. */
int64_t busy_waited_us(const struct busy *self, int64_t from_us, int64_t until_us);
/* Returns true if waited_us is enough to distort a measurement of length_us. */
bool busy_is_significant(int64_t waited_us, int64_t length_us);
/* Returns true if waiting for a CPU can explain why a limit was missed.  For example, if a leader
 * was due within 1 s and came after 1.3 s, the nodes must have waited for 0.3 s of those 1.3 s.  If
 * none came, the overrun counts as at least half the limit, 0.5 s. */
bool busy_explains_overrun(const struct busy *self, const struct missed_limit *miss);
/* Returns us * part / whole, capped at `us`.  No argument may be negative. */
int64_t busy_share_us(int64_t us, int64_t part, int64_t whole);
