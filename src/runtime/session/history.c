/* Stores the events of a run in memory, so that the dashboard can rewind to any time.
 *
 * Events are numbered from 0 and stored in blocks.  Each block starts with a snapshot of the state
 * and the view before its first event.  At the memory limit, the oldest blocks are dropped and
 * self->first_retained increases.
 */
#include "runtime/session/history.h"

#include <stdlib.h>
#include <string.h>

#include "core/base/require.h"
#include "core/election/message.h"
#include "core/election/reasons.h"
#include "core/describe/view.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/state.h"
#include "core/trace/state_fold.h"
#include "runtime/threads/buffer.h"
#include "runtime/threads/memory.h"

struct history_block {
    unsigned kinds; /* bit set of enum history_kind */
    struct history_cursor snapshot;
    struct event events[HISTORY_BLOCK_EVENTS];
};

struct history_store {
    struct state state;              /* after all events */
    struct view view;                /* likewise */
    struct buffer full_blocks;       /* pointers to the owned full blocks, oldest first */
    struct history_block open_block; /* the newest block */
};

static struct history_block *block_of(const struct history *self, size_t number) {
    const struct buffer *full = &self->store->full_blocks;
    struct history_block *block = &self->store->open_block;
    const size_t at =
        full->begin + (number - self->first_retained) / HISTORY_BLOCK_EVENTS * sizeof(void *);
    if (at < full->end)
        memcpy(&block, full->data + at, sizeof(void *));
    return block;
}

static const struct event *event_of(const struct history *self, size_t number) {
    return &block_of(self, number)->events[number % HISTORY_BLOCK_EVENTS];
}

static bool drop_oldest(struct history *self) {
    struct history_block *oldest = block_of(self, self->first_retained);
    if (oldest == &self->store->open_block)
        return false;

    self->bytes -= sizeof *oldest;
    free(oldest);
    self->store->full_blocks.begin += sizeof(void *);
    self->first_retained += HISTORY_BLOCK_EVENTS;
    return true;
}

static void store_block(struct history *self) {
    struct history_store *store = self->store;
    struct history_block *copy = xmalloc(sizeof *copy);
    *copy = store->open_block;
    buffer_add(&store->full_blocks, &copy, sizeof(void *));
    self->bytes += sizeof *copy;
}

static void begin_block(struct history *self) {
    struct history_block *block = &self->store->open_block;
    block->kinds = 0;
    block->snapshot.history_id = self->id;
    block->snapshot.number = self->count;
    block->snapshot.state = self->store->state;
    block->snapshot.view = self->store->view;
    block->snapshot.view.state = NULL;
}

enum history_kind history_kind(const struct event *event) {
    /* An acknowledgement only acknowledges one hop of a message, so even its loss is routine. */
    switch (event->kind) {
    case EVENT_WRITE:
        return event->accepted ? HISTORY_ROUTINE : HISTORY_CHANGES;
    case EVENT_SKIP:
        return HISTORY_LOSSES;
    case EVENT_DROP:
        if (event->message == MESSAGE_ACKNOWLEDGEMENT || event->routine)
            return HISTORY_ROUTINE;
        return drop_table[event->drop_reason].arrived ? HISTORY_REJECTIONS : HISTORY_LOSSES;
    default:
        return (event_info_of(event)->traits & IS_ROUTINE) != 0 ? HISTORY_ROUTINE : HISTORY_CHANGES;
    }
}

void history_open(struct history *self, const struct trace_header *header) {
    static uint64_t runs;
    struct history_store *store = xcalloc(1, sizeof *store);
    *self = (struct history){ .id = ++runs, .bytes_max = HISTORY_BYTES_MAX, .store = store };

    state_init(&store->state, header);
    view_init(&store->view, header, &store->state);
    begin_block(self);
}

void history_close(struct history *self) {
    struct history_store *store = self->store;
    if (store == NULL)
        return;

    while (drop_oldest(self))
        continue;
    free(store->full_blocks.data);
    free(store);
    self->store = NULL;
}

void history_add(struct history *self, const struct event *event) {
    struct history_store *store = self->store;
    const size_t at = self->count % HISTORY_BLOCK_EVENTS;
    self->count++;
    store->open_block.kinds |= history_kind(event);
    store->open_block.events[at] = *event;
    view_handle_event(&store->view, event);
    state_apply_event(&store->state, event);
    if (at < HISTORY_BLOCK_EVENTS - 1)
        return;

    store_block(self);

    /* Enforce the limit, but never drop the block that was just filled. */
    while (self->bytes > self->bytes_max &&
           self->first_retained + HISTORY_BLOCK_EVENTS < self->count)
        (void)drop_oldest(self);
    begin_block(self);
}

const struct event *history_get(const struct history *self, size_t number, struct event *out) {
    REQUIRE(history_has(self, number));
    *out = *event_of(self, number);
    return out;
}

size_t history_count_until(const struct history *self, int64_t t_us) {
    size_t low = self->first_retained, high = self->count;
    while (low < high) {
        const size_t half = low + (high - low) / 2;
        if (event_of(self, half)->t_us <= t_us)
            low = half + 1;
        else
            high = half;
    }

    return low;
}

int64_t history_earliest_us(const struct history *self) {
    return self->first_retained > 0 && self->first_retained < self->count
               ? event_of(self, self->first_retained)->t_us
               : 0;
}

const struct view *history_newest_view(const struct history *self) {
    return &self->store->view;
}

const struct view *history_view(const struct history *self, struct history_cursor *cursor,
                                size_t number) {
    /* Resume from the cursor if it is earlier in the same block, otherwise from the block's
     * snapshot. */
    const size_t begin = number - number % HISTORY_BLOCK_EVENTS;
    REQUIRE(number >= self->first_retained && number <= self->count);

    if (cursor->history_id != self->id || cursor->number < begin || cursor->number > number) {
        *cursor = block_of(self, begin)->snapshot;
        cursor->view.state = &cursor->state;
    }

    while (cursor->number < number) {
        const struct event *event = event_of(self, cursor->number++);
        view_handle_event(&cursor->view, event);
        state_apply_event(&cursor->state, event);
    }

    return &cursor->view;
}

size_t history_find(const struct history *self, unsigned kinds, size_t number,
                    enum history_direction direction, struct event *out) {
    const bool forward = direction == HISTORY_FORWARD;
    if (number < self->first_retained)
        number = self->first_retained;
    while (forward ? number < self->count : number > self->first_retained) {
        const size_t at = forward ? number : number - 1;
        if ((block_of(self, at)->kinds & kinds) == 0) {
            number = at - at % HISTORY_BLOCK_EVENTS + (forward ? HISTORY_BLOCK_EVENTS : 0);
            continue;
        }

        const struct event *event = event_of(self, at);
        if ((history_kind(event) & kinds) != 0) {
            *out = *event;
            return at;
        }

        number = forward ? at + 1 : at;
    }

    return self->count;
}
