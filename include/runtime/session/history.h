/* History: every event by number, and the state at any moment.
 *
 * Events are kept in memory in blocks; ten minutes of ten nodes take under 40 MB.  At
 * `bytes_max`, or when memory runs out, the oldest blocks are dropped.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "core/describe/view.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/state.h"

#define HISTORY_DEFAULT_MIB 256
enum { HISTORY_BLOCK_EVENTS = 2048, HISTORY_BYTES_MAX = HISTORY_DEFAULT_MIB << 20 };

struct history {
    uint64_t id;                 /* > 0, and unique among all histories */
    size_t count;                /* events added; they are numbered [0, count) */
    size_t first;                /* the oldest that is kept; a multiple of HISTORY_BLOCK_EVENTS */
    size_t bytes, bytes_max;     /* of the full blocks */
    struct history_store *store; /* owned */
};

/* A cursor for history_view(), which goes on from it where it can.  Zero it before the first use.
 */
struct history_cursor {
    uint64_t history_id; /* of the history */
    size_t number;       /* of events that are folded into state and view */
    struct state state;
    struct view view;
};

/* Each event is of one kind; searches take a set of them. */
enum history_kind {
    HISTORY_CHANGES = 1,    /* everything else */
    HISTORY_LOSSES = 2,     /* lost messages and skipped nodes */
    HISTORY_REJECTIONS = 4, /* messages that arrived and had no effect */
    HISTORY_ROUTINE = 8,    /* messages, acknowledgements lost or not, renewals, accepted writes */
    HISTORY_NOTABLE = HISTORY_CHANGES | HISTORY_LOSSES | HISTORY_REJECTIONS,
};

/* Returns the one kind that this event is of. */
enum history_kind history_kind(const struct event *event);

/* Starts an empty history.  Returns false if memory runs out. */
bool history_open(struct history *self, const struct trace_header *header);

/* Frees it.  Harmless on a history that is closed or zeroed. */
void history_close(struct history *self);

/* Appends an event.  It never fails: if memory is short, the oldest events are dropped. */
void history_add(struct history *self, const struct event *event);

/* Has the event with this number been added, and is it still kept? */
static inline bool history_has(const struct history *self, size_t number) {
    return number >= self->first && number < self->count;
}
/* Copies the event; returns `out`.  Requires history_has(). */
const struct event *history_get(const struct history *self, size_t number, struct event *out);
/* The number of events up to and including t_us; at least `first`. */
size_t history_count_until(const struct history *self, int64_t t_us);
/* The earliest time that is known: 0, unless events were dropped. */
int64_t history_earliest_us(const struct history *self);
/* The view after `number` events; it lives in *at.  Requires first <= number <= count. */
const struct view *history_view(const struct history *self, struct history_cursor *cursor,
                                size_t number);

/* Returns the view after all events.  It belongs to the history, and changes with history_add(). */
const struct view *history_newest(const struct history *self);

enum history_direction { HISTORY_BACKWARD, HISTORY_FORWARD };

/* Copies the first event of a `kinds` kind from `number` on, or backward the last one before it.
 * Returns its number; `count` if there is none.  Blocks without one cost nothing. */
size_t history_find(const struct history *self, unsigned kinds, size_t number,
                    enum history_direction direction, struct event *out);
