/* Builds `struct log` from the lines that one process wrote into one file. */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "logs/read/fact.h"
#include "logs/read/list.h"
#include "logs/read/slice.h"
#include "logs/read/string_pool.h"

enum { LINE_HEAD_BYTES = 22 };

/* A fact in the queue, which may hold thousands: only what the line itself says of a `struct fact`.
 */
struct queued_fact {
    const struct log_rule *rule;
    struct fact_names names;
    uint32_t term, count;
    int64_t long_us;
    uint64_t line_no;
    size_t text_at; /* in `queued_texts` */
};

/* The whole fact, as yet without time or text.  It points at the names in `self`. */
static inline struct fact queued_fact_expand(const struct queued_fact *self) {
    return (struct fact){ .rule = self->rule,
                          .names = &self->names,
                          .term = self->term,
                          .count = self->count,
                          .long_us = self->long_us,
                          .times = 1,
                          .line_no = self->line_no };
}

/* Whether a file runs forward or backward in time, by counting steps between its lines. */
struct direction {
    uint64_t forward, back;
    bool decided, newest_first;
};

/* Zeroed, it is empty.  If the file is newest first, all times are negated until builder_take().
 * Its functions return false when memory runs out. */
struct builder {
    char last_head[LINE_HEAD_BYTES]; /* how the line of the time `last` begins */
    LIST(struct queued_line) lines;
    LIST(struct queued_fact) queued;
    LIST(char) queued_texts; /* of those facts and in their order, each with its NUL */
    size_t negated;          /* how many queued lines are negated already */
    LIST(struct segment) segments;
    bool stamped;         /* a line with a time was added … */
    struct span newest;   /* … and the last such time, never negated */
    bool settled;         /* such a line has left the queue … */
    struct span last;     /* … and the last such time */
    struct span narrowed; /* the same, as its neighbours have narrowed it */
    int64_t high_us;      /* the latest time in the current segment */
};

/* Adds a line whose facts and their texts the caller has appended to the queue.  `at` is NULL if it
 * has no time. The texts of facts that are kept go into `texts`.  `plain` is its text with the
 * stamp, or empty. */
bool builder_add(struct builder *self, struct slice text, struct slice plain, const struct span *at,
                 size_t facts, struct direction *direction, struct pool *texts);

/* Empties the queue at the end of the file. */
bool builder_flush(struct builder *self, struct direction *direction, struct pool *texts);

/* Adds by_us to every time so far, when a later line has revealed the true year or zone. */
void builder_shift(struct builder *self, int64_t by_us, const struct direction *direction);

/* Moves all lines to `out`.  `self` only remembers whether it had one with a time. */
void builder_hand_over(struct builder *out, struct builder *self);

/* After a flush: moves the facts and spans of a segment to `out`.  Segment 0 is the oldest. */
void builder_take(struct builder *self, size_t index, const struct direction *direction,
                  struct log *out);

/* Frees what it owns, and leaves it empty. */
void builder_free(struct builder *self);

/* If `later` starts within `earlier` and repeats its lines, removes those.  It may end up empty.
 * If their lines differ, a clock went back instead, and nothing is removed. */
void builder_cut_overlap(const struct log *earlier, struct log *later);
