/* Stale reads: those that lacked a write which was acknowledged before they began, and which was
 * not lost.  assets/manual/results.md defines them. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/base/text.h"
#include "core/trace/event.h"

/* The stale reads of one client, with no fresh one between them. */
struct stale_interval {
    int64_t from_us, until_us; /* when the first and the last were answered */
    uint8_t client;            /* a node, or CLIENT_EXTERNAL */
    uint8_t server;            /* the node that answered, or NODE_NONE if the client does not say */
};

static inline int64_t stale_length_us(const struct stale_interval *self) {
    return self->until_us - self->from_us;
}

/* Part of struct state.  Begin with zeroes. */
struct stale_reads {
    uint64_t lookups;              /* that were answered with `found` or `missing` */
    uint64_t count;                /* of them, the stale ones */
    struct stale_interval longest; /* only if count > 0 */
};

/* Folds the next event of a trace.  Only SYSTEM_EVENT_STALE and SYSTEM_EVENT_READ change anything.
 */
void stale_event(struct stale_reads *self, const struct event *event);
/* Returns the stretch that a SYSTEM_EVENT_STALE begins or extends. */
struct stale_interval stale_interval_of(const struct event *event);

/* Writes who was served by whom: "B's client from A", "the outside client". */
void stale_describe_source(const struct stale_interval *self, struct text *out);
/* Writes "12 stale reads, for up to 3.4 s (by B's client from A, at 5.0 s)", or "no stale reads".
 * `longest` is read only if count > 0. */
void stale_describe(uint64_t count, const struct stale_interval *longest, struct text *out);
/* Writes "12 stale reads", or "12 scattered stale reads" if no stretch has more than one. */
void stale_describe_count(uint64_t count, int64_t longest_us, struct text *out);

/* The STALE events of one client, taken together.  It begins as zeroes. */
struct stale_batch {
    uint64_t reads, intervals;
    struct stale_interval span; /* from the first to the last; without a server if they differ */
};

void stale_batch_add(struct stale_batch *self, const struct event *event);
/* Writes "12 STALE reads by C's client from C, from 66.0 s to 79.5 s, in 9 stretches". */
void stale_batch_describe(const struct stale_batch *self, struct text *out);
/* Describes a SYSTEM_EVENT_STALE. */
void stale_describe_event(const struct event *event, struct text *out);
