/* Tracks the stale reads of a real system's clients.  A read is stale if it misses a write that was
 * acknowledged before the read began and was not lost.  See assets/manual/results.md. */
#pragma once

#include <stdint.h>

#include "core/base/text.h"
#include "core/trace/event.h"

/* Consecutive stale reads of one client. */
struct stale_interval {
    int64_t from_us, until_us; /* completion times of the first and last read */
    uint8_t client;            /* a node, or CLIENT_EXTERNAL */
    uint8_t server;            /* the node that replied, or NODE_NONE if unknown */
};

static inline int64_t stale_length_us(const struct stale_interval *self) {
    return self->until_us - self->from_us;
}

/* Part of struct system_state.  Zero-initialize before use. */
struct stale_reads {
    uint64_t lookups; /* reads (the client verb `lookup`) that returned `found` or `missing` */
    uint64_t count;   /* lookups that were stale */
    struct stale_interval longest; /* only if count > 0 */
};

void stale_handle_event(struct stale_reads *self, const struct event *event);
/* Returns the interval that a SYSTEM_EVENT_STALE begins or extends. */
struct stale_interval stale_interval_of(const struct event *event);

/* Appends the client and its server: "B's client from A", "the external client". */
void stale_describe_source(const struct stale_interval *self, struct text *out);
/* Appends "12 stale reads, for up to 3.4 s (by B's client from A, at 5.0 s)", or "no stale reads".
 * `longest` is read only if count > 0. */
void stale_describe(uint64_t count, const struct stale_interval *longest, struct text *out);
/* Appends "12 stale reads", or "12 scattered stale reads" if none were consecutive. */
void stale_describe_count(uint64_t count, int64_t longest_us, struct text *out);

/* Aggregates the STALE events of one client.  Zero-initialize before use. */
struct stale_batch {
    uint64_t reads, intervals;
    /* Covers all intervals.  span.server is NODE_NONE if their servers differ. */
    struct stale_interval span;
};

void stale_batch_add(struct stale_batch *self, const struct event *event);
/* Appends "12 STALE reads by C's client from C, from 66.0 s to 79.5 s, in 9 intervals". */
void stale_batch_describe(const struct stale_batch *self, struct text *out);
void stale_describe_event(const struct event *event, struct text *out);
