/* An in-memory history of a run: every event by number, and the state at any time.
 *
 * Events are stored in blocks; ten minutes of ten nodes take under 40 MB.  The oldest blocks are
 * dropped at `bytes_max`.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "core/describe/view.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/state.h"

#define HISTORY_DEFAULT_MIB 256
enum { HISTORY_BLOCK_EVENTS = 2048, HISTORY_BYTES_MAX = HISTORY_DEFAULT_MIB << 20 };

struct history {
    uint64_t id;  /* > 0, and unique among all histories */
    size_t count; /* events added; they are numbered [0, count) */
    /* Number of the oldest event not yet dropped; a multiple of HISTORY_BLOCK_EVENTS. */
    size_t first_retained;
    size_t bytes, bytes_max;     /* size of the full blocks, and its limit */
    struct history_store *store; /* owned */
};

/* A cached position from which history_view() resumes if it can.  Zero-initialize. */
struct history_cursor {
    uint64_t history_id;
    size_t number; /* number of events applied to `state` and `view` */
    struct state state;
    struct view view;
};

/* Kinds of events, as bits.  Each event is of exactly one kind. */
enum history_kind {
    HISTORY_CHANGES = 1,    /* all events not of another kind */
    HISTORY_LOSSES = 2,     /* lost messages and skipped nodes */
    HISTORY_REJECTIONS = 4, /* messages that arrived and had no effect */
    /* Messages, acknowledgements (even lost), lease renewals, accepted writes. */
    HISTORY_ROUTINE = 8,
    HISTORY_NOTABLE = HISTORY_CHANGES | HISTORY_LOSSES | HISTORY_REJECTIONS,
};

enum history_kind history_kind(const struct event *event);

/* Starts an empty history. */
void history_open(struct history *self, const struct trace_header *header);

/* Frees the history.  Safe on a closed or zeroed history. */
void history_close(struct history *self);

/* Appends an event.  At `bytes_max`, the oldest events are dropped. */
void history_add(struct history *self, const struct event *event);

/* Returns true if the event with this number has been added and not yet dropped. */
static inline bool history_has(const struct history *self, size_t number) {
    return number >= self->first_retained && number < self->count;
}
/* Copies the event; returns `out`.  Requires history_has(). */
const struct event *history_get(const struct history *self, size_t number, struct event *out);
/* Returns the number of events up to and including `t_us`, counting all dropped events. */
size_t history_count_until(const struct history *self, int64_t t_us);
/* Returns the earliest available time, which is 0 unless events were dropped. */
int64_t history_earliest_us(const struct history *self);
/* Returns the view (the data that the dashboard draws) after `number` events.  The view is stored
 * in *cursor.  Requires first_retained <= number <= count. */
const struct view *history_view(const struct history *self, struct history_cursor *cursor,
                                size_t number);

/* Returns the view after all events.  It belongs to the history, and changes with history_add(). */
const struct view *history_newest_view(const struct history *self);

enum history_direction { HISTORY_BACKWARD, HISTORY_FORWARD };

/* Finds an event of one of `kinds` and copies it to *out.  A forward search finds the first such
 * event at or after `number`.  A backward search finds the last one before `number`.  Returns the
 * event's number, or self->count if there is none. */
size_t history_find(const struct history *self, unsigned kinds, size_t number,
                    enum history_direction direction, struct event *out);
