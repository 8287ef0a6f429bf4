/* A queue of bytes that grows: lines, events or commands.  It begins as zeroes. */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "core/trace/event.h"

struct buffer {
    char *data; /* owned; [begin, end) is in use */
    size_t begin, end, capacity;
};

/* How many bytes wait in the queue. */
static inline size_t buffer_bytes(const struct buffer *self) {
    return self->end - self->begin;
}
/* Makes space for so many more bytes at its end.  Returns false without memory. */
bool buffer_reserve(struct buffer *self, size_t bytes);

/* Appends a copy of the bytes.  Returns false without memory. */
bool buffer_add(struct buffer *self, const void *data, size_t bytes);
/* Of a queue of events: takes the first, if that is not after until_us. */
bool buffer_pop_event(struct buffer *self, int64_t until_us, struct event *out);

/* Appends a line and a newline, or neither.  Returns false if there is no memory. */
bool buffer_add_line(struct buffer *self, const char *line, size_t length);
