#include "run.h"

#include <stdlib.h>
#include <string.h>
#include <zstd.h>

enum { LEVEL = 1, OPENED = 2 };

struct packed {
    void *at; /* owned */
    size_t bytes;
};

struct block {
    int64_t from_us;             /* of its first event */
    unsigned found;              /* a set of enum history_find */
    struct packed events, begun; /* begun: the moment before them */
};

struct history_room {
    uint64_t run;
    ZSTD_CCtx *packer;
    ZSTD_DCtx *unpacker;
    uint64_t unpacked;
    struct state state;   /* after all events, unless somebody else keeps that */
    struct view newest;   /* the same, and lent that state */
    struct moment begun;  /* before the events of the block that is filled */
    struct block filling; /* nothing is packed yet */
    struct event event[HISTORY_BLOCK];
    struct block *full; /* from that of `first` on */
    size_t full_count, capacity;
    struct opened {
        size_t number; /* of the block; SIZE_MAX: none */
        struct event event[HISTORY_BLOCK];
    } opened[OPENED]; /* neighbours never push one another out */
};

/* ---- packing ---------------------------------------------------------------------------- */

/* Each event as its difference from the last of its kind, or back again: heartbeats differ by the
 * same few numbers, which then take next to nothing. */
static void subtract(struct event events[HISTORY_BLOCK], bool back) {
    enum { WORDS = sizeof *events / sizeof(uint32_t) };
    _Static_assert(sizeof *events == WORDS * sizeof(uint32_t), "whole words");
    _Static_assert(sizeof events->kind == sizeof(uint32_t), "kind is a word: the others keep out");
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

/* at == NULL: no memory. */
static struct packed pack(const struct history_room *room, const void *data, size_t bytes) {
    struct packed packed = { malloc(ZSTD_compressBound(bytes)), 0 };
    if (packed.at == NULL) return packed;
    packed.bytes =
        ZSTD_compressCCtx(room->packer, packed.at, ZSTD_compressBound(bytes), data, bytes, LEVEL);
    void *fits = ZSTD_isError(packed.bytes) ? NULL : realloc(packed.at, packed.bytes);
    if (fits == NULL) free(packed.at);
    packed.at = fits;
    return packed;
}

static void unpack(struct history_room *room, const struct packed *packed, void *out,
                   size_t bytes) {
    ENSURE(ZSTD_decompressDCtx(room->unpacker, out, bytes, packed->at, packed->bytes) == bytes);
    room->unpacked++;
}

/* ---- blocks ------------------------------------------------------------------------------- */

static void forget_oldest(struct history *self) {
    struct history_room *room = self->room;
    REQUIRE(room->full_count > 0);
    self->bytes -= room->full[0].events.bytes + room->full[0].begun.bytes;
    free(room->full[0].events.at);
    free(room->full[0].begun.at);
    room->full_count--;
    memmove(room->full, room->full + 1, room->full_count * sizeof *room->full);
    self->first += HISTORY_BLOCK;
}

static bool grow(struct history_room *room) {
    if (room->full_count < room->capacity) return true;
    const size_t capacity = room->capacity == 0 ? 64 : 2 * room->capacity;
    struct block *full = realloc(room->full, capacity * sizeof *full);
    if (full == NULL) return false;
    room->full = full;
    room->capacity = capacity;
    return true;
}

static bool keep_filled(struct history *self) {
    static struct event events[HISTORY_BLOCK];
    struct history_room *room = self->room;
    struct block block = room->filling;
    if (!grow(room)) return false;
    memcpy(events, room->event, sizeof events);
    subtract(events, false);
    block.events = pack(room, events, sizeof events);
    block.begun = pack(room, &room->begun, sizeof room->begun);
    if (block.events.at == NULL || block.begun.at == NULL) {
        free(block.events.at);
        free(block.begun.at);
        return false;
    }
    room->full[room->full_count++] = block;
    self->bytes += block.events.bytes + block.begun.bytes;
    return true;
}

/* Nothing is in the block yet: so it begins.  What is not in use is 0, which packs well. */
static void note_beginning(const struct history *self) {
    struct moment *begun = &self->room->begun;
    const struct state *state = self->room->newest.state;
    memset(&begun->state, 0, sizeof begun->state);
    begun->run = self->room->run;
    begun->number = self->count;
    memcpy(&begun->state, state,
           offsetof(struct state, flight) + (size_t)state->flight_count * sizeof state->flight[0]);
    begun->view = self->room->newest;
    begun->view.state = NULL;
}

static void end_block(struct history *self) {
    struct history_room *room = self->room;
    while (!keep_filled(self)) {
        if (room->full_count == 0) { /* no memory for this one alone */
            self->first = self->count;
            break;
        }
        forget_oldest(self);
    }
    while (self->bytes > self->bytes_max && room->full_count > 1) forget_oldest(self);
    room->filling = (struct block){ 0 };
}

/* The block with this event, or that is to have it. */
static const struct block *block_of(const struct history *self, size_t number) {
    const size_t at = (number - self->first) / HISTORY_BLOCK;
    return at < self->room->full_count ? &self->room->full[at] : &self->room->filling;
}

static const struct event *events_of(const struct history *self, const struct block *block) {
    struct history_room *room = self->room;
    if (block == &room->filling) return room->event;
    const size_t number = self->first / HISTORY_BLOCK + (size_t)(block - room->full);
    struct opened *opened = &room->opened[number % OPENED];
    if (opened->number != number) {
        unpack(room, &block->events, opened->event, sizeof opened->event);
        subtract(opened->event, true);
        opened->number = number;
    }
    return opened->event;
}

/* ---- adding --------------------------------------------------------------------------------- */

enum history_find history_kind(const struct event *event) {
    switch ((int)event->kind) {
    case EVENT_SEND:
    case EVENT_DELIVER:
    case EVENT_SIGN:
    case EVENT_LEASE:
    case EVENT_CONFIRM:
    case EVENT_ALARM:
    case EVENT_DUTY: return HISTORY_ROUTINE;
    case EVENT_WRITE: return event->accepted ? HISTORY_ROUTINE : HISTORY_TURNS;
    case EVENT_LOG: return logged_weight(event) == WEIGHT_NONE ? HISTORY_ROUTINE : HISTORY_TURNS;
    case EVENT_SKIP: return HISTORY_LOSSES;
    case EVENT_DROP:
        if (event->message == MESSAGE_HOPACK || event->routine) return HISTORY_ROUTINE;
        return drop_table[event->reason].arrived ? HISTORY_REFUSALS : HISTORY_LOSSES;
    default: return HISTORY_TURNS;
    }
}

bool history_open(struct history *self, const struct trace_header *header) {
    static uint64_t runs;
    struct history_room *room = malloc(sizeof *room); /* most of it is used later, if ever */
    *self = (struct history){ .bytes_max = HISTORY_BYTES_MAX, .room = room };
    if (room == NULL) return false;
    room->run = ++runs;
    room->packer = ZSTD_createCCtx();
    room->unpacker = ZSTD_createDCtx();
    room->unpacked = 0;
    room->full = NULL;
    room->full_count = room->capacity = 0;
    room->filling = (struct block){ 0 };
    for (int i = 0; i < OPENED; i++) room->opened[i].number = SIZE_MAX;
    state_init(&room->state, &header->elect);
    view_init(&room->newest, header, &room->state);
    if (room->packer != NULL && room->unpacker != NULL) return true;
    history_close(self);
    return false;
}

void history_close(struct history *self) {
    struct history_room *room = self->room;
    if (room == NULL) return;
    while (room->full_count > 0) forget_oldest(self);
    free(room->full);
    ZSTD_freeCCtx(room->packer);
    ZSTD_freeDCtx(room->unpacker);
    free(room);
    self->room = NULL;
}

void history_follow(struct history *self, const struct state *state) {
    self->room->newest.state = state;
}

uint64_t history_run(const struct history *self) {
    return self->room->run;
}

void history_add(struct history *self, const struct event *event) {
    struct history_room *room = self->room;
    const size_t at = self->count % HISTORY_BLOCK;
    if (at == 0) {
        note_beginning(self);
        room->filling.from_us = event->t_us;
    }
    self->count++;
    room->filling.found |= history_kind(event);
    room->event[at] = *event;
    view_event(&room->newest, event);
    if (room->newest.state == &room->state) state_event(&room->state, event);
    if (at == HISTORY_BLOCK - 1) end_block(self);
}

/* ---- looking back ---------------------------------------------------------------------------- */

const struct event *history_get(const struct history *self, size_t number, struct event *out) {
    REQUIRE(number >= self->first && number < self->count);
    *out = events_of(self, block_of(self, number))[number % HISTORY_BLOCK];
    return out;
}

size_t history_until(const struct history *self, int64_t t_us) {
    /* how many blocks begin by then, and how many events of the last of them are */
    size_t low = 0, high = (self->count - self->first + HISTORY_BLOCK - 1) / HISTORY_BLOCK;
    while (low < high) {
        const size_t half = low + (high - low) / 2;
        const size_t begin = self->first + half * HISTORY_BLOCK;
        if (block_of(self, begin)->from_us <= t_us) low = half + 1;
        else high = half;
    }
    if (low == 0) return self->first;
    const size_t begin = self->first + (low - 1) * HISTORY_BLOCK;
    const struct event *events = events_of(self, block_of(self, begin));
    const size_t rest = self->count - begin;
    low = 0;
    high = rest < HISTORY_BLOCK ? rest : HISTORY_BLOCK;
    while (low < high) {
        const size_t half = low + (high - low) / 2;
        if (events[half].t_us <= t_us) low = half + 1;
        else high = half;
    }
    return begin + low;
}

int64_t history_from_us(const struct history *self) {
    return self->first > 0 && self->first < self->count ? block_of(self, self->first)->from_us : 0;
}

const struct view *history_newest(const struct history *self) {
    return &self->room->newest;
}

const struct view *history_view(const struct history *self, struct moment *at, size_t number) {
    struct history_room *room = self->room;
    const size_t begin = number - number % HISTORY_BLOCK;
    REQUIRE(number >= self->first && number <= self->count);
    if (at->run != room->run || at->number < begin || at->number > number) {
        const struct block *block = block_of(self, begin);
        if (begin == self->count) note_beginning(self);
        if (block == &room->filling) *at = room->begun;
        else unpack(room, &block->begun, at, sizeof *at);
        at->view.state = &at->state;
    }
    if (at->number == number) return &at->view;
    const struct event *events = events_of(self, block_of(self, begin));
    while (at->number < number) {
        const struct event *event = &events[at->number++ % HISTORY_BLOCK];
        view_event(&at->view, event);
        state_event(&at->state, event);
    }
    return &at->view;
}

size_t history_find(const struct history *self, unsigned wanted, size_t number, bool forward,
                    struct event *out) {
    if (number < self->first) number = self->first;
    while (forward ? number < self->count : number > self->first) {
        const size_t at = forward ? number : number - 1;
        const struct block *block = block_of(self, at);
        if ((block->found & wanted) == 0) {
            number = at - at % HISTORY_BLOCK + (forward ? HISTORY_BLOCK : 0);
            continue;
        }
        const struct event *event = &events_of(self, block)[at % HISTORY_BLOCK];
        if ((history_kind(event) & wanted) != 0) {
            *out = *event;
            return at;
        }
        number = forward ? at + 1 : at;
    }
    return self->count;
}

uint64_t history_unpacked(const struct history *self) {
    return self->room->unpacked;
}
