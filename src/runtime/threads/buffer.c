/* A growable byte queue. */
#include "runtime/threads/buffer.h"

#include <stdlib.h>
#include <string.h>

#include "core/trace/event.h"
#include "runtime/threads/memory.h"

void buffer_reserve(struct buffer *self, size_t bytes) {
    /* A capacity of `space` leaves half of the buffer free, so a byte is seldom moved. */
    const size_t used = buffer_bytes(self), space = 2 * (used + bytes);
    if (used == 0) {
        self->begin = 0;
        self->end = 0;
    }
    if (self->end + bytes <= self->capacity)
        return;
    if (self->begin > 0)
        memmove(self->data, self->data + self->begin, used);

    self->begin = 0;
    self->end = used;
    if (space > self->capacity) {
        self->data = xrealloc(self->data, space);
        self->capacity = space;
    }
}

void buffer_add(struct buffer *self, const void *data, size_t bytes) {
    buffer_reserve(self, bytes);
    memcpy(self->data + self->end, data, bytes);
    self->end += bytes;
}

bool buffer_pop_event(struct buffer *self, int64_t until_us, struct event *out) {
    if (buffer_bytes(self) == 0)
        return false;

    /* The queue holds only whole events, so `begin` is suitably aligned. */
    const struct event *first = (const void *)(self->data + self->begin);
    if (first->t_us > until_us)
        return false;

    *out = *first;
    self->begin += sizeof *out;
    return true;
}

void buffer_add_line(struct buffer *self, const char *line, size_t length) {
    buffer_reserve(self, length + 1);
    buffer_add(self, line, length);
    buffer_add(self, "\n", 1);
}
