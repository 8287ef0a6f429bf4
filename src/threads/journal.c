#include "threads.h"

#include <string.h>

struct journal_chunk {
    struct journal_chunk *next;
    int count;
    struct event event[JOURNAL_CHUNK_EVENTS];
};

void journal_lock(struct journal *self) {
    ENSURE(pthread_mutex_lock(&self->lock) == 0);
}

void journal_unlock(struct journal *self) {
    ENSURE(pthread_mutex_unlock(&self->lock) == 0);
}

/* ---- adding ---------------------------------------------------------------------- */

/* Does the last chunk have room for a whole step?  If not, there is a new last one. */
static bool make_room(struct journal *self) {
    struct journal_chunk *last = self->last, *chunk = self->spare;
    if (last != NULL && last->count + JOURNAL_STEP_EVENTS <= JOURNAL_CHUNK_EVENTS) return true;
    if (chunk != NULL) self->spare = chunk->next;
    else chunk = sys_calloc(1, sizeof *chunk);
    if (chunk == NULL) return false;
    chunk->next = NULL;
    chunk->count = 0;
    if (last == NULL) self->first = chunk;
    else last->next = chunk;
    self->last = chunk;
    return true;
}

static void add_gap(struct journal *self) {
    if (self->pacer.left_out_ns == 0) return;
    journal_add(self, EVENT_CLOCK, NODE_NONE)->until_us = self->pacer.left_out_ns / 1000;
    self->pacer.left_out_ns = 0;
}

bool journal_begin(struct journal *self) {
    journal_lock(self);
    if (!self->broken && !make_room(self)) {
        self->broken = true;
        wake_ring(&self->bell);
    }
    if (self->broken) {
        journal_unlock(self);
        return false;
    }
    REQUIRE(!self->closing);
    self->now_us = pacer_read(&self->pacer, sys_now_ns());
    self->step_events = 0;
    add_gap(self);
    return true;
}

void journal_end(struct journal *self) {
    const bool ring = self->idle && self->step_events > 0;
    if (ring) self->idle = false;
    journal_unlock(self);
    if (ring) wake_ring(&self->bell);
}

struct event *journal_add(struct journal *self, enum event_kind kind, uint8_t node) {
    REQUIRE(self->step_events < JOURNAL_STEP_EVENTS);
    struct event *event = &self->last->event[self->last->count++];
    memset(event, 0, sizeof *event);
    event->kind = kind;
    event->node = node;
    event->t_us = self->now_us;
    self->step_events++;
    self->added++;
    return event;
}

static void put(struct event_sink *sink, const struct event *event) {
    struct journal *self = (struct journal *)sink; /* its first member */
    REQUIRE(event->t_us == self->now_us);
    *journal_add(self, event->kind, event->node) = *event;
}
_Static_assert(offsetof(struct journal, sink) == 0, "put() finds the journal from its sink");

int64_t journal_now(struct journal *self) {
    journal_lock(self);
    const int64_t now_us = pacer_read(&self->pacer, sys_now_ns());
    journal_unlock(self);
    return now_us;
}

int64_t journal_wait_ns(struct journal *self, int64_t cluster_us) {
    journal_lock(self);
    const int64_t wait_ns = pacer_wait_ns(&self->pacer, cluster_us, sys_now_ns());
    journal_unlock(self);
    return wait_ns;
}

/* ---- taking --------------------------------------------------------------------------- */

/* All of the first chunk is out: on to the next, or fill it anew. */
static void leave_chunk(struct journal *self) {
    struct journal_chunk *chunk = self->first;
    self->taken_at = 0;
    if (chunk->next == NULL) {
        chunk->count = 0;
        return;
    }
    self->first = chunk->next;
    chunk->next = self->spare;
    self->spare = chunk;
}

enum journal_answer journal_take(struct journal *self, int64_t until_us, struct event *out) {
    enum journal_answer answer = JOURNAL_TIME;
    journal_lock(self);
    if (self->first != NULL && self->taken_at == self->first->count) leave_chunk(self);
    if (self->first != NULL && self->taken_at < self->first->count) {
        const struct event *next = &self->first->event[self->taken_at];
        if (next->t_us <= until_us) {
            *out = *next;
            self->taken_at++;
            self->taken++;
            answer = JOURNAL_EVENT;
        }
    } else if (self->closing || self->broken) {
        answer = JOURNAL_END;
    } else if (pacer_read(&self->pacer, sys_now_ns()) < until_us) {
        wake_clear(&self->bell);
        self->idle = true;
        answer = JOURNAL_NOTHING;
    }
    journal_unlock(self);
    return answer;
}

/* ---- beginning and end ------------------------------------------------------------------ */

bool journal_open(struct journal *self) {
    self->sink.put = put;
    ENSURE(pthread_mutex_init(&self->lock, NULL) == 0);
    pacer_init(&self->pacer, sys_now_ns());
    self->idle = true;
    return wake_open(&self->bell);
}

void journal_finish(struct journal *self) {
    journal_lock(self);
    self->closing = true;
    journal_unlock(self);
    wake_ring(&self->bell);
}

static void chunks_free(struct journal_chunk *chunk) {
    while (chunk != NULL) {
        struct journal_chunk *next = chunk->next;
        sys_free(chunk);
        chunk = next;
    }
}

void journal_close(struct journal *self) {
    wake_close(&self->bell);
    chunks_free(self->first);
    chunks_free(self->spare);
    (void)pthread_mutex_destroy(&self->lock);
}
