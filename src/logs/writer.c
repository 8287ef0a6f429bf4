#include "logs/writer.h"

#include <stdlib.h>
#include <xxhash.h>

enum {
    QUEUE_MAX = 1024,
    AHEAD = 64,          /* lines that stay in the queue, and are looked at for one that leaves */
    STRETCHES_MAX = 100, /* beyond them lines are only late */
    LATE_LINES_MAX = 2,
};
#define JUMP_US (2 * US_PER_S)
#define LATE_MAX_US (60 * US_PER_S)

static struct span mirrored(struct span span) {
    return (struct span){ -span.to_us, -span.from_us };
}

static bool is_coarse(struct span span) {
    return span.to_us - span.from_us >= US_PER_S / 10;
}

/* ---- where a clock went back ---------------------------------------------------------------- */

/* After a jump the lines go on from the earlier time, in order.  Late lines are few, and behind
 * them the stamps come back in one step. */
static bool jumps(const struct writer *self, size_t index) {
    const struct span first = self->marks.at[index].at;
    if (!self->settled || first.to_us >= self->last.from_us - JUMP_US ||
        self->stretches.count == STRETCHES_MAX)
        return false;
    struct span reached = first;
    int behind = 1;
    for (size_t i = index + 1; i < self->marks.count && i <= index + AHEAD; i++) {
        const struct mark *mark = &self->marks.at[i];
        if (!mark->stamped) continue;
        if (mark->at.to_us < reached.from_us - JUMP_US) return behind > AHEAD / 4;
        if (mark->at.to_us >= self->high_us)
            return behind > LATE_LINES_MAX &&
                   reached.to_us - first.from_us > (self->high_us - first.from_us) / 2;
        if (mark->at.from_us > reached.from_us) reached = mark->at;
        behind++;
    }
    return behind > LATE_LINES_MAX || (behind > 1 && self->high_us - first.to_us > LATE_MAX_US);
}

/* ---- what neighbours tell ------------------------------------------------------------------- */

/* Whole seconds between finer stamps, and lines without any.  `before` and `after` are the nearest
 * stamps on either side, the first narrowed already; NULL. */
static struct span narrowed(const struct mark *mark, const struct span *before,
                            const struct span *after) {
    struct span at = mark->at;
    if (!mark->stamped) {
        if (before == NULL) return after != NULL ? *after : at;
        if (after == NULL || after->to_us < before->from_us) return *before;
        return (struct span){ before->from_us, after->to_us };
    }
    if ((before != NULL && before->from_us > at.to_us) ||
        (after != NULL && after->to_us < at.from_us))
        return at;
    if (before != NULL && before->from_us > at.from_us) at.from_us = before->from_us;
    if (after != NULL && after->to_us < at.to_us) at.to_us = after->to_us;
    return at.from_us <= at.to_us ? at : mark->at;
}

static bool needs_neighbours(const struct mark *mark) {
    return !mark->stamped || is_coarse(mark->at);
}

/* The first mark from `index` on that has a stamp, or a fine one; `end`: none. */
static size_t next_stamped(const struct writer *self, size_t index, size_t end, bool fine) {
    while (index < end &&
           (fine ? needs_neighbours(&self->marks.at[index]) : !self->marks.at[index].stamped))
        index++;
    return index;
}

/* Of the marks [from, to), which those up to `end` follow on the same clock.  Returns whether they
 * are in order. */
static bool narrow(struct writer *self, size_t from, size_t to, size_t end,
                   const struct span *before) {
    struct mark *marks = self->marks.at;
    size_t fine = from, stamped = from;
    int64_t order_us = TIME_PAST;
    bool sorted = true;
    for (size_t i = from; i < to; i++) {
        struct mark *mark = &marks[i];
        const bool vague = needs_neighbours(mark);
        if (vague) {
            size_t *next = mark->stamped ? &fine : &stamped;
            *next = next_stamped(self, *next > i ? *next : i + 1, end, mark->stamped);
            mark->at = narrowed(mark, before, *next < end ? &marks[*next].at : NULL);
        }
        if (mark->stamped) before = &mark->at;
        const bool stays = vague && mark->at.from_us < order_us && mark->at.to_us >= order_us;
        sorted &= stays || mark->at.from_us >= order_us;
        mark->order_us = order_us = stays ? order_us : mark->at.from_us;
        mark->number = (uint32_t)i;
    }
    return sorted;
}

/* ---- leaving the queue ---------------------------------------------------------------------- */

static int compare(int64_t a, int64_t b) {
    return (a > b) - (a < b);
}

static int by_order(const void *left, const void *right) {
    const struct mark *a = left, *b = right;
    return a->order_us != b->order_us ? compare(a->order_us, b->order_us)
                                      : compare(a->number, b->number);
}

static bool keep(struct writer *self, const struct mark *mark, struct pool *texts) {
    struct stretch *stretch = &self->stretches.at[self->stretches.count - 1];
    for (uint32_t i = 0; i < mark->facts; i++) {
        struct waiting_fact *waiting = &self->waiting.at[mark->first + i];
        waiting->fact.at = mark->at;
        waiting->fact.last_us = mark->at.from_us;
        waiting->fact.text = waiting->text;
        if (mark->late && stretch_has_fact(stretch, &waiting->fact)) continue; /* a short overlap */
        if (!stretch_add_fact(stretch, &waiting->fact, texts)) return false;
    }
    if (mark->hash != 0) {
        stretch->last_hash = mark->hash;
        stretch->echoes |= self->stretches.count > 1 && stretch[-1].last_hash == mark->hash;
    }
    return !mark->stamped || stretch_add_span(stretch, mark->at);
}

/* Follows the stamps from `from` on, up to `to` or a jump; returns where that is. */
static size_t follow(struct writer *self, size_t from, size_t to) {
    for (size_t i = from; i < to; i++) {
        struct mark *mark = &self->marks.at[i];
        if (!mark->stamped) continue;
        if (jumps(self, i)) return i;
        mark->late = self->settled && mark->at.to_us < self->high_us;
        if (!self->settled || mark->at.from_us > self->high_us) self->high_us = mark->at.from_us;
        self->last = mark->at;
        self->settled = true;
    }
    return to;
}

/* The first `count` marks leave. */
static bool settle(struct writer *self, size_t count, struct pool *texts) {
    for (size_t from = 0; from < count;) {
        const struct span last = self->last;
        const bool goes_on = self->settled;
        if (!goes_on && !list_add(&self->stretches, (struct stretch){ 0 })) return false;
        const size_t to = follow(self, from, count);
        const bool sorted =
            narrow(self, from, to, to < count ? to : self->marks.count, goes_on ? &last : NULL);
        if (!sorted) qsort(self->marks.at + from, to - from, sizeof(struct mark), by_order);
        for (; from < to; from++) {
            if (!keep(self, &self->marks.at[from], texts)) return false;
        }
        if (to < count) self->settled = false;
    }
    return true;
}

/* Takes the first `count` marks and their facts out of the queue. */
static void drop(struct writer *self, size_t count) {
    struct mark *marks = self->marks.at;
    const size_t facts = count < self->marks.count ? marks[count].first : self->waiting.count;
    self->marks.count -= count;
    self->waiting.count -= facts;
    self->mirrored = self->mirrored > count ? self->mirrored - count : 0;
    for (size_t i = 0; i < self->marks.count; i++) {
        marks[i] = marks[i + count];
        marks[i].first -= (uint32_t)facts;
    }
    for (size_t i = 0; i < self->waiting.count; i++)
        self->waiting.at[i] = self->waiting.at[i + facts];
}

static bool release(struct writer *self, size_t count, struct direction *direction,
                    struct pool *texts) {
    /* Lines before the first stamp wait for it, but not without end. */
    if (self->settled || next_stamped(self, 0, count, false) < count) {
        if (!direction->decided)
            direction->newest_first = direction->back > 1 && direction->back > direction->forward;
        direction->decided = true;
        for (; direction->newest_first && self->mirrored < self->marks.count; self->mirrored++)
            self->marks.at[self->mirrored].at = mirrored(self->marks.at[self->mirrored].at);
        if (!settle(self, count, texts)) return false;
    }
    drop(self, count);
    return true;
}

/* ---- the writer ----------------------------------------------------------------------------- */

struct waiting_fact *writer_fact(struct writer *self) {
    return list_grow(&self->waiting) ? &self->waiting.at[self->waiting.count++] : NULL;
}

bool writer_line(struct writer *self, struct piece text, const struct span *at, size_t facts,
                 struct direction *direction, struct pool *texts) {
    if (at == NULL && facts == 0) return true;
    struct mark mark = { .first = (uint32_t)(self->waiting.count - facts),
                         .facts = (uint32_t)facts };
    if (at != NULL) {
        direction->forward += self->stamped && at->from_us > self->newest.to_us;
        direction->back += self->stamped && at->to_us < self->newest.from_us;
        mark.at = self->newest = *at;
        mark.stamped = self->stamped = true;
        if (!is_coarse(*at))
            mark.hash = XXH3_64bits_withSeed(text.at, text.length, (uint64_t)at->from_us);
    }
    if (!list_add(&self->marks, mark)) return false;
    return self->marks.count < QUEUE_MAX || release(self, QUEUE_MAX - AHEAD, direction, texts);
}

bool writer_flush(struct writer *self, struct direction *direction, struct pool *texts) {
    const bool good = release(self, self->marks.count, direction, texts);
    const struct writer empty = { 0 };
    free(self->marks.at);
    free(self->waiting.at);
    self->marks = empty.marks;
    self->waiting = empty.waiting;
    return good;
}

static void move(struct span *span, int64_t by_us) {
    *span = (struct span){ span->from_us + by_us, span->to_us + by_us };
}

void writer_move(struct writer *self, int64_t by_us, const struct direction *direction) {
    const int64_t kept_us = direction->newest_first ? -by_us : by_us;
    for (size_t i = 0; i < self->marks.count; i++)
        move(&self->marks.at[i].at, i < self->mirrored ? kept_us : by_us);
    move(&self->newest, by_us);
    move(&self->last, kept_us);
    self->high_us += kept_us;
    for (size_t s = 0; s < self->stretches.count; s++) {
        struct stretch *stretch = &self->stretches.at[s];
        for (size_t i = 0; i < stretch->spans.count; i++) move(&stretch->spans.at[i], kept_us);
        for (size_t i = 0; i < stretch->facts.count; i++) {
            move(&stretch->facts.at[i].at, kept_us);
            stretch->facts.at[i].last_us += kept_us;
        }
    }
}

bool writer_copy(struct writer *out, const struct writer *self) {
    *out = *self;
    bool good = list_detach(&out->marks);
    good &= list_detach(&out->waiting);
    good &= list_detach(&out->stretches);
    for (size_t i = 0; i < out->stretches.count; i++) {
        good &= list_detach(&out->stretches.at[i].facts);
        good &= list_detach(&out->stretches.at[i].spans);
    }
    return good;
}

/* ---- giving --------------------------------------------------------------------------------- */

static int by_time(const void *left, const void *right) {
    const struct fact *a = left, *b = right;
    if (a->at.from_us != b->at.from_us) return compare(a->at.from_us, b->at.from_us);
    if (a->line_no != b->line_no) return a->line_no > b->line_no ? 1 : -1;
    return compare(a->rule->line, b->rule->line);
}

/* A folded fact begins with what was the last of its lines, and moves to where that belongs. */
static void turn_round(struct log *log) {
    for (size_t i = 0, j = log->span_count; i < j--; i++) {
        const struct span first = log->spans[i];
        log->spans[i] = mirrored(log->spans[j]);
        log->spans[j] = mirrored(first);
    }
    for (size_t i = 0, j = log->fact_count; i < j--; i++) {
        const struct fact first = log->facts[i];
        log->facts[i] = log->facts[j];
        log->facts[j] = first;
    }
    for (size_t i = 0; i < log->fact_count; i++) {
        struct fact fact = log->facts[i];
        const int64_t later_us = fact.last_us - fact.at.from_us;
        fact.at = mirrored(fact.at);
        fact.last_us = fact.at.from_us;
        move(&fact.at, -later_us);
        size_t to = i;
        for (; fact.times > 1 && to > 0 && log->facts[to - 1].at.from_us > fact.at.from_us; to--)
            log->facts[to] = log->facts[to - 1];
        log->facts[to] = fact;
    }
}

void writer_give(struct writer *self, size_t index, const struct direction *direction,
                 struct log *out) {
    struct stretch *stretch =
        &self->stretches.at[direction->newest_first ? self->stretches.count - 1 - index : index];
    out->resumes = index > 0;
    out->echoes = stretch->echoes && !direction->newest_first;
    out->newest_first = direction->newest_first;
    out->facts = stretch->facts.at;
    out->fact_count = stretch->facts.count;
    out->spans = stretch->spans.at;
    out->span_count = stretch->spans.count;
    if (stretch->late) qsort(out->facts, out->fact_count, sizeof *out->facts, by_time);
    if (direction->newest_first) turn_round(out);
    *stretch = (struct stretch){ 0 };
}

void writer_free(struct writer *self) {
    for (size_t i = 0; i < self->stretches.count; i++) {
        free(self->stretches.at[i].facts.at);
        free(self->stretches.at[i].spans.at);
    }
    free(self->stretches.at);
    free(self->marks.at);
    free(self->waiting.at);
    *self = (struct writer){ 0 };
}
