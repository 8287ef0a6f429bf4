/* Keeps the events of a run in memory, so that the dashboard can go back to any moment.
 *
 * Events are numbered from 0 and stored in blocks of HISTORY_BLOCK.  Each block begins with a
 * snapshot of the state and the view (what is drawn of it) before its first event.  The newest
 * block is open; full ones are packed with zstd, and unpacked into a small cache on demand.
 * When memory is short the oldest blocks are forgotten, and self->first rises. */
#include "run/history.h"

#include <stdlib.h>
#include <string.h>
#include <zstd.h>

#include "base/require.h"
#include "election/message.h"
#include "election/reasons.h"
#include "threads/buffer.h"
#include "trace/event.h"
#include "trace/header.h"
#include "trace/state.h"
#include "view/view.h"

enum {
    COMPRESSION_LEVEL = 1, /* of zstd's compression: a fast one */
    CACHED = 2,            /* blocks that are kept unpacked */
};

struct contents {
    struct moment before;
    struct event event[HISTORY_BLOCK];
};

struct history_block {
    int64_t from_us; /* of its first event */
    unsigned kinds;  /* that it has: a set of enum history_find */
    void *packed;    /* its contents; owned */
    size_t bytes;
};

struct history_store {
    struct state state;           /* after all events */
    struct view newest;           /* likewise */
    struct history_block filling; /* the newest block, which is not packed but in `open` */
    struct contents open;
    struct buffer full; /* of struct history_block, from that of `first` on */
    struct cached {
        size_t end; /* the number of the event after this block; 0: none */
        struct contents contents;
    } cached[CACHED]; /* by block number % CACHED: neighbours never evict each other */
};

/* Replaces each event by its difference, word by word, from the last one of its kind; with
 * `back` it undoes that.  Heartbeats always differ by the same few numbers, and then compress to
 * almost nothing.  The kind itself stays readable. */
static void subtract(struct event events[HISTORY_BLOCK], bool back) {
    enum { WORDS = sizeof *events / sizeof(uint32_t) };
    _Static_assert(sizeof *events == WORDS * sizeof(uint32_t), "whole words");
    _Static_assert(sizeof events->kind == sizeof(uint32_t), "kind shares its word with nothing");
    static uint32_t last[EVENT_COUNT + 1][WORDS];
    memset(last, 0, sizeof last);

    for (int i = 0; i < HISTORY_BLOCK; i++) {
        const enum event_kind kind = events[i].kind;
        uint32_t word[WORDS], *before = last[kind];
        memcpy(word, &events[i], sizeof word);

        for (int j = 0; j < WORDS; j++) {
            const uint32_t was = word[j];
            word[j] = back ? was + before[j] : was - before[j];
            before[j] = back ? word[j] : was;
        }

        memcpy(&events[i], word, sizeof word);
        events[i].kind = kind;
    }
}

/* Returns the block that has the event with this number, or will have it. */
static const struct history_block *block_of(const struct history *self, size_t number) {
    const struct buffer *full = &self->store->full;
    const size_t at =
        full->begin + (number - self->first) / HISTORY_BLOCK * sizeof(struct history_block);
    return at < full->end ? (const void *)(full->data + at) : &self->store->filling;
}

/* Frees the oldest packed block.  Returns false if there is none. */
static bool forget_oldest(struct history *self) {
    const struct history_block *oldest = block_of(self, self->first);
    if (oldest == &self->store->filling)
        return false;

    self->bytes -= oldest->bytes;
    free(oldest->packed);
    self->store->full.begin += sizeof *oldest;
    self->first += HISTORY_BLOCK;
    return true;
}

/* Compresses the open block, and appends it to the full ones.  Returns false if memory runs out. */
static bool pack_block(struct history *self) {
    struct history_store *store = self->store;
    struct history_block block = store->filling;
    const size_t most = ZSTD_compressBound(sizeof store->open);

    /* Compress into space for the worst case, and then shrink that to what is used. */
    void *scratch = buffer_reserve(&store->full, sizeof block) ? malloc(most) : NULL;
    if (scratch == NULL)
        return false;

    block.bytes = ZSTD_compress(scratch, most, &store->open, sizeof store->open, COMPRESSION_LEVEL);
    block.packed = ZSTD_isError(block.bytes) ? NULL : realloc(scratch, block.bytes);
    if (block.packed == NULL) {
        free(scratch);
        return false;
    }

    self->bytes += block.bytes;
    return buffer_add(&store->full, &block, sizeof block); /* cannot fail: its space is reserved */
}

/* Stores the newest state and view at the start of the open block.  The unused slots for
 * messages in flight, which end the state, are zeroed so that they compress well. */
static void take_snapshot(const struct history *self) {
    struct moment *snapshot = &self->store->open.before;
    const struct state *state = &self->store->state;
    memset(&snapshot->state, 0, sizeof snapshot->state);
    snapshot->run = self->run;
    snapshot->number = self->count;
    memcpy(&snapshot->state, state,
           offsetof(struct state, flight) + (size_t)state->flight_count * sizeof state->flight[0]);
    snapshot->view = self->store->newest;
    snapshot->view.state = NULL;
}

/* Returns the unpacked block that has the event with this number.  It is valid until another
 * block takes its place in the cache. */
static const struct contents *contents_of(const struct history *self, size_t number) {
    struct history_store *store = self->store;
    const struct history_block *block = block_of(self, number);
    if (block == &store->filling)
        return &store->open;

    struct cached *cached = &store->cached[number / HISTORY_BLOCK % CACHED];
    const size_t end = number - number % HISTORY_BLOCK + HISTORY_BLOCK;
    if (cached->end != end) {
        ENSURE(ZSTD_decompress(&cached->contents, sizeof cached->contents, block->packed,
                               block->bytes) == sizeof cached->contents);
        subtract(cached->contents.event, true);
        cached->end = end;
    }

    return &cached->contents;
}

enum history_find history_kind(const struct event *event) {
    /* An acknowledgement only acknowledges one hop of a message, so even its loss is routine. */
    switch (event->kind) {
    case EVENT_WRITE:
        return event->accepted ? HISTORY_ROUTINE : HISTORY_TURNS;
    case EVENT_SKIP:
        return HISTORY_LOSSES;
    case EVENT_DROP:
        if (event->message == MESSAGE_ACKNOWLEDGEMENT || event->routine)
            return HISTORY_ROUTINE;
        return drop_table[event->reason].arrived ? HISTORY_REFUSALS : HISTORY_LOSSES;
    default:
        return (event_info[event->kind].traits & IS_ROUTINE) != 0 ? HISTORY_ROUTINE : HISTORY_TURNS;
    }
}

bool history_open(struct history *self, const struct trace_header *header) {
    static uint64_t runs;
    struct history_store *store = calloc(1, sizeof *store);
    *self = (struct history){ .run = ++runs, .bytes_max = HISTORY_BYTES_MAX, .store = store };
    if (store == NULL)
        return false;

    state_init(&store->state, header);
    view_init(&store->newest, header, &store->state);
    return true;
}

void history_close(struct history *self) {
    struct history_store *store = self->store;
    if (store == NULL)
        return;

    while (forget_oldest(self))
        continue;
    free(store->full.data);
    free(store);
    self->store = NULL;
}

void history_add(struct history *self, const struct event *event) {
    struct history_store *store = self->store;
    const size_t at = self->count % HISTORY_BLOCK;
    if (at == 0) {
        take_snapshot(self);
        store->filling.from_us = event->t_us;
    }

    self->count++;
    store->filling.kinds |= history_kind(event);
    store->open.event[at] = *event;
    view_event(&store->newest, event);
    state_event(&store->state, event);
    if (at < HISTORY_BLOCK - 1)
        return;

    subtract(store->open.event, false);

    /* Forget old blocks until there is memory to pack this one. */
    while (self->first < self->count && !pack_block(self)) {
        if (!forget_oldest(self))
            self->first = self->count; /* no memory even for this block alone */
    }

    /* Keep within the limit, but never forget the block that has just been packed. */
    while (self->bytes > self->bytes_max && self->first + HISTORY_BLOCK < self->count)
        (void)forget_oldest(self);
    store->filling = (struct history_block){ 0 };
}

const struct event *history_get(const struct history *self, size_t number, struct event *out) {
    REQUIRE(history_has(self, number));
    *out = contents_of(self, number)->event[number % HISTORY_BLOCK];
    return out;
}

size_t history_until(const struct history *self, int64_t t_us) {
    size_t low = self->first, high = self->count;
    /* If the block of `half` lies wholly after t_us, or the next block begins by t_us, the first
     * times tell so.  Only the block that has the answer is unpacked. */
    while (low < high) {
        const size_t half = low + (high - low) / 2;
        const size_t begin = half - half % HISTORY_BLOCK, end = begin + HISTORY_BLOCK;
        if (block_of(self, half)->from_us > t_us)
            high = begin;
        else if (end < self->count && block_of(self, end)->from_us <= t_us)
            low = end;
        else if (contents_of(self, half)->event[half - begin].t_us <= t_us)
            low = half + 1;
        else
            high = half;
    }

    return low;
}

int64_t history_from_us(const struct history *self) {
    return self->first > 0 && self->first < self->count ? block_of(self, self->first)->from_us : 0;
}

const struct view *history_newest(const struct history *self) {
    return &self->store->newest;
}

const struct view *history_view(const struct history *self, struct moment *at, size_t number) {
    /* It goes on from where the cursor is, if that is earlier in the same block, and otherwise from
     * the block's snapshot. */
    const size_t begin = number - number % HISTORY_BLOCK;
    REQUIRE(number >= self->first && number <= self->count);

    if (at->run != self->run || at->number < begin || at->number > number) {
        /* A block gets its snapshot with its first event, and this one has none yet. */
        if (begin == self->count)
            take_snapshot(self);
        *at = contents_of(self, begin)->before;
        at->view.state = &at->state;
    }

    if (at->number == number)
        return &at->view;

    const struct event *events = contents_of(self, begin)->event;
    while (at->number < number) {
        const struct event *event = &events[at->number++ % HISTORY_BLOCK];
        view_event(&at->view, event);
        state_event(&at->state, event);
    }

    return &at->view;
}

size_t history_find(const struct history *self, unsigned wanted, size_t number,
                    enum history_direction direction, struct event *out) {
    const bool forward = direction == HISTORY_FORWARD;
    if (number < self->first)
        number = self->first;
    while (forward ? number < self->count : number > self->first) {
        const size_t at = forward ? number : number - 1;
        if ((block_of(self, at)->kinds & wanted) == 0) {
            number = at - at % HISTORY_BLOCK + (forward ? HISTORY_BLOCK : 0);
            continue;
        }

        const struct event *event = &contents_of(self, at)->event[at % HISTORY_BLOCK];
        if ((history_kind(event) & wanted) != 0) {
            *out = *event;
            return at;
        }

        number = forward ? at + 1 : at;
    }

    return self->count;
}
