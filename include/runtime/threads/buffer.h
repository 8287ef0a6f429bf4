/* A growable byte queue, used for lines, events and commands.  Zero-initialize. */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "core/trace/event.h"

struct buffer {
    char *data; /* owned; [begin, end) is in use */
    size_t begin, end, capacity;
};

static inline size_t buffer_bytes(const struct buffer *self) {
    return self->end - self->begin;
}
/* Ensures space for `bytes` more bytes at the end. */
void buffer_reserve(struct buffer *self, size_t bytes);

/* Appends a copy of the bytes. */
void buffer_add(struct buffer *self, const void *data, size_t bytes);
/* Removes the first event from a queue of events.  Returns false if the queue is empty or that
 * event is later than `until_us`. */
bool buffer_pop_event(struct buffer *self, int64_t until_us, struct event *out);

/* Appends a line and a newline. */
void buffer_add_line(struct buffer *self, const char *line, size_t length);
