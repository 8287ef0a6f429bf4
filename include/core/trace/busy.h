/* When, and for how long, a run in real time has waited for a core. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

struct event;

enum { BUSY_SPANS_MAX = 48 }; /* beyond that, neighbours are merged */

/* Part of struct state; it begins as zeroes.  A quiet machine and the simulator leave it so. */
struct busy {
    int span_count;
    struct busy_span {
        int64_t from_us, until_us;
        int64_t waited_us;  /* somewhere between those two */
    } span[BUSY_SPANS_MAX]; /* oldest first */
};

/* A time limit that was missed. */
struct missed_limit {
    int64_t from_us, until_us; /* the time that was allowed */
    int64_t overrun_until_us;  /* until when the trouble was seen to go on; 0: not at all */
    bool has_ended;            /* it was seen to end then */
};

/* Takes an EVENT_BUSY. */
void busy_event(struct busy *self, const struct event *event);
/* For how long something of the run has waited between the two times.  The waiting before time 0,
 * while programs start, counts only if from_us is negative. */
int64_t busy_waited_us(const struct busy *self, int64_t from_us, int64_t until_us);
/* Is so much waiting enough to have changed a time of this length? */
bool busy_is_significant(int64_t waited_us, int64_t length_us);
/* Can the waiting explain the miss?  Only if it is at least as long, from the start of the limit to
 * the end of the trouble.  A miss whose end was not seen counts as half of the limit or more. */
bool busy_explains(const struct busy *self, const struct missed_limit *miss);
/* Returns the share of `us` that `part` is of `whole`, and at most all.  None may be negative. */
int64_t busy_share_us(int64_t us, int64_t part, int64_t whole);
